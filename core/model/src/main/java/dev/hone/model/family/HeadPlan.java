package dev.hone.model.family;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.tensor.autograd.Activation;

/**
 * Describes a score head as data.
 *
 * @param dense an optional projection before the output projection, from D to D or wider
 * @param output name of the output projection, which computes one score per label
 * @param dropout dropout probability before the output projection while training
 */
public record HeadPlan(Optional<Dense> dense, String output, boolean bias, double dropout) {
    /** The head of a decoder for sequence classification. */
    public static final HeadPlan SCORE = new HeadPlan(Optional.empty(), "score", false, 0);

    /** The head of a critic that reads the policy's hidden states. */
    public static final HeadPlan VALUE = new HeadPlan(Optional.empty(), "value_head", true, 0);

    /** As {@link #VALUE}, with trlX's two layers: D → 2·D → outputs. */
    public static final HeadPlan DEEP_VALUE = new HeadPlan(
            Optional.of(new Dense("value_head.0", Activation.RELU, false, 2, true, Optional.empty())), "value_head.2",
            true, 0);

    /** The V head of ILQL, in trlX's format. */
    public static final HeadPlan STATE_VALUE = new HeadPlan(
            Optional.of(new Dense("v_head.0", Activation.RELU, false, 2, true, Optional.empty())), "v_head.2", true, 0);

    /**
     * The projection before the output projection.
     *
     * @param name prefix of its tensors
     * @param dropoutBefore whether to apply dropout to its input, too
     * @param widening ratio of its output width to D
     * @param norm follows the activation
     */
    public record Dense(String name, Activation activation, boolean dropoutBefore, int widening, boolean bias,
            Optional<Norm> norm) {}

    /** A layer norm in a head, with the prefix of its tensors. */
    public record Norm(String name, ModelSpec.Norm form) {}

    public long inner(long width) { return width * dense.map(Dense::widening).orElse(1); }
}
