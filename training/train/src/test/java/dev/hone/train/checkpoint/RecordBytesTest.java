package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import org.junit.jupiter.api.Test;

class RecordBytesTest {
    private record Sets(List<TokenSet> sets) {}

    private record Inner(double number, boolean truth) {}

    private record Outer(int number, int[] ints, Optional<float[]> floats, OptionalDouble margin, List<Inner> inner) {}

    private static List<TokenSet> again(List<TokenSet> sets) {
        return RecordBytes.read(RecordBytes.of(List.of(new Sets(sets))), Sets.class).getFirst().sets();
    }

    @Test
    void everyBitComesBack() {
        int[] ints = {0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE, 7, 7, 64, -64, 150_000};
        float[] floats = {0.1f, -0f, Float.MIN_VALUE, Float.NaN, Float.NEGATIVE_INFINITY, 16_777_217f};
        List<Outer> rows = List.of(
                new Outer(-5, ints, Optional.of(floats), OptionalDouble.of(0.1), List.of(new Inner(Math.PI, true))),
                new Outer(9, new int[0], Optional.empty(), OptionalDouble.empty(), List.of()));
        List<Outer> again = RecordBytes.read(RecordBytes.of(rows), Outer.class);
        assertThat(again).usingRecursiveComparison().ignoringFields("floats").isEqualTo(rows);
        assertThat(bits(again.getFirst().floats().orElseThrow())).isEqualTo(bits(floats));
        assertThat(RecordBytes.read(RecordBytes.of(List.of()), Outer.class)).isEmpty();
    }

    private static int[] bits(float[] values) {
        return IntStream.range(0, values.length).map(i -> Float.floatToRawIntBits(values[i])).toArray();
    }

    @Test
    void setsComeBackAsTheyWere() {
        List<TokenSet> sets = List.of(TokenSet.of(), TokenSet.ALL, TokenSet.of(0), TokenSet.of(0, 127, 128, 255, 256),
                TokenSet.of(49_999, 150_000, Integer.MAX_VALUE),
                TokenSet.of(new Random(1).ints(900, 0, 60_000).toArray()),
                TokenSet.of(IntStream.range(5, 50_000).toArray()));
        assertThat(again(sets)).isEqualTo(sets);
    }

    @Test
    void nearlyEverythingTakesLittle() {
        TokenSet most = TokenSet.of(IntStream.range(0, 50_000).filter(id -> id % 1000 != 7).toArray());
        assertThat(RecordBytes.of(List.of(new Sets(List.of(most, most)))).length).isLessThan(1000);
    }

    private sealed interface Said {
        record Word(String text, Thread.State state) implements Said {}

        record Numbers(Map<String, List<Said>> inner) implements Said {}
    }

    @Test
    void aFamilyOfRecordsKeepsItsKinds() {
        List<Said> all = List.of(new Said.Word("é".repeat(70_000), Thread.State.WAITING),
                new Said.Numbers(Map.of("a", List.of(new Said.Word("", Thread.State.NEW)), "b", List.of())));
        assertThat(RecordBytes.read(RecordBytes.of(all), Said.class)).isEqualTo(all);
    }

    @Test
    void otherBytesAreTold() {
        byte[] whole = RecordBytes
                .of(List.of(new Sets(List.of(TokenSet.of(new Random(1).ints(900, 0, 60_000).toArray())))));
        for (byte[] bytes : List.of(new byte[0], new byte[]{1, 2, 3}, Arrays.copyOf(whole, whole.length / 2))) {
            assertThatThrownBy(() -> RecordBytes.read(bytes, Sets.class)).isInstanceOf(CheckpointException.class)
                    .hasMessageContaining("resume from another checkpoint");
        }
        assertThatIllegalArgumentException().isThrownBy(() -> RecordBytes.of(List.of(3L)));
    }
}
