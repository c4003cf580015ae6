package dev.hone.text.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SyncedLogTest {
    @TempDir
    private Path folder;
    private final List<String> notes = new ArrayList<>();

    private List<String> reopened(Path file) {
        List<String> rows = new ArrayList<>();
        SyncedLog.open(file, row -> rows.add(row.toString()), notes::add).close();
        return rows;
    }

    @Test
    void aRowThatWasCutByAKillIsRemoved() throws IOException {
        Path file = Files.writeString(folder.resolve("log"), "{\"a\":1}\n{\"a\":2");
        try (SyncedLog log = SyncedLog.open(file, _ -> {}, notes::add)) {
            log.append(Map.of("a", 3));
        }
        assertThat(file).hasContent("{\"a\":1}\n{\"a\":3}\n");
        assertThat(notes).isEmpty();
    }

    @Test
    void aDamagedRowIsNamedAndTheOthersCount() throws IOException {
        Path file = Files.writeString(folder.resolve("log"), "{\"a\":1}\nx\n{\"a\":2}\n");
        assertThat(reopened(file)).containsExactly("{\"a\":1}", "{\"a\":2}");
        assertThat(notes).singleElement().asString().contains("line 2");
    }

    /** A mounted bucket stores a new file only then. The new handle shows because it creates the moved file again. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "an open file cannot be moved")
    void aNewFileIsClosedOnceBeforeItsFirstRowIsConfirmed() throws IOException {
        Path file = folder.resolve("log");
        try (SyncedLog log = SyncedLog.open(file, _ -> {}, notes::add)) {
            Path first = Files.move(file, folder.resolve("first"));
            log.append(Map.of("a", 1));
            assertThat(first).hasContent("{\"a\":1}");
            Files.move(file, folder.resolve("second"));
            log.append(Map.of("a", 2));
            assertThat(file).doesNotExist();
        }
    }

    @Test
    void onlyOneCommandWrites() {
        Path file = folder.resolve("log");
        try (SyncedLog log = SyncedLog.open(file, _ -> {}, notes::add)) {
            log.append(Map.of("a", 1));
            assertThatThrownBy(() -> SyncedLog.open(file, _ -> {}, notes::add)).isInstanceOf(ConfigException.class)
                    .hasMessageContaining("no other hone annotate");
        }
        assertThat(reopened(file)).hasSize(1);
    }
}
