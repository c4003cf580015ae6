package dev.hone.train.memory;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.backbone.TokenCost;
import dev.hone.model.backbone.TokenHead;
import dev.hone.tensor.Device;

/**
 * Estimates the memory of a micro-batch in bytes, without weights and optimizer state. Both the micro-batch planning of
 * a run and {@code hone plan} use it. It counts the tensors that the autograd tape stores, but not the statistics of
 * norms, positions and a few megabytes of scratch memory.
 *
 * @param load cost per token
 * @param adapter additional cost of an adapter
 * @param bytes per element
 * @param sequences of the micro-batch
 * @param frozen layers at the bottom that the backward pass never reaches
 */
record StepMemory(TokenCost load, Adapting adapter, int bytes, Sequences sequences, int frozen) {
    /**
     * Maximum tokens per micro-batch on a CPU. Larger matrix products are not faster, and smaller results fit better in
     * its caches.
     */
    static final int MOST_TOKENS = 4096;
    /** Maximum on a GPU, which needs larger products for full utilisation. */
    static final int MOST_TOKENS_ON_GPU = 16_384;
    /** Memory of a process after loading a model and some steps: Java's heap and code, libraries, compiled kernels. */
    static final long PROCESS = 420_000_000;
    /**
     * Unused memory in the C library's heaps as a share of the allocated blocks. Blocks below 32 MB are in heaps that
     * are rarely returned to the system and become fragmented. Measured values are 0.1 to 0.45, depending on the order
     * of allocations.
     */
    private static final double GAPS = 0.33;
    /** Matrices of scores that backward reads: the results of the cap and of the softmax. */
    private static final long SAVED_MATRICES = 2;
    /** Further matrices of the block of sequences that is computed. The others reuse the free blocks of the head. */
    private static final long PASSING_MATRICES = 2;
    /** Bytes for each pair of tokens while the masks are built, through int64 distances. */
    private static final long MASK_BYTES = 16;

    static int mostTokens(Device device) { return device.isCpu() ? MOST_TOKENS : MOST_TOKENS_ON_GPU; }

    /**
     * Additional memory of an adapter.
     *
     * @param kept elements per token that all layers store for backward
     * @param passing additional bytes per token during the backward pass
     * @param quantised whether the frozen matrices are quantised
     */
    record Adapting(long kept, long passing, boolean quantised) {
        static final Adapting NONE = new Adapting(0, 0, false);

        /**
         * @param dropout whether the adapter's input has dropout, which requires a separate gradient
         * @param quantised whether products with frozen matrices need a float32 copy of their rows
         */
        static Adapting of(long kept, TokenCost load, int bytes, boolean dropout, boolean quantised) {
            return new Adapting(kept, load.widest() * ((dropout ? 2L * bytes : 0) + (quantised ? 4 : 0)),
                    quantised);
        }
    }

    /**
     * The sequences of a micro-batch.
     *
     * @param longest tokens of the longest sequence, which determine the size of the stored attention weights
     * @param uniform whether all sequences have this length; otherwise it is the maximum
     * @param virtual learned tokens before each sequence; the keys and values of a prefix count the same
     * @param fused whether attention stores its rotated inputs instead of its weights, as on a GPU
     * @param matrices whether a GPU must build the whole matrices of scores, for soft caps or sinks
     * @param relative present if attention has learned relative positions
     */
    record Sequences(int longest, boolean uniform, int virtual, boolean fused, boolean matrices,
            Optional<RelativeScores> relative) {
        static Sequences on(Device device, ModelSpec model, Optional<RelativeScores> relative, int longest,
                boolean uniform, int virtual) {
            return new Sequences(longest, uniform, virtual, !device.isCpu(),
                    !device.isCpu() && !model.attention().scores().fuses(), relative);
        }

        /** Tokens that pass through the layers, including virtual ones. */
        long through(long tokens) { return tokens + Math.ceilDiv(tokens, Math.max(1, longest)) * virtual; }

        int length() { return longest + virtual; }
    }

