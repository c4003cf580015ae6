package dev.hone.config.io;

import module java.base;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.security.cert.CertificateException;

/** The HTTP client of all modules, with the rules for proxies, redirects, credentials and temporary failures. */
public final class Http implements AutoCloseable {
    /** The time limit for opening a connection. */
    public static final Duration CONNECT = Duration.ofSeconds(20);
    /** A request is not repeated if the server asks for a longer wait. */
    public static final Duration LONGEST_WAIT = Duration.ofMinutes(10);
    /** By default Java sends no password to a proxy when it opens a tunnel. */
    static final String DISABLED_LOGINS = "jdk.http.auth.tunneling.disabledSchemes";
    private static final String PROXY_LOGIN = "Proxy-Authorization";
    private static final Authorities AUTHORITIES = new Authorities(System.getenv());

    private final HttpClient client;
    private final Proxies proxies;
    private final Authorities authorities;
    private final Function<URI, Optional<String>> authorization;
    /** The addresses that requests may reach; empty for all. */
    private final Optional<Predicate<InetAddress>> allowed;

    /** The redirects to follow. Any other redirect is returned as the response. */
    public enum Redirects {
        NONE(0),
        /** Only 307 and 308, which keep the method and the body, to the same scheme, host and port. */
        SAME_SERVICE(3),
        /** To the same host and port. */
        SAME_HOST(5),
        ANY_HOST(5);

        private final int most;

        Redirects(int most) { this.most = most; }

        private boolean allow(int status, URI from, URI to) {
            boolean sameHost = Objects.equals(from.getRawAuthority(), to.getRawAuthority());
            return switch (this) {
                case NONE -> false;
                case SAME_SERVICE -> (status == 307 || status == 308) && sameHost
                        && from.getScheme().equals(to.getScheme());
                case SAME_HOST -> sameHost;
                case ANY_HOST -> true;
            };
        }
    }

    /** A server redirects too often, to an invalid address, or from HTTPS to HTTP. */
    public static final class RedirectException extends IOException {
        private final int status;

        private RedirectException(HttpResponse<?> response, String problem) {
            super(response.uri().getHost() + " redirects " + problem);
            this.status = response.statusCode();
        }

        public int status() { return status; }
    }

    /** A proxy's variable is invalid, or the proxy refuses the login. Repeating the request does not help. */
    public static final class ProxyException extends ConnectException {
        ProxyException(String message) { super(message); }
    }

    /** A server's certificate is refused. Repeating the request does not help. */
    public static final class UntrustedException extends ConnectException {
        private UntrustedException(String message, IOException cause) {
            super(message);
            initCause(cause);
        }
    }

    /** A host is not allowed for {@link #publicOnly}. */
    public static final class PrivateHostException extends IOException {
        private PrivateHostException(String host) { super(host + " is not a public host"); }
    }

    private interface Exchange<T> {
        HttpResponse<T> send(HttpRequest request) throws IOException, InterruptedException;
    }

    /** A client without credentials. */
    public Http() { this(address -> Optional.empty()); }

    /** @param authorization gives the {@code Authorization} header for an address, again after each redirect */
    public Http(Function<URI, Optional<String>> authorization) {
        this(authorization, new Proxies(System.getenv()));
    }

    Http(Function<URI, Optional<String>> authorization, Proxies proxies) { this(authorization, proxies, AUTHORITIES); }

    /** A client for addresses from strangers. It reaches neither this machine nor private networks, also by redirects. */
    public static Http publicOnly() { return only(PublicAddresses::isOfOthers, new Proxies(System.getenv())); }

    static Http only(Predicate<InetAddress> allowed, Proxies proxies) {
        return new Http(_ -> Optional.empty(), proxies, AUTHORITIES, Optional.of(allowed));
    }

    Http(Function<URI, Optional<String>> authorization, Proxies proxies, Authorities authorities) {
        this(authorization, proxies, authorities, Optional.empty());
    }

