package dev.hone.model.vision;

import dev.hone.model.ModelSpec.Norm;
import dev.hone.tensor.autograd.Activation;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * Describes how a model sees. The tower encodes the patches of a tile, and a projector maps blocks of patches to rows
 * of the text model's width. Names are the paths of the modules in transformers.
 *
 * @param projectors the first one gives the embeddings of the image tokens. The rows of the others are added to the
 *     image tokens after the first, second … text layer (DeepStack, arXiv 2406.04334)
 * @param bidirectional whether the tokens of a tile attend to each other in both directions in the text model
 * @param axes for each rotary pair of the text model, the position that turns it: 0 = time, 1 = row, 2 = column
 *     (M-RoPE, arXiv 2409.12191); further pairs take the time; empty if image tokens have the positions of text
 */
public record VisionSpec(Patches patches, Layers layers, List<Projector> projectors, boolean bidirectional,
        List<Integer> axes) {
    /**
     * The input of the tower.
     *
     * @param size the side of a patch in pixels
     * @param frames how often the image is repeated for a convolution over time; 0 = no axis for time
     * @param block the side of the square of patches that becomes one token
     * @param classRow a learned row before the patches
     * @param norm before the first layer
     * @param flat present if a linear layer reads the patches instead of a convolution
     */
    public record Patches(String name, int size, int frames, boolean bias, int block, Optional<Positions> positions,
            Optional<String> classRow, Optional<String> norm, Optional<Flat> flat) {}

    /**
     * Patches as rows in which the channels of a pixel are adjacent.
     *
     * @param centred whether values from 0 to 1 are mapped to −1 to 1
     * @param norms none, or those before and after the linear layer
     */
    public record Flat(boolean centred, List<String> norms) {}

    /** Learned positions for up to {@code side} rows and columns of patches. */
    public record Positions(String name, int side, Kind kind) {
        public enum Kind {
            /** [side², W]; tiles must have this size. */
            FIXED,
            /** [side², W], stretched to any grid. */
            INTERPOLATED,
            /** [2, side, W]; the vectors of a patch's column and row are added. */
            AXES_FIRST,
            /** The same as [side, 2, W]. */
            AXES_SECOND
        }

        public boolean fixed() { return kind == Kind.FIXED; }
    }

    /**
     * The layers of the tower. They normalise their input and attend in both directions.
     *
     * @param outputs the numbers of layers after which projectors read the hidden states
     * @param lastNorm of the outputs
     * @param ropeBase θ of rotary positions for row and column; 0 = none
     * @param keepsClassRow whether the class row becomes a token
     */
    public record Layers(Names names, Size size, Norm norm, Activation activation, List<Integer> outputs,
            Optional<String> lastNorm, double ropeBase, Optional<Windows> windows, boolean keepsClassRow,
            Block block) {}

    /**
     * The details of a layer.
     *
     * @param outputNorms none, or those after the attention and after the feed-forward
     * @param headNorms none, or those of queries and keys; then values are normalised too, and scores are not scaled
     * @param clipped whether each projection has stored limits for its input and output
     * @param splitRope whether each half of a head rotates by itself: the first with the column, the second with the row
     */
    public record Block(boolean bias, List<String> outputNorms, List<String> headNorms, boolean clipped,
            boolean splitRope) {
        static final Block PLAIN = new Block(true, List.of(), List.of(), false, false);
    }

    /** @param inner the width of the feed-forward */
    public record Size(int width, int heads, int inner, int keyHeads, int headSize) {
        Size(int width, int heads, int inner) { this(width, heads, inner, heads, width / heads); }

        /** The widths of queries, keys and values. */
        long[] qkv() { return LongStream.of(heads, keyHeads, keyHeads).map(count -> count * headSize).toArray(); }
    }

    /**
     * The modules of a layer.
     *
     * @param prefix with {@code %d} for the layer's index
     * @param in one projection, or gate and up
     */
    public record Names(String prefix, List<String> norms, List<String> qkv, String output, List<String> in,
            String out) {}

    /**
     * Limits attention to squares, counted from the top left.
     *
     * @param side in tokens
     * @param except the layers that attend to the whole tile
     */
    public record Windows(int side, List<Integer> except) {}

    /** @param outputs how many of the tower's outputs it reads, side by side */
    public record Projector(int outputs, List<Step> steps) {}

    /** An operation of a projector. */
    public sealed interface Step {
        record Normalise(String name, Norm norm) implements Step {}

        /** Joins the patches of each block to one row. */
        record Concatenate() implements Step {}

        /** Averages the patches of each block. */
        record Average() implements Step {}

        record Project(String name, int outputs, boolean bias) implements Step {}

        /** Multiplies by a matrix [I, O] that is a parameter without a module. */
        record Multiply(String name, int outputs) implements Step {}

        /** RMSNorm without weights. */
        record Rms(double epsilon) implements Step {}

        /**
         * (x · factor − bias) · scale, in float32 or wider.
         *
         * @param buffers none, or the names of bias and scale
         */
        record Standardise(double factor, List<String> buffers) implements Step {}

        record Activate(Activation function) implements Step {}
    }
}
