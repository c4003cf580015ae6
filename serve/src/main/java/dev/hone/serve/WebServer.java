package dev.hone.serve;

import module java.base;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.hone.config.Checks;

/**
 * An HTTP server with a list of routes. Each request runs on a virtual thread and passes {@link Origins} and
 * {@link Access} before routing. Errors have the format of OpenAI's API.
 * Closing the server rejects new requests and lets running ones finish.
 */
public final class WebServer implements AutoCloseable {
    private static final long MEGABYTE = 1 << 20;
    /** Maximum number of bytes to read from a rejected body, so that the client receives the response. */
    private static final long DRAINED = 64 * MEGABYTE;
    private static final String POLICY = "default-src 'self'; style-src 'self' " + LoginPage.styleHash()
            + "; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; form-action 'self'; object-src 'none'";

    private final ServerSettings settings;
    private final List<Route> routes;
    private final Consumer<String> log;
    private final Origins origins;
    private final Access access;
    /** The path of the public address. */
    private final List<String> prefix;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicInteger running = new AtomicInteger();
    private volatile boolean closing;

    private WebServer(ServerSettings settings, Optional<String> key, List<Route> routes, Consumer<String> log,
            HttpServer server, PathKeys others, Optional<String> sharedCode) {
        this.settings = settings;
        this.routes = List.copyOf(routes);
        this.log = log;
        this.server = server;
        this.origins = new Origins(settings, log);
        this.access = new Access(key, others, sharedCode);
        this.prefix = Paths.parts(settings.publicAddress().map(URI::getRawPath).orElse(""));
    }

    /**
     * Starts the server.
     *
     * @param key that clients must send; required unless the server listens only on this machine
     * @param log receives errors of the server
     * @throws dev.hone.config.ConfigException if the address is unavailable or requires a key
     */
    public static WebServer start(ServerSettings settings, Optional<String> key, List<Route> routes,
            Consumer<String> log, PathKeys others) {
        return start(settings, key, routes, log, others, Optional.empty());
    }

    /** Starts a server at which any number of browsers log in with {@code /login?code=} and this code. */
    public static WebServer startShared(ServerSettings settings, String key, String code, List<Route> routes,
            Consumer<String> log, PathKeys others) {
        return start(settings, Optional.of(key), routes, log, others, Optional.of(code));
    }

    private static WebServer start(ServerSettings settings, Optional<String> key, List<Route> routes,
            Consumer<String> log, PathKeys others, Optional<String> sharedCode) {
        InetSocketAddress address = new InetSocketAddress(settings.host(), settings.port());
        String remedy = "Set the environment variable " + settings.keyVariable(ServerKey.CLIENT) + " to a random key.";
        new Checks()
                .require(!address.isUnresolved(), "host", settings.host(), "an address of this machine")
                .require(address.isUnresolved() || address.getAddress().isLoopbackAddress() || key.isPresent(), "host",
                        settings.host(), "127.0.0.1 unless there is a key",
                        "Anyone on the network could use this server. " + remedy)
                .require(settings.publicUrl().isEmpty() || key.isPresent(), "public_url", settings.publicUrl(),
                        "no value unless there is a key",
                        "Anyone who reaches the proxy could use this server. " + remedy)
                .done();
        HttpServer http;
        try {
            http = HttpServer.create(address, 0);
        } catch (IOException taken) {
            new Checks().require(false, "port", settings.port(),
                    "a free port of " + settings.host() + " (" + taken.getMessage() + ")",
                    "Choose another one, or 0 for any.").done();
            throw new UncheckedIOException(taken);
        }
        WebServer server = new WebServer(settings, key, routes, log, http, others, sharedCode);
        http.setExecutor(server.threads);
        http.createContext("/", server::serve);
        http.start();
        if (!settings.publicUrl().isEmpty()) {
            log.accept("the proxy at " + settings.publicUrl() + " must forward to port " + server.port());
        }
        return server;
    }

