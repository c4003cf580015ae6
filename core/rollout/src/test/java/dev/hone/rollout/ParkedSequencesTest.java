package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.rollout.DecodingRules.BatchKey;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.DecodeCache.Parked;
import org.junit.jupiter.api.Test;

class ParkedSequencesTest {
    private static final CacheKey KEY = new CacheKey(BatchKey.PLAIN, "");

    /** Each entry holds its request, so a server would otherwise grow with every short answer. */
    @Test
    void onlyTheLatestRequestsStayEvenIfMemoryIsLeft() {
        ParkedSequences parked = new ParkedSequences(Long.MAX_VALUE, true);
        for (int i = 0; i < 1000; i++) { parked.keep(KEY, new Object(), new int[]{i, i}, List.of()); }
        assertThat(IntStream.range(0, 1000).filter(i -> parked.known(KEY, this, new int[]{i, i, 0}, true) > 0))
                .hasSize(256).startsWith(744).endsWith(999);
    }

    @Test
    void requestsWithDifferentSaltsShareNoSequence() {
        ParkedSequences parked = new ParkedSequences(Long.MAX_VALUE, true);
        parked.keep(new CacheKey(BatchKey.PLAIN, "one"), new Object(), new int[]{1, 2}, List.of());
        assertThat(Stream.of("", "one", "two")
                .map(salt -> parked.known(new CacheKey(BatchKey.PLAIN, salt), this, new int[]{1, 2, 3}, true)))
                .containsExactly(0, 2, 0);
    }

    @Test
    void shortRequestsTakeLittleMemoryAndLongOnesStay() {
        ParkedSequences parked = new ParkedSequences(Long.MAX_VALUE, true);
        List<int[]> sequences = IntStream.range(0, 10)
                .mapToObj(i -> IntStream.range(i, i + (i == 0 ? 500 : 80)).toArray()).toList();
        for (int[] ids : sequences) {
            Tensor state = Scope.owned(() -> Tensors.empty(DType.UINT8, Device.CPU, 40L << 20));
            parked.keep(KEY, new Object(), ids, List.of(new Parked(ids.length, 1, List.of(state), new TreeMap<>())));
        }
        assertThat(IntStream.range(0, 10).filter(i -> parked.known(KEY, this, sequences.get(i), true) > 0))
                .containsExactly(0, 7, 8, 9);
        parked.clear();
    }
}
