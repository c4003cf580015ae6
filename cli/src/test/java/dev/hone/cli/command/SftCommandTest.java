package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SftCommandTest {
    @TempDir
    Path folder;
    private Path data;
    private Path out;

    @BeforeEach
    void rows() throws IOException {
        StringBuilder rows = new StringBuilder();
        for (int i = 0; i < 12; i++) {
            rows.append("{\"prompt\": \"Say " + i + "\", \"completion\": \" It is " + i + ".\"}\n");
        }
        data = Files.writeString(folder.resolve("rows.jsonl"), rows);
        out = folder.resolve("run");
    }

    private Cli sft(String... more) {
        return Cli.model("sft", java.util.stream.Stream.concat(
                java.util.stream.Stream.of("--data", data.toString(), "--out", out.toString(), "--max_steps", "3",
                        "--chat_template", "chatml", "--samples", "1"),
                java.util.stream.Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void aRunEndsWithAModelThatTheOtherCommandsOpen() {
        Cli cli = sft();
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.out()).contains("model:  " + out.resolve("model"), "report: ");
        assertThat(out.resolve("metrics.jsonl")).isNotEmptyFile();
        assertThat(Files.exists(out.resolve("report.html"))).isTrue();
        Cli generated = Cli.run("generate", "--model", out.resolve("model").toString(), "--prompt", "Say 3",
                "--max_new_tokens", "4");
        assertThat(generated.code()).as(generated.err()).isZero();
    }

    @Test
    void aFolderWithARunIsNotOverwrittenUnasked() {
        assertThat(sft().code()).isZero();
        Cli again = sft();
        assertThat(again.code()).isEqualTo(2);
        assertThat(again.err()).contains("--resume", "--overwrite").doesNotContain("    at ");
        assertThat(sft("--overwrite").code()).isZero();
    }

    /** An adapter's configuration that stayed would make the old adapter answer. */
    @Test
    void nothingOfTheFormerRunIsInTheNewOnesModel() throws IOException {
        assertThat(sft("--train_mode", "lora").code()).isZero();
        Files.writeString(out.resolve("model/notes.txt"), "mine");
        assertThat(sft("--overwrite", "--max_shard_size", "1e-5").code()).isZero();
        assertThat(out.resolve("model")).isDirectoryNotContaining("glob:**adapter*")
                .isDirectoryContaining("glob:**model-00002*").isDirectoryContaining("glob:**notes.txt");
        assertThat(sft("--overwrite").code()).isZero(); // one file over shards
        assertThat(out.resolve("model")).isDirectoryNotContaining("glob:**model-0*");
        Cli tiny = sft("--overwrite", "--max_shard_size", "1e-12");
        assertThat(tiny.code()).isEqualTo(2);
        assertThat(tiny.err()).contains("max_shard_size").doesNotContain("starting");
    }

    @Test
    void checkpointsOfWhichNoneCanBeReadAreKept() throws IOException {
        assertThat(sft("--save_steps", "2").code()).isZero();
        for (String step : new String[]{"2", "3"}) {
            Files.writeString(out.resolve("checkpoint-" + step + "/tokenizer_config.json"), "edited");
        }
        Cli companions = sft("--resume");
        assertThat(companions.code()).as(companions.err()).isZero();
        assertThat(companions.err()).contains("tokenizer_config.json", "resuming after step 3");
        for (String step : new String[]{"2", "3"}) {
            Files.delete(out.resolve("checkpoint-" + step + "/optimizer.safetensors"));
        }
        Cli refused = sft("--resume");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("2 checkpoints, none of which can be read", "--overwrite");
        assertThat(out.resolve("checkpoint-3/model.safetensors")).exists();
    }

    @Test
    void aRunDoesNotWriteOverTheModelThatItReads() throws IOException {
        assertThat(sft().code()).isZero();
        byte[] before = Files.readAllBytes(out.resolve("model/model.safetensors"));
        Cli overwriting = Cli.run("sft", "--model", out.resolve("model").toString(), "--data", data.toString(), "--out",
                out.toString(), "--overwrite");
        assertThat(overwriting.code()).isEqualTo(2);
        assertThat(overwriting.err()).contains("model: found", "another --out");
        assertThat(out.resolve("model/model.safetensors")).hasBinaryContent(before);
        Cli score = Cli.model("score", "--data", data.toString(), "--out", data.toString());
        assertThat(score.code()).isEqualTo(2);
        assertThat(data).content().contains("Say 3");
    }

    @Test
    void anOutputThatCannotBeWrittenIsTold() throws IOException {
        Files.writeString(out, "a file stands here");
        Cli cli = sft();
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains(out.toString()).doesNotContain("    at ");
    }
}
