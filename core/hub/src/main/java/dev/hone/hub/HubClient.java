package dev.hone.hub;

import module java.base;
import module java.net.http;
import dev.hone.config.io.Http;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Requests to the hub, and to the hosts of large files that it redirects to. */
final class HubClient {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int TRIES = 5;
    private static final int MOST_PAGES = 10_000;
    private static final Pattern NEXT = Pattern.compile("<([^<>\\s]++)>;\\s*rel=\"?next");
    private static final int LONGEST_ANSWER = 64 << 20;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern SECONDS_LEFT = Pattern.compile(";\\s*r\\s*=\\s*0\\s*;\\s*t\\s*=\\s*(\\d{1,9})");

    private final HubSettings settings;
    private final Http http;
    private final Duration pause;
    private final Consumer<String> lines;
    private Instant free = Instant.MIN;

    /**
     * A client of one hub.
     *
     * @param pause before the second try; it doubles from try to try
     * @param lines gets a line when a rate limit makes it wait
     */
    HubClient(HubSettings settings, Duration pause, Consumer<String> lines) {
        this.settings = settings;
        this.pause = pause;
        this.lines = lines;
        this.http = new Http(address -> settings.tokenFor(address).map(token -> "Bearer " + token.secret()));
    }

    /** A request that can be repeated. */
    interface Attempt<T> {
        T run() throws IOException;
    }

    /** The server rejects requests until a given time. */
    static final class RateLimitException extends IOException {
        private final int status;
        private final Duration left;

        private RateLimitException(String host, int status, Duration left) {
            super(host + " limits requests (" + status + ")");
            this.status = status;
            this.left = left;
        }

        /**
         * Whether the server certainly did not process the request. With another status than 429, a gateway may have
         * forwarded it.
         */
        boolean isRefusal() { return status == 429; }
    }

    /** Retries after temporary faults: broken connections, an overloaded server, rate limits of a few minutes. */
    <T> T retried(Attempt<T> attempt) throws IOException { return retried(attempt, Http.LONGEST_WAIT); }

    private <T> T retried(Attempt<T> attempt, Duration longestWait) throws IOException {
        for (int tries = 1;; tries++) {
            try {
                return attempt.run();
            } catch (RateLimitException limit) {
                if (tries == TRIES || limit.left.compareTo(longestWait) > 0) { throw limit; }
                await(limit);
            } catch (IOException broken) {
                boolean unreachable = broken instanceof ConnectException
                        || broken instanceof HttpConnectTimeoutException;
                if (tries == TRIES || unreachable || broken instanceof InterruptedIOException) { throw broken; }
                sleep(pause.multipliedBy(1L << (tries - 1)));
            }
        }
    }

    /** Waits for the end of a rate limit. All waiting requests share one message. */
    private void await(RateLimitException limit) throws IOException {
        Duration wait = limit.left.plus(pause);
        synchronized (this) {
            if (!isWaiting()) {
                lines.accept("%s; retrying in %d s%s".formatted(limit.getMessage(), Math.max(1, wait.toSeconds()),
                        hasToken() ? "" : ". With a token in HF_TOKEN the limit is higher"));
            }
            free = Instant.now().plus(wait);
        }
        sleep(wait);
    }

    /** Whether a rate limit delays requests. */
    synchronized boolean isWaiting() {
        return Instant.now().isBefore(free);
    }

    private boolean hasToken() { return settings.tokenFor(settings.endpoint()).isPresent(); }

    static void sleep(Duration time) throws InterruptedIOException {
        try {
            Thread.sleep(time);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopped");
        }
    }

    /** Describes a fault for an error message. */
    static String reason(IOException fault) {
        return switch (fault) {
            case HttpConnectTimeoutException none -> "no connection within " + Http.CONNECT.toSeconds() + " s";
            case ConnectException none -> "no connection" + (none.getMessage() == null ? "" : ": " + none.getMessage());
            case HttpTimeoutException late -> "the request timed out";
            default -> fault.getMessage() == null ? fault.toString() : fault.getMessage();
        };
    }

    /** Suggests a fix for a permanent fault. */
    String advice(IOException fault) {
        return fault instanceof RateLimitException limit
                ? "run the same command again in " + Math.max(1, Math.ceilDiv(limit.left.toSeconds(), 60)) + " min"
                        + (hasToken() ? "" : ", or set HF_TOKEN, which raises the limit")
                : "check the network or the proxy, then run the same command again";
    }

    /** Begins a request with the usual headers and timeout. */
    static HttpRequest.Builder request() {
        return HttpRequest.newBuilder().timeout(PATIENCE).setHeader("User-Agent", "hone");
    }

    /** Replaces the hub's address by the endpoint's, since a mirror may return addresses of the hub. */
    URI mirrored(String address) {
        return URI.create(address.replaceFirst("^https://huggingface\\.co(?=/)",
                Matcher.quoteReplacement(settings.endpoint().toString())));
    }

