package dev.hone.objective.preference;

import module java.base;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.Logistic;
import dev.hone.objective.Need;
import dev.hone.objective.PairInputs;
import dev.hone.tensor.Tensor;

/**
 * Forms of the DPO loss. a and b are the log-ratios of the chosen and rejected completions w and l, s is the score of
 * {@link FDivergence}, D = s(a) − s(b), x = βD, ε is the label smoothing, |w| a length in tokens, ls = log σ, and P =
 * σ(margin).
 */
public enum PairLoss {
    /** −(1−ε) ls(x) − ε ls(−x): DPO (arXiv 2305.18290, eq. 7); with ε > 0 cDPO. */
    SIGMOID((v, d) -> Logistic.smoothed(x(v, d), d.labelSmoothing()), Reads.SCORE, Reads.SMOOTHING),
    /** max(0, 1 − x): SLiC (arXiv 2305.10425). */
    HINGE((v, d) -> x(v, d).neg().add(1).clampMin(0), Reads.SCORE),
    /** (s(a)/|w| − s(b)/|l| − 1/(2β))²: IPO (arXiv 2310.12036, eq. 17). */
    IPO((v, d) -> v.meanDelta().sub(0.5 / d.beta()).square(), Reads.SCORE),
    /** KL(q ‖ (1−ε, ε)) with q = σ(x): EXO (arXiv 2402.00856, eq. 16); ε = 0 is replaced by 0.001. */
    EXO_PAIR((v, d) -> exo(x(v, d), d.labelSmoothing() == 0 ? 1e-3 : d.labelSmoothing()), Reads.SCORE, Reads.SMOOTHING),
    /** −ls(βa) − ½ ls(−βa) − ½ ls(−βb): NCA (arXiv 2402.05369). */
    NCA_PAIR((v, d) -> ls(v.a(), d).add(ls(v.a().neg(), d).mul(0.5)).add(ls(v.b().neg(), d).mul(0.5)).neg()),
    /** (−(1−ε) ls(x) + ε ls(−x)) / (1 − 2ε): robust DPO (arXiv 2403.00409, eq. 12). */
    ROBUST((v, d) -> ls(v.delta(), d).mul(d.labelSmoothing() - 1).add(ls(v.delta().neg(), d).mul(d.labelSmoothing()))
            .div(1 - 2 * d.labelSmoothing()), Reads.SCORE, Reads.SMOOTHING),
    /** −ls(βa) − ls(−βb): BCO on pairs (arXiv 2404.04656), without its shift δ. */
    BCO_PAIR((v, d) -> ls(v.a(), d).add(ls(v.b().neg(), d)).neg()),
    /** (a − 1/(2β))² + (b + 1/(2β))²: SPPO (arXiv 2405.00675) with hard labels. */
    SPPO_HARD((v, d) -> v.a().sub(0.5 / d.beta()).square().add(v.b().add(0.5 / d.beta()).square())),
    /**
     * The sigmoid form with a − b of policy and reference model matched by rank over the batch: AOT (arXiv 2406.05882).
     */
    AOT((v, d) -> Logistic.smoothed(v.sortedDelta().mul(d.beta()), d.labelSmoothing()), Reads.ORDER, Reads.SMOOTHING),
    /** The sigmoid form with a and b matched by rank over the batch. */
    AOT_UNPAIRED((v, d) -> Logistic.smoothed(v.sortedSides().mul(d.beta()), d.labelSmoothing()), Reads.ORDER,
            Reads.SMOOTHING),
    /** 1 − σ(βa) + σ(βb): APO-zero (arXiv 2408.06266). */
    APO_ZERO((v, d) -> sigma(v.a().neg(), d).add(sigma(v.b(), d))),
    /** σ(βa) + 1 − σ(β(a − b)): APO-down. */
    APO_DOWN((v, d) -> sigma(v.a(), d).add(sigma(v.b().sub(v.a()), d))),
    /** (1−m)(−ls(x)) + m e^(−x) with m = σ(x/τ): DiscoPOP (arXiv 2406.08414); the exponent is limited to 80. */
    DISCOPOP((v, d) -> {
        Tensor x = x(v, d);
        Tensor share = x.div(d.discopopTau());
        return share.neg().sigmoid().mul(x.logSigmoid().neg()).add(share.sigmoid().mul(Logistic.boundedExp(x.neg())));
    }, Reads.SCORE),
    /**
     * −ls(β(a − b − λ max(0, −a))): DPO-Positive (Smaug, arXiv 2402.13228, section 4). The maximum has no gradient at a
     * = 0, where training starts.
     */
    DPOP((v, d) -> ls(v.a().sub(v.b()).sub(v.a().clampMin(0).sub(v.a()).mul(d.dpopLambda())), d).neg()),
    /**
     * Cross-entropy of the chosen completions as a mean over the tokens of the step, as in RPO (arXiv 2404.19733) and
     * MPO.
     */
    SFT((v, d) -> v.likelihood().sums().mul(-v.inputs().totals().rows() / v.inputs().totals().tokens()),
            Reads.CHOSEN_TOKENS),
    /** −ls(β(s(a)/|w| − s(b)/|l|)): DPO with means per token. */
    SIGMOID_NORM((v, d) -> ls(v.meanDelta(), d).neg(), Reads.SCORE),
    /** −log π(w): LMFlow's RAFT on the chosen completions. */
    RAFT((v, d) -> v.likelihood().sums().neg(), Reads.CHOSEN_TOKENS),
    /** −ls(βa): LMFlow's cross-entropy. */
    CROSS_ENTROPY((v, d) -> ls(v.a(), d).neg()),
    /** KL(P ‖ σ(x)): LMFlow. The margin gives the certainty of a preference. */
    KL((v, d) -> divergence(v.margins(), x(v, d)), Reads.SCORE, Reads.MARGIN),
    /** |σ(x) − P|: LMFlow's total variation. */
    TV((v, d) -> x(v, d).sigmoid().sub(v.margins().sigmoid()).abs(), Reads.SCORE, Reads.MARGIN),
    /** ½(√σ(x) − √P)² + ½(√σ(−x) − √(1−P))²: LMFlow's squared Hellinger distance. */
    HELLINGER((v, d) -> rootGap(x(v, d), v.margins()).add(rootGap(x(v, d).neg(), v.margins().neg())).mul(0.5),
            Reads.SCORE, Reads.MARGIN),
    /** KL(σ(x) ‖ P): LMFlow. */
    REV_KL((v, d) -> divergence(x(v, d), v.margins()), Reads.SCORE, Reads.MARGIN);

