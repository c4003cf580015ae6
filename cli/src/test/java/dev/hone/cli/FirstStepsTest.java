package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.testkit.Golden;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What somebody meets who has a model and a few rows, and has read no page. */
@Tag("slow")
class FirstStepsTest {
    @TempDir
    Path folder;

    private Path data;

    @BeforeEach
    void rows() throws IOException {
        StringBuilder rows = new StringBuilder();
        for (int i = 0; i < 8; i++) {
            rows.append("{\"prompt\": \"Say %d\", \"completion\": \"It is %d.\"}%n".formatted(i, i));
        }
        data = Files.createDirectory(folder.resolve("data"));
        Files.writeString(data.resolve("train.jsonl"), rows);
    }

    private Cli train(String command, Path from, String... more) {
        List<String> words = new java.util.ArrayList<>(List.of("--data", from.toString(), "--out",
                folder.resolve("run").toString(), "--chat_template", "chatml", "--samples", "0", "--tensorboard",
                "false"));
        words.addAll(List.of(more));
        Cli cli = Cli.model(command, words.toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    @Test
    void fewStepsAloneCauseNoWarning() {
        assertThat(train("sft", data.resolve("train.jsonl")).err()).contains("step 1/3")
                .doesNotContain("optimizer steps");
        assertThat(train("sft", data.resolve("train.jsonl"), "--max_steps", "2", "--overwrite").err())
                .doesNotContain("warning");
    }

    @Test
    void aFolderIsReadWithoutItsTestFile() throws IOException {
        Files.writeString(data.resolve("test.jsonl"), "this is no row at all\n");
        assertThat(train("sft", data, "--max_steps", "1").err())
                .contains(
                        data + ": reading train.jsonl; not test.jsonl, which by name belong to evaluation (eval_data)");
    }

    /** As Anthropic publishes it, with the blemishes that it has. */
    @Test
    void hhRlhfLoadsAsItIs() throws IOException {
        String pair = "{\"chosen\": \"\\n\\nHuman: Say %s\\n\\nAssistant: It is.\", \"rejected\": \"\\n\\nHuman: Say %s\\n\\nAssistant:%s\"}\n";
        Path file = Files.writeString(folder.resolve("hh.jsonl"), pair.formatted("1", "1", " No.")
                + pair.formatted("2", "2", "") + pair.formatted("3", "3", " No, 3.")
                + pair.formatted("4 ".repeat(600), "4 ".repeat(600), " No, 4."));
        String told = train("dpo", file, "--max_steps", "1", "--max_length", "1024").err();
        assertThat(told).contains("dialogues as \\n\\nHuman: … \\n\\nAssistant: …", "1 rows were skipped",
                "line 2: field rejected: the answer is empty", "1 samples do not fit max_length and are skipped");
        Cli shown = Cli.run("data", file.toString(), "--model", Cli.MODEL.toString(), "--chat_template", "chatml",
                "--skip_long_rows");
        assertThat(shown.out()).contains("<|im_start|>").doesNotContain("H|uman");
    }

    @Test
    void theTemplateOfAMethodIsSavedAndRun() throws IOException {
        Path file = folder.resolve("dpo.yaml");
        Files.writeString(file, Cli.run("config", "dpo").out());
        Path pairs = Files.writeString(folder.resolve("pairs.jsonl"),
                "{\"prompt\": \"Say 1\", \"chosen\": \"It is 1.\", \"rejected\": \"No.\"}\n");
        Cli cli = Cli.run("dpo", file.toString(), pairs.toString(), "--model", Cli.MODEL.toString(), "--out",
                folder.resolve("dpo").toString(), "--max_steps", "1", "--chat_template", "chatml");
        assertThat(cli.code()).as(cli.err()).isZero();
    }

    @Test
    void promptsOfATextFileStandBesideTheirAnswers() throws IOException {
        Path prompts = Files.writeString(folder.resolve("prompts.txt"), "Say 1\n\nSay 2\r\n");
        Cli shown = Cli.model("generate", prompts.toString(), "--max_new_tokens", "3");
        assertThat(shown.code()).as(shown.err()).isZero();
        assertThat(shown.lines()).contains("> Say 1", "> Say 2");
        Path out = folder.resolve("new/answers.jsonl");
        Cli saved = Cli.model("generate", prompts.toString(), "--max_new_tokens", "3", "--out", out.toString());
        assertThat(saved.out()).isEmpty();
        assertThat(Files.readAllLines(out)).hasSize(2).first().asString().contains("\"prompt\":\"Say 1\"",
                "\"completion\":");
    }

    @Test
    void aPlanNeedsOnlyAModel() {
        Cli plan = Cli.run("plan", Cli.MODEL.toString());
        assertThat(plan.code()).as(plan.err()).isZero();
        assertThat(plan.out()).contains("hone sft", "fits this machine");
    }

    @Test
    void aPlanForRewardsDividesTheDevicesBetweenSamplersAndTrainer() {
        Cli plan = Cli.run("plan", Cli.MODEL.toString(), "--objective", "grpo", "--device", "h100", "--devices", "4");
        assertThat(plan.out()).contains("with --samplers, divide the 4 devices", "trainer devices");
    }

    @Test
    void aChatIsLeftByEitherWord() throws IOException {
        Path model = Files.createDirectory(folder.resolve("chat"));
        for (String file : List.of("config.json", "model.safetensors", "tokenizer.json", "tokenizer_config.json")) {
            Files.copy(Golden.path("runs", "init").resolve(file), model.resolve(file));
        }
        Files.writeString(model.resolve("chat_template.jinja"), ChatTemplate.named("chatml").source());
        for (String word : List.of("/quit", "/exit", "/bye")) {
            Cli chat = Cli.withInput(word + "\nHello\n", "chat", model.toString(), "--max_new_tokens", "2");
            assertThat(chat.code()).as(chat.err()).isZero();
            assertThat(chat.out().isEmpty()).as(word).isEqualTo(!word.equals("/bye"));
            assertThat(chat.err().contains("/help, /exit, /quit")).isEqualTo(word.equals("/bye"));
        }
    }
}
