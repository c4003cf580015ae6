package dev.hone.tensor.pickle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PickleTest {
    private static Object parse(String hex) { return new Pickle(HexFormat.of().parseHex(hex.replace(" ", ""))).next(); }

    @Test
    void readsIntegersOfEachWidth() {
        assertThat(parse("8002 28 4bff 4d2c01 4a90eefeff 8a06000000000001 8a02ff80 8a00 74 2e"))
                .isEqualTo(List.of(255L, 300L, -70_000L, 1L << 40, -32_513L, 0L));
    }

    @Test
    void aCallIsOnlyRecorded() {
        assertThat(new Pickle("cbuiltins\nprint\n(K\7tR.".getBytes(StandardCharsets.US_ASCII)).next())
                .isEqualTo(new Pickle.Instance("builtins.print", List.of(7L), Map.of()));
    }

    @ParameterizedTest
    @CsvSource({"8002, ends early", "58ffffff7f, ends early", "58ffffffff, ends early", "2e, lacks a value",
            "6805, lacks a value", "74, lacks a value", "4e283074, lacks a value", "ff, opcode 0xff at byte 0"})
    void damagedBytesAreRefused(String hex, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> parse(hex)).withMessageContaining(message);
    }
}
