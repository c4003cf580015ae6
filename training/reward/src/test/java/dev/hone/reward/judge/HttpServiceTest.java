package dev.hone.reward.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpServiceTest {
    private final List<Headers> requests = new CopyOnWriteArrayList<>();
    private final List<String> waits = new ArrayList<>();
    private HttpServer server;

    /** A service that is always busy. */
    private HttpService busy(String retryAfter) throws IOException { return busy(retryAfter, "", 0.001); }

    private HttpService busy(String retryAfter, String body, double backoff) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestHeaders());
            exchange.getResponseHeaders().add("Retry-After", retryAfter);
            exchange.sendResponseHeaders(429, 0);
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        return new HttpService(URI.create("http://127.0.0.1:" + server.getAddress().getPort()), Optional.empty(),
                new HttpService.Limits(60, 1, backoff, 1000));
    }

    @AfterEach
    void stop() { server.stop(0); }

    /** Ends the wait as soon as it is announced. */
    private String firstWait(HttpService service) {
        assertThatThrownBy(() -> service.post(new byte[1], message -> {
            waits.add(message);
            Thread.currentThread().interrupt();
        })).isInstanceOf(InterruptedException.class);
        return waits.getFirst();
    }

    @Test
    void waitsAsLongAsTheServiceAsks() throws IOException {
        try (HttpService service = busy("40")) {
            assertThat(firstWait(service)).contains("HTTP 429; retrying in 40.0 s");
        }
    }

    @Test
    void waitsUntilADate() throws IOException {
        try (HttpService service = busy(
                DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(500)))) {
            assertThat(firstWait(service)).containsPattern("retrying in \\d{3} s");
        }
    }

    @Test
    void doesNotWaitForHours() throws Exception {
        try (HttpService service = busy("86400")) {
            assertThat(service.post(new byte[1], waits::add).failure()).contains("more than 10 minutes");
            assertThat(waits).isEmpty();
        }
    }

    @Test
    void asksForNoUpgrade() throws Exception {
        try (HttpService service = busy("soon")) {
            service.post(new byte[1], waits::add);
            assertThat(requests).hasSize(2).noneMatch(headers -> headers.containsKey("Upgrade"));
        }
    }

    /** Gemini, OpenAI, Groq and Azure. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [{"error": {"details": [{"retryDelay": "47s"}]}}] | 47.0
            Please try again in 820ms.                        | 0.820
            Please try again in 1m2.5s.                       | 62.5
            Please retry after 9 seconds.                     | 9.00""")
    void readsTheWaitInTheBody(String body, String seconds) throws IOException {
        try (HttpService service = busy("", body, 0.001)) {
            assertThat(firstWait(service)).contains("retrying in " + seconds + " s");
        }
    }

    @Test
    void waitsAMinuteBeforeItGivesUpOnARateLimit() throws IOException {
        try (HttpService service = busy("", "", 1)) {
            assertThat(firstWait(service)).contains("retrying in 60.0 s");
        }
    }
}