    /** Inputs of a form, in addition to log-ratios and β. */
    public enum Reads {
        /** s(a) and s(b). */
        SCORE,
        /** ε. */
        SMOOTHING,
        /** The order of the pairs in the step. */
        ORDER,
        /** The margin column. */
        MARGIN,
        /** Only the log-probs of the chosen completions. */
        CHOSEN_TOKENS
    }

    /**
     * The inputs of the forms; all tensors are [n].
     *
     * @param inputs both sides
     * @param likelihood the chosen completions with the log-probs of all tokens
     * @param a log π/π_ref of the chosen completions
     * @param b log π/π_ref of the rejected completions
     * @param chosenScore s(a)
     * @param rejectedScore s(b)
     */
    record Pairs(PairInputs inputs, CompletionInputs likelihood, Tensor a, Tensor b, Tensor chosenScore,
            Tensor rejectedScore) {
        static Pairs of(PairInputs inputs, CompletionInputs likelihood, Dpo settings) {
            Tensor a = inputs.chosen().logRatios();
            Tensor b = inputs.rejected().logRatios();
            FDivergence divergence = settings.fDivergenceType();
            return new Pairs(inputs, likelihood, a, b, divergence.score(a, settings.fAlphaDivergenceCoef()),
                    divergence.score(b, settings.fAlphaDivergenceCoef()));
        }

        /** s(a) − s(b). */
        Tensor delta() { return chosenScore.sub(rejectedScore); }

        /** s(a)/|w| − s(b)/|l|. */
        Tensor meanDelta() {
            return chosenScore.div(inputs.chosen().lengths()).sub(rejectedScore.div(inputs.rejected().lengths()));
        }

        /**
         * Difference of the log-probs of chosen and rejected completions, sorted separately for policy and reference
         * model, then subtracted.
         */
        Tensor sortedDelta() {
            Tensor policy = inputs.chosen().sums().sub(inputs.rejected().sums());
            Tensor reference = inputs.chosen().referenceSums().sub(inputs.rejected().referenceSums());
            return ordered(policy).sub(ordered(reference));
        }

        /** Log-ratios of chosen and rejected completions, sorted separately, then subtracted. */
        Tensor sortedSides() { return ordered(a).sub(ordered(b)); }

        Tensor margins() { return Need.MARGINS.in(inputs.margins()); }

        private static Tensor ordered(Tensor values) { return values.sort(0, false).values(); }
    }

    private interface Form {
        Tensor perPair(Pairs pairs, Dpo settings);
    }

    private final Form form;
    private final Set<Reads> reads;

    PairLoss(Form form, Reads... reads) {
        this.form = form;
        this.reads = Set.of(reads);
    }

    public boolean reads(Reads what) { return reads.contains(what); }

    /** [n] the loss of each pair */
    Tensor perPair(Pairs pairs, Dpo settings) { return form.perPair(pairs, settings); }

    private static Tensor x(Pairs v, Dpo d) { return v.delta().mul(d.beta()); }

    private static Tensor ls(Tensor u, Dpo d) { return u.mul(d.beta()).logSigmoid(); }

    private static Tensor sigma(Tensor u, Dpo d) { return u.mul(d.beta()).sigmoid(); }

    private static Tensor exo(Tensor x, double epsilon) {
        return x.sigmoid().mul(x.logSigmoid().sub(Math.log1p(-epsilon)))
                .add(x.neg().sigmoid().mul(x.neg().logSigmoid().sub(Math.log(epsilon))));
    }

    /** KL(σ(x) ‖ σ(y)) of two Bernoulli distributions. */
    private static Tensor divergence(Tensor x, Tensor y) {
        return x.sigmoid().mul(x.logSigmoid().sub(y.logSigmoid()))
                .add(x.neg().sigmoid().mul(x.neg().logSigmoid().sub(y.neg().logSigmoid())));
    }

    /** (√σ(x) − √σ(y))²; the roots are computed as e^(½ ls), which has a gradient everywhere. */
    private static Tensor rootGap(Tensor x, Tensor y) {
        return x.logSigmoid().mul(0.5).exp().sub(y.logSigmoid().mul(0.5).exp()).square();
    }
}
