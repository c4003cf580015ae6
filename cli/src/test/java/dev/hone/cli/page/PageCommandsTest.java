package dev.hone.cli.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import module java.net.http;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands with pages, from the printed link to their end. */
class PageCommandsTest {
    @TempDir
    private Path folder;

    /** Runs a command, logs in with its link, and passes a function that sends requests. */
    private String during(List<String> command, Function<BiFunction<String, String, String>, String> use) {
        try (RunningCommand server = RunningCommand.start(command.toArray(String[]::new));
                HttpClient client = HttpClient.newBuilder().cookieHandler(new CookieManager()).build()) {
            URI link = URI.create(server.address());
            send(client, link.toString(), "");
            return use.apply((path, body) -> send(client, link.resolve(path).toString(), body));
        }
    }

    private static String send(HttpClient client, String address, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address)).header("Content-Type",
                "application/json");
        try {
            return client.send((body.isEmpty() ? request : request.POST(HttpRequest.BodyPublishers.ofString(body)))
                    .build(), HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theBoardListsTheFolder() {
        assertThat(during(List.of("board", folder.toString(), "--port", "0"), ask -> ask.apply("/board/runs", "")))
                .contains("\"exists\":true", "\"starts\":true", "\"runs\":[]");
    }
}
