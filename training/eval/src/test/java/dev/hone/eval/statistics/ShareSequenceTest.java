package dev.hone.eval.statistics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.train.offline.RewardQuality.Interval;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeded replays of 3,000 ratings, with a look after every 20. */
@Tag("slow")
class ShareSequenceTest {
    private static final int RATINGS = 3000;
    private static final int LOOK = 20;
    private static final int REPLAYS = 1000;

    /** The share of the replays in which the sequences of both versions ever meet a condition. */
    private static double ever(double older, double newer, double split, int replays,
            BiPredicate<ShareSequence, ShareSequence> condition) {
        double share = IntStream.range(0, replays).filter(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            int[] good = new int[2];
            int[] all = new int[2];
            for (int rating = 1; rating <= RATINGS; rating++) {
                int side = random.nextDouble() < split ? 1 : 0;
                all[side]++;
                good[side] += random.nextDouble() < (side == 1 ? newer : older) ? 1 : 0;
                if (rating % LOOK == 0
                        && condition.test(new ShareSequence(good[1], all[1]), new ShareSequence(good[0], all[0]))) {
                    return true;
                }
            }
            return false;
        }).count() / (double) replays;
        System.out.printf(Locale.ROOT, "%.2f against %.2f, split %.1f: %.3f%n", older, newer, split, share);
        return share;
    }

    @ParameterizedTest
    @CsvSource({"0.6, 0.5", "0.95, 0.1"})
    void equalVersionsSeldomDiffer(double share, double split) {
        assertThat(ever(share, share, split, REPLAYS, ShareSequence::differsFrom)).isLessThanOrEqualTo(0.05);
    }

    @Test
    void tenPointsAreFound() {
        assertThat(ever(0.6, 0.7, 0.5, REPLAYS,
                (newer, older) -> newer.differsFrom(older) && newer.minus(older).low() > 0))
                .isGreaterThanOrEqualTo(0.8);
    }

    @Test
    void theIntervalOfAShareContainsItAtAllLooks() {
        assertThat(ever(0, 0.7, 1, 200, (newer, _) -> {
            Interval interval = newer.interval();
            return interval.low() > 0.7 || interval.high() < 0.7;
        })).isLessThanOrEqualTo(0.05);
    }

    /** For n successes in n trials, the evidence against p is 1 / ((n + 1) pⁿ). For two such samples, it is the product. */
    @Test
    void theEdgesAreWhereTheEvidenceReachesTwenty() {
        Interval interval = new ShareSequence(10, 10).interval();
        assertThat(interval.low()).isCloseTo(Math.pow(20 * 11, -0.1), within(1e-9));
        assertThat(interval.high()).isOne();
        assertThat(new ShareSequence(10, 10).minus(new ShareSequence(0, 10)).low())
                .isCloseTo(2 * Math.pow(20 * 11 * 11, -0.05) - 1, within(1e-9));
        assertThat(new ShareSequence(0, 0).interval()).isEqualTo(new Interval(0, 1));
        assertThat(new ShareSequence(0, 0).differsFrom(new ShareSequence(900, 1000))).isFalse();
    }

    /** Each caller has an own share of good ratings and stays on one side. A few callers give most ratings. */
    @ParameterizedTest
    @CsvSource({"6", "200"})
    void callersWhoRateOftenMakeNoDifference(int callers) {
        int[] differing = new int[2];
        for (int seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            double[] shares = random.doubles(callers).toArray();
            List<Map<Integer, ShareSequence>> sides = List.of(new HashMap<>(), new HashMap<>());
            boolean grouped = false;
            boolean single = false;
            for (int rating = 1; rating <= RATINGS; rating++) {
                int caller = (int) (callers * Math.pow(random.nextDouble(), 2));
                sides.get(caller % 2).merge(caller, new ShareSequence(random.nextDouble() < shares[caller] ? 1 : 0, 1),
                        ShareSequence::plus);
                if (rating % LOOK > 0) { continue; }
                grouped |= ShareSequence.ofGroups(sides.getFirst().values())
                        .differsFrom(ShareSequence.ofGroups(sides.getLast().values()));
                single |= sum(sides.getFirst()).differsFrom(sum(sides.getLast()));
            }
            differing[0] += grouped ? 1 : 0;
            differing[1] += single ? 1 : 0;
        }
        System.out.println(callers + " callers, as groups and as single ratings: " + Arrays.toString(differing));
        assertThat(differing[0]).isLessThanOrEqualTo(5);
        assertThat(differing[1]).as("as single ratings").isGreaterThan(5);
    }

    private static ShareSequence sum(Map<Integer, ShareSequence> callers) {
        return callers.values().stream().reduce(new ShareSequence(0, 0), ShareSequence::plus);
    }
}
