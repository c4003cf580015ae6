package dev.hone.objective.distillation;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.AlignedInputs;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Distillation between models with different tokenizers (universal logit distillation, ULD, arXiv 2402.12030), as in
 * TRL's GOLD trainer. It compares the sorted probabilities of student and teacher for each piece g between common token
 * boundaries. With G_r the number of pieces in row r, R the number of rows in the step, and C of the teacher's W tokens
 * in both vocabularies:
 *
 * <pre>{@code
 * p(g, v) = π(v | …) · Π π(earlier tokens of g | …)
 * uld(g)  = Σ_i |sorted(p_S)_i − sorted(p_T)_i|
 * hybrid  = C/W · D_β(common tokens) + (1 − C/W) · uld(other tokens)
 * L       = λ · 1/R · Σ_r  1/G_r · Σ_g  uld(g)  −  κ · 1/M · Σ_t  log p_S(y_t)
 * }</pre>
 *
 * <p>{@code xtoken_loss_type} compares tokens by their text instead (X-Token, arXiv 2605.21699). W maps each token of
 * the student to the teacher's tokens with the same text. With p̄ the mean over the positions of a piece and G the
 * number of pieces in the step:
 *
 * <pre>{@code
 * p_kl(g) = KL(p̄_T ‖ Wᵀ·p̄_S)
 * h_kl(g) = KL(p̄_T ‖ p̄_S) over tokens that W pairs + uld(the others)
 * L       = λ · 1/G · Σ_g  p_kl(g) or h_kl(g)  −  κ · 1/M · Σ_t  log p_S(y_t)
 * }</pre>
 *
 * <p>In this form long rows have more weight than short ones.
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>W is computed in full from both tokenizers, while TRL reads its largest entries from a file;
 * <li>λ and κ are TRL's {@code xtoken_kl_weight} and {@code xtoken_ce_scale}; there is no {@code
 * xtoken_dynamic_scaling}, because the result would depend on the micro-batches;
 * <li>special tokens without text, such as the end of a turn, are not compared;
 * <li>the teacher reads the student's text, including its chat markers, as in TRL.
 * </ul>
 */
