package dev.hone.serve.board;

import module java.base;
import dev.hone.train.report.Curve;

/** Finds typical problems of a run in its metrics. */
final class RunWarnings {
    private static final int RECENT = 10;
    private static final double MOST_CLIPPED = 0.5;
    private static final double MOST_EQUAL = 0.9;
    private static final double FAR = 10;
    private static final double COLLAPSED = 0.1;
    private static final double WORSE = 1.05;

    private RunWarnings() {}

    static List<String> of(RunCurves curves) {
        List<String> found = new ArrayList<>();
        for (String name : List.of("loss", "grad_norm")) {
            Curve curve = curves.curve(name);
            double[] ys = curve.ys();
            IntStream.range(0, ys.length).filter(i -> !Double.isFinite(ys[i])).reduce((_, last) -> last)
                    .ifPresent(i -> found.add(text("%s was %s at step %,d: lower the learning rate if this happens"
                            + " again", name, ys[i], (long) curve.xs()[i])));
        }
        recent(curves, "completions/clipped_ratio").filter(share -> share > MOST_CLIPPED)
                .ifPresent(share -> found.add(text("%.0f %% of the completions reach the length limit: raise"
                        + " max_completion_length, or reward shorter ones", 100 * share)));
        recent(curves, "frac_reward_zero_std").filter(share -> share > MOST_EQUAL)
                .ifPresent(share -> found.add(text("in %.0f %% of the groups all completions have the same reward, so"
                        + " the policy learns nothing from them", 100 * share)));
        Stream.of("objective/kl", "kl").flatMap(name -> recent(curves, name).stream()).findFirst()
                .filter(kl -> kl > FAR).ifPresent(kl -> found.add(text("the policy is %.0f nats away from the reference"
                        + " model: read its completions, and raise beta or kl_coef if they are worse than their"
                        + " rewards", kl)));
        Curve entropy = curves.curve("entropy");
        if (entropy.size() > RECENT && curves.curve("reward").size() > 0) {
            double first = entropy.ys()[0];
            recent(curves, "entropy").filter(now -> now < COLLAPSED * first).ifPresent(now -> found.add(text(
                    "the entropy fell from %.2f to %.3f: the policy's completions are nearly identical", first, now)));
        }
        if (curves.curve("reward").size() == 0) { overfitting(curves.curve("eval_loss")).ifPresent(found::add); }
        return found;
    }

    private static String text(String format, Object... values) { return String.format(Locale.ROOT, format, values); }

    /** Mean of the last values; empty if there are fewer than ten. */
    private static Optional<Double> recent(RunCurves curves, String name) {
        double[] ys = curves.curve(name).ys();
        return ys.length < RECENT
                ? Optional.empty()
                : Arrays.stream(ys, ys.length - RECENT, ys.length).filter(Double::isFinite).average().stream().boxed()
                        .findAny();
    }

    /** The loss of a run on rewards is the negated reward, which shows no overfitting. */
    private static Optional<String> overfitting(Curve loss) {
        double[] ys = loss.ys();
        int best = IntStream.range(0, ys.length).filter(i -> Double.isFinite(ys[i])).boxed()
                .min(Comparator.comparingDouble(i -> ys[i])).orElse(ys.length);
        return ys.length - best > 2 && ys[ys.length - 1] > WORSE * ys[best]
                ? Optional.of(text("the held-out loss has risen since step %,d (%.3f, now %.3f): the best checkpoint is"
                        + " from that step, and more epochs make the model worse", (long) loss.xs()[best], ys[best],
                        ys[ys.length - 1]))
                : Optional.empty();
    }
}
