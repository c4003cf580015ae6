package dev.hone.text.encode;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.image.ImageTokens;

/**
 * Packs rows into bins of a fixed length. Bins and their order are those of TRL's {@code pack_dataset}. Unlike there,
 * rows stay separate sequences ({@link Packed#starts()}) with all strategies, so that attention does not cross row
 * boundaries.
 *
 * <p>O(n log n) for n rows: a sort, then a search among the remaining spaces for each row.
 *
 * @see <a href="https://arxiv.org/abs/2404.10830">Fewer Truncations Improve Language Modeling (best-fit packing)</a>
 */
public final class Packer {
    private final int window;
    private final Packing strategy;

    /**
     * @param window length of a bin in tokens
     * @throws DataException if it is not positive
     */
    public Packer(int window, Packing strategy) {
        if (window < 1) {
            throw new DataException("the window for packing is " + window + " tokens: expected at least 1");
        }
        this.window = window;
        this.strategy = strategy;
    }

    /**
     * A part of a row.
     *
     * @param row index of the row
     * @param from index of its first token
     * @param to index after its last token
     */
    public record Piece(int row, int from, int to) {
        public int length() { return to - from; }
    }

    /**
     * Packs rows.
     *
     * @return the bins in TRL's order: full ones first for best fit, in the order of the rows for wrapped
     */
    public List<Packed> pack(List<Encoded> rows) {
        List<List<Piece>> bins = plan(rows.stream().mapToInt(Encoded::length).toArray());
        if (bins.stream().flatMap(List::stream).anyMatch(piece -> piece.length() < rows.get(piece.row()).length()
                && ImageTokens.any(rows.get(piece.row()).ids()))) {
            throw new DataException("packing would split a row with an image: choose packing_strategy bfd");
        }
        return bins.stream().map(bin -> fill(bin, rows)).toList();
    }

    /** Assigns rows of these lengths to bins. Empty rows are omitted. */
    public List<List<Piece>> plan(int[] lengths) {
        return switch (strategy) {
            case BFD -> bestFit(IntStream.range(0, lengths.length)
                    .mapToObj(row -> new Piece(row, 0, Math.min(window, lengths[row]))).toList());
            case BFD_SPLIT -> bestFit(split(lengths));
            case WRAPPED -> wrapped(lengths);
        };
    }

    private List<Piece> split(int[] lengths) {
        List<Piece> pieces = new ArrayList<>(lengths.length);
        for (int row = 0; row < lengths.length; row++) {
            for (int from = 0; from < lengths[row]; from += window) {
                pieces.add(new Piece(row, from, Math.min(lengths[row], from + window)));
            }
        }
        return pieces;
    }

    private List<List<Piece>> wrapped(int[] lengths) {
        List<List<Piece>> bins = new ArrayList<>();
        int space = 0;
        for (int row = 0; row < lengths.length; row++) {
            for (int from = 0; from < lengths[row];) {
                if (space == 0) {
                    bins.add(new ArrayList<>());
                    space = window;
                }
                int to = Math.min(lengths[row], from + space);
                bins.getLast().add(new Piece(row, from, to));
                space -= to - from;
                from = to;
            }
        }
        return bins;
    }

    /** Assigns each part to the bin that it fills best; to the oldest of equal ones. */
    private List<List<Piece>> bestFit(List<Piece> pieces) {
        List<List<Piece>> bins = new ArrayList<>();
        NavigableMap<Integer, Deque<List<Piece>>> binsBySpace = new TreeMap<>();
        for (Piece piece : longestFirst(pieces)) {
            var fitting = binsBySpace.ceilingEntry(piece.length());
            int space = fitting == null ? window : fitting.getKey();
            List<Piece> bin;
            if (fitting == null) {
                bin = new ArrayList<>(4);
                bins.add(bin);
            } else {
                bin = fitting.getValue().removeFirst();
                if (fitting.getValue().isEmpty()) { binsBySpace.remove(space); }
            }
            bin.add(piece);
            if (space > piece.length()) {
                binsBySpace.computeIfAbsent(space - piece.length(), length -> new ArrayDeque<>()).addLast(bin);
            }
        }
        return bins;
    }

    /** Sorts by length, longest first, and keeps the order of equal ones. Empty parts are omitted. */
    private List<Piece> longestFirst(List<Piece> pieces) {
        return pieces.stream().filter(piece -> piece.length() > 0)
                .sorted(Comparator.comparingInt(Piece::length).reversed()).toList();
    }

    private static Packed fill(List<Piece> bin, List<Encoded> rows) {
        Packed packed = lay(bin, rows);
        for (int i = 0; i < bin.size(); i++) {
            packed.weight()[packed.starts()[i]] = 0; // the first token of a part is not predicted
        }
        return packed;
    }

