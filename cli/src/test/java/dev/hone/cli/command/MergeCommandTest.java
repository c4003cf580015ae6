package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;

import dev.hone.cli.main.Cli;
import dev.hone.testkit.Golden;
import dev.hone.train.report.RunHistory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MergeCommandTest {
    private static final Path BASE = Golden.path("runs", "init");
    private static final Path ADAPTER = Golden.path("runs", "sft_lora_adamw", "final_adapter");

    @TempDir
    Path folder;

    @Test
    void makesAWholeModelThatAnswersAsBaseAndAdapterDo() {
        Path out = folder.resolve("whole");
        assertThat(Cli.run("merge", "--model", ADAPTER.toString(), "--base", BASE.toString(), "--out", out.toString())
                .code()).isZero();
        assertThat(List.of("config.json", "model.safetensors", "tokenizer.json")).allSatisfy(
                name -> assertThat(out.resolve(name)).exists());
        assertThat(Cli.run("generate", "--model", out.toString(), "--prompt", "Hi", "--chat_template", "none",
                "--max_new_tokens", "3").code()).isZero();
        Cli again = Cli.run("merge", "--model", ADAPTER.toString(), "--base", BASE.toString(), "--out",
                out.toString());
        assertThat(again.code()).isEqualTo(2);
        assertThat(again.err()).contains("empty folder");
    }

    @Test
    void aMergedQloraModelHasTheLossOfItsRun() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"text\": \"The ferry leaves at nine.\"}\n");
        Path run = folder.resolve("run");
        Cli trained = Cli.model("sft", "--data", rows.toString(), "--eval_data", rows.toString(), "--out",
                run.toString(), "--train_mode", "qlora", "--merge_adapter", "true", "--max_steps", "3",
                "--learning_rate", "1e-2", "--quant_block_size", "32", "--chat_template", "none", "--samples", "0");
        assertThat(trained.code()).as(trained.err()).isZero();
        double loss = RunHistory.read(run.resolve("metrics.jsonl")).last("eval_loss").orElseThrow();
        assertThat(loss(run.resolve("model"), rows)).isCloseTo(loss, within(1e-5));

        String adapter = run.resolve("model-adapter").toString();
        Cli.run("merge", "--model", adapter, "--out", folder.resolve("exact").toString());
        assertThat(loss(folder.resolve("exact"), rows)).isCloseTo(loss, within(1e-5));
        Cli other = Cli.run("merge", "--model", adapter, "--out", folder.resolve("other").toString(), "--as_trained",
                "false");
        assertThat(other.err()).contains("differs from the trained one");
        assertThat(loss(folder.resolve("other"), rows)).isNotCloseTo(loss, within(1e-4));
    }

    @Test
    void qloraOnAMergedQloraModelIsRefused() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"text\": \"The ferry leaves at nine.\"}\n");
        String cause = "was merged after QLoRA";
        Path adapter = folder.resolve("first/model-adapter");
        assertThat(trainAndMerge(BASE, rows, "qlora", "first").code()).isZero();
        assertThat(trainAndMerge(folder.resolve("first/model"), rows, "qlora", "second").refusal()).contains(cause,
                adapter.toString());
        assertThat(trainAndMerge(adapter, rows, "qlora", "second").code()).as("the remedy").isZero();

        Path moved = Files.move(folder.resolve("first/model"), folder.resolve("moved"));
        assertThat(trainAndMerge(moved, rows, "lora", "third").code()).isZero();
        Path later = Files.move(folder.resolve("third/model"), folder.resolve("later"));
        assertThat(trainAndMerge(later, rows, "qlora", "fourth").refusal()).contains(cause);
    }

    private Cli trainAndMerge(Path model, Path rows, String mode, String out) {
        return Cli.run("sft", "--model", model.toString(), "--dtype", "fp32", "--data", rows.toString(), "--out",
                folder.resolve(out).toString(), "--train_mode", mode, "--merge_adapter", "true", "--max_steps", "1",
                "--chat_template", "none", "--samples", "0");
    }

    /** The held-out loss before the first step of another run. */
    private double loss(Path model, Path rows) {
        Path run = folder.resolve("measured");
        Cli.run("sft", "--model", model.toString(), "--dtype", "fp32", "--data", rows.toString(), "--eval_data",
                rows.toString(), "--out", run.toString(), "--overwrite", "true", "--max_steps", "1", "--chat_template",
                "none", "--samples", "0");
        return RunHistory.read(run.resolve("metrics.jsonl")).curve("eval_loss").ys()[0];
    }

    @Test
    void aBaseThatIsNotThereIsNamed() throws Exception {
        Path adapter = Files.createDirectories(folder.resolve("adapter"));
        for (String name : List.of("adapter_config.json", "adapter_model.safetensors")) {
            Files.copy(ADAPTER.resolve(name), adapter.resolve(name));
        }
        Cli result = Cli.run("merge", "--model", adapter.toString(), "--out", folder.resolve("out").toString());
        assertThat(result.code()).isEqualTo(2);
        assertThat(result.err()).contains("base_model_name_or_path").contains("runs/init");
    }

    @Test
    void theMeanOfATrainedModelAndItsBaseHasHalfOfTheUpdate() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"text\": \"The ferry leaves at nine.\"}\n");
        Cli.run("merge", "--model", ADAPTER.toString(), "--base", BASE.toString(), "--out", folder + "/whole");

        Cli mean = Cli.run("merge", "--model", folder + "/whole", BASE.toString(), "--out", folder + "/mean");
        Cli half = Cli.run("merge", "--model", ADAPTER.toString(), "--weights", "0.5", "--base", BASE.toString(),
                "--out", folder + "/half");

        assertThat(List.of(mean, half)).allSatisfy(run -> assertThat(run.code()).as(run.err()).isZero());
        assertThat(loss(folder.resolve("mean"), rows)).isCloseTo(loss(folder.resolve("half"), rows), within(1e-5))
                .isNotCloseTo(loss(BASE, rows), within(1e-4));
        assertThat(Cli.run("merge", "--model", folder + "/whole", folder + "/mean", "--weights", "1", "--out",
                folder + "/none").refusal())
                .contains("one number for each of the 2 models");
    }
}
