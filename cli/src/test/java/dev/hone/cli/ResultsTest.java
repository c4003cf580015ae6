package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.pipeline.io.Results;
import dev.hone.train.checkpoint.OutFolder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that fails leaves existing files as they were. */
@Tag("slow")
class ResultsTest {
    @TempDir
    Path folder;

    private static void write(Path file, int rows, boolean complete) {
        try (Results results = new Results(Optional.of(file), line -> {})) {
            for (int i = 0; i < rows; i++) { results.write(Results.row("row", i)); }
            if (complete) { results.complete(); }
        }
    }

    @Test
    void onlyCompleteRowsReplaceAFile() throws IOException {
        Path file = Files.writeString(folder.resolve("scores.jsonl"), "earlier\n");
        write(file, 0, false);
        write(file, 2, false);
        assertThat(file).hasContent("earlier");
        write(file, 1, true);
        assertThat(file).hasContent("{\"row\":0}");
        assertThat(folder.toFile().list()).containsExactly("scores.jsonl");
    }

    @Test
    void aFileInSharedMemoryIsNoDevice() throws IOException {
        assumeTrue(Files.isWritable(Path.of("/dev/shm")));
        Path file = Files.writeString(Files.createTempFile(Path.of("/dev/shm"), "scores", ".jsonl"), "earlier\n");
        try {
            write(file, 2, false);
            assertThat(file).hasContent("earlier");
        } finally {
            Files.delete(file);
        }
    }

    @Test
    void aNewFileKeepsTheRowsSoFar() {
        write(folder.resolve("none.jsonl"), 0, false);
        write(folder.resolve("some.jsonl"), 1, false);
        assertThat(folder.toFile().list()).containsExactly("some.jsonl");
        assertThat(folder.resolve("some.jsonl")).hasContent("{\"row\":0}");
    }

    @Test
    void aRefusedScoreKeepsItsFile() throws IOException {
        Path file = folder.resolve("scores.jsonl");
        try (OutFolder _ = OutFolder.claimFiles(List.of(file))) {
            Files.writeString(file, "earlier\n");
        }
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"text\": \"Hello\"}\n");
        String[] flags = {"--data", rows.toString(), "--out", file.toString(), "--chat_template", "missing.jinja"};
        assertThat(Cli.model("score", flags).code()).isEqualTo(2);
        assertThat(file).hasContent("earlier");
        flags[flags.length - 1] = "none";
        assertThat(Cli.model("score", flags).code()).isZero();
        assertThat(file).content().contains("logprob");
    }

    @Test
    void aRefusedRunKeepsTheRunThatItWouldOverwrite() throws IOException {
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"prompt\": \"Say\", \"completion\": \" it\"}\n");
        Path run = folder.resolve("run");
        assertThat(Cli.model("sft", "--data", rows.toString(), "--out", run.toString(), "--max_steps", "1",
                "--chat_template", "none", "--samples", "0").code()).isZero();
        byte[] manifest = Files.readAllBytes(run.resolve("manifest.json"));
        Cli refused = Cli.model("grpo", "--data", rows.toString(), "--out", run.toString(), "--overwrite", "true",
                "--chat_template", "none", "--reward_model", Cli.MODEL.toString()); // it has no score head
        assertThat(refused.code()).isEqualTo(2);
        assertThat(run.resolve("model/model.safetensors")).exists();
        assertThat(run.resolve("manifest.json")).hasBinaryContent(manifest);
    }
}
