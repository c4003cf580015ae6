package dev.hone.cli.command;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import module java.net.http;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.model.GgufFolder;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;

class ServeCommandTest {
    private static final Pattern ADDRESS = Pattern.compile("serving tiny at (http://\\S+/v1)");

    @Test
    void aClientChatsWithTheModelUntilTheServerStops() throws Exception {
        ByteArrayOutputStream told = new ByteArrayOutputStream();
        PrintStream terminal = new PrintStream(told, true, StandardCharsets.UTF_8);
        Thread server = Thread.ofPlatform().start(() -> Main.run(List.of("serve", "--model", Cli.MODEL.toString(),
                "--served_model_name", "tiny", "--chat_template", "chatml", "--dtype", "fp32", "--port", "0"),
                InputStream.nullInputStream(), terminal, terminal));
        try (HttpClient client = HttpClient.newHttpClient()) {
            String address = address(told, server);
            String answer = client.send(HttpRequest.newBuilder(URI.create(address + "/chat/completions"))
                    .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString("""
                            {"model": "tiny", "max_tokens": 3, "messages": [{"role": "user", "content": "Hi"}]}"""))
                    .build(),
                    HttpResponse.BodyHandlers.ofString()).body();
            assertThat(answer).contains("\"object\":\"chat.completion\"", "\"completion_tokens\":3");
        } finally {
            server.interrupt();
        }
        assertThat(server.join(Duration.ofMinutes(2))).isTrue();
    }

    @Test
    void aSamplerNeedsAKey() {
        Cli serve = Cli.run("serve", "--model", Cli.MODEL.toString(), "--sampler_weights", "runs");
        assertThat(serve.code()).isNotZero();
        assertThat(serve.err()).contains("sampler_weights", "HONE_TRAINING_KEY");
    }

    @Test
    void aGgufFileIsServedByItsName() {
        assertThat(ServeCommand.usualName(GgufFolder.of(Golden.path("gguf", "llama_bpe").resolve("model.gguf"))))
                .isEqualTo("model");
    }

    private static String address(ByteArrayOutputStream told, Thread server) {
        Supplier<String> printed = () -> told.toString(StandardCharsets.UTF_8);
        await().atMost(Duration.ofMinutes(2)).until(() -> !server.isAlive() || ADDRESS.matcher(printed.get()).find());
        return ADDRESS.matcher(printed.get()).results().findFirst().orElseThrow(() -> new AssertionError(printed.get()))
                .group(1);
    }

    @Test
    void theImageProcessorAppliesToTheModelsThatSee() throws Exception {
        List<String> words = new ArrayList<>(List.of("serve", "--model", Cli.MODEL.toString(), "--image_processor",
                "do_image_splitting=false", "--port", "0"));
        assertThat(Cli.run(words.toArray(String[]::new)).refusal()).contains("each model reads only text");
        words.addAll(List.of("--models", "sees=" + Golden.path("vision", "smolvlm")));
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        PrintStream terminal = new PrintStream(log, true, StandardCharsets.UTF_8);
        Thread server = Thread.ofPlatform()
                .start(() -> Main.run(words, InputStream.nullInputStream(), terminal, terminal));
        patiently().until(() -> !server.isAlive() || log.toString().contains("chat in the browser"));
        server.interrupt();
        server.join();
        assertThat(log.toString()).containsPattern("serving .*sees");
    }
}
