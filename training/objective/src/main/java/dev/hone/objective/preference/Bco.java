package dev.hone.objective.preference;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.objective.UnpairedObjective;
import dev.hone.objective.UnpairedInputs;
import dev.hone.tensor.Tensor;

/**
 * Binary classifier optimisation (arXiv 2404.04656, eq. 9 and 13) on completions labelled good or bad. With the reward
 * r = β·log π/π_ref, and δ the running mean of all rewards including the current ones, without gradient:
 *
 * <pre>{@code
 * desirable:    −log σ(r − δ)
 * undesirable:  −log σ(δ − r)
 * L           = mean over the rows of the step
 * }</pre>
 *
 * <p>Choices where sources differ: δ is the mean of all rewards, as in TRL, while the paper averages the means of the
 * two classes.
 */
@SettingGroup("Objective: binary classifier optimisation")
public record Bco(
        @Setting(value = "0.1", above = 0, doc = "Strength of the KL constraint to the reference model.")
        double beta,
        @Setting(value = "false", doc = "Weight undesirable rows by how likely their prompts are among the desirable"
                + " rows (underlying-distribution matching).")
        boolean densityRatio,
        @Setting(value = "0.5", min = 0, needs = "density_ratio true", doc = "Minimum weight with density_ratio.")
        double minDensityRatio,
        @Setting(value = "10", above = 0, needs = "density_ratio true", doc = "Maximum weight with density_ratio.")
        double maxDensityRatio) implements UnpairedObjective {
    public Bco {
        Checks.ranges(Bco.class, beta, densityRatio, minDensityRatio, maxDensityRatio)
                .require(!(minDensityRatio > maxDensityRatio), "min_density_ratio", minDensityRatio,
                        "at most max_density_ratio (" + maxDensityRatio + ")")
                .done();
    }

    @Override public Set<Need> needs() {
        return densityRatio
                ? Set.of(Need.REFERENCE, Need.WHOLE_STEP, Need.DENSITY_RATIO)
                : Set.of(Need.REFERENCE, Need.WHOLE_STEP);
    }

    @Override public Tensor compute(UnpairedInputs s) {
        Logistic.requireTwo(s.totals(), "BCO compares a reward with the mean of all rewards.");
        Tensor rewards = rewards(s.completions());
        Tensor gain = rewards.sub(s.history().meanWith(rewards));
        Tensor desirable = gain.logSigmoid().mul(s.desirable());
        Tensor undesirable = gain.neg().logSigmoid().mul(weights(s));
        return desirable.add(undesirable).sum().div(-s.totals().rows());
    }

    @Override public Tensor rewards(CompletionInputs completions) { return completions.logRatios().mul(beta); }

    @Override
    public RunningMeanStd remember(UnpairedInputs s) { return s.history().plus(rewards(s.completions()).toDoubles()); }

    @Override public Metrics metrics(UnpairedInputs s) {
        int rows = s.completions().count();
        Tensor delta = s.history().meanWith(rewards(s.completions()));
        return UnpairedObjective.super.metrics(s).mean("delta", delta.mul(rows), rows);
    }

    private Tensor weights(UnpairedInputs s) {
        if (!densityRatio) { return s.undesirable(); }
        return Need.DENSITY_RATIO.in(s.densityRatios()).clamp(minDensityRatio, maxDensityRatio).mul(s.undesirable());
    }
}
