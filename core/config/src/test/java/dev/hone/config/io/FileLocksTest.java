package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileLocksTest {
    /** Java refuses overlapping locks in one process, so it shows which range Windows would protect. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLockLeavesTheContentFreeAndExcludesLocksOfTheWholeFile(boolean waits, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("part"), "content");
        try (FileChannel first = FileChannel.open(file, StandardOpenOption.WRITE);
                FileChannel second = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (waits) {
                FileLocks.lock(first);
            } else {
                assertThat(FileLocks.tryLock(first)).isTrue();
            }
            try (FileLock content = second.tryLock(0, 1L << 60, false)) {
                assertThat(content.isValid()).isTrue();
            }
            assertThatThrownBy(() -> FileLocks.tryLock(second)).isInstanceOf(OverlappingFileLockException.class);
            assertThatThrownBy(second::tryLock).isInstanceOf(OverlappingFileLockException.class);
        }
    }
}