    private Http(Function<URI, Optional<String>> authorization, Proxies proxies, Authorities authorities,
            Optional<Predicate<InetAddress>> allowed) {
        this.allowed = allowed;
        this.authorities = authorities;
        this.authorization = authorization;
        this.proxies = proxies;
        // Java's default sends "Upgrade: h2c", after which uvicorn with httptools drops the body of the request.
        // With HTTP/2, parallel downloads would also share one connection.
        this.client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT)
                .followRedirects(HttpClient.Redirect.NEVER).proxy(proxies).sslContext(authorities.context()).build();
    }

    /** Sends a request. A timeout of the request covers only the headers of the response. */
    public <T> HttpResponse<T> send(HttpRequest request, Redirects redirects, HttpResponse.BodyHandler<T> body)
            throws IOException, InterruptedException {
        return follow(request, redirects, next -> client.send(next, body));
    }

    /**
     * Sends a request and reads the whole response.
     *
     * @param timeout for the whole exchange, with redirects and the body
     * @throws HttpTimeoutException after the timeout
     * @throws IOException also for more than {@code mostBytes}, see {@link #isTooLarge}
     */
    public HttpResponse<byte[]> read(HttpRequest request, Redirects redirects, long mostBytes, Duration timeout)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        return follow(request, redirects,
                next -> read(next, mostBytes, timeout.toNanos() - (System.nanoTime() - start)));
    }

    private HttpResponse<byte[]> read(HttpRequest request, long mostBytes, long nanoseconds)
            throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<byte[]>> sent = client.sendAsync(request,
                HttpResponse.BodyHandlers.limiting(HttpResponse.BodyHandlers.ofByteArray(), mostBytes));
        try {
            return sent.get(nanoseconds, TimeUnit.NANOSECONDS);
        } catch (TimeoutException late) {
            throw new HttpTimeoutException("the request timed out");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure
                    ? failure
                    : new IOException(Objects.requireNonNullElse(e.getCause(), e));
        } finally {
            sent.cancel(true);
        }
    }

    private <T> HttpResponse<T> follow(HttpRequest request, Redirects redirects, Exchange<T> exchange)
            throws IOException, InterruptedException {
        URI at = request.uri();
        for (int hops = 0;; hops++) {
            HttpRequest.Builder next = HttpRequest.newBuilder(request, (name, value) -> true).uri(at);
            authorization.apply(at).ifPresent(header -> next.setHeader("Authorization", header));
            HttpResponse<T> response;
            try {
                requireAllowed(at);
                response = throughProxy(next, at, exchange);
                requireAllowed(at); // Java's entry for the name may have expired just before the connection
            } catch (IOException failure) {
                throw explained(failure, at);
            }
            Optional<String> location = response.headers().firstValue("Location");
            if (redirects == Redirects.NONE || response.statusCode() / 100 != 3 || location.isEmpty()) {
                return response;
            }
            Optional<URI> to = target(at, location.get());
            if (to.isPresent() && !redirects.allow(response.statusCode(), at, to.get())) { return response; }
            if (response.body() instanceof Closeable body) { body.close(); }
            if (to.isEmpty()) { throw new RedirectException(response, "to an invalid address"); }
            if (at.getScheme().equalsIgnoreCase("https") && !to.get().getScheme().equalsIgnoreCase("https")) {
                throw new RedirectException(response, "to http://" + to.get().getHost() + ", which is not encrypted");
            }
            if (hops == redirects.most) { throw new RedirectException(response, "more than " + hops + " times"); }
            at = to.get();
        }
    }

    private void requireAllowed(URI address) throws IOException {
        if (allowed.isEmpty()) { return; }
        String host = address.getHost();
        try {
            if (Stream.of(InetAddress.getAllByName(host)).allMatch(allowed.get())) { return; }
        } catch (UnknownHostException unknown) {
            if (proxies.select(address).getFirst().address() == null) { throw unknown; }
            if (PublicAddresses.isPublicName(host)) { return; } // only the proxy can resolve it
        }
        throw new PrivateHostException(host);
    }

    /** Gives a refused certificate its remedy. */
    private IOException explained(IOException failure, URI address) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) { causes.add(cause); }
        if (causes.stream().noneMatch(CertificateException.class::isInstance)) { return failure; }
        String problem = causes.stream().anyMatch(CertPathBuilderException.class::isInstance)
                ? "comes from an unknown authority: " + authorities.remedy()
                : "is not valid (" + causes.getLast().getMessage() + "): check the host's name and this machine's"
                        + " clock, or renew the certificate";
        return new UntrustedException("the certificate of " + address.getHost() + " " + problem, failure);
    }

    /** Adds the login if the address needs a proxy, and names the proxy in its failures. */
    private <T> HttpResponse<T> throughProxy(HttpRequest.Builder request, URI address, Exchange<T> exchange)
            throws IOException, InterruptedException {
        Proxies.Server proxy = proxies.serverFor(address).orElse(null);
        if (proxy == null) { return exchange.send(request.build()); }
        // An Authenticator would also intercept the status 401 of the service.
        proxy.authorization().ifPresent(header -> request.setHeader(PROXY_LOGIN, header));
        String remedy = ": check this variable, or add " + address.getHost() + " to no_proxy";
        HttpResponse<T> response;
        try {
            response = exchange.send(request.build());
        } catch (ConnectException | HttpConnectTimeoutException failure) {
            throw (IOException) new ConnectException(proxy + " does not answer" + remedy).initCause(failure);
        } catch (IOException failure) {
            if (!String.valueOf(failure.getMessage()).startsWith("Tunnel failed")) { throw failure; }
            throw new IOException(proxy + " opens no connection (" + failure.getMessage() + ")" + remedy, failure);
        }
        if (response.statusCode() != 407) { return response; }
        if (response.body() instanceof Closeable body) { body.close(); }
        throw new ProxyException(proxy + " asks for a login (407): " + loginAdvice(proxy, response));
    }

    private static String loginAdvice(Proxies.Server proxy, HttpResponse<?> response) {
        Predicate<String> basic = Pattern.compile("(?i)\\bbasic\\b").asPredicate();
        List<String> offered = response.headers().allValues("Proxy-Authenticate");
        if (!offered.isEmpty() && offered.stream().noneMatch(basic)) {
            return "it does not offer Basic authentication, so name a local proxy that logs in for you";
        }
        if (proxy.authorization().isEmpty()) { return "set the variable to http://USER:PASSWORD@HOST:PORT"; }
        boolean tunnel = response.uri().getScheme().equalsIgnoreCase("https");
        return tunnel && basic.test(System.getProperty(DISABLED_LOGINS, "Basic"))
                ? "start Java with the option -D" + DISABLED_LOGINS + "=\"\", which lets it send the password"
                : "correct the user and the password in the variable, and write % as %25";
    }

    private static Optional<URI> target(URI from, String location) {
        try {
            return Optional.of(from.resolve(location))
                    .filter(to -> to.getHost() != null && to.getScheme().matches("(?i)https?"));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /** Opens a WebSocket, without redirects and without credentials for the service. */
    public CompletableFuture<WebSocket> webSocket(URI address, WebSocket.Listener listener) {
        WebSocket.Builder socket = client.newWebSocketBuilder();
        try {
            proxies.serverFor(URI.create(address.toString().replaceFirst("(?i)^ws", "http")))
                    .flatMap(Proxies.Server::authorization).ifPresent(header -> socket.header(PROXY_LOGIN, header));
        } catch (ProxyException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
        return socket.buildAsync(address, listener);
    }

    /** Whether reading failed because the response has more bytes than allowed. */
    public static boolean isTooLarge(IOException failure) {
        return String.valueOf(failure.getMessage()).contains("body exceeds capacity");
    }

    /** Whether the same request may succeed later: the status is 408, 429 or 5xx. */
    public static boolean isTemporary(int status) { return status == 408 || status == 429 || status >= 500; }

    /** The wait that {@code Retry-After} asks for, as seconds or as a date. */
    public static Optional<Duration> retryAfter(HttpResponse<?> response) {
        String header = response.headers().firstValue("Retry-After").orElse("").strip();
        if (header.matches("\\d+(\\.\\d+)?")) {
            return Optional.of(Duration.ofNanos((long) (Double.parseDouble(header) * 1e9)));
        }
        try {
            Duration left = Duration.between(Instant.now(),
                    ZonedDateTime.parse(header, DateTimeFormatter.RFC_1123_DATE_TIME));
            return Optional.of(left.isNegative() ? Duration.ZERO : left);
        } catch (DateTimeParseException unknown) {
            return Optional.empty();
        }
    }

    /** Ends all running requests. */
    @Override public void close() { client.shutdownNow(); }
}
