package dev.hone.objective.distillation;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.TeacherInputs;
import dev.hone.tensor.Tensor;

/**
 * Self-distillation (SDFT, arXiv 2601.19897): the model with a hint in its prompt is the teacher of the model without
 * it. With D_α as in {@code hone gkd} over the student's K most probable tokens, c the limit of ρ, |y| the length of a
 * row and R the number of rows in the step:
 *
 * <pre>{@code
 * L = 1/R · Σ_r  1/|y| · Σ_t  min(ρ, c) · D_α(t)
 * }</pre>
 *
 * <p>Choices where sources differ: defaults and names are those of TRL's SDFTTrainer; ρ has no gradient.
 */
@SettingGroup("Objective: self-distillation")
public record Sdft(
        @Setting(value = "topk_logits", doc = "Tokens at which student and teacher are compared.")
        Mode distillationMode,
        @Setting(value = "0.5", min = 0, max = 1, doc = "Divergence between student and teacher, as beta in"
                + " hone gkd; must be 1 with sampled_token.")
        double distillationAlpha,
        @Setting(value = "100", min = 1, needs = "distillation_mode topk_logits", doc = "Number of tokens that"
                + " topk_logits compares.")
        int distillationTopk,
        @Setting(value = "false", needs = "distillation_mode topk_logits", doc = "With topk_logits: keep all other"
                + " tokens as one class.")
        boolean distillationAddTail,
        @Setting(value = "2", above = 0, doc = "Maximum importance weight π/π_old of a token.")
        double distillationIsClip) implements Objective<TeacherInputs> {
    private static final double MOST = 20;

    /** Tokens at which student and teacher are compared. */
    public enum Mode {
        /** The student's most probable tokens. */
        TOPK_LOGITS,
        /** The whole vocabulary. */
        FULL_LOGITS,
        /** The token in the text: (log p_S − log p_T)·log p_S, with a gradient only in the last factor. */
        SAMPLED_TOKEN
    }

    public Sdft {
        Checks.ranges(Sdft.class, distillationMode, distillationAlpha, distillationTopk, distillationAddTail,
                distillationIsClip)
                .require(distillationMode != Mode.SAMPLED_TOKEN || distillationAlpha == 1, "distillation_alpha",
                        distillationAlpha, "1 with distillation_mode sampled_token",
                        "Only the reverse divergence can be estimated from one token.")
                .done();
    }

    @Override public Set<Need> needs() { return Set.of(Need.ROW_LENGTHS); }

    @Override public Tensor compute(TeacherInputs s) {
        TeacherInputs.Written sampled = s.written().orElseThrow(() -> new IllegalArgumentException(
                "inputs without the tokens of the text, which self-distillation requires"));
        Tensor known = sampled.behaviour()
                .map(old -> sampled.logProbs().detach().sub(old).clamp(-MOST, MOST).exp().clampMax(distillationIsClip)
                        .mul(sampled.shares()))
                .orElse(sampled.shares());
        return perToken(s, sampled).mul(known).mul(s.weights()).sum();
    }

    private Tensor perToken(TeacherInputs s, TeacherInputs.Written sampled) {
        return distillationMode == Mode.SAMPLED_TOKEN
                ? sampled.logProbs().sub(sampled.teacher()).detach().mul(sampled.logProbs())
                : new Support(s.student(), s.teacher()).distance(distillationMode, distillationAlpha, distillationTopk,
                        distillationAddTail);
    }
}
