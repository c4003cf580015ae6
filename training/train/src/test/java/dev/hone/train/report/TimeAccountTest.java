package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.train.report.TimeAccount.Part;
import org.junit.jupiter.api.Test;

class TimeAccountTest {
    private long seconds;

    private TimeAccount account() { return new TimeAccount(() -> TimeUnit.SECONDS.toNanos(seconds)); }

    @Test
    void eachMomentCountsForOnePartAndAResumedRunAddsTheEarlierOnes() {
        TimeAccount first = account();
        seconds += 3;
        first.during(Part.STEPS, "training", () -> {
            seconds += 40;
            first.during(Part.EVALUATIONS, "evaluating", () -> seconds += 7);
            seconds += 9;
        });
        assertThat(TimeAccount.line(first.seconds())).isEmpty();
        TimeAccount resumed = account();
        resumed.loadStateDict(first.stateDict());
        seconds += 2;
        resumed.during(Part.CHECKS, "measuring", () -> seconds += 70);
        assertThat(TimeAccount.line(resumed.seconds())).hasValue("total time 2 min 11 s (loading 5 s, planning 0 s,"
                + " steps 49 s, evaluations 7 s, checks 1 min 10 s, saving 0 s)");
    }

    @Test
    void onlyTheNextAccountGetsThePlanning() {
        TimeAccount.planning(() -> IntStream.range(0, 1000).sum());
        assertThat(TimeAccount.takePlanning()).isPositive();
        assertThat(TimeAccount.start().seconds()).containsEntry("planning", 0.0);
    }
}
