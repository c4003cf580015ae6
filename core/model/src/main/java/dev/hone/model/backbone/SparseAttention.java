package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.layer.RopeTable;
import dev.hone.model.mixer.Indexer;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.KeysValues;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.tensor.kernel.Rotation;
import dev.hone.text.encode.Packed;

/**
 * The attention of one layer with an {@link Indexer}. Within the budget it equals ordinary attention, so the usual kernels
 * run first and fill the cache. Later tokens are then computed again with a mask.
 */
record SparseAttention(Indexer indexer, AttentionShape shape, RopeTable rope) {
    /** The tokens whose scores exist at one time. */
    private static final int CHUNK = 256;

    /**
     * The rows of one sequence in a pass.
     *
     * @param past the number of its earlier tokens
     * @param slot in the cache; -1 without one
     * @param all the rows of all its tokens, if the pass has them; else they are read from the cache
     */
    record Span(int row, int count, int past, int slot, int... all) {
        static List<Span> of(Packed rows, Optional<LayerStack.Filled> filled) {
            int[] before = rows.predecessors();
            List<Span> spans = new ArrayList<>();
            for (int n = 0; n < rows.sequences(); n++) {
                int count = rows.starts()[n + 1] - rows.starts()[n];
                if (count == 0) { continue; }
                int[] all = new int[rows.length(n)];
                for (int i = all.length - 1, row = rows.starts()[n + 1] - 1; i >= 0; i--, row = before[row]) {
                    all[i] = row;
                }
                int slot = filled.isPresent() && n < filled.get().count() ? filled.get().first() + n : -1;
                spans.add(new Span(rows.starts()[n], count, all.length - count, slot, all));
            }
            return spans;
        }

        /** The new token of each live slot in a range. */
        static List<Span> newest(DecodeCache cache, int first, int rows) {
            return IntStream.range(first, Math.min(first + rows, cache.live()))
                    .mapToObj(slot -> new Span(slot - first, 1, cache.batchLength(slot) - 1, slot)).toList();
        }

        int end() { return past + count; }
    }

    /**
     * The caches of this layer.
     *
     * @param layer its index in {@code heads}
     * @param index of the shape {@link #cached}
     */
    record Caches(KvCache heads, int layer, KvCache index) {}

    /** The indexer's key of each token is cached in two halves, as a key and a value. */
    AttentionShape cached() { return new AttentionShape(1, 1, indexer.spec().size() / 2, List.of(0)); }

    /**
     * Replaces the results of the tokens beyond the budget.
     *
     * @param x the normalised input of the layer
     * @param dense the result of ordinary attention
     */
    Tensor restrict(Tape tape, Tensor x, Tensor qkv, Tensor dense, List<Span> spans, Optional<Caches> caches) {
        int limit = indexer.spec().budget() + indexer.spec().block() - 1;
        if (caches.isEmpty() && spans.stream().allMatch(span -> span.end() <= limit)) { return dense; }
        Tensor projected = indexer.projection().apply(Tape.inference(), x);
        Tensor queries = projected.narrow(1, 0, projected.size(1) - indexer.spec().size());
        Tensor keys = projected.narrow(1, queries.size(1), indexer.spec().size());
        List<Tensor> results = new ArrayList<>();
        IntStream.Builder rows = IntStream.builder();
        for (Span span : spans) {
            if (span.slot >= 0) { store(caches.orElseThrow().index, span, keys.narrow(0, span.row, span.count)); }
            if (span.end() <= limit) { continue; }
            Rotation angles = rope.upTo(span.end());
            Tensor blocks = Scope.tidy(() -> indexer.blockKeys(indexKeys(span, keys, caches), angles));
            for (int position = Math.max(limit, span.past); position < span.end(); position += CHUNK) {
                int first = position;
                int row = span.row + first - span.past;
                int count = Math.min(CHUNK, span.end() - first);
                Tensor selected = Scope
                        .tidy(() -> indexer.select(queries.narrow(0, row, count), first, blocks, angles));
                results.add(Ops.recomputed(tape, List.of(qkv), List.of(),
                        given -> attend(given.getFirst().narrow(0, row, count), angles.rows(first, count),
                                seen(span, first + count, given.getFirst(), angles, caches),
                                indexer.hidden(selected, first))));
                IntStream.range(row, row + count).forEach(rows);
            }
        }
        if (results.isEmpty()) { return dense; }
        return Ops.replaceRows(tape, dense, Tensors.indices(rows.build().toArray(), x.device()),
                Ops.recomputed(tape, results, List.of(), given -> Tensors.cat(given, 0)));
    }

    private static void store(KvCache cache, Span span, Tensor keys) {
        long half = keys.size(1) / 2;
        int[] positions = IntStream.range(span.past, span.end()).toArray();
        cache.write(0, cache.places(IntStream.of(positions).map(any -> span.slot).toArray(), positions),
                keys.narrow(1, 0, half), keys.narrow(1, half, half));
    }

    private static Tensor indexKeys(Span span, Tensor keys, Optional<Caches> caches) {
        if (span.all.length > 0) { return keys.indexSelect(0, Tensors.indices(span.all, keys.device())); }
        KeysValues halves = caches.orElseThrow().index.seen(0, span.slot, span.end());
        return Tensors.cat(List.of(halves.keys(), halves.values()), 2).squeeze(0);
    }

    /** The rotated keys and the values of a sequence's first tokens, [Hkv, tokens, K]. */
    private KeysValues seen(Span span, int tokens, Tensor qkv, Rotation angles, Optional<Caches> caches) {
        if (span.all.length == 0) { return caches.orElseThrow().heads.seen(caches.get().layer, span.slot, tokens); }
        int heads = shape.keyHeads();
        Tensor both = qkv.view(qkv.size(0), -1, shape.size()).narrow(1, shape.heads(), 2L * heads)
                .indexSelect(0, Tensors.indices(Arrays.copyOf(span.all, tokens), qkv.device()));
        return new KeysValues(Indexer.rotated(both.narrow(1, 0, heads), angles.rows(0, tokens)).transpose(0, 1),
                both.narrow(1, heads, heads).transpose(0, 1));
    }

    private Tensor attend(Tensor qkv, Rotation angles, KeysValues seen, Tensor hidden) {
        long count = qkv.size(0);
        Tensor queries = Indexer.rotated(qkv.view(count, -1, shape.size()).narrow(1, 0, shape.heads()), angles);
        Tensor scores = queries.mul(shape.scores().factor()).transpose(0, 1).reshape(shape.keyHeads(), -1, shape.size())
                .bmm(seen.keys().transpose(1, 2));
        Tensor weights = scores.view(shape.heads(), count, -1).maskedFill(hidden, Double.NEGATIVE_INFINITY).softmax(-1);
        return weights.view(scores.shape()).bmm(seen.values()).view(shape.heads(), count, -1).transpose(0, 1)
                .reshape(count, -1);
    }
}
