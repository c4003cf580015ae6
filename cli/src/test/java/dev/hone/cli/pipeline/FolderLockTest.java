package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FolderLockTest {
    @TempDir
    Path folder;

    @Test
    void aSecondPipelineIsRefusedBeforeItChangesAFile() throws IOException {
        Path out = folder.resolve("out");
        Path rows = Files.writeString(folder.resolve("rows.jsonl"), "{\"text\": \"One row.\"}");
        Path file = Files.writeString(folder.resolve("pipeline.yaml"),
                "out: %s\nmodel: %s\nstages:\n  - command: sft\n    data: %s\n".formatted(out, Cli.MODEL, rows));
        try (OutFolder _ = CompletableFuture.supplyAsync(() -> OutFolder.claim(out, _ -> {}, OutFiles.PIPELINE))
                .join()) {
            Cli second = Cli.run("pipeline", file.toString());
            assertThat(second.code()).isEqualTo(2);
            assertThat(second.err()).contains("no other run that writes to this folder");
            assertThat(out.toFile().list()).allMatch(name -> name.startsWith(".hone-"));
        }
    }
}
