package dev.hone.eval.statistics;

import module java.base;
import dev.hone.train.offline.RewardQuality.Interval;
import org.hipparchus.special.Beta;

/**
 * A 95 % confidence sequence for a share: its intervals contain the true share at all looks together, however often
 * you look. An ordinary interval fails far more often than in 5 % of the cases if one stops at the first difference.
 *
 * <p>The evidence against a share p is the likelihood of the observations, averaged over a uniform prior, divided by their
 * likelihood under p (Robbins' beta-binomial mixture). At the true share it is a martingale with the mean 1. By Ville's
 * inequality, it ever reaches 20 with a probability of at most 5 %. The same holds for the product of two samples'
 * evidence, in any order of their observations. This gives a region for both shares, and so an interval for their difference.
 *
 * @param successes can be fractional, as can the trials
 */
public record ShareSequence(double successes, double trials) {
    private static final double LIMIT = Math.log(20);
    private static final int HALVINGS = 40;
    /** Fewer groups give no usable estimate of how alike their members are. */
    private static final int ENOUGH_GROUPS = 30;

    /**
     * Observations that come in groups, such as the ratings of one caller. They count as the number of independent ones with
     * the same variance, which makes the sequence approximate. With few groups, or a share of 0 or 1, all members of a group
     * are taken to agree. Groups with one member each count in full.
     */
    public static ShareSequence ofGroups(Collection<ShareSequence> groups) {
        double trials = groups.stream().mapToDouble(ShareSequence::trials).sum();
        if (trials == 0) { return new ShareSequence(0, 0); }
        double share = groups.stream().mapToDouble(ShareSequence::successes).sum() / trials;
        double factor = groups.stream().mapToDouble(group -> group.trials * group.trials).sum() / trials;
        if (trials / factor >= ENOUGH_GROUPS && share > 0 && share < 1) {
            double squares = groups.stream() // the divisor corrects for the group's own part in the share
                    .mapToDouble(group -> Math
                            .pow((group.successes - share * group.trials) / (1 - group.trials / trials), 2))
                    .sum();
            factor = Math.clamp(squares / (trials * share * (1 - share)), 1, factor);
        }
        return new ShareSequence(share * trials / factor, trials / factor);
    }

    /** The observations of both sequences. */
    public ShareSequence plus(ShareSequence other) {
        return new ShareSequence(successes + other.successes, trials + other.trials);
    }

    /** A half if there are no trials. */
    private double share() { return trials == 0 ? 0.5 : successes / trials; }

    public Interval interval() {
        DoublePredicate possible = share -> logEvidence(share) < LIMIT;
        return new Interval(edge(share(), 0, possible), edge(share(), 1, possible));
    }

    /** The interval of this share minus another. */
    public Interval minus(ShareSequence other) {
        DoublePredicate possible = difference -> allows(other, difference);
        double found = share() - other.share();
        return new Interval(edge(found, -1, possible), edge(found, 1, possible));
    }

    /** Whether {@link #minus} excludes 0. The most likely common share is that of all observations. */
    public boolean differsFrom(ShareSequence other) {
        double common = plus(other).share();
        return logEvidence(common) + other.logEvidence(common) >= LIMIT;
    }

    /** The logarithm of the evidence is convex, so its slope finds the most likely shares with this difference. */
    private boolean allows(ShareSequence other, double difference) {
        double best = edge(Math.max(0, -difference), Math.min(1, 1 - difference),
                share -> other.slope(share) + slope(share + difference) < 0);
        return other.logEvidence(best) + logEvidence(best + difference) < LIMIT;
    }

    private double logEvidence(double share) {
        double failures = trials - successes;
        double inside = Math.clamp(share, Double.MIN_NORMAL, Math.nextDown(1.0));
        return Beta.logBeta(successes + 1, failures + 1) - successes * Math.log(inside)
                - failures * Math.log1p(-inside);
    }

    private double slope(double share) { return (trials - successes) / (1 - share) - successes / share; }

    /** The point between two others at which a condition stops holding, rounded away from the first. */
    private static double edge(double holds, double fails, DoublePredicate condition) {
        double inner = holds;
        double outer = fails;
        for (int i = 0; i < HALVINGS; i++) {
            double middle = (inner + outer) / 2;
            if (condition.test(middle)) {
                inner = middle;
            } else {
                outer = middle;
            }
        }
        return outer;
    }
}
