package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(OS.WINDOWS)
class PrivateFoldersTest {
    @ParameterizedTest
    @CsvSource({"'', rwx------", "rwxr-xr-x, rwx------", "rwxrwx--x, rwx------", "rwxr-x---, rwxr-x---"})
    void onlyAChosenGroupKeepsItsRights(String before, String after, @TempDir Path parent) throws IOException {
        Path folder = parent.resolve("texts");
        if (!before.isEmpty()) {
            Files.setPosixFilePermissions(Files.createDirectory(folder), PosixFilePermissions.fromString(before));
        }
        PrivateFolders.create(folder);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder))).isEqualTo(after);
    }
}
