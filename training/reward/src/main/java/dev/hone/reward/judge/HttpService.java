package dev.hone.reward.judge;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.Http;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;

/**
 * A client for JSON services over HTTP. Error messages contain the service's own explanation, with the token masked.
 * Redirects are followed only on the same host.
 */
public final class HttpService implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(HttpService.class.getName());

    private final URI address;
    private final Limits limits;
    private final Http client;
    private final ServiceError errors;
    /** Whether a request has logged its wait. Requests that wait at the same time share one line. */
    private final AtomicBoolean announced = new AtomicBoolean();

    /**
     * Limits of a request.
     *
     * @param timeout seconds for one attempt, including reading the answer
     * @param retries further attempts after a failed connection, a timeout, or the codes 408, 429 and 5xx
     * @param backoff seconds before the second attempt, doubled for each further one; {@code Retry-After} can extend them
     * @param maxResponseBytes maximum size of an answer
     */
    public record Limits(double timeout, int retries, double backoff, int maxResponseBytes) {}

    /**
     * The result of a request after all attempts.
     *
     * @param body empty if the request failed
     * @param failure the reason
     */
    public record Reply(Optional<byte[]> body, String failure) {}

    /**
     * The result of one attempt.
     *
     * @param passing true for a temporary failure
     * @param pause the wait that the service asks for
     */
    private record Attempt(Reply reply, boolean passing, Duration pause) {}

    /** @param token sent with every request, never printed */
    public HttpService(URI address, Optional<String> token, Limits limits) {
        this.address = address;
        this.limits = limits;
        this.errors = new ServiceError(address, token);
        this.client = new Http(route -> token.map(value -> "Bearer " + value));
    }

    public URI address() { return address; }

    /**
     * The address of a route of an API. A query, such as Azure's {@code ?api-version=…}, stays at the end.
     *
     * @param base URL of the API, which may already end in the route
     * @param route such as {@code /chat/completions}
     */
    public static URI route(String base, String route) {
        int query = base.contains("?") ? base.indexOf('?') : base.length();
        String path = base.substring(0, query).replaceAll("/+$", "");
        return URI.create((path.endsWith(route) ? path : path + route) + base.substring(query));
    }

    /** The explanation in an answer that reports an error, as one short line with the token masked. */
    public String explanation(byte[] answer) { return errors.explanation(answer); }

    /** Checks the address of a service. If a token is sent, the address must use HTTPS or refer to this machine. */
    public static Checks require(Checks checks, String key, String url, boolean sendsToken) {
        Optional<URI> uri = uri(url);
        return checks
                .require(uri.isPresent(), key, url, "an address with a host that begins with http:// or https://")
                .require(uri.map(URI::getUserInfo).isEmpty(), key, "a user name or password in the URL",
                        "a URL without credentials", "Name an environment variable in token_env.")
                .require(uri.isEmpty() || !sendsToken || safe(uri.get()), key, url, "https:// when a token is sent",
                        "Over http:// the token is not encrypted.");
    }

    private static Optional<URI> uri(String text) {
        try {
            return Optional.of(URI.create(text)).filter(uri -> uri.getHost() != null
                    && ("http".equals(uri.getScheme()) || "https".equals(uri.getScheme())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static boolean safe(URI uri) {
        try {
            return uri.getScheme().equals("https") || uri.getHost().equals("localhost")
                    || uri.getHost().matches("[\\d.]+|\\[.*]")
                            && InetAddress.getByName(uri.getHost()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    /**
     * Reads a token from an environment variable; empty if no variable is named.
     *
     * @param key the setting that names the variable
     * @throws dev.hone.config.ConfigException if the variable is not set
     */
    public static Optional<String> token(String key, String variable) {
        Optional<String> token = variable.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(System.getenv(variable)).map(String::strip).filter(value -> !value.isEmpty());
        new Checks().require(variable.isEmpty() || token.isPresent(), key, variable,
                "an environment variable that is set", "Set it to the token before you start Hone.")
                .require(token.stream().allMatch(value -> value.matches("[ -~]+")), key, variable,
                        "a variable with one line of ASCII characters", "Copy the token again.")
                .done();
        return token;
    }

    private static Duration seconds(double seconds) { return Duration.ofNanos((long) (seconds * 1e9)); }

    /** Sends a request and retries after temporary failures. It logs a warning while it waits. */
    public Reply post(byte[] body) throws InterruptedException {
        AtomicBoolean announces = new AtomicBoolean();
        try {
            return post(body, message -> {
                if (announces.get() || announced.compareAndSet(false, true)) {
                    announces.set(true);
                    LOG.log(System.Logger.Level.WARNING, "waiting for " + address.getAuthority() + ": " + message);
                }
            });
        } finally {
            if (announces.get()) { announced.set(false); }
        }
    }

    /**
     * Sends a request and retries after temporary failures.
     *
     * @param waiting receives a message before each retry
     */
    public Reply post(byte[] body, Consumer<String> waiting) throws InterruptedException {
        for (int attempt = 0;; attempt++) {
            Attempt result = attempt(body);
            if (!result.passing() || attempt == limits.retries()) { return result.reply(); }
            double wait = Math.max(Math.scalb(limits.backoff(), attempt), result.pause().toMillis() / 1000.0);
            waiting.accept(String.format(Locale.ROOT, "%s; retrying in %.3g s, attempt %d of %d",
                    result.reply().failure(), wait, attempt + 2, limits.retries() + 1));
            Thread.sleep(seconds(wait));
        }
    }

    private Attempt attempt(byte[] body) throws InterruptedException {
        try {
            HttpResponse<byte[]> response = send(address, Optional.of(body), limits.timeout(),
                    Http.Redirects.SAME_SERVICE);
            if (response.statusCode() / 100 == 3) { return refusedRedirect(response.statusCode()); }
            return response.statusCode() / 100 == 2
                    ? new Attempt(new Reply(Optional.of(response.body()), ""), false, Duration.ZERO)
                    : refused(response);
        } catch (TimeoutException e) {
            return failed("the service took more than " + limits.timeout() + " s", true);
        } catch (Http.RedirectException e) {
            return refusedRedirect(e.status());
        } catch (IOException e) {
            boolean large = Http.isTooLarge(e);
            return failed(large
                    ? "the service answered with more than " + limits.maxResponseBytes() + " bytes"
                    : "the connection failed: " + e.getClass().getSimpleName(), !large);
        }
    }

    private static Attempt refusedRedirect(int status) {
        return failed("refused a redirect (HTTP " + status + "): only 307 and 308 on the same host are followed",
                false);
    }

    private static Attempt failed(String reason, boolean passing) {
        return new Attempt(new Reply(Optional.empty(), reason), passing, Duration.ZERO);
    }

    private Attempt refused(HttpResponse<byte[]> response) {
        int code = response.statusCode();
        String explanation = explanation(response.body());
        String reason = "the service answered HTTP " + code + (explanation.isEmpty() ? "" : ": " + explanation);
        Duration pause = Http.retryAfter(response).orElse(Duration.ZERO);
        return pause.compareTo(Http.LONGEST_WAIT) > 0
                ? failed(reason + " (it asks to wait more than " + Http.LONGEST_WAIT.toMinutes() + " minutes)", false)
                : new Attempt(new Reply(Optional.empty(), reason), Http.isTemporary(code), pause);
    }

    /**
     * Sends one request to a route of the service, without retries and redirects.
     *
     * @param body JSON to post; empty for a GET request
     * @param timeout seconds for the whole exchange. The request's own timeout would not cover the body.
     */
    public HttpResponse<byte[]> send(URI at, Optional<byte[]> body, double timeout)
            throws IOException, InterruptedException, TimeoutException {
        return send(at, body, timeout, Http.Redirects.NONE);
    }

    private HttpResponse<byte[]> send(URI at, Optional<byte[]> body, double timeout, Http.Redirects redirects)
            throws IOException, InterruptedException, TimeoutException {
        HttpRequest.Builder request = HttpRequest.newBuilder(at).header("Accept", "application/json");
        body.ifPresent(json -> request.header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(json)));
        try {
            return client.read(request.build(), redirects, limits.maxResponseBytes(), seconds(timeout));
        } catch (HttpConnectTimeoutException unreachable) {
            throw unreachable;
        } catch (HttpTimeoutException late) {
            throw new TimeoutException(late.getMessage());
        }
    }

    /**
     * Runs several requests in parallel and returns their results in order.
     *
     * @param most maximum number of parallel requests
     */
    public static <T> List<T> together(List<Callable<T>> requests, int most) {
        try (ExecutorService threads = Executors.newFixedThreadPool(most, Thread.ofVirtual().factory())) {
            List<T> all = new ArrayList<>();
            for (Future<T> each : threads.invokeAll(requests)) { all.add(each.get()); }
            return all;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while waiting for a service");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) { throw error; }
            throw e.getCause() instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException("a request failed", e.getCause());
        }
    }

    @Override public void close() { client.close(); }
}
