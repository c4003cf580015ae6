package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.tensor.collective.Collective;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunFolderTest {
    @TempDir
    private Path folder;

    @Test
    void makesTheFolderAndLeavesItEmpty() {
        RunFolder run = RunFolder.open(folder.resolve("runs/a"));
        assertThat(run.root()).isEmptyDirectory();
        assertThat(run.metrics()).isEqualTo(run.root().resolve("metrics.jsonl"));
        assertThat(run.manifest().getParent()).isEqualTo(run.report().getParent())
                .isEqualTo(run.tensorBoard().getParent());
    }

    @Test
    void aFileInItsPlaceIsToldWithTheWayOut() throws IOException {
        Path file = Files.writeString(folder.resolve("out"), "x");
        for (Path root : new Path[]{file, file.resolve("deeper")}) {
            assertThatThrownBy(() -> RunFolder.open(root)).isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining(root.toString())
                    .hasMessageContaining("give another one");
        }
    }

    @Test
    void aReadOnlyFolderIsToldWithTheWayOut() throws IOException {
        Path readOnly = Files.createDirectory(folder.resolve("readonly"));
        assumeTrue(readOnly.toFile().setWritable(false) && !Files.isWritable(readOnly),
                "a privileged user may write anywhere");
        try {
            assertThatThrownBy(() -> RunFolder.open(readOnly)).isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("permission denied").hasMessageContaining("make the folder writable");
        } finally {
            assertThat(readOnly.toFile().setWritable(true)).isTrue();
        }
    }

    @Test
    void aFileSystemThatTakesNoFilesIsToldWithTheWayOut() {
        Path kernel = Path.of("/proc/self");
        assumeTrue(kernel.isAbsolute() && Files.isDirectory(kernel));
        assertThatThrownBy(() -> RunFolder.open(kernel)).isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("/proc/self")
                .hasMessageContaining("cannot be written");
    }

    private Path write(String name) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "x");
    }

    private List<String> files() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).map(file -> folder.relativize(file).toString().replace('\\', '/'))
                    .sorted().toList();
        }
    }

    @Test
    void anOverwrittenRunLosesItsModelsOnlyAfterTheNewOneIsSaved() throws IOException {
        for (String left : List.of("model/adapter_config.json", "model/ilql_heads.safetensors", "critic/config.json",
                "model/model-00001-of-00002.safetensors", "model-adapter/adapter_model.safetensors", "manifest.json",
                "model/model.safetensors.0f8fad5b-d9cb-469f-a165-70867728950e.tmp", "rollouts.jsonl", "report.html",
                "tensorboard/events.out.tfevents.1.host.2.0", "metrics.jsonl", "best",
                "reference/0123456789abcdef0123456789abcdef/0123456789abcdef0123456789abcdef.safetensors")) {
            write(left);
        }
        try (CheckpointStore store = CheckpointStore.open(folder, 5, CheckpointSamples.NO_WARNING, Collective.ALONE)) {
            CheckpointSamples.save(store, 1, 2);
        }
        List<String> usersFiles = List.of("data.jsonl", "model/notes.txt", "reference/paper.pdf",
                "tensorboard/logo.png");
        for (String name : usersFiles) { write(name); }
        RunFolder run = new RunFolder(folder);
        run.clear();
        assertThat(files()).contains("model/adapter_config.json", "critic/config.json").doesNotContain("manifest.json");
        assertThat(run.finished()).isEmpty();
        run.put("model", place -> AtomicFiles.replace(place.resolve("config.json"), new byte[1]));
        run.removeEarlier();
        assertThat(run.finished()).containsExactly(folder.resolve("model"));
        assertThat(files()).containsExactlyElementsOf(
                Stream.concat(Stream.of("model/config.json"), usersFiles.stream()).sorted().toList());
        assertThat(folder.resolve("critic")).doesNotExist();
    }

    @Test
    void aModelIsPutInPlaceWholeAndNotesBesideItStay() throws IOException {
        write("model/adapter_config.json");
        write("model/notes.txt");
        RunFolder run = new RunFolder(folder);
        assertThatThrownBy(() -> run.put("model", place -> {
            throw new IllegalStateException("torn");
        })).hasMessage("torn");
        assertThat(files()).containsExactly("model/adapter_config.json", "model/notes.txt");
        run.put("model", place -> AtomicFiles.replace(place.resolve("config.json"), new byte[1]));
        assertThat(files()).containsExactly("model/config.json", "model/notes.txt");
    }

    /** The rename of the new folder is the moment at which it counts. */
    @Test
    void aKillWhileAModelIsPutInPlaceIsMendedByTheNextRun() throws IOException {
        Path model = folder.resolve("model");
        write(RunFiles.temporary(model).getFileName() + "/model.safetensors");
        write(RunFiles.old(model).getFileName() + "/config.json");
        new RunFolder(folder).clearLeftovers(CheckpointSamples.NO_WARNING);
        assertThat(files()).containsExactly("model/config.json");
        String former = RunFiles.old(model).getFileName().toString();
        write(former + "/config.json");
        write(former + "/notes.txt");
        new RunFolder(folder).clearLeftovers(CheckpointSamples.NO_WARNING);
        assertThat(files()).containsExactly("model/config.json", "model/notes.txt");
    }
}