    /**
     * The activations that layers store for backward.
     *
     * @param again number of layers that store only their input and are recomputed
     * @param inner whether the other layers recompute the inside of their feed-forward block
     * @param away whether the inputs of recomputed layers are offloaded until backward
     */
    record Keeping(int again, boolean inner, boolean away) {
        static final Keeping ALL = new Keeping(0, false, false);
    }

    /** Bytes of the float32 weights that are loaded once to create master weights for narrower parameters. */
    static long start(long numbers, int bytes) { return bytes < Float.BYTES ? numbers * Float.BYTES : 0; }

    /**
     * A micro-batch that passes through several models on one tape.
     *
     * @param models of a step, including critics
     */
    record Batch(List<StepMemory> models, long tokens, Keeping keeping) {
        long kept() { return models.stream().mapToLong(model -> model.kept(tokens, keeping)).sum(); }

        private long working() {
            return models.stream().mapToLong(model -> model.working(tokens, keeping)).max().orElse(0);
        }

        /**
         * Unused memory in the C library's heaps.
         *
         * @param freed bytes that were allocated and freed before the forward pass
         */
        long gaps(long freed) { return (long) (GAPS * (freed + kept())); }

        /**
         * Memory at the end of the forward pass: stored activations of all models, and the head or one layer. The
         * allocator of a GPU keeps the blocks of both, because their sizes differ.
         */
        long ahead(long head) {
            boolean onGpu = models.stream().anyMatch(model -> model.sequences().fused());
            return kept() + (onGpu ? head + working() : Math.max(head, working()));
        }

        /** Memory when the backward pass is at the last layer that it reaches. */
        long behind() {
            return working() + models.stream()
                    .mapToLong(model -> keeping.again() > 0 ? model.input(tokens) : model.layer(tokens)).max()
                    .orElse(0);
        }
    }

    /** Activations that all layers store for backward. */
    long kept(long tokens, Keeping keeping) {
        int reached = Math.max(0, load.layers() - frozen);
        int again = Math.min(keeping.again(), reached);
        long layer = layer(tokens) - (keeping.inner() ? inner(tokens) : 0);
        return layer * (reached - again) + (keeping.away() ? 0 : input(tokens) * again);
    }

    /** Temporary memory of the current layer in backward, including the output of the last layer and its gradient. */
    long working(long tokens, Keeping keeping) {
        long again = keeping.again() > 0 ? layer(tokens) : keeping.inner() ? inner(tokens) : 0;
        return again + (load.working() * bytes + adapter.passing()) * sequences.through(tokens) + scratch()
                + 2 * input(tokens) + matrixWork(sequences.through(tokens));
    }

    /** The elements of a layer's score matrices on a GPU. They are square, because the masked half is computed too. */
    private long matrices(long through) {
        return sequences.matrices() ? load.heads() * through * Math.min(through, sequences.length()) : 0;
    }

    /** Bytes of the matrices that the current layer builds, and of their masks. */
    private long matrixWork(long through) {
        if (sequences.relative().isPresent()) {
            return sequences.relative().get().working(load, through, Math.min(through, sequences.length())) * bytes;
        }
        long all = matrices(through);
        long block = Math.min(all, Math.max(TokenCost.mostScores(), matrices(Math.min(through, sequences.length()))));
        return (SAVED_MATRICES * all + PASSING_MATRICES * block) * bytes + MASK_BYTES * all / Math.max(1, load.heads());
    }

    /** A GPU dequantises a whole matrix at once, through int32 codes and two float32 copies. */
    private long scratch() {
        return adapter.quantised() && sequences.fused() ? 12 * load.widest() * load.hidden() : 0;
    }

    private long input(long tokens) { return (long) load.hidden() * bytes * sequences.through(tokens); }

