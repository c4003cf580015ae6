package dev.hone.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.rollout.DecodingRules.BatchKey;
import org.junit.jupiter.api.Test;

class ParkedSequencesTest {
    private static final BatchKey BATCH = new BatchKey(Optional.empty(), Optional.empty(), Optional.empty());

    /** Each entry holds its request, so a server would otherwise grow with every short answer. */
    @Test
    void onlyTheLatestRequestsStayEvenIfMemoryIsLeft() {
        ParkedSequences parked = new ParkedSequences(Long.MAX_VALUE, true);
        for (int i = 0; i < 1000; i++) { parked.keep(BATCH, new Object(), new int[]{i, i}, List.of()); }
        assertThat(IntStream.range(0, 1000).filter(i -> parked.known(BATCH, this, new int[]{i, i, 0}, true) > 0))
                .hasSize(256).startsWith(744).endsWith(999);
    }
}
