package dev.hone.objective.policy;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Objective;
import dev.hone.objective.TokenInputs;
import dev.hone.tensor.Tensor;

/**
 * Supervised fine-tuning: cross-entropy on the tokens of the data. With w_t the weight of token y_t (0 for prompts, 1
 * for trained tokens) and π̄ = π without gradient:
 *
 * <pre>{@code
 * nll:   L = 1/M · Σ_t  w_t · (−log π(y_t | y_<t))
 * dft:   L = 1/M · Σ_t  w_t · π̄(y_t | y_<t) · (−log π(y_t | y_<t))
 * }</pre>
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>M is TRL's {@code num_items_in_batch}; long replies have more weight than short ones;
 * <li>{@code dft} is dynamic fine-tuning (arXiv 2508.05629, eq. 9): as a policy gradient, cross-entropy weights
 * unlikely tokens by 1/π, and the factor π̄ removes this weight;
 * <li>label smoothing ε (arXiv 1512.00567, §7) mixes the target with the uniform distribution over the vocabulary,
 * including the target, as in transformers: (1−ε)·(−log π) + ε·mean over v of (−log π_v);
 * <li>{@code dft} with label smoothing is an error.
 * </ul>
 */
@SettingGroup("Objective: supervised fine-tuning")
public record Sft(
        @Setting(value = "nll", doc = "nll = cross-entropy; dft = the same, weighted by each token's probability.")
        LossType lossType,
        @Setting(value = "0", min = 0, below = 1, aliases = "label_smoothing_factor", doc = "Share of the uniform distribution in"
                + " the target.")
        double labelSmoothing) implements Objective<TokenInputs> {
    /** Forms of the loss. */
    public enum LossType {
        /** Negative log-likelihood (cross-entropy). */
        NLL,
        /** Dynamic fine-tuning. */
        DFT
    }

    public Sft {
        Checks.ranges(Sft.class, lossType, labelSmoothing)
                .require(lossType != LossType.DFT || labelSmoothing == 0, "label_smoothing",
                        labelSmoothing + " with loss_type dft", "0",
                        "dft is defined only for hard labels: set loss_type to nll or label_smoothing to 0.")
                .done();
    }

    @Override public Tensor compute(TokenInputs s) {
        Tensor hard = switch (lossType) {
            case NLL -> s.logProbs();
            case DFT -> s.logProbs().mul(s.logProbs().detach().exp());
        };
        Tensor smooth = labelSmoothing == 0
                ? hard
                : hard.mul(1 - labelSmoothing).add(s.meanLogProbs().mul(labelSmoothing));
        return smooth.mul(s.weights()).sum().div(-s.tokensInStep());
    }
}
