package dev.hone.cli.page;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.serve.openai.SmallServer;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Engine;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The flags of {@code hone annotate} that say where its model computes. */
class ComputeSettingsTest {
    @TempDir
    private Path folder;

    private String[] annotate(String device) throws IOException {
        Path model = SmallServer.folder(Files.createDirectory(folder.resolve("model")));
        Files.writeString(model.resolve("chat_template.jinja"), ChatTemplate.named("chatml").source());
        Path prompts = Files.writeString(folder.resolve("prompts.jsonl"), "{\"prompt\": \"Hi\"}");
        return new String[]{"annotate", "--data", prompts.toString(), "--out", folder.resolve("out").toString(),
                "--model", model.toString(), "--max_new_tokens", "2", "--port", "0", "--threads", "1", "--dtype",
                "fp32", "--device", device};
    }

    @Test
    void theModelOpensWithTheFlags() throws IOException {
        int threads = Engine.threads();
        Engine.threads(2);
        try (RunningCommand server = RunningCommand.start(annotate("cpu"))) {
            assertThat(server.address()).isNotEmpty();
            // only a new thread sees the number that another thread has set
            assertThat(CompletableFuture.supplyAsync(Engine::threads, Thread.ofPlatform()::start).join()).isEqualTo(1);
        } finally {
            Engine.threads(threads);
        }
    }

    @Test
    void aMissingDeviceIsRefused() throws IOException {
        Cli run = Cli.run(annotate("cuda:63"));
        assertThat(run.code()).isNotZero();
        assertThat(run.err()).contains("cuda:63");
    }

    @Test
    void trainingsGetTheFlagsThatAreSet() {
        assertThat(new ComputeSettings(ComputeDType.BF16, "auto", 3).flags())
                .isEqualTo(Map.of("dtype", "bf16", "threads", "3"));
    }
}
