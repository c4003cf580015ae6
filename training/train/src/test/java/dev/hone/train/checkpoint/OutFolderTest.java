package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.io.AtomicFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutFolderTest {
    @TempDir
    private Path folder;

    private Path write(String name) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "text");
    }

    private OutFolder claim(OutFiles kind) { return OutFolder.claim(folder, _ -> {}, kind); }

    private void assertRefused(OutFiles kind, String file) {
        assertThatThrownBy(() -> claim(kind)).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(file + ", which this command has not written", "Choose another --out");
    }

    @ParameterizedTest
    @ValueSource(strings = {"metrics.jsonl", "report.html.tmp", "model", "model/model.safetensors", "tokens.cache",
            "checkpoint-500/trainer_state.json", "checkpoint-1/manifest.json", "tensorboard/events.out.tfevents.1"})
    void aUsersFileWithANameOfARunIsRefusedWithoutAChange(String name) throws IOException {
        write(name);
        assertRefused(OutFiles.RUN, name);
        assertThat(AtomicFiles.names(folder)).hasSize(1);
    }

    @Test
    void otherNamesAreAcceptedAndAnIdleClaimLeavesNoTrace() throws IOException {
        for (String name : List.of("model/notes.txt", "data/pairs.jsonl", "checkpoint-1/.DS_Store")) { write(name); }
        claim(OutFiles.RUN).close();
        assertThat(AtomicFiles.names(folder)).containsExactlyInAnyOrder("model", "data", "checkpoint-1");
    }

    @Test
    void aCommandOwnsWhatItHasWrittenButNoLaterFile() throws IOException {
        try (OutFolder _ = claim(OutFiles.RUN)) {
            write("report.html");
        }
        claim(OutFiles.RUN).close();
        assertRefused(OutFiles.EVALUATION, "report.html");
        write("rollouts.jsonl");
        assertRefused(OutFiles.RUN, "rollouts.jsonl");
    }

    @Test
    void aKilledCommandOwnsAllItsNames() throws IOException {
        Path list = folder.resolve(".hone-files");
        byte[] open;
        try (OutFolder _ = claim(OutFiles.RUN)) {
            open = Files.readAllBytes(list);
        }
        Files.write(list, open);
        write("metrics.jsonl");
        claim(OutFiles.RUN).close();
        assertThat(list).content().isEqualTo("RUN\nRUN metrics.jsonl\n");
    }

    @Test
    void aLinkInPlaceOfAModelIsRefused() throws IOException {
        Files.createSymbolicLink(folder.resolve("model"), write("elsewhere/notes.txt").getParent());
        assertRefused(OutFiles.RUN, "model");
    }

    @Test
    void aSecondClaimIsRefusedUntilTheFirstEnds() {
        try (OutFolder _ = claim(OutFiles.RUN)) {
            for (OutFiles kind : List.of(OutFiles.RUN, OutFiles.EVALUATION)) {
                assertThatThrownBy(() -> claim(kind)).hasMessageContainingAll("at work", folder.toString());
            }
            assertThatThrownBy(() -> OutFolder.requireIdle(folder)).hasMessageContaining("at work");
        }
        OutFolder.requireIdle(folder);
    }

    @Test
    void aPipelineRunsWithinTheClaimOfItsJob() throws IOException {
        try (OutFolder _ = OutFolder.claim(folder, _ -> {}, OutFiles.RLHF, OutFiles.PIPELINE)) {
            claim(OutFiles.PIPELINE).close();
            write("verdict.json");
            assertThatThrownBy(() -> OutFolder.requireIdle(folder)).hasMessageContaining("at work");
        }
        claim(OutFiles.PIPELINE).close();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a folder inherits its rights there")
    void theResultsOfRecordedTextsArePrivate() throws IOException {
        write("feedback/first/recorder.json");
        OutFolder.keepPrivate(folder.resolve("public"), List.of(write("rows.jsonl").toString(), "org/name"));
        assertThat(folder.resolve("public")).doesNotExist();
        OutFolder.keepPrivate(folder.resolve("run"), List.of(folder.resolve("feedback") + "#replies(share=0.5)"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder.resolve("run"))))
                .isEqualTo("rwx------");
    }

    @Test
    void aSingleFileIsReplacedOnlyWhileItIsUnchanged() throws IOException {
        List<Path> rows = List.of(Files.createFile(folder.resolve("rows.jsonl")));
        for (int round = 0; round < 2; round++) {
            try (OutFolder _ = OutFolder.claimFiles(rows)) {
                write("rows.jsonl");
            }
        }
        Files.writeString(rows.getFirst(), "corrected by a person");
        assertThatThrownBy(() -> OutFolder.claimFiles(rows)).hasMessageContaining("rows.jsonl, which this command");
    }
}
