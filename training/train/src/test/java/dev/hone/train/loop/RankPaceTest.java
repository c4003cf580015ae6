package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import org.junit.jupiter.api.Test;

class RankPaceTest {
    /** Seconds of work in a step. */
    private static final double USUAL = 0.05;

    private record Seen(Map<String, Double> metrics, Optional<String> first, Optional<String> news,
            Optional<String> again) {}

    private static Seen steps(Collective ranks, double work) throws InterruptedException {
        RankPace pace = new RankPace(ranks);
        lap(ranks, pace, work);
        Optional<String> first = pace.news();
        Map<String, Double> metrics = lap(ranks, pace, work);
        Optional<String> news = pace.news();
        lap(ranks, pace, work);
        return new Seen(metrics, first, news, pace.news());
    }

    private static Map<String, Double> lap(Collective ranks, RankPace pace, double work) throws InterruptedException {
        for (int i = 0; i < 4; i++) {
            Thread.sleep(Math.round(1000 * work));
            ranks.sum(1);
        }
        return pace.lap();
    }

    @Test
    void theSlowOneIsNamedOnce() throws Exception {
        List<Seen> seen = RankThreads.run(3, ranks -> steps(ranks, ranks.rank() == 1 ? 4 * USUAL : USUAL));
        assertThat(seen).allSatisfy(each -> {
            assertThat(each.metrics().get("ranks/slowest")).isEqualTo(1);
            assertThat(each.metrics().get("ranks/slowdown")).isBetween(2.0, 5.0); // 4, less what the machine adds to all
            assertThat(each.metrics().get("ranks/waiting")).isBetween(0.25, 0.6); // two of three wait for 3 parts of 4
            assertThat(each.first()).isEmpty();
            assertThat(each.news()).hasValueSatisfying(news -> assertThat(news).startsWith("rank 1 takes "));
            assertThat(each.again()).isEmpty();
        });
    }

    @Test
    void oneAloneHasNobodyToWaitFor() throws Exception {
        assertThat(steps(Collective.ALONE, 0)).isEqualTo(new Seen(Map.of(), Optional.empty(), Optional.empty(),
                Optional.empty()));
    }
}
