package dev.hone.cli.command;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.page.RunningCommand;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.serve.openai.SmallServer;
import dev.hone.testkit.QuickChildren;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What {@code hone serve} passes to its trainings, and what it takes from their results. */
@Tag("slow")
@ExtendWith(QuickChildren.class)
class ServedTrainingsTest {
    private static final String JSON = "Content-Type: application/json";

    @TempDir
    private Path folder;

    private static String row(String answer) {
        return Json.text(Map.of("messages",
                List.of(Map.of("role", "user", "content", "Hi"), Map.of("role", "assistant", "content", answer))));
    }

    private static JsonNode send(RunningCommand server, String path, String body, String... headers)
            throws IOException {
        RawClient.Answer answer = new RawClient(URI.create(server.address())).send(body.isEmpty() ? "GET" : "POST",
                path, body, headers);
        assertThat(answer.status()).as(answer.body()).isEqualTo(200);
        return Json.MAPPER.readTree(answer.body());
    }

    /** The text that a model reads before its answer. */
    private static String prompt(RunningCommand server, String model) throws IOException {
        JsonNode ids = send(server, "/v1/chat/completions", Json.text(Map.of("model", model, "max_tokens", 1,
                "return_token_ids", true, "messages", List.of(Map.of("role", "user", "content", "Hi")))), JSON)
                .path("prompt_token_ids");
        return send(server, "/detokenize", Json.text(Map.of("tokens", ids)), JSON).path("prompt").stringValue();
    }

    @Test
    void anAdapterKeepsTheTemplateOfItsTraining() throws IOException {
        Path base = SmallServer.folder(Files.createDirectory(folder.resolve("base")));
        Files.writeString(base.resolve("chat_template.jinja"), ChatTemplate.named("chatml").source());
        Cli run = Cli.run("sft", "--model", base.toString(), "--chat_template", "alpaca", "--train_mode", "lora",
                "--data", Files.writeString(folder.resolve("rows.jsonl"), row("Hello")).toString(), "--out",
                folder.resolve("run").toString(), "--max_steps", "1", "--dtype", "fp32", "--samples", "0");
        assertThat(run.code()).as(run.err()).isZero();
        try (RunningCommand server = RunningCommand.start("serve", "--model", base.toString(), "--served_model_name",
                "base", "--adapters", "own=" + folder.resolve("run/model"), "--dtype", "fp32", "--port", "0")) {
            assertThat(prompt(server, "own")).contains("### Instruction").doesNotContain("<|im_start|>");
            assertThat(prompt(server, "base")).startsWith("<|im_start|>user\nHi");
        }
    }

    @Test
    void aJobHasTheThreadsOfTheServerAndWarnsAboutLongRows() throws IOException {
        try (RunningCommand server = RunningCommand.start("serve", "--model", Cli.MODEL.toString(), "--base_models",
                "m=" + Cli.MODEL, "--jobs", folder.toString(), "--job_settings", "chat_template=chatml,dtype=fp32",
                "--threads", "1", "--device", "cpu", "--dtype", "fp32", "--port", "0")) {
            String form = """
                    --b\r
                    Content-Disposition: form-data; name="purpose"\r
                    \r
                    fine-tune\r
                    --b\r
                    Content-Disposition: form-data; name="file"; filename="rows.jsonl"\r
                    \r
                    %s
                    %s\r
                    --b--\r
                    """.formatted(row("Hello"), row("la ".repeat(200)));
            JsonNode file = send(server, "/v1/files", form, "Content-Type: multipart/form-data; boundary=b").path("id");
            String id = send(server, "/v1/fine_tuning/jobs", Json.text(Map.of("model", "m", "training_file", file,
                    "hyperparameters", Map.of("n_epochs", 1))), JSON).path("id").stringValue();
            String job = "/v1/fine_tuning/jobs/" + id;
            patiently().until(() -> !send(server, job, "").path("finished_at").isNull());
            assertThat(send(server, job + "/events", "").findValuesAsString("message"))
                    .contains("The job has successfully completed").anyMatch(text -> text.startsWith("Verdict: "))
                    .anyMatch(text -> text.matches("1 row has more tokens than the model's 128 positions.*operator.*"));
            assertThat(folder.resolve("runs").resolve(id).resolve("run.json")).content().contains("\"threads\":1",
                    "\"device\":\"cpu\"");
        }
    }
}
