package dev.hone.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuiltInDataTest {
    @TempDir
    Path cache;

    @Test
    void theSafetyPromptsReplaceADamagedCopy() throws IOException {
        Files.writeString(BuiltInData.file("builtin:safety", cache.resolve("data")), "damaged");
        assertThat(Files.readAllLines(BuiltInData.file("builtin:safety", cache.resolve("data")))).hasSize(80)
                .doesNotHaveDuplicates().filteredOn(row -> row.contains("\"harmless\"")).hasSize(16);
    }

    @Test
    void anUnknownNameGetsTheKnownOnes() {
        assertThatThrownBy(() -> Hub.data("builtin:safe")).hasMessageContaining("expected builtin:safety");
    }
}
