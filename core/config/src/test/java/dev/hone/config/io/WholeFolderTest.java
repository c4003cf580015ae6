package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WholeFolderTest {
    private static final List<String> FILES = List.of("a", "b", "images/c");

    @TempDir
    Path root;

    private WholeFolder folder() { return new WholeFolder(root.resolve("data")); }

    private Path source(String content) {
        Path source = root.resolve("data.tmp");
        FILES.forEach(name -> AtomicFiles.replace(source.resolve(name), content.getBytes(StandardCharsets.UTF_8)));
        return source;
    }

    /** Renames no folder, and fails after some files. */
    private static WholeFolder.Rename bucket(int files) {
        AtomicInteger left = new AtomicInteger(files);
        return (from, to) -> {
            if (Files.isDirectory(from) || left.getAndDecrement() == 0) {
                throw new IOException("Too many open files");
            }
            AtomicFiles.rename(from, to);
        };
    }

    private void assertWhole(String content) {
        assertThat(folder().exists()).isTrue();
        assertThat(FILES).allSatisfy(name -> assertThat(folder().path().resolve(name)).hasContent(content));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anInterruptedMoveOnABucketIsHiddenAndCanBeRepeated(int moved) throws IOException {
        assertThatIOException().isThrownBy(() -> folder().install(source("first"), bucket(moved)));
        assertThat(folder().exists()).isFalse();
        folder().install(source("second"), bucket(FILES.size()));
        assertWhole("second");
        assertThat(AtomicFiles.names(root)).containsExactly("data");
    }

    @Test
    void aWholeFolderIsNeverReplaced() throws IOException {
        folder().install(source("first"));
        assertThatIOException().isThrownBy(() -> folder().install(source("second")));
        assertThatIOException().isThrownBy(() -> folder().install(source("second"), bucket(FILES.size())));
        WholeFolder.clearIncomplete(root);
        assertWhole("first");
    }

    @Test
    void incompleteAndDeletedFoldersLeaveNothing() throws IOException {
        assertThatIOException().isThrownBy(() -> folder().install(source("first"), bucket(1)));
        WholeFolder.clearIncomplete(root);
        assertThat(AtomicFiles.names(root)).containsExactly("data.tmp");
        folder().install(source("second"));
        folder().delete();
        assertThat(root).isEmptyDirectory();
    }
}
