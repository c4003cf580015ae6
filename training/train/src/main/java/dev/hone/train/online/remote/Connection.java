package dev.hone.train.online.remote;

import module java.base;
import dev.hone.reward.judge.HttpService;
import java.net.http.HttpResponse;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/**
 * Sends JSON requests to one sampler. A refused request causes a {@link MismatchException}, and a failure that can pass
 * another {@link IOException}. Closing the connection ends all its requests.
 */
final class Connection implements AutoCloseable {
    private static final int MOST_BYTES = 256 << 20;
    private static final Duration BUSY = Duration.ofMillis(500);

    private final String root;
    private final double timeout;
    private final HttpService service;

    /** @param timeout seconds for a POST request */
    Connection(String root, Optional<String> token, double timeout) {
        this.root = root;
        this.timeout = timeout;
        this.service = new HttpService(URI.create(root), token, new HttpService.Limits(timeout, 0, 0, MOST_BYTES));
    }

    /** @param seconds to wait for the answer */
    JsonNode get(String route, double seconds, String remedy) throws IOException, InterruptedException {
        return call(route, Optional.empty(), seconds, remedy);
    }

    /**
     * @param remedy for the message if the sampler refuses the request
     * @return a missing node if the answer is not JSON
     */
    JsonNode post(String route, Map<String, ?> body, String remedy) throws IOException, InterruptedException {
        return call(route, Optional.of(JsonMapper.shared().writeValueAsBytes(body)), timeout, remedy);
    }

    private JsonNode call(String route, Optional<byte[]> body, double seconds, String remedy)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        HttpResponse<byte[]> response = send(route, body, seconds);
        while (response.statusCode() == 429 && System.nanoTime() - begun < seconds * 1e9) {
            Thread.sleep(BUSY);
            response = send(route, body, seconds);
        }
        int status = response.statusCode();
        if (status / 100 == 2) { return json(response.body()); }
        String explanation = service.explanation(response.body());
        String answer = "answers " + route + " with HTTP " + status
                + (explanation.isEmpty() ? "" : " (" + explanation + ")");
        if (status == 500) { throw new ServerErrorException(answer); }
        if (status >= 500 || status == 408 || status == 429) { throw new IOException(answer); }
        throw new MismatchException(answer + ". " + (status == 401
                ? "Set sampler_token_env to the name of an environment variable that has its key"
                : remedy), true);
    }

    /** Tries twice, because a server can close an idle connection just when a request is sent. */
    private HttpResponse<byte[]> send(String route, Optional<byte[]> body, double seconds)
            throws IOException, InterruptedException {
        for (boolean last = false;; last = true) {
            try {
                return service.send(URI.create(root + route), body, seconds);
            } catch (TimeoutException late) {
                throw new IOException("does not answer " + route + " within " + seconds(seconds), late);
            } catch (IOException | RejectedExecutionException failure) {
                if (last) {
                    throw new IOException("cannot be reached (" + failure.getClass().getSimpleName() + ")", failure);
                }
            }
        }
    }

    private static JsonNode json(byte[] body) {
        try {
            return JsonMapper.shared().readTree(body);
        } catch (JacksonException text) {
            return MissingNode.getInstance();
        }
    }

    static String seconds(double seconds) {
        return BigDecimal.valueOf(seconds).stripTrailingZeros().toPlainString() + " s";
    }

    @Override public void close() { service.close(); }
}
