package dev.hone.eval.statistics;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.train.offline.RewardQuality.Interval;

/** The numbers of prompts on which a model's answer was better than, equal to and worse than another model's. */
public record WinCount(int wins, int ties, int losses) {
    /** @param leads for each prompt: positive for a win, 0 for a tie, negative for a loss, NaN without a rating */
    @Internal
    public static WinCount of(double... leads) {
        ToIntFunction<DoublePredicate> count = kind -> (int) Arrays.stream(leads).filter(kind).count();
        return new WinCount(count.applyAsInt(lead -> lead > 0), count.applyAsInt(lead -> lead == 0),
                count.applyAsInt(lead -> lead < 0));
    }

    @Internal
    public static WinCount of(List<Ranking> rankings, String model, String other) {
        return of(Ranking.inProportion(rankings).stream().mapToDouble(each -> each.lead(model, other)).toArray());
    }

    public int prompts() { return wins + ties + losses; }

    /** The share of wins, plus half of the ties; NaN without prompts. */
    public double rate() { return (wins + ties / 2.0) / prompts(); }

    /** The 95 % interval of the {@link #rate}. */
    public Interval interval() {
        return paired().map(Comparison::interval).map(lead -> new Interval((1 + lead.low()) / 2, (1 + lead.high()) / 2))
                .orElse(new Interval(0, 1));
    }

    /**
     * The interval, widened if the number of ratings can depend on an earlier count. A confidence sequence then covers the
     * share of wins without the ties, and the ordinary interval covers the number of ties.
     */
    @Internal
    public Interval interval(boolean repeated) {
        Interval once = interval();
        if (!repeated || wins + losses == 0) { return once; }
        Interval share = new ShareSequence(wins, wins + losses).interval();
        double weight = (double) (wins + losses) / prompts();
        return new Interval(Math.min(once.low(), 0.5 + weight * (share.low() - 0.5)),
                Math.max(once.high(), 0.5 + weight * (share.high() - 0.5)));
    }

    public Comparison.Verdict verdict() {
        return paired().map(Comparison::verdict).orElse(Comparison.Verdict.NO_DIFFERENCE);
    }

    /** The share of wins against the share of losses; empty for fewer than two prompts. */
    public Optional<Comparison> paired() {
        if (prompts() < 2) { return Optional.empty(); }
        double[] won = new double[prompts()];
        double[] lost = new double[prompts()];
        Arrays.fill(won, 0, wins, 1);
        Arrays.fill(lost, wins, wins + losses, 1);
        return Optional.of(Comparison.of(won, lost));
    }

    /** For example {@code 30 wins, 1 tie, 9 losses; win rate 76 % (62 to 88 %)}. */
    @Override public String toString() { return describe(false); }

    /** The same text with the {@linkplain #interval(boolean) interval} for one look or for repeated ones. */
    @Internal
    public String describe(boolean repeated) {
        Interval interval = interval(repeated);
        String counts = wins + (wins == 1 ? " win, " : " wins, ") + ties + (ties == 1 ? " tie, " : " ties, ") + losses
                + (losses == 1 ? " loss" : " losses");
        return prompts() == 0
                ? counts
                : String.format(Locale.ROOT, "%s; win rate %.0f %% (%.0f to %.0f %%%s)", counts, 100 * rate(),
                        100 * interval.low(), 100 * interval.high(), repeated ? ", for repeated looks" : "");
    }
}