    URI at(String path) { return URI.create(settings.endpoint() + "/" + path); }

    /**
     * Sends a request and follows redirects. Only the hub receives the token.
     *
     * @param leave whether to follow redirects to other hosts; if not, such a redirect is returned
     * @throws IOException for faults that may be temporary
     */
    HttpResponse<InputStream> send(HttpRequest.Builder request, URI address, boolean leave) throws IOException {
        try {
            HttpResponse<InputStream> answer = http.send(request.copy().uri(address).build(),
                    leave ? Http.Redirects.ANY_HOST : Http.Redirects.SAME_HOST,
                    HttpResponse.BodyHandlers.ofInputStream());
            if (!Http.isTemporary(answer.statusCode())) { return answer; }
            answer.body().close();
            throw busy(answer);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopped");
        }
    }

    /** Reads how long a limit lasts: from {@code RateLimit} on the hub, from {@code Retry-After} on other servers. */
    private static IOException busy(HttpResponse<?> answer) {
        String host = answer.uri().getHost();
        Optional<Duration> left = answer.headers().firstValue("RateLimit").filter(each -> answer.statusCode() == 429)
                .map(SECONDS_LEFT::matcher).filter(Matcher::find)
                .map(found -> Duration.ofSeconds(Long.parseLong(found.group(1)))).or(() -> Http.retryAfter(answer));
        return left.<IOException>map(time -> new RateLimitException(host, answer.statusCode(), time))
                .orElseGet(() -> new IOException(host + " answers " + answer.statusCode()));
    }

    /**
     * Returns the JSON of an answer.
     *
     * @param subject the repository, for error messages
     */
    JsonNode json(HttpRequest.Builder request, URI address, HubName subject) throws IOException {
        return retried(() -> jsonOnce(request, address, subject));
    }

    /** Like {@link #json}, but fails at once if a rate limit applies. */
    JsonNode jsonSoon(HttpRequest.Builder request, URI address, HubName subject) throws IOException {
        return retried(() -> jsonOnce(request, address, subject), Duration.ZERO);
    }

    /** Like {@link #json}, but without retries. */
    JsonNode jsonOnce(HttpRequest.Builder request, URI address, HubName subject) throws IOException {
        return json(accepted(send(request, address, false), subject), address);
    }

    /** Returns the elements of a list that the hub sends page by page. */
    List<JsonNode> pages(URI first, HubName subject) throws IOException {
        List<JsonNode> elements = new ArrayList<>();
        Set<URI> seen = new HashSet<>();
        Optional<URI> next = Optional.of(first);
        while (next.isPresent()) {
            URI page = next.get();
            if (!first.resolve("/").equals(page.resolve("/")) || !seen.add(page) || seen.size() > MOST_PAGES) {
                throw new IOException("its list of files does not end, or continues on another host");
            }
            next = retried(() -> page(page, subject, elements));
        }
        return elements;
    }

    /** Adds the elements of a page, and returns the address of the next one. */
    private Optional<URI> page(URI address, HubName subject, List<JsonNode> elements) throws IOException {
        HttpResponse<InputStream> answer = accepted(send(request().GET(), address, false), subject);
        json(answer, address).forEach(elements::add);
        return answer.headers().allValues("Link").stream().map(NEXT::matcher).filter(Matcher::find).findFirst()
                .map(link -> address.resolve(mirrored(link.group(1))));
    }

    private static JsonNode json(HttpResponse<InputStream> answer, URI address) throws IOException {
        try (InputStream body = answer.body()) {
            byte[] text = body.readNBytes(LONGEST_ANSWER);
            JsonNode json = text.length == 0 ? JSON.createObjectNode() : JSON.readTree(text);
            if (answer.statusCode() == 409 && json.path("error").asString("").contains("conflicting operation")) {
                throw new IOException(address.getHost() + " is busy with another request of this account");
            }
            return json;
        } catch (JacksonException wrong) {
            throw new HubException(
                    "the response of %s is not JSON, expected a Hugging Face hub: check HF_ENDPOINT and your proxy"
                            .formatted(address),
                    wrong);
        }
    }

    /** @throws HubException with the reason, if the hub refused the request */
    HttpResponse<InputStream> accepted(HttpResponse<InputStream> answer, HubName subject) throws IOException {
        int status = answer.statusCode();
        if (status < 400 || status == 409) { return answer; } // 409: it exists already
        answer.body().close();
        if (!answer.uri().getRawAuthority().equals(settings.endpoint().getRawAuthority())) {
            throw new IOException(answer.uri().getHost() + " answers " + status); // signed addresses expire, so retry
        }
        throw new Refusal(answer, subject, settings).exception();
    }
}