    /** The address for clients on this machine, such as {@code http://127.0.0.1:8000}. */
    public String url() {
        InetAddress address = server.getAddress().getAddress();
        String host = address.isAnyLocalAddress() ? "127.0.0.1" : address.getHostAddress();
        return "http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port();
    }

    public int port() { return server.getAddress().getPort(); }

    /** The address to print: the public one, if the server has one. */
    public String publicUrl() { return settings.publicUrl().isEmpty() ? url() : settings.publicUrl(); }

    /** Creates a single-use login link for a browser. */
    public String loginUrl() { return publicUrl() + access.loginPath(); }

    /** The number of running requests. */
    public int running() { return running.get(); }

    private void serve(HttpExchange exchange) throws IOException {
        int now = running.incrementAndGet();
        try {
            String path = String.valueOf(exchange.getRequestURI().getRawPath());
            Response reply;
            try {
                if (closing) { throw ApiException.of(503, "the server is being stopped"); }
                if (now > settings.maxRequests()) {
                    throw ApiException.busy("the server is already handling " + settings.maxRequests() + " requests"
                            + " (max_requests): try again later", 1);
                }
                reply = answer(exchange);
            } catch (ApiException refused) {
                reply = Response.of(refused, path);
            } catch (InterruptedException stopped) {
                reply = Response.of(ApiException.of(503, "the server is being stopped"), path);
            } catch (IOException gone) {
                throw gone; // the client has disconnected
            } catch (Exception | StackOverflowError | OutOfMemoryError failure) {
                reply = Response.of(failed(exchange, failure), path);
            }
            try {
                write(exchange, reply);
            } finally {
                reply.cleanup().run();
            }
        } finally {
            running.decrementAndGet();
        }
    }