@SettingGroup("Objective: distillation across tokenizers")
public record Gold(
        @Setting(value = "false", doc = "Compare common tokens directly, and only the others by sorted probabilities.")
        boolean uldUseHybridLoss,
        @Setting(value = "bayesian", doc = "How the probabilities of a piece's tokens are merged.")
        Merge uldTokenMergeStrategy,
        @Setting(value = "1", min = 0, doc = "λ, weight of the distillation loss.")
        double uldDistillationWeight,
        @Setting(value = "0", min = 0, doc = "κ, weight of the cross-entropy on the completions.")
        double uldCrossentropyWeight,
        @Setting(value = "0.5", min = 0, max = 1, needs = "uld_use_hybrid_loss true", doc = "With uld_use_hybrid_loss:"
                + " divergence on common tokens, as beta in hone gkd.")
        double beta,
        @Setting(min = 0, needs = "uld_use_hybrid_loss true", doc = "With uld_use_hybrid_loss: weight of the common"
                + " tokens. Default: their share of the teacher's vocabulary.")
        Optional<Double> uldHybridMatchedWeight,
        @Setting(min = 0, needs = "uld_use_hybrid_loss true", doc = "With uld_use_hybrid_loss: weight of the other"
                + " tokens. Default: their share of the teacher's vocabulary.")
        Optional<Double> uldHybridUnmatchedWeight,
        @Setting(value = "none", doc = "Map tokens by their text (X-Token): p_kl maps the student's probabilities to"
                + " the teacher's tokens; h_kl compares unmapped tokens by sorted probabilities; none = no map.")
        XToken xtokenLossType,
        @Setting(value = "8192", min = 0, needs = "xtoken_loss_type h_kl", doc = "With xtoken_loss_type h_kl: number"
                + " of unmapped tokens to compare by sorted probabilities; 0 = all.")
        int xtokenUncommonTopk) implements AlignedObjective {
    private static final double LEAST = 1e-8;
    private static final double LEAST_MEAN = 1e-30;
    private static final double UNREACHED = 1e-10;

    /** How the probabilities of several tokens in a piece of text are merged. */
    public enum Merge {
        /** The distribution at the last token, times the probabilities of the tokens before it. */
        BAYESIAN,
        /**
         * The distribution after the first token, times the probabilities of the later tokens one position too late.
         * This is TRL's default.
         */
        OBSERVED
    }

    /** Losses that use a map between the vocabularies. */
    public enum XToken {
        /** No map. */
        NONE,
        /** The student's probabilities are mapped to the teacher's tokens. */
        P_KL,
        /** Mapped tokens are compared by their probabilities, all others by sorted probabilities. */
        H_KL
    }

    public Gold {
        Checks.ranges(Gold.class, uldUseHybridLoss, uldTokenMergeStrategy, uldDistillationWeight, uldCrossentropyWeight,
                beta, uldHybridMatchedWeight, uldHybridUnmatchedWeight, xtokenLossType, xtokenUncommonTopk)
                .require(xtokenLossType == XToken.NONE || !uldUseHybridLoss, "uld_use_hybrid_loss", true,
                        "false with xtoken_loss_type", "h_kl already is a hybrid loss.")
                .require(uldHybridMatchedWeight.isPresent() == uldHybridUnmatchedWeight.isPresent(),
                        uldHybridMatchedWeight.isPresent()
                                ? "uld_hybrid_unmatched_weight"
                                : "uld_hybrid_matched_weight",
                        "nothing", "a weight, because the other one is set", "Give both weights or neither.")
                .done();
    }

    @Override public Joining joining() {
        return switch (xtokenLossType) {
            case NONE -> uldTokenMergeStrategy == Merge.OBSERVED ? Joining.FIRST_LATE : Joining.LAST;
            case P_KL -> Joining.MAPPED_MEAN;
            case H_KL -> Joining.MEAN;
        };
    }

    @Override public boolean pairsByMap() { return xtokenLossType == XToken.H_KL; }

    @Override public Tensor compute(AlignedInputs s) {
        Tensor distances = switch (xtokenLossType) {
            case NONE -> uldUseHybridLoss ? hybrid(s) : byOrder(s.student(), s.teacher(), Long.MAX_VALUE, true);
            case P_KL -> divergence(s.teacher(), s.student().add(UNREACHED));
            case H_KL -> divergence(s.teacher().indexSelect(1, s.common().teacher()),
                    s.student().indexSelect(1, s.common().student()))
                    .add(byOrder(s.student().indexSelect(1, s.common().studentRest()),
                            s.teacher().indexSelect(1, s.common().teacherRest()),
                            xtokenUncommonTopk == 0 ? Long.MAX_VALUE : xtokenUncommonTopk, false));
        };
        return distances.mul(s.weights()).sum().mul(uldDistillationWeight)
                .sub(s.logLikelihood().mul(uldCrossentropyWeight));
    }

    private Tensor hybrid(AlignedInputs s) {
        AlignedInputs.Common common = s.common();
        double known = common.teacher().count() / (double) s.teacher().size(1);
        Tensor matched = Gkd.divergence(beta, logs(s.student().indexSelect(1, common.student())),
                logs(s.teacher().indexSelect(1, common.teacher())));
        Tensor others = byOrder(s.student().indexSelect(1, common.studentRest()),
                s.teacher().indexSelect(1, common.teacherRest()), Long.MAX_VALUE, true);
        return matched.mul(uldHybridMatchedWeight.orElse(known))
                .add(others.mul(uldHybridUnmatchedWeight.orElse(1 - known)));
    }

    /** [G] Σ p·(log p − log q), for values that need not be normalised */
    private static Tensor divergence(Tensor p, Tensor q) {
        return p.mul(p.clampMin(LEAST_MEAN).log().sub(q.clampMin(LEAST_MEAN).log())).sum(1, false);
    }

    private static Tensor logs(Tensor probabilities) { return probabilities.clampMin(LEAST).log(); }

    /**
     * [G] distance between the probabilities in descending order
     *
     * @param most maximum number of tokens to compare
     * @param withRest whether to include the tokens that only the larger vocabulary has
     */
    private static Tensor byOrder(Tensor student, Tensor teacher, long most, boolean withRest) {
        long both = Math.min(most, Math.min(student.size(1), teacher.size(1)));
        if (both == 0) { return student.sum(1, false).mul(0); } // no tokens to compare
        Tensor first = student.sort(1, true).values();
        Tensor second = teacher.sort(1, true).values();
        Tensor known = first.narrow(1, 0, both).sub(second.narrow(1, 0, both)).abs().sum(1, false);
        if (!withRest) { return known; }
        Tensor rest = Tensors.cat(List.of(first.narrow(1, both, first.size(1) - both),
                second.narrow(1, both, second.size(1) - both)), 1);
        return known.add(rest.sum(1, false));
    }
}
