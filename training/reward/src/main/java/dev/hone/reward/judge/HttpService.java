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
    /** Rate limits count the requests of this many seconds. */
    private static final double RATE_WINDOW = 60;
    /** A request that times out this often among successful ones is slow itself. */
    private static final int MOST_QUEUED = 4;

    private final URI address;
    private final Limits limits;
    private final Http client;
    private final ServiceError errors;
    private final RequestWindow window;
    /** Whether a request has logged its wait. Requests that wait at the same time share one line. */
    private final AtomicBoolean announced = new AtomicBoolean();
    private final AtomicLong successes = new AtomicLong();

    /**
     * Limits of a request.
     *
     * @param timeout seconds for one attempt, including reading the answer
     * @param retries further attempts after a failed connection, a timeout, or the codes 408, 429 and 5xx
     * @param backoff seconds before the second attempt, doubled for each further one. The service can ask for longer
     *         waits. After status 429, they add up to at least 60 times this value or a minute, whichever is less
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
     * @param pause the seconds of waiting that the service asks for
     * @param queued whether it has timed out while other requests were open
     */
    private record Attempt(ServiceResponse response, boolean passing, double pause, boolean queued) {
        Attempt(ServiceResponse response, boolean passing, double pause) { this(response, passing, pause, false); }
    }

    /** @param token sent with every request, never printed */
    public HttpService(URI address, Optional<String> token, Limits limits) {
        this.address = address;
        this.limits = limits;
        this.window = new RequestWindow(Math.max(MOST_QUEUED, limits.retries() + 1));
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
                .require(uri.isEmpty() || !sendsToken || isSafe(uri.get()), key, url, "https:// when a token is sent",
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

    /** Whether no network can read what is sent to this address. */
    public static boolean isSafe(URI uri) {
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
        boolean isName = variable.matches("[A-Z0-9_]*|[A-Za-z_]{1,24}"); // else it can be the token itself
        new Checks().require(variable.isEmpty() || token.isPresent(), key, isName ? variable : "***",
                "an environment variable that is set", "Set it to the token before you start Hone.")
                .require(token.stream().allMatch(value -> value.matches("[ -~]+")), key, variable,
                        "a variable with one line of ASCII characters", "Copy the token again.")
                .done();
        return token;
    }

    private static Duration seconds(double seconds) { return Duration.ofNanos((long) (seconds * 1e9)); }

    /** Sends a request and retries after temporary failures. It logs a warning while it waits. */
    public Reply post(byte[] body) throws InterruptedException { return reply(exchange(body)); }

    /** Like {@link #post(byte[])}, with the status and the body of a failure. */
    public ServiceResponse exchange(byte[] body) throws InterruptedException {
        AtomicBoolean announces = new AtomicBoolean();
        try {
            return exchange(body, message -> {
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
        return reply(exchange(body, waiting));
    }

    private static Reply reply(ServiceResponse response) {
        return new Reply(Optional.of(response.body()).filter(_ -> response.succeeded()), response.failure());
    }

    private ServiceResponse exchange(byte[] body, Consumer<String> waiting) throws InterruptedException {
        long known = successes.get();
        double waited = 0;
        long round = window.round();
        int repeats = limits.retries() == 0 ? 0 : MOST_QUEUED;
        for (int attempt = 0;; attempt++) {
            Attempt result = attempt(body, round);
            for (; result.queued() && successes.get() > known && repeats > 0; repeats--) { // these are no retries
                known = successes.get();
                waiting.accept(result.response().failure() + "; the concurrency is now " + window.size());
                result = attempt(body, round);
            }
            if (result.response().succeeded()) { successes.incrementAndGet(); }
            boolean limited = result.response().status() == 429;
            if (limited && successes.get() > known) { // other requests have used the quota, so the service works
                known = successes.get();
                attempt = 0;
                waited = 0;
            }
            if (!result.passing() || attempt == limits.retries()) { return result.response(); }
            double wait = Math.max(Math.scalb(limits.backoff(), attempt), result.pause());
            if (limited && attempt == limits.retries() - 1) {
                wait = Math.max(wait, RATE_WINDOW * Math.min(1, limits.backoff()) - waited);
            }
            waiting.accept(String.format(Locale.ROOT, "%s; retrying in %.3g s, attempt %d of %d",
                    result.response().failure(), wait, attempt + 2, limits.retries() + 1));
            Thread.sleep(seconds(wait));
            waited += wait;
        }
    }

    /** The wait for a place in the window is no part of the timeout. */
    private Attempt attempt(byte[] body, long round) throws InterruptedException {
        Optional<RequestWindow.Ticket> ticket = window.enter(round);
        if (ticket.isEmpty()) { return new Attempt(timedOut(), false, 0); }
        long start = System.nanoTime();
        try {
            Attempt result = attempt(body);
            if (result.response().succeeded()) {
                window.replied(ticket.get(), (System.nanoTime() - start) / 1e9 / limits.timeout());
            }
            return result;
        } catch (TimeoutException late) {
            return new Attempt(timedOut(), true, 0, window.timedOut(ticket.get()));
        } finally {
            window.leave();
        }
    }

    private ServiceResponse timedOut() {
        return new ServiceResponse(0, new byte[0], "the service took more than " + limits.timeout() + " s");
    }

    private Attempt attempt(byte[] body) throws InterruptedException, TimeoutException {
        try {
            HttpResponse<byte[]> response = send(address, Optional.of(body), limits.timeout(),
                    Http.Redirects.SAME_SERVICE);
            if (response.statusCode() / 100 == 3) { return refusedRedirect(response.statusCode()); }
            return response.statusCode() / 100 == 2
                    ? new Attempt(new ServiceResponse(response.statusCode(), response.body(), ""), false, 0)
                    : refused(response);
        } catch (Http.UntrustedException e) {
            return new Attempt(
                    new ServiceResponse(ServiceResponse.UNTRUSTED, new byte[0], String.valueOf(e.getMessage())), false,
                    0);
        } catch (Http.RedirectException e) {
            return refusedRedirect(e.status());
        } catch (Http.ProxyException e) {
            return new Attempt(new ServiceResponse(407, new byte[0], String.valueOf(e.getMessage())), false, 0);
        } catch (IOException e) {
            boolean large = Http.isTooLarge(e);
            return failed(large
                    ? "the service answered with more than " + limits.maxResponseBytes() + " bytes"
                    : "the connection failed: "
                            + errors.line(Objects.requireNonNullElse(e.getMessage(), e.getClass().getSimpleName())),
                    !large);
        }
    }

    private static Attempt refusedRedirect(int status) {
        return failed("refused a redirect (HTTP " + status + "): only 307 and 308 on the same host are followed",
                false);
    }

    private static Attempt failed(String reason, boolean passing) {
        return new Attempt(new ServiceResponse(0, new byte[0], reason), passing, 0);
    }

    private Attempt refused(HttpResponse<byte[]> response) {
        int code = response.statusCode();
        String explanation = explanation(response.body());
        String reason = "the service answered HTTP " + code + (explanation.isEmpty() ? "" : ": " + explanation);
        ServiceResponse refusal = new ServiceResponse(code, response.body(), reason);
        double pause = Math.max(Http.retryAfter(response).orElse(Duration.ZERO).toMillis() / 1000.0,
                refusal.waitInBody());
        return pause > Http.LONGEST_WAIT.toSeconds()
                ? new Attempt(new ServiceResponse(code, response.body(),
                        reason + " (it asks to wait more than " + Http.LONGEST_WAIT.toMinutes() + " minutes)"), false,
                        0)
                : new Attempt(refusal, Http.isTemporary(code) && !refusal.isOutOfCredit(), pause);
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
     * Runs several requests in parallel and returns their results in order. After an exception, running requests end
     * normally, and no further one starts.
     *
     * @param most maximum number of parallel requests
     */
    public static <T> List<T> together(List<Callable<T>> requests, int most) {
        try (ExecutorService threads = Executors.newFixedThreadPool(most, Thread.ofVirtual().factory())) {
            AtomicReference<RuntimeException> failure = new AtomicReference<>();
            List<Callable<T>> guarded = requests.stream().<Callable<T>>map(request -> () -> {
                RuntimeException earlier = failure.get();
                if (earlier != null) { throw earlier; }
                try {
                    return request.call();
                } catch (RuntimeException e) {
                    failure.set(e);
                    throw e;
                }
            }).toList();
            List<T> all = new ArrayList<>();
            for (Future<T> each : threads.invokeAll(guarded)) { all.add(each.get()); }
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
