package dev.hone.cli.page;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import module java.net.http;
import dev.hone.cli.main.Main;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands with pages, from the printed link to their end. */
class PageCommandsTest {
    private static final Pattern LINK = Pattern.compile("(http://[^/]+)(/login\\?code=\\S+)");

    @TempDir
    private Path folder;

    /** Runs a command, logs in with its link, and passes a function that sends requests. */
    private String during(List<String> command, Function<BiFunction<String, String, String>, String> use)
            throws InterruptedException {
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        PrintStream terminal = new PrintStream(told, true, StandardCharsets.UTF_8);
        Thread server = Thread.ofPlatform()
                .start(() -> Main.run(command, InputStream.nullInputStream(), terminal, terminal));
        Matcher link = LINK.matcher("");
        while (server.isAlive() && !link.find()) {
            Thread.sleep(50);
            link = LINK.matcher(told.toString(StandardCharsets.UTF_8));
        }
        assertThat(server.isAlive()).as(told.toString(StandardCharsets.UTF_8)).isTrue();
        String address = link.group(1);
        try (HttpClient client = HttpClient.newBuilder().cookieHandler(new CookieManager()).build()) {
            send(client, address + link.group(2), "");
            return use.apply((path, body) -> send(client, address + path, body));
        } finally {
            server.interrupt();
            assertThat(server.join(Duration.ofMinutes(2))).isTrue();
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
    void theBoardListsTheFolder() throws InterruptedException {
        assertThat(during(List.of("board", folder.toString(), "--port", "0"), ask -> ask.apply("/board/runs", "")))
                .contains("\"exists\":true", "\"starts\":true", "\"runs\":[]");
    }
}
