package dev.hone.model.head;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;

/**
 * A batch whose equal targets pass the head once. Targets are equal if the same row predicts the same token, as in equal
 * completions of a prompt.
 *
 * @param rows the input of the head
 * @param places for each target of the given batch, its index in {@code rows}; empty if all targets differ
 */
public record DistinctTargets(TokenBatch rows, Optional<Tensor> places) {
    /** As in {@link TokenBatch#rounded}. */
    private static final int PADDING = 64;

    /** Leaves the batch as it is. */
    public static DistinctTargets all(TokenBatch rows) { return new DistinctTargets(rows, Optional.empty()); }

    /** @param sequences from which {@link PrefixSharing#input} has made the batch */
    public static DistinctTargets of(Packed sequences, TokenBatch rows) {
        int[] before = rows.packed().predecessors();
        int[] ofTokens = rows.rowMap().ofTokens();
        Map<Long, Integer> known = new HashMap<>();
        IntStream.Builder firsts = IntStream.builder();
        int[] places = new int[Math.toIntExact(rows.predicted())];
        int targets = 0;
        for (int i = 0; i < ofTokens.length; i++) {
            if (before[ofTokens[i]] < 0 || sequences.weight()[i] == 0) { continue; }
            long key = (long) before[ofTokens[i]] << Integer.SIZE | sequences.ids()[i];
            if (known.putIfAbsent(key, known.size()) == null) { firsts.add(targets); }
            places[targets++] = known.getOrDefault(key, 0);
        }
        // A padded batch stays padded, with copies of the first target.
        int kept = rows.tokens() % PADDING == 0 ? Math.ceilDiv(known.size(), PADDING) * PADDING : known.size();
        if (kept >= places.length || known.size() == targets) { return all(rows); }
        Tensor first = TokenBatch.index(Arrays.copyOf(firsts.build().toArray(), kept), rows.ids().device());
        return new DistinctTargets(new TokenBatch(rows.ids(), rows.positions(), rows.packed(),
                rows.targets().indexSelect(0, first), rows.predictors().indexSelect(0, first),
                rows.weights().indexSelect(0, first), rows.given(), rows.before(), rows.images(), rows.rowMap(),
                rows.tiles()), Optional.of(TokenBatch.index(places, first.device())));
    }

    /** The head's results for each given target, [P]. A distinct target gets the sum of their gradients. */
    public Tensor expand(Tape tape, Tensor values) {
        return places.map(index -> repeated(tape, values, index)).orElse(values);
    }

    /** Selects rows by indices that may repeat. */
    public static Tensor repeated(Tape tape, Tensor values, Tensor index) {
        long[] shape = values.shape();
        return tape.record(values.indexSelect(0, index), values, gradient -> {
            Tensor sum = Tensors.zeros(gradient.dtype(), gradient.device(), shape);
            sum.indexAddInPlace(0, index, gradient);
            tape.addGradient(values, sum);
        });
    }
}
