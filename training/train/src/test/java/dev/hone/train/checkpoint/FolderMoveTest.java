package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.tensor.collective.Collective;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code testing/checks/cluster/bucket.sh} kills whole runs during these moves. */
class FolderMoveTest {
    private static final List<String> FILES = List.of("model.safetensors", "config.json", "manifest.json");

    @TempDir
    Path root;

    private Path target() { return root.resolve("checkpoint-4"); }

    private Path journal() { return root.resolve(".checkpoint-4.moving"); }

    private List<Long> steps() { return new CheckpointFolder(root, _ -> {}).steps(); }

    private static Path fill(Path folder, String content, List<String> names) {
        names.forEach(name -> AtomicFiles.replace(folder.resolve(name), content.getBytes(StandardCharsets.UTF_8)));
        return folder;
    }

    private void restart() { CheckpointStore.open(root, 1, _ -> {}, Collective.ALONE).close(); }

    private void assertWhole(String content) {
        assertThat(steps()).containsExactly(4L);
        assertThat(FILES).allSatisfy(name -> assertThat(target().resolve(name)).hasContent(content));
        assertThat(root).isDirectoryNotContaining("glob:**/*.{moving,tmp-*}");
    }

    @Test
    void replacesTheModelAndKeepsTheUsersFiles() throws IOException {
        fill(target(), "old", List.of("config.json", "model-00001-of-00002.safetensors", "notes.txt"));
        new FolderMove(target()).replaceWith(fill(RunFiles.temporary(target()), "new", FILES));
        assertWhole("new");
        assertThat(AtomicFiles.names(target())).hasSize(4).contains("notes.txt");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aKilledMoveIsHiddenUntilTheNextStartFinishesIt(int moved) throws IOException {
        Path source = Files.createDirectory(RunFiles.temporary(target()));
        fill(Files.createDirectory(target()), "new", FILES.subList(0, moved));
        fill(source, "new", FILES.subList(moved, FILES.size()));
        Files.writeString(journal(), source.getFileName() + "\n" + String.join("\n", FILES) + "\n.\n");
        assertThat(steps()).isEmpty();
        restart();
        assertWhole("new");
    }

    @Test
    void aJournalWithoutItsEndChangesNothing() throws IOException {
        fill(target(), "old", FILES);
        Files.writeString(journal(), fill(RunFiles.temporary(target()), "new", FILES).getFileName() + "\nmod");
        restart();
        assertWhole("old");
    }

    @Test
    void aKilledDeletionIsFinished() throws IOException {
        fill(target(), "old", FILES.subList(0, 1));
        Files.writeString(journal(), ".\n");
        fill(root.resolve(".probe-" + UUID.randomUUID()), "", List.of("first"));
        assertThat(steps()).isEmpty();
        restart();
        assertThat(AtomicFiles.names(root)).isEmpty();
    }

    @Test
    void weightsThatCannotBeMovedSurviveUntilTheyCan() throws IOException {
        Files.createFile(journal()); // selects the move by files
        Files.createFile(target());
        assertThatThrownBy(() -> RunFiles.replace(target(), place -> fill(place, "new", FILES)))
                .hasMessageContainingAll("checkpoint-4.tmp-", "They are kept");
        assertThatThrownBy(this::restart).isInstanceOf(CheckpointException.class);
        Files.delete(target());
        restart();
        assertWhole("new");
    }
}
