package dev.hone.train.online.step;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Gpu;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.plan.Corrections;

/**
 * Checks in the first step that sampler and trainer compute the same log-probs, and that the policy matches a reference
 * with the same weights. If they differ, ratios and KL divergences are wrong.
 */
public final class LogProbCheck implements StepCallback {
    public static final String DIFFERENCE = "sampling/sampling_logp_difference/mean";
    private static final String RATIO = "val/ratio";
    private static final String LENGTH = "completions/mean_length";
    private static final double WIDE = 1e-3;
    /**
     * Integer products round the levels of NF4 to multiples of 1/4095, which adds relative noise of 0.75/4095 to each
     * product. The 128 products of 32 layers add √128 times that, and logits that spread by 4 turn it into 0.008 nats.
     * The other formats round only the inputs, to 16 bits.
     */
    private static final double QUANTISED = 0.01;
    private static final double NARROW = 0.1;
    private final double bound;
    private final boolean sameReference;
    private final boolean compares;
    private final String remedy;

    /**
     * @param dtype determines the largest allowed mean |Δ log π|, in nats
     * @param sameReference whether the reference, if there is one, is the initial policy
     * @param device of the policy; the check is off if Hone does not {@linkplain Gpu#compares compare} its numbers
     */
    public LogProbCheck(DType dtype, boolean sameReference, Device device) {
        this(dtype == DType.FLOAT32 || dtype == DType.FLOAT64 ? WIDE : NARROW, sameReference, Gpu.compares(device),
                "Try dtype fp32 without top_k, top_p and min_p. If the error remains, it is a bug in Hone: please"
                        + " report it");
    }

    private LogProbCheck(double bound, boolean sameReference, boolean compares, String remedy) {
        this.bound = bound;
        this.sameReference = sameReference;
        this.compares = compares;
        this.remedy = remedy;
    }

    /** With the tolerance of the run's source of completions, or else with that of the policy's arithmetic. */
    public static LogProbCheck of(Decoder policy, Corrections corrections, boolean sameReference) {
        if (corrections.tolerance().isPresent()) {
            Corrections.Tolerance tolerance = corrections.tolerance().get();
            return new LogProbCheck(tolerance.nats(), sameReference, true, tolerance.remedy());
        }
        LogProbCheck dense = new LogProbCheck(policy.dtype(), sameReference, policy.device());
        return policy.quantised().isEmpty()
                ? dense
                : new LogProbCheck(Math.max(dense.bound, QUANTISED), sameReference, dense.compares, dense.remedy);
    }

    @Override public TrainStep.Result after(Batch batch, long step, TrainStep.Result result) {
        if (step == 0 && compares) {
            Map<String, Double> metrics = new HashMap<>(batch.metrics());
            metrics.putAll(result.metrics().reported());
            require("the sampler's log-probs differ from the trainer's by %.3g nats per token",
                    metrics.getOrDefault(DIFFERENCE, Double.NaN));
            require("the ratio of the policy to itself differs from 1 by %.3g", metrics.getOrDefault(RATIO, 1.0) - 1);
            if (sameReference && metrics.containsKey(KlLimit.DISTANCE)) {
                require("the policy differs from an identical reference model by %.3g nats per token",
                        metrics.get(KlLimit.DISTANCE) / Math.max(1, metrics.getOrDefault(LENGTH, 1.0)));
            }
        }
        return result;
    }

    /** Fails if the gap is too large or NaN. */
    private void require(String messageFormat, double gap) {
        if (!(Math.abs(gap) <= bound)) {
            throw new ModelException(String.format(Locale.ROOT, messageFormat
                    + " before the first step, expected at most %.3g: sampler, trainer and reference model do not"
                    + " compute the same distribution. %s", gap, bound, remedy));
        }
    }
}
