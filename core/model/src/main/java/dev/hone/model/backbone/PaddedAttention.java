package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;

/**
 * Attention in plain ops over padded sequences. It supports cross-attention to other texts, and scores with a learned
 * bias. Backward computes it again, because libtorch would store up to five matrices of scores for each layer.
 *
 * @param queries N texts, padded to length L
 * @param keys the text that each query text attends to, padded to length M
 * @param mask [N, 1, L or 1, M], 0 for visible keys and -∞ elsewhere
 * @param heads H
 * @param width H·K
 * @param dropout probability for attention weights; 0 outside training
 */
record PaddedAttention(Texts queries, Texts keys, Tensor mask, int heads, long width, double dropout) {
    /**
     * Maps packed rows to padded texts.
     *
     * @param lengths [N]
     * @param longest L
     * @param places [N·L] int64, the row at each padded position; 0 for padding
     * @param real int64, the padded position of each row
     */
    record Texts(int[] lengths, int longest, Tensor places, Tensor real) {
        /** @param lengths of consecutive texts */
        static Texts of(int[] lengths, Device device) {
            int longest = Arrays.stream(lengths).max().orElse(0);
            int[] places = new int[lengths.length * longest];
            IntStream.Builder real = IntStream.builder();
            for (int n = 0, row = 0; n < lengths.length; n++) {
                for (int i = 0; i < lengths[n]; i++) {
                    places[n * longest + i] = row++;
                    real.add(n * longest + i);
                }
            }
            return new Texts(lengths, longest, TokenBatch.index(places, device),
                    TokenBatch.index(real.build().toArray(), device));
        }

        /** [R, H·K] as [N, H, L, K]. */
        private Tensor byHead(Tensor rows, int heads) {
            return rows.indexSelect(0, places).view(lengths.length, longest, heads, rows.size(1) / heads)
                    .transpose(1, 2);
        }
    }

    /** @param causal whether a query sees only keys up to its own position */
    static PaddedAttention of(Texts queries, Texts keys, boolean causal, ModelSpec.Attention spec, DType dtype,
            double dropout) {
        float[] mask = new float[queries.lengths.length * (causal ? queries.longest : 1) * keys.longest];
        int rows = causal ? queries.longest : 1;
        for (int i = 0; i < mask.length; i++) {
            int key = i % keys.longest;
            int query = i / keys.longest % rows;
            boolean seen = key < keys.lengths[i / keys.longest / rows] && !(causal && key > query);
            mask[i] = seen ? 0 : Float.NEGATIVE_INFINITY;
        }
        Device device = queries.places.device();
        return new PaddedAttention(queries, keys, Scope.tidy(() -> Tensors.of(mask)
                .view(queries.lengths.length, 1, rows, keys.longest).to(device).to(dtype)), spec.heads(),
                (long) spec.heads() * spec.headSize(), dropout);
    }

    /**
     * Computes softmax(q·kᵀ + bias)·v.
     *
     * @param projected queries, keys and values, each [R, H·K], with their columns joined in one or several tensors
     * @param bias [L·M, H]
     * @return [R, H·K], for the rows of the queries
     */
    Tensor attend(Tape tape, List<Tensor> projected, Optional<Tensor> bias) {
        return attend(tape, projected, bias.stream().toList(), (q, k, biases) -> {
            Tensor scores = q.matmul(k.transpose(2, 3));
            return biases.isEmpty()
                    ? scores
                    : scores.add(biases.getFirst().t().reshape(1, heads, queries.longest, keys.longest));
        });
    }

    /** Computes the scores [N, H, L, M] of queries [N, H, L, K] and keys [N, H, M, K]. */
    interface Scores {
        Tensor of(Tensor queries, Tensor keys, List<Tensor> further);
    }

    /** @param further the other inputs of the scores */
    Tensor attend(Tape tape, List<Tensor> projected, List<Tensor> further, Scores scores) {
        long seed = dropout > 0 ? tape.randomness().nextSeed() : 0;
        List<Tensor> inputs = Stream.concat(projected.stream(), further.stream()).toList();
        return Ops.recomputed(tape, inputs, List.of(), given -> attend(
                given.subList(0, projected.size()), given.subList(projected.size(), given.size()), scores, seed));
    }

    private Tensor attend(List<Tensor> projected, List<Tensor> further, Scores scores, long seed) {
        List<Tensor> all = columns(projected, width);
        Tensor weights = Scope.tidy(() -> {
            Tensor unmasked = Scope
                    .tidy(() -> scores.of(queries.byHead(all.get(0), heads), keys.byHead(all.get(1), heads), further));
            return unmasked.add(mask).softmax(-1);
        });
        Tensor kept = seed == 0 ? weights : weights.mul(RandomKey.of(seed).dropout(dropout, weights));
        return kept.matmul(keys.byHead(all.get(2), heads)).transpose(1, 2)
                .reshape((long) queries.lengths.length * queries.longest, width).indexSelect(0, queries.real);
    }

    /** Splits tensors with joined columns into tensors of {@code width} columns. */
    static List<Tensor> columns(List<Tensor> joined, long width) {
        return joined.stream().flatMap(all -> IntStream.range(0, (int) (all.size(1) / width))
                .mapToObj(part -> all.narrow(1, part * width, width))).toList();
    }
}