    private long inner(long tokens) { return load.inner() * bytes * sequences.through(tokens); }

    private long layer(long tokens) {
        long through = sequences.through(tokens);
        return (load.activations() + adapter.kept() / load.layers()) * bytes * through + scores(through) * bytes
                + SAVED_MATRICES * bytes * (matrices(through) <= TokenCost.mostScores()
                        ? matrices(through)
                        : sequences.uniform() ? 0 : TokenCost.mostScores());
    }

    /** Elements that the attention of a layer stores. */
    private long scores(long through) {
        if (sequences.relative().isPresent()) {
            return sequences.relative().get().kept(load, through, Math.min(through, sequences.length()));
        }
        if (sequences.fused()) { // queries, keys and values: the activations besides the feed-forward and four rows
            return load.heads() == 0
                    ? 0
                    : Math.max(0, load.activations() - load.inner() - 4L * load.hidden()) * through;
        }
        long all = load.scores(sequences.length()) * through / sequences.length();
        return all <= TokenCost.mostScores() ? all : sequences.uniform() ? 0 : TokenCost.mostScores();
    }

    /** Memory of one layer in a forward pass without backward. */
    long reading(long tokens) {
        long unstored = sequences.fused() ? scores(sequences.through(tokens)) * bytes : 0;
        return layer(tokens) - unstored + working(tokens, Keeping.ALL);
    }

    /**
     * Memory of the heads over the vocabulary: {@link Table#peak} of the current one, and the stored activations of the
     * others.
     *
     * @param tokens that the heads read
     */
    static long head(long tokens, List<Table> tables) {
        long kept = tables.stream().mapToLong(table -> table.kept(tokens)).sum();
        return tables.stream().mapToLong(table -> table.peak(tokens) + kept - table.kept(tokens)).max().orElse(0);
    }

    /**
     * The matrix of a head over the vocabulary.
     *
     * @param vocabulary V
     * @param width of the input
     * @param bytes per element
     * @param trains whether the matrix has a gradient
     * @param several whether an earlier micro-batch already added a gradient
     * @param onCpu whether fused kernels compute the statistics
     * @param chunkBytes maximum bytes of the scores that are computed together
     */
    record Table(int vocabulary, int width, int bytes, boolean trains, boolean several, boolean onCpu,
            long chunkBytes) {
        /**
         * The language-model head, followed by the float32 Q heads, whose last layer has an input of twice the width.
         */
        static List<Table> of(Table tokenHead, int heads) {
            Table qHead = new Table(tokenHead.vocabulary, 2 * tokenHead.width, Float.BYTES, true, tokenHead.several,
                    tokenHead.onCpu, tokenHead.chunkBytes);
            return Stream.concat(Stream.of(tokenHead), Stream.generate(() -> qHead).limit(heads - 1L)).toList();
        }

        private long chunk() { return TokenHead.chunkRows(vocabulary, bytes, chunkBytes); }

        private long row() {
            return vocabulary * (bytes + (onCpu ? 0L : 12L)) // three additional float32 copies on a GPU
                    + 2L * width * bytes;
        }

        /** Logits of all tokens if they fit in one chunk; otherwise 0, because backward recomputes them. */
        private long kept(long tokens) { return tokens <= chunk() ? tokens * row() : 0; }

        /**
         * A chunk of logits (reused for its gradient on the CPU), its input rows, and its part of the matrix gradient.
         */
        private long peak(long tokens) {
            long numbers = trains ? (long) vocabulary * width : 0;
            long given = numbers * bytes;
            long widened = numbers * Float.BYTES; // the gradient is converted to float32 when it is added to a sum
            if (several) { return Math.min(tokens, chunk()) * row() + given + widened; }
            long first = Math.min(tokens, chunk()) * row() + given;
            return tokens <= chunk()
                    ? first
                    : Math.max(first, Math.min(tokens - chunk(), chunk()) * row() + given + 2 * widened);
        }
    }
}