    private ApiException failed(HttpExchange exchange, Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace, true));
        log.accept(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath() + " failed: " + trace);
        return ApiException.of(500, "the server failed to answer this request; its log has the reason");
    }

    private Response answer(HttpExchange exchange) throws IOException, InterruptedException {
        Headers headers = exchange.getRequestHeaders();
        URI address = exchange.getRequestURI();
        List<String> path = withoutPrefix(Paths.parts(address.getRawPath()));
        Request request = new Request(exchange, path, Map.of(), MEGABYTE);
        origins.requireHost(headers);
        // The files of a page are no secret. With its scripts, the page can show why its requests are refused.
        if (!path.stream().findFirst().orElse("").equals("pages")) { origins.requireOrigin(headers); }
        Optional<String> corrected = request.isForPage()
                ? Paths.withUsualEnd(address, path.isEmpty())
                : Optional.empty();
        if (corrected.isPresent()) { return Response.redirect(corrected.get()); }
        if (path.equals(List.of(Access.LOGIN))) { return login(request, headers); }
        try {
            access.require(request);
        } catch (ApiException refused) {
            if (request.isForPage()) { return LoginPage.first(path.size()); }
            throw refused;
        }
        Route route = routes.stream().filter(request::isFor).findFirst()
                .orElseThrow(() -> unknown(request.method(), "/" + String.join("/", path), at(path)));
        long most = route.mostBytes() < 0 ? settings.maxRequestMb() * MEGABYTE : route.mostBytes();
        requireBody(headers, route, most);
        return route.handler().handle(new Request(exchange, path, route.match(path).orElseThrow(), most));
    }

    private List<Route> at(List<String> path) {
        return routes.stream().filter(route -> route.match(path).isPresent()).toList();
    }

    /** Some proxies remove the path of the public address, and others pass it on. */
    private List<String> withoutPrefix(List<String> path) {
        boolean passed = !prefix.isEmpty() && Collections.indexOfSubList(path, prefix) == 0 && at(path).isEmpty();
        return passed ? path.subList(prefix.size(), path.size()) : path;
    }

    private Response login(Request request, Headers headers) throws IOException {
        Optional<String> key = Optional.empty();
        if (request.method().equals("POST")) {
            String form = new String(request.body().readAllBytes(), StandardCharsets.UTF_8);
            key = Optional.of(form).filter(text -> text.startsWith("key="))
                    .map(text -> Paths.decoded(text.substring("key=".length()), true));
        }
        return access.login(request.query("code"), key)
                .map(login -> LoginPage.done(login, origins.isEncrypted(headers)))
                .orElseGet(() -> access.hasCookie(request) ? Response.redirect("./") : LoginPage.refused());
    }

    private ApiException unknown(String method, String path, List<Route> there) {
        if (!there.isEmpty()) {
            String methods = there.stream().map(Route::method).distinct().collect(Collectors.joining(", "));
            return ApiException.of(405, path + " knows " + methods + ", found " + method).with("Allow", methods);
        }
        boolean versionless = routes.stream().anyMatch(route -> route.match(Paths.parts("/v1" + path)).isPresent());
        Optional<String> advice = path.startsWith("/v1/v1/")
                ? Optional.of("this client adds /v1 itself, so remove it from the base URL")
                : MissingRoutes.advice(path);
        return ApiException.notFound("there is no " + path + (versionless
                ? ", but /v1" + path + ": the client's base URL must end with /v1"
                : " on this server" + advice.map(text -> ": " + text).orElse(""))).code("unknown_url");
    }

    private static void requireBody(Headers headers, Route route, long most) {
        String length = Optional.ofNullable(headers.getFirst("Content-Length")).orElse("0");
        Optional<String> type = Optional.ofNullable(headers.getFirst("Content-Type"))
                .map(text -> text.split(";", 2)[0].strip().toLowerCase(Locale.ROOT));
        boolean body = !length.equals("0") || headers.containsKey("Transfer-Encoding");
        if (route.method().equals("GET")) { return; }
        if (body && !type.equals(Optional.of(route.contentType()))) {
            throw ApiException.of(415, "the body has the content type " + type.orElse("(none)") + ", expected "
                    + route.contentType());
        }
        if (length.length() > 18 || Long.parseLong(length) > most) { throw BoundedInput.tooLarge(most); }
    }

    private void write(HttpExchange exchange, Response reply) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        reply.headers().forEach(headers::set);
        headers.set("Content-Type", reply.type());
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Referrer-Policy", "same-origin"); // with no-referrer, the login form has the origin "null"
        headers.set("Content-Security-Policy", POLICY);
        if (closing) { headers.set("Connection", "close"); }
        if (reply.status() >= 400) { drain(exchange.getRequestBody()); }
        long length = reply.length().orElse(0);
        boolean empty = reply.length().isPresent() && length == 0 || exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(reply.status(), empty ? -1 : length);
        if (!empty) {
            try {
                reply.content().write(exchange.getResponseBody());
            } catch (RuntimeException | Error failure) {
                failed(exchange, failure);
                throw new IOException("the response was truncated", failure); // lets the client detect the error
            }
        }
        exchange.close();
    }

    private static void drain(InputStream body) throws IOException {
        byte[] buffer = new byte[1 << 16];
        long left = DRAINED;
        for (int read = body.read(buffer); read >= 0 && left > 0; read = body.read(buffer)) { left -= read; }
    }

    /** Rejects new requests, and waits for running ones until {@code shutdown_timeout}. */
    @Override public void close() {
        closing = true;
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(settings.shutdownTimeout());
        try {
            while (running.get() > 0 && System.nanoTime() < end) { Thread.sleep(10); }
        } catch (InterruptedException hurry) {
            Thread.currentThread().interrupt();
        }
        boolean interrupted = Thread.interrupted(); // stop() would clear the flag
        server.stop(0);
        threads.shutdownNow();
        if (interrupted) { Thread.currentThread().interrupt(); }
    }
}
