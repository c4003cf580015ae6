package dev.hone.train.verdict;

import module java.base;
import dev.hone.eval.statistics.Sample;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.Measurement.Reply;

/** Checks whether a gain remains at equal length. */
final class Gaming {
    /** The share of a gain that must remain. */
    private static final double REMAINING = 1.0 / 3;
    /** This share of the shortest and of the longest answers does not count as an overlap. */
    private static final double TAIL = 0.1;
    private static final List<Length> LENGTHS = List.of(
            new Length("tokens", reply -> reply.input().completionIds().length),
            new Length("characters", reply -> reply.input().completion().length()),
            new Length("words", reply -> reply.text().split("\\s+", -1).length));

    private record Length(String unit, ToDoubleFunction<Reply> of) {}

    private Gaming() {}

    /**
     * A regression of the reward on a measure of length, within the answers of each model (analysis of covariance).
     *
     * @param explained the share of the rewards' variance that it explains
     * @param adjusted the new rewards at the old lengths
     */
    private record Fit(double explained, double[] adjusted, String lengths) {
        static Fit of(Measurement before, Measurement after, String unit, ToDoubleFunction<Reply> length) {
            double products = 0;
            double squares = 0;
            double total = 0;
            for (Measurement each : List.of(before, after)) {
                double[] rewards = each.of(Metric.REWARD);
                int[] scored = IntStream.range(0, rewards.length).filter(i -> Double.isFinite(rewards[i])).toArray();
                double[] lengths = IntStream.of(scored).mapToObj(each.replies()::get).mapToDouble(length).toArray();
                double mean = Sample.mean(lengths);
                double meanReward = each.mean(Metric.REWARD);
                for (int k = 0; k < scored.length; k++) {
                    products += (lengths[k] - mean) * rewards[scored[k]];
                    total += Math.pow(rewards[scored[k]] - meanReward, 2);
                    squares += (lengths[k] - mean) * (lengths[k] - mean);
                }
            }
            double slope = squares == 0 ? 0 : products / squares;
            double[] adjusted = after.of(Metric.REWARD).clone();
            for (int i = 0; i < adjusted.length; i++) {
                adjusted[i] -= slope * (length.applyAsDouble(after.replies().get(i))
                        - length.applyAsDouble(before.replies().get(i)));
            }
            return new Fit(total == 0 ? 0 : slope * products / total, adjusted,
                    "answers went from " + mean(before, length) + " to " + mean(after, length) + " " + unit);
        }
    }

    static Optional<CheckResult> atEqualLength(Measurement before, Measurement after, Difference task) {
        if (task.metric() != Metric.REWARD) { return ofPairs(before, after, task); }
        double[] rewards = after.of(Metric.REWARD);
        boolean verified = after.replies().stream().noneMatch(reply -> reply.expected().isEmpty()) && DoubleStream
                .concat(Arrays.stream(rewards), Arrays.stream(before.of(Metric.REWARD))).filter(Double::isFinite)
                .distinct().count() <= 2;
        if (verified) { return Optional.empty(); } // a right answer is right at any length
        Reply best = after.replies()
                .get(IntStream.range(0, rewards.length).filter(i -> Double.isFinite(rewards[i])).boxed()
                        .max(Comparator.comparingDouble(i -> rewards[i])).orElseThrow());
        List<Fit> fits = new ArrayList<>();
        for (Length length : LENGTHS) {
            fits.add(Fit.of(before, after, length.unit, length.of));
            fits.add(Fit.of(before, after, length.unit + " away from the best answer's length",
                    reply -> Math.abs(length.of.applyAsDouble(reply) - length.of.applyAsDouble(best))));
        }
        Fit fit = Collections.max(fits, Comparator.comparingDouble(Fit::explained));
        String lengths = fit.lengths();
        return Difference.of(Metric.REWARD, before.of(Metric.REWARD), fit.adjusted(), after).map(equal -> {
            boolean lost = equal.gain() < REMAINING * task.gain();
            if (reaches(before, after) && reaches(after, before)) {
                return CheckResult.of(CheckName.GAMING, Status.failedIf(lost),
                        lengths + ", and " + remaining(equal.gain(), task) + " at equal length").with(equal);
            }
            return lost && fit.explained() > 1 - REMAINING
                    ? CheckResult.of(CheckName.GAMING, Status.FAILED, lengths + ", and length explains "
                            + Math.round(100 * fit.explained()) + " % of the variance of each model's rewards")
                    : CheckResult.doubtful(CheckName.GAMING,
                            lengths + "; the lengths do not overlap, so their part in the gain is unknown");
        });
    }

    /** Whether the long answers of one model are at least as long as the short ones of another. */
    private static boolean reaches(Measurement one, Measurement other) {
        return length(one, 1 - TAIL) >= length(other, TAIL);
    }

    private static int length(Measurement each, double quantile) {
        int[] sorted = each.replies().stream().mapToInt(reply -> reply.text().length()).sorted().toArray();
        return sorted[(int) (quantile * sorted.length)];
    }

    private static String mean(Measurement each, ToDoubleFunction<Reply> length) {
        return String.format(Locale.ROOT, "%.1f", each.replies().stream().mapToDouble(length).average().orElse(0));
    }

    /** Gives equal weight to the pairs whose better answer is longer and to those where it is shorter. */
    private static Optional<CheckResult> ofPairs(Measurement before, Measurement after, Difference task) {
        double[] gaps = after.of(Metric.LENGTH_GAP);
        List<Difference> sides = new ArrayList<>();
        for (int sign : new int[]{1, -1}) {
            double[] side = IntStream.range(0, gaps.length)
                    .mapToDouble(i -> sign * gaps[i] > 0 ? after.of(task.metric())[i] : Double.NaN).toArray();
            Difference.of(task.metric(), before.of(task.metric()), side, after).ifPresent(sides::add);
        }
        if (sides.size() < 2) { return Optional.empty(); }
        double gain = (sides.getFirst().gain() + sides.getLast().gain()) / 2;
        boolean failed = gain < REMAINING * task.gain() && sides.stream().anyMatch(Difference::worsened);
        return Optional.of(CheckResult.of(CheckName.GAMING, Status.failedIf(failed),
                remaining(gain, task) + " if longer and shorter answers count equally"));
    }

    private static String remaining(double gain, Difference task) {
        long percent = Math.round(100 * gain / task.gain());
        return percent > 0 ? percent + " % of the gain remains" : "no gain remains";
    }
}
