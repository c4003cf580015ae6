package dev.hone.text.encode;

import module java.base;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Maps the tokens of one vocabulary to those of another by their text (X-Token, arXiv 2605.21699, algorithm 2). A token
 * in both vocabularies maps only to itself. Other tokens map to the pieces into which the other tokenizer splits their
 * text, with decreasing weights, and to tokens of the other vocabulary that begin with this text. Special tokens and
 * parts of characters have no mapping.
 *
 * @param from [E] tokens of one vocabulary, ascending
 * @param to [E] tokens of the other
 * @param weight [E] weights; those of a token add up to 1
 */
public record TokenMap(int[] from, int[] to, float[] weight) {
    /** Maximum number of pieces; each has a tenth of the previous one's weight. */
    private static final int PIECES = 4;
    private static final double DECAY = 0.1;
    private static final char INCOMPLETE = '\uFFFD';

    /**
     * Compares the vocabularies of two tokenizers.
     *
     * @param ones maximum number of tokens of one vocabulary, such as the rows of its model's embedding
     * @param others the same for the other vocabulary
     */
    public static TokenMap of(Tokenizer one, int ones, Tokenizer other, int others) {
        Words firstWords = new Words(one, ones);
        Words otherWords = new Words(other, others);
        List<Map<Integer, Double>> rows = new ArrayList<>();
        BitSet same = new BitSet();
        for (int id = 0; id < firstWords.count(); id++) {
            int[] pieces = firstWords.text(id).map(otherWords::pieces).orElse(new int[0]);
            Map<Integer, Double> row = new TreeMap<>();
            add(pieces, (piece, share) -> row.merge(piece, share, Double::sum));
            rows.add(row);
            same.set(id, pieces.length == 1 && otherWords.text(pieces[0]).equals(firstWords.text(id)));
        }
        for (int id = 0; id < otherWords.count(); id++) {
            int theirId = id;
            add(otherWords.text(id).map(firstWords::pieces).orElse(new int[0]), (piece, share) -> {
                if (!same.get(piece)) { rows.get(piece).merge(theirId, share, Double::sum); }
            });
        }
        int size = rows.stream().mapToInt(Map::size).sum();
        int[] from = new int[size];
        int[] to = new int[size];
        float[] weight = new float[size];
        int next = 0;
        for (int id = 0; id < rows.size(); id++) {
            double sum = rows.get(id).values().stream().mapToDouble(share -> share).sum();
            for (Map.Entry<Integer, Double> entry : rows.get(id).entrySet()) {
                from[next] = id;
                to[next] = entry.getKey();
                weight[next++] = (float) (entry.getValue() / sum);
            }
        }
        return new TokenMap(from, to, weight);
    }

    private static void add(int[] pieces, BiConsumer<Integer, Double> share) {
        int count = Math.min(pieces.length, PIECES);
        double sum = (1 - Math.pow(DECAY, count)) / (1 - DECAY);
        for (int i = 0; i < count; i++) { share.accept(pieces[i], Math.pow(DECAY, i) / sum); }
    }

    /**
     * Pairs of tokens that map almost only to each other: [0] of one vocabulary, [1] of the other, without duplicates.
     */
    public int[][] pairs(double least) {
        Map<Integer, Integer> best = new TreeMap<>(); // index of the entry, by the other's token
        for (int i = 0; i < from.length; i++) {
            if (weight[i] >= least) { best.merge(to[i], i, (old, fresh) -> weight[fresh] > weight[old] ? fresh : old); }
        }
        int[] chosen = best.values().stream().mapToInt(i -> i).sorted().toArray();
        return new int[][]{IntStream.of(chosen).map(i -> from[i]).toArray(),
                IntStream.of(chosen).map(i -> to[i]).toArray()};
    }

    /** The text of each token in the middle of a text. */
    private record Words(Tokenizer tokenizer, int count, int[] before, int length) {
        Words(Tokenizer tokenizer, int most) {
            int[] before = tokenizer.encode("a");
            this(tokenizer, Math.min(most, tokenizer.vocabulary().size()), before, tokenizer.decode(before).length());
        }

        Optional<String> text(int id) {
            if (tokenizer.vocabulary().isSpecial(id) || tokenizer.vocabulary().token(id).isEmpty()) {
                return Optional.empty();
            }
            int[] both = Arrays.copyOf(before, before.length + 1);
            both[before.length] = id;
            String text = tokenizer.decode(both);
            return text.length() <= length || text.indexOf(INCOMPLETE) >= 0
                    ? Optional.empty()
                    : Optional.of(text.substring(length));
        }

        int[] pieces(String text) {
            int[] pieces = tokenizer.encode(text);
            return IntStream.of(pieces).allMatch(id -> id < count) ? pieces : new int[0];
        }
    }
}
