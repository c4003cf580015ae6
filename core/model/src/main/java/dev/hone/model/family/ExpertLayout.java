package dev.hone.model.family;

import dev.hone.tensor.Tensor;

/**
 * How a family's files hold the matrices of its experts. In memory, each expert has its own matrices. If the files
 * stack them, these are {@code experts.N.gate_up_proj}, with the gate's rows first, and {@code experts.N.down_proj}.
 */
public enum ExpertLayout {
    /** Each matrix is a tensor. */
    SEPARATE("experts.gate_up_proj", "experts.down_proj"),
    /** One tensor [E, O, I] for each projection. */
    STACKED("experts.gate_up_proj", "experts.down_proj"),
    /** One tensor [E, I, O] for each projection, in which the columns of gate and up alternate (gpt-oss). */
    TRANSPOSED("experts.gate_up_proj", "experts.down_proj"),
    /** Like {@link #STACKED}, with Granite's names. */
    GRANITE("input_linear.weight", "output_linear.weight");

    public static final String GATE_UP = "gate_up_proj";
    public static final String DOWN = "down_proj";

    private final String gateUp;
    private final String down;

    ExpertLayout(String gateUp, String down) {
        this.gateUp = gateUp;
        this.down = down;
    }

    /** The end of the name of the stacked tensor for {@link #GATE_UP} or {@link #DOWN}. */
    public String stacked(String projection) { return projection.equals(GATE_UP) ? gateUp : down; }

    /** Reorders alternating rows of gate and up, so that those of the gate come first. */
    public static Tensor gateFirst(Tensor alternating) {
        return regrouped(alternating, alternating.size(0) / 2, 2);
    }

    /** The reverse of {@link #gateFirst}. */
    public static Tensor alternating(Tensor gateFirst) { return regrouped(gateFirst, 2, gateFirst.size(0) / 2); }

    private static Tensor regrouped(Tensor rows, long outer, long inner) {
        return rows.reshape(outer, inner, -1).transpose(0, 1).reshape(rows.shape());
    }
}
