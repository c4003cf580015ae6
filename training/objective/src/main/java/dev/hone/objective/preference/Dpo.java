package dev.hone.objective.preference;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Logistic;
import dev.hone.objective.Metrics;
import dev.hone.objective.Need;
import dev.hone.objective.PairInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.preference.PairLoss.Reads;
import dev.hone.tensor.Tensor;

/**
 * Direct preference optimisation (arXiv 2305.18290, eq. 7). With a and b the log-ratios log π/π_ref of the chosen and
 * the rejected completion:
 *
 * <pre>{@code
 * L = mean over pairs of −log σ(β·(a − b))
 * }</pre>
 *
 * <p>{@link PairLoss} has other forms. The implicit reward is β·log π/π_ref.
 *
 * <p>Choices where sources differ: log-probs are sums over the completion, including the end token; only forms with D,
 * x or s use the f-divergence, as in TRL; {@code sigmoid} supports label smoothing, which TRL 1.13 ignores; LD-DPO
 * (arXiv 2409.06411) applies to policy and reference model, but not to likelihood terms; WPO (arXiv 2406.11827) weights
 * have no gradient or clipping, and do not apply to likelihood terms; RPO (arXiv 2404.19733) adds the form {@code sft}.
 */
@SettingGroup("Objective: direct preference optimisation")
public record Dpo(
        @Setting(value = "sigmoid", doc = "Forms of the loss to add up.")
        List<PairLoss> lossType,
        @Setting(value = "", min = 0, doc = "Weight of each form; empty = 1 each.")
        List<Double> lossWeights,
        @Setting(value = "0.1", above = 0, doc = "Strength of the KL constraint to the reference model.")
        double beta,
        @Setting(value = "0", min = 0, max = 0.5, doc = "Assumed share of wrong labels.")
        double labelSmoothing,
        @Setting(value = "reverse_kl", doc = "Divergence between policy and reference model.")
        FDivergence fDivergenceType,
        @Setting(value = "0.5", needs = "f_divergence_type alpha_divergence", doc = "α of alpha_divergence.")
        double fAlphaDivergenceCoef,
        @Setting(value = "0.05", above = 0, needs = "loss_type discopop", doc = "Temperature of discopop.")
        double discopopTau,
        @Setting(value = "50", min = 0, needs = "loss_type dpop", doc = "λ of dpop, the penalty for chosen completions"
                + " that become less likely.")
        double dpopLambda,
        @Setting(value = "", min = 0, max = 1, doc = "LD-DPO: factor for the log-probs of tokens beyond the"
                + " length of the shorter completion.")
        Optional<Double> ldAlpha,
        @Setting(value = "false", doc = "WPO: weight each pair by its probability under the policy.")
        boolean useWeighting,
        @Setting(value = "0", min = 0, doc = "RPO: weight of the cross-entropy on the chosen completions.")
        double rpoAlpha,
        @Setting(value = "false", doc = "Use no reference model: log-probs replace the log-ratios.")
        boolean referenceFree) implements PreferenceObjective {
    public Dpo {
        lossType = List.copyOf(lossType);
        lossWeights = List.copyOf(lossWeights);
        boolean ranks = reads(lossType, Reads.ORDER);
        boolean comparesPairs = lossType.stream().anyMatch(form -> !form.reads(Reads.CHOSEN_TOKENS));
        Checks.ranges(Dpo.class, lossType, lossWeights, beta, labelSmoothing, fDivergenceType, fAlphaDivergenceCoef,
                discopopTau, dpopLambda, ldAlpha, useWeighting, rpoAlpha, referenceFree)
                .require(!lossType.isEmpty(), "loss_type", lossType, "at least one form")
                .require(lossWeights.isEmpty() || lossWeights.size() == lossType.size(), "loss_weights", lossWeights,
                        "one weight for each of the " + lossType.size() + " forms of loss_type",
                        "Give one weight for each entry of loss_type, or omit loss_weights.")
                .require(lossWeights.isEmpty() || lossWeights.stream().anyMatch(weight -> weight > 0), "loss_weights",
                        lossWeights, "a weight greater than 0")
                .require(!useWeighting || !ranks, "use_weighting", true, "false with aot and aot_unpaired",
                        "These forms compare ranks within the batch, not pairs.")
                .require(!useWeighting || comparesPairs, "use_weighting", true, "false with sft and raft alone",
                        "These forms have no pairs to weight.")
                .require(!referenceFree || !lossType.contains(PairLoss.DPOP), "reference_free", true,
                        "false with loss_type dpop", "dpop compares the policy with the reference model.")
                .require(!lossType.contains(PairLoss.ROBUST) || labelSmoothing < 0.5, "label_smoothing",
                        labelSmoothing, "below 0.5 with loss_type robust",
                        "At 0.5 the labels contain no information, and the loss divides by 1 - 2 * label_smoothing.")
                .require(labelSmoothing == 0 || reads(lossType, Reads.SMOOTHING), "label_smoothing", labelSmoothing,
                        "0, because no form in loss_type uses it",
                        "sigmoid, exo_pair, robust, aot and aot_unpaired support label smoothing.")
                .require(fDivergenceType == FDivergence.REVERSE_KL || reads(lossType, Reads.SCORE),
                        "f_divergence_type", fDivergenceType, "reverse_kl, because no form in loss_type uses"
                                + " another divergence",
                        "sigmoid, hinge, ipo and other forms that compare scores support it.")
                .done();
    }

    private static boolean reads(List<PairLoss> forms, Reads what) {
        return forms.stream().anyMatch(form -> form.reads(what));
    }

    @Override public Set<Need> needs() {
        Set<Need> needs = EnumSet.noneOf(Need.class);
        if (!referenceFree) { needs.add(Need.REFERENCE); }
        if (useWeighting) { needs.add(Need.COLLISIONS); }
        if (reads(lossType, Reads.MARGIN)) { needs.add(Need.MARGINS); }
        if (reads(lossType, Reads.ORDER)) { needs.add(Need.WHOLE_STEP); }
        return needs;
    }

    @Override public boolean imitatesChosen() { return rpoAlpha > 0 || reads(lossType, Reads.CHOSEN_TOKENS); }

    @Override public Tensor compute(PairInputs given) {
        if (reads(lossType, Reads.ORDER)) {
            Logistic.requireTwo(given.totals(), "aot and aot_unpaired compare ranks within the batch.");
        }
        PairInputs plain = withReference(given);
        PairLoss.Pairs pairs = PairLoss.Pairs.of(discounted(plain), plain.chosen(), this);
        Tensor total = pairs.a().mul(0);
        for (int i = 0; i < lossType.size(); i++) {
            PairLoss form = lossType.get(i);
            Tensor perPair = form.perPair(pairs, this).mul(lossWeights.isEmpty() ? 1 : lossWeights.get(i));
            total = total
                    .add(useWeighting && !form.reads(Reads.CHOSEN_TOKENS) ? perPair.mul(alignment(plain)) : perPair);
        }
        Tensor all = rpoAlpha > 0 ? total.add(PairLoss.SFT.perPair(pairs, this).mul(rpoAlpha)) : total;
        return all.sum().div(given.totals().rows());
    }

    @Override
    public Metrics metrics(PairInputs s) { return PreferenceObjective.super.metrics(discounted(withReference(s))); }

    @Override public Tensor rewards(CompletionInputs side) { return side.logRatios().mul(beta); }

    @Override public Tensor logProbs(CompletionInputs side) { return side.sums(); }

    private PairInputs withReference(PairInputs s) {
        return referenceFree ? s.mapped(CompletionInputs::withoutReference) : s;
    }

    private PairInputs discounted(PairInputs s) { return ldAlpha.map(s::discounted).orElse(s); }

    private static Tensor alignment(PairInputs s) {
        return s.chosen().alignment().add(s.rejected().alignment()).exp().detach();
    }
}
