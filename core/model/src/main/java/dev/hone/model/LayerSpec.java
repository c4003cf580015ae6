package dev.hone.model;

import module java.base;
import dev.hone.config.Internal;

/**
 * One of the {@linkplain ModelSpec#layers layers} of a model: a mixer that reads earlier tokens, then a
 * feed-forward network. Either can be missing.
 *
 * @param width inner columns of the dense feed-forward network; 0 = none. {@link ModelSpec.Experts} says which layers
 *     have experts
 */
public record LayerSpec(Optional<Mixer> mixer, int width) {
    /** How a layer reads earlier tokens. */
    public sealed interface Mixer permits SelfAttention, StateMixer, ModelSpec.Architecture.Recurrent {
        /** The maximum number of devices that can share its heads. A state is not split. */
        default int parts() { return 1; }
    }

    /** A mixer with a state of constant size. Its input passes through a causal convolution of each channel. */
    public sealed interface StateMixer extends Mixer permits DeltaRule, Mamba, GatedConvolution {
        /** W, the tokens that the convolution reads. */
        int taps();
    }

    /**
     * Attention with the heads, window and rotary positions of {@link ModelSpec.Attention}.
     *
     * @param gated whether the query projection also computes a sigmoid gate for the result
     * @param source the layer whose keys and values this one reads: its own index, or that of an earlier layer
     * @param causal whether even the tokens of an image attend only to earlier tokens
     * @param indexer set if a token attends only to selected tokens
     */
    public record SelfAttention(int keyHeads, int headSize, boolean gated, Values values, int source,
            Optional<QueryScale> queryScale, boolean causal, @Internal Optional<Indexer> indexer) implements Mixer {
        public SelfAttention {}

        public SelfAttention(int keyHeads, int headSize, boolean gated, Values values, int source,
                Optional<QueryScale> queryScale) {
            this(keyHeads, headSize, gated, values, source, queryScale, false, Optional.empty());
        }

        @Override public int parts() { return indexer.isPresent() ? 1 : keyHeads; }

        SelfAttention part(int which, int parts) {
            return new SelfAttention(keyHeads * (which + 1) / parts - keyHeads * which / parts, headSize, gated, values,
                    source, queryScale, causal, indexer);
        }
    }

    /**
     * Selects the blocks of earlier tokens that a token attends to. It also attends to its own unfinished block.
     *
     * @param budget the tokens in the selected blocks
     * @param block the tokens in a block, whose keys are averaged
     */
    public record Indexer(int heads, int size, int budget, int block) {}

    /** How attention computes its values. */
    public enum Values {
        /** With a projection. */
        PROJECTED,
        /** With a projection, then RMSNorm without weights on each head. */
        NORMALISED,
        /** Like {@link #NORMALISED}, with the projection of the keys. */
        NORMALISED_KEYS
    }

    /** Multiplies the query at position t by 1 + beta·ln(1 + ⌊t / window⌋). */
    public record QueryScale(double beta, int window) {}

    /**
     * The gated delta rule (arXiv 2412.06464).
     *
     * @param interleaved whether the columns of the projections are grouped by key head
     * @param sigmoidGate whether the gate of the output is a sigmoid; else SiLU
     */
    public record DeltaRule(int keyHeads, int heads, int keySize, int valueSize, int taps,
            boolean interleaved, boolean sigmoidGate) implements StateMixer {}

    /**
     * Mamba-2 (arXiv 2405.21060).
     *
     * @param groups consecutive heads of a group share B and C, and one norm
     * @param bias whether the projections have a bias
     * @param leastStep lower limit of Δ
     * @param mostStep upper limit of Δ; may be infinite
     */
    public record Mamba(int groups, int heads, int stateSize, int headSize, int taps, boolean bias,
            boolean convolutionBias, double leastStep, double mostStep) implements StateMixer {}

    /** A short convolution between two multiplicative gates (LFM2). */
    public record GatedConvolution(int taps, boolean bias) implements StateMixer {}
}
