package dev.hone.model;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.encode.Packed;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.ImageTokens.Tile;
import dev.hone.text.image.Prompt;
import dev.hone.text.image.TileIndex;

/**
 * Packed sequences on the device: the input of a model.
 *
 * @param ids [T] int64
 * @param positions [T] int64, counted from {@code before} in every sequence; a branch continues after its shared tokens
 * @param packed the sequences, with padding
 * @param targets [P] int64, the tokens that carry loss
 * @param predictors [P] int64, the row before each target, whose hidden state predicts it; branches may share one
 * @param weights [P] float32, loss weights of the targets; 0 for padding
 * @param given number of real sequences; all later ones are padding
 * @param before positions of virtual tokens before every sequence, which have no rows in the batch; 0 without virtual
 *     tokens
 * @param images how images change positions and attention. In {@code ids}, their tokens are 0
 * @param rowMap the rows of the given tokens
 * @param tiles the parts of images whose tokens are in {@code packed}
 */
public record TokenBatch(Tensor ids, Tensor positions, Packed packed, Tensor targets, Tensor predictors, Tensor weights,
        int given, int before, ImageLayout images, RowMap rowMap, @Internal List<Tile> tiles) {
    private static final int ROUNDING = 64;

    /**
     * The effect of images on the layers of a decoder.
     *
     * @param ahead [T] the number of later tokens that each token attends to; empty = none
     * @param positions [T, 3] the rotary positions in time, rows and columns; empty = the ordinary positions
     * @param axes the position that turns each rotary pair; further pairs take the first
     */
    public record ImageLayout(int[] ahead, int[] positions, List<Integer> axes) {
        /** For text. */
        public static final ImageLayout NONE = new ImageLayout(new int[0], new int[0], List.of());
    }

    /**
     * Row numbers on the host.
     *
     * @param ofTokens the row of each token of the given sequences; tokens of a common beginning can have the same one
     * @param predicting the rows among the predictors, ascending and each once
     */
    public record RowMap(int[] ofTokens, int[] predicting) {}

    @Internal
    public TokenBatch { tiles = List.copyOf(tiles); }

    /** The same rows with the layout of their images. */
    public TokenBatch with(ImageLayout layout) {
        return new TokenBatch(ids, positions, packed, targets, predictors, weights, given, before, layout, rowMap,
                tiles);
    }

    /**
     * Moves packed rows to a device. The open scope owns the tensors.
     *
     * @throws ModelException if a token id is outside the vocabulary
     */
    public static TokenBatch of(Packed packed, int vocabulary, Device device) {
        return of(packed, packed, false, vocabulary, device);
    }

    /**
     * Like {@link #of(Packed, int, Device)}, but the model computes fewer rows. Targets and weights stay those of the
     * given sequences, in their order.
     *
     * @param computed the same sequences with more shared tokens, from a {@link dev.hone.text.encode.PrefixTree}
     * @param rounded whether to pad as {@link #rounded} does
     */
    @Internal
    public static TokenBatch of(Packed sequences, Packed computed, boolean rounded, int vocabulary, Device device) {
        return build(sequences, rounded ? filled(computed) : computed, findTiles(computed), sequences.sequences(),
                vocabulary, device, rounded ? ROUNDING : 1);
    }

    /**
     * Like {@link #of(Packed, int, Device)}, with given images.
     *
     * @param rounded whether to pad as {@link #rounded} does
     */
    @Internal
    public static TokenBatch of(Packed packed, List<Tile> tiles, boolean rounded, int vocabulary, Device device) {
        return build(packed, rounded ? filled(packed) : packed, tiles, packed.sequences(), vocabulary, device,
                rounded ? ROUNDING : 1);
    }

    /** One prompt without targets. */
    @Internal
    public static TokenBatch of(Prompt prompt, boolean rounded, int vocabulary, Device device) {
        Packed packed = new Packed(prompt.ids(), new int[]{0, prompt.length()}, new float[prompt.length()]);
        return of(packed, prompt.tiles(), rounded, vocabulary, device);
    }

    private static List<Tile> findTiles(Packed packed) { return TileIndex.resolve(packed.ids()).tiles(); }

    /**
     * Like {@link #of}, but pads T and P to multiples of 64, with a sequence of token 0 and with targets of weight 0.
     * Batches of different lengths then share a few shapes, so oneDNN can reuse its kernels. The results are the same.
     */
    public static TokenBatch rounded(Packed packed, int vocabulary, Device device) {
        return of(packed, packed, true, vocabulary, device);
    }

    private static Packed filled(Packed packed) {
        int tokens = packed.tokens();
        int whole = roundUp(tokens, ROUNDING);
        if (whole == tokens) { return packed; }
        int[] starts = Arrays.copyOf(packed.starts(), packed.starts().length + 1);
        starts[starts.length - 1] = whole;
        int[] parents = Arrays.copyOf(packed.parents(), packed.sequences() + 1);
        parents[packed.sequences()] = -1;
        return new Packed(Arrays.copyOf(packed.ids(), whole), starts, Arrays.copyOf(packed.weight(), whole), parents,
                Arrays.copyOf(packed.shared(), parents.length));
    }

    private static int roundUp(int count, int multiple) { return (count + multiple - 1) / multiple * multiple; }

    private static TokenBatch build(Packed sequences, Packed packed, List<Tile> tiles, int given, int vocabulary,
            Device device, int multiple) {
        int[] ids = packed.ids().clone();
        int[] before = packed.predecessors();
        int[] positions = positions(before);
        int last = Math.max(0, longest(packed, given) - 1); // padding may be longer than the model's table of positions
        for (int i = packed.starts()[given]; i < ids.length; i++) { positions[i] = Math.min(positions[i], last); }
        for (int i = 0; i < ids.length; i++) {
            ids[i] = ImageTokens.isImage(ids[i]) ? 0 : requireKnown(ids[i], positions[i], vocabulary);
        }
        int[] rows = rows(sequences, packed, given);
        int[] learned = IntStream.range(0, rows.length).filter(i -> before[rows[i]] >= 0 && sequences.weight()[i] != 0)
                .toArray();
        int[] predicting = IntStream.of(learned).map(i -> before[rows[i]]).toArray();
        int[] fillers = idle(predicting, ids.length, roundUp(learned.length, multiple) - learned.length);
        int count = learned.length + fillers.length;
        int[] targets = new int[count];
        float[] weights = new float[count];
        for (int p = 0; p < learned.length; p++) {
            targets[p] = ids[rows[learned[p]]];
            weights[p] = sequences.weight()[learned[p]];
        }
        int[] predictors = IntStream.concat(IntStream.of(predicting), IntStream.of(fillers)).toArray();
        return new TokenBatch(index(ids, device), index(positions, device), packed, index(targets, device),
                index(predictors, device), Scope.tidy(() -> Tensors.of(weights).to(device)), given, 0, ImageLayout.NONE,
                new RowMap(rows, IntStream.of(predictors).sorted().distinct().toArray()), tiles);
    }

    private static int[] rows(Packed sequences, Packed computed, int given) {
        int[] starts = sequences.starts();
        int[] rows = new int[starts[given]];
        for (int n = 0; n < given; n++) {
            for (int i = starts[n]; i < starts[n + 1]; i++) {
                rows[i] = computed.index(n, sequences.shared()[n] + i - starts[n]);
            }
        }
        return rows;
    }

    /** Replaces the sequences of a batch with others that carry no loss. Pads them if the original batch was padded. */
    @Internal
    public static TokenBatch widened(Packed wide, List<Tile> tiles, TokenBatch given, int vocabulary) {
        return build(wide, given.tokens() % ROUNDING == 0 ? filled(wide) : wide, tiles, given.given(), vocabulary,
                given.ids().device(), 1);
    }

    /**
     * The same rows with positions shifted by a number of virtual tokens, whose keys and values precede each sequence.
     */
    public TokenBatch after(int tokens) {
        return tokens == 0
                ? this
                : new TokenBatch(ids, positions.add(Tensors.of(new long[]{tokens}).to(positions.device())), packed,
                        targets, predictors, weights, given, before + tokens, ImageLayout.NONE, rowMap, tiles);
    }

    private static int[] positions(int[] before) {
        int[] positions = new int[before.length];
        for (int i = 0; i < before.length; i++) { positions[i] = before[i] < 0 ? 0 : positions[before[i]] + 1; }
        return positions;
    }

    /**
     * Rows that do not predict a target, used as padding for the predictors. Returns fewer than {@code wanted} if
     * necessary.
     */
    private static int[] idle(int[] predicting, int tokens, int wanted) {
        boolean[] busy = new boolean[tokens];
        for (int row : predicting) { busy[row] = true; }
        return IntStream.range(0, tokens).filter(row -> !busy[row]).limit(wanted).toArray();
    }

    /** Returns a token id, or throws a {@link ModelException} if it is outside the vocabulary. */
    public static int requireKnown(int id, int position, int vocabulary) {
        if (id < 0 || id >= vocabulary) {
            throw new ModelException("token id " + id + " at position " + position + " of a sequence:"
                    + " expected 0 to " + (vocabulary - 1) + ", the model's vocabulary. The tokenizer does not"
                    + " belong to this model, or its embedding must be enlarged");
        }
        return id;
    }

    /** Copies row numbers or token ids to a device. */
    public static Tensor index(int[] values, Device device) {
        return Scope.tidy(() -> Tensors.indices(values).to(device));
    }

    /** [N+1] start offsets of the sequences. */
    public int[] starts() { return packed.starts(); }

    /** T, the number of rows. */
    public int tokens() { return packed.tokens(); }

    /** N, the number of sequences. */
    public int sequences() { return packed.sequences(); }

    /** Positions of the longest sequence, including shared and virtual tokens. */
    public int longest() { return before + longest(packed, sequences()); }

    /** Like {@link #longest()}, without the padding. All {@code positions} are below this number. */
    @Internal
    public int longestUnpadded() { return before + longest(packed, given); }

    private static int longest(Packed packed, int sequences) {
        return IntStream.range(0, sequences).map(packed::length).max().orElse(0);
    }

    /** P, the number of targets including padding. */
    public long predicted() { return targets.count(); }

    /**
     * Throws an exception if the batch contains branches.
     *
     * @param reason why separate sequences are needed, as a clause for the error message
     */
    public void requireSeparate(String reason) {
        if (packed.isBranched()) {
            throw new IllegalArgumentException("the batch has sequences with a shared prefix, but " + reason
                    + ". Expand them with Packed.separate()");
        }
    }
}