    /** Concatenates parts with their weights. */
    private static Packed lay(List<Piece> bin, List<Encoded> rows) {
        int tokens = bin.stream().mapToInt(Piece::length).sum();
        int[] ids = new int[tokens];
        float[] weight = new float[tokens];
        int[] starts = new int[bin.size() + 1];
        for (int i = 0; i < bin.size(); i++) {
            Piece piece = bin.get(i);
            Encoded row = rows.get(piece.row());
            System.arraycopy(row.ids(), piece.from(), ids, starts[i], piece.length());
            System.arraycopy(row.weight(), piece.from(), weight, starts[i], piece.length());
            starts[i + 1] = starts[i] + piece.length();
        }
        return new Packed(ids, starts, weight);
    }

    /** Concatenates rows as separate sequences. */
    public static Packed batch(List<Encoded> rows) {
        return fill(IntStream.range(0, rows.size()).filter(row -> rows.get(row).length() > 0)
                .mapToObj(row -> new Piece(row, 0, rows.get(row).length())).toList(), rows);
    }

    /**
     * Packs rows with the same first tokens as a family: the first row is complete, the others are branches. Trained
     * tokens and the last token of a row are never shared. A row without common tokens is a separate sequence. Empty
     * rows are omitted.
     *
     * @param rows answers to a prompt, each with the prompt
     * @param promptLength number of common tokens
     * @throws IllegalArgumentException if these tokens differ
     */
    public static Packed branched(List<Encoded> rows, int promptLength) {
        List<Encoded> filled = rows.stream().filter(row -> row.length() > 0).toList();
        int[] shared = new int[filled.size()];
        for (int n = 1; n < shared.length; n++) {
            requireSamePrompt(filled.getFirst(), filled.get(n), promptLength);
            shared[n] = Math.min(promptLength, shareable(filled.get(n)));
        }
        int[] parents = IntStream.of(shared).map(tokens -> tokens > 0 ? 0 : -1).toArray();
        List<Piece> suffixes = IntStream.range(0, shared.length)
                .mapToObj(n -> new Piece(n, shared[n], filled.get(n).length())).toList();
        Packed packed = lay(suffixes, filled);
        return new Packed(packed.ids(), packed.starts(), packed.weight(), parents, shared);
    }

    /**
     * A prompt and the answers to it as one family, as {@link #branched} gives it for the prompt with each answer.
     *
     * @param weights of the tokens of each answer; the prompt has none
     */
    static Packed family(int[] prompt, List<int[]> answers, List<float[]> weights) {
        int[] filled = IntStream.range(0, answers.size()).filter(n -> prompt.length + answers.get(n).length > 0)
                .toArray();
        int[] shared = new int[filled.length];
        int[] starts = new int[filled.length + 1];
        for (int n = 0; n < filled.length; n++) {
            int length = prompt.length + answers.get(filled[n]).length;
            shared[n] = n == 0 ? 0 : Math.min(prompt.length, length - 1); // the last token is never shared
            starts[n + 1] = starts[n] + length - shared[n];
        }
        int[] ids = new int[starts[filled.length]];
        float[] weight = new float[ids.length];
        for (int n = 0; n < filled.length; n++) {
            int[] answer = answers.get(filled[n]);
            System.arraycopy(prompt, shared[n], ids, starts[n], prompt.length - shared[n]);
            System.arraycopy(answer, 0, ids, starts[n + 1] - answer.length, answer.length);
            System.arraycopy(weights.get(filled[n]), 0, weight, starts[n + 1] - answer.length, answer.length);
            if (shared[n] == 0) { weight[starts[n]] = 0; } // nothing predicts the first token
        }
        return new Packed(ids, starts, weight, IntStream.of(shared).map(tokens -> tokens > 0 ? 0 : -1).toArray(),
                shared);
    }

    private static int shareable(Encoded row) {
        int last = row.length() - 1;
        return IntStream.range(0, last).filter(i -> row.weight()[i] != 0).findFirst().orElse(last);
    }

    private static void requireSamePrompt(Encoded first, Encoded other, int promptLength) {
        if (promptLength < 0 || first.length() < promptLength || other.length() < promptLength
                || !Arrays.equals(first.ids(), 0, promptLength, other.ids(), 0, promptLength)) {
            throw new IllegalArgumentException("rows of " + first.length() + " and " + other.length()
                    + " tokens: expected both to begin with the same " + promptLength + " tokens of their prompt");
        }
    }

    /** Concatenates bins. */
    public static Packed join(List<Packed> bins) {
        int[] ids = new int[bins.stream().mapToInt(Packed::tokens).sum()];
        float[] weight = new float[ids.length];
        int[] starts = new int[bins.stream().mapToInt(Packed::sequences).sum() + 1];
        int[] parents = new int[starts.length - 1];
        int[] shared = new int[parents.length];
        int token = 0;
        int sequence = 0;
        for (Packed bin : bins) {
            System.arraycopy(bin.ids(), 0, ids, token, bin.tokens());
            System.arraycopy(bin.weight(), 0, weight, token, bin.tokens());
            int first = sequence;
            for (int i = 0; i < bin.sequences(); i++) {
                parents[sequence] = bin.isBranch(i) ? first + bin.parents()[i] : -1;
                shared[sequence] = bin.shared()[i];
                starts[++sequence] = token + bin.starts()[i + 1];
            }
            token += bin.tokens();
        }
        return new Packed(ids, starts, weight, parents, shared);
    }
}
