package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.eval.statistics.ShareSequence;
import dev.hone.eval.statistics.WinCount;
import dev.hone.train.offline.RewardQuality.Interval;
import dev.hone.train.verdict.CheckBudget;

/** @param repeated whether the interval must hold at all {@link Looks} */
record Tally(WinCount plain, boolean repeated) {
    int prompts() { return plain.prompts(); }

    double rate() { return plain.rate(); }

    /** The sequence covers the share of wins without the ties. The ordinary interval covers the number of ties. */
    Interval interval() {
        Interval once = plain.interval();
        int unequal = plain.wins() + plain.losses();
        if (!repeated || unequal == 0) { return once; }
        Interval share = new ShareSequence(plain.wins(), unequal).interval();
        double weight = (double) unequal / prompts();
        return new Interval(Math.min(once.low(), 0.5 + weight * (share.low() - 0.5)),
                Math.max(once.high(), 0.5 + weight * (share.high() - 0.5)));
    }

    Comparison.Verdict verdict() {
        Interval interval = interval();
        boolean open = prompts() < CheckBudget.LEAST_ROWS || interval.low() <= 0.5 && interval.high() >= 0.5;
        return open ? Comparison.Verdict.NO_DIFFERENCE : plain.verdict();
    }

    @Override
    public String toString() { return plain.describe(interval(), repeated ? ", for repeated looks" : ""); }
}
