package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class RankPaceTest {
    /** Seconds of an interval: the working time of the slowest rank. */
    private static final long LAP = 4;

    private record Seen(Map<String, Double> metrics, Optional<String> first, Optional<String> news,
            Optional<String> again) {}

    /** Three intervals, in each of which this rank works for some seconds and waits for the rest. */
    private static Seen steps(Collective ranks, double work) {
        AtomicLong laps = new AtomicLong();
        RankPace pace = new RankPace(ranks, () -> Duration.ofSeconds(laps.get() * LAP).toNanos(),
                () -> laps.get() * (LAP - work));
        laps.incrementAndGet();
        pace.lap();
        Optional<String> first = pace.news();
        laps.incrementAndGet();
        Map<String, Double> metrics = pace.lap();
        Optional<String> news = pace.news();
        laps.incrementAndGet();
        pace.lap();
        return new Seen(metrics, first, news, pace.news());
    }

    @Test
    void theSlowOneIsNamedOnce() throws Exception {
        List<Seen> seen = RankThreads.run(3, ranks -> steps(ranks, ranks.rank() == 1 ? LAP : 1));
        assertThat(seen).allSatisfy(each -> {
            assertThat(each.metrics().get("ranks/slowest")).isEqualTo(1);
            assertThat(each.metrics().get("ranks/slowdown")).isEqualTo(4);
            assertThat(each.metrics().get("ranks/waiting")).isEqualTo(0.5); // two of three wait for 3 parts of 4
            assertThat(each.first()).isEmpty();
            assertThat(each.news()).hasValueSatisfying(news -> assertThat(news).startsWith("rank 1 takes 4.0 times"));
            assertThat(each.again()).isEmpty();
        });
    }

    @Test
    void oneAloneHasNobodyToWaitFor() {
        assertThat(steps(Collective.ALONE, 0)).isEqualTo(new Seen(Map.of(), Optional.empty(), Optional.empty(),
                Optional.empty()));
    }
}
