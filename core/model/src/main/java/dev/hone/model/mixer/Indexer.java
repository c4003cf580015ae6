package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Rotation;

/**
 * The modules of a {@link LayerSpec.Indexer}. They only select, so they get no gradient.
 *
 * @param projection computes the queries of all heads, then one key
 */
public record Indexer(LayerSpec.Indexer spec, Linear projection, NormLayer queryNorm, NormLayer keyNorm) {
    static Indexer make(Mixer.Making making, LayerSpec.Indexer spec) {
        String prefix = making.prefix() + "self_attn.indexer.";
        Linear.Shape shape = Linear.Shape.of(prefix + "index_qk_proj", (spec.heads() + 1L) * spec.size(),
                making.spec().size().hidden(), false);
        return new Indexer(spec, Linear.make(making.source(), shape, making.start()),
                NormLayer.make(making.source(), prefix + "q_layernorm", spec.size(), making.spec().norm()),
                NormLayer.make(making.source(), prefix + "k_layernorm", spec.size(), making.spec().norm()));
    }

    /** Rotates the first columns of heads [T, H, K]. */
    public static Tensor rotated(Tensor heads, Rotation angles) {
        long pairs = angles.cosines().size(1);
        Tensor cosines = angles.cosines().unsqueeze(1);
        Tensor sines = angles.sines().unsqueeze(1);
        Tensor real = heads.narrow(2, 0, pairs);
        Tensor imaginary = heads.narrow(2, pairs, pairs);
        return Tensors
                .cat(List.of(real.mul(cosines).sub(imaginary.mul(sines)), imaginary.mul(cosines).add(real.mul(sines)),
                        heads.narrow(2, 2 * pairs, heads.size(2) - 2 * pairs)), 2);
    }

    /** From the keys of a sequence [M, K] to those of its complete blocks, [B, K] in float32. */
    public Tensor blockKeys(Tensor keys, Rotation angles) {
        long blocks = keys.size(0) / spec.block();
        Tensor means = keys.narrow(0, 0, blocks * spec.block()).to(DType.FLOAT32).reshape(blocks, spec.block(), -1)
                .mean(1, false);
        Tensor firsts = Tensors.range(0, blocks * spec.block(), spec.block(), keys.device());
        return rotated(keyNorm.apply(Tape.inference(), means.to(keys.dtype())).unsqueeze(1),
                new Rotation(angles.cosines().indexSelect(0, firsts), angles.sines().indexSelect(0, firsts), false))
                .squeeze(1)
                .to(DType.FLOAT32);
    }

    /**
     * The best blocks of adjacent tokens, each of which follows more blocks than the budget allows; int64.
     *
     * @param queries [n, H·K]
     * @param first the position of the first token
     */
    public Tensor select(Tensor queries, int first, Tensor blockKeys, Rotation angles) {
        long count = queries.size(0);
        Tensor heads = queryNorm.apply(Tape.inference(), queries.contiguous().view(-1, spec.size())).view(count,
                spec.heads(), -1);
        Tensor scores = rotated(heads, angles.rows(first, count)).to(DType.FLOAT32).matmul(blockKeys.t()).clampMin(0)
                .sum(1, false);
        return scores.maskedFill(unfinished(first, count, blockKeys.size(0), scores.device()), Double.NEGATIVE_INFINITY)
                .topK(spec.budget() / spec.block()).indices();
    }

    /** Whether a block ends after a token, [n, blocks]. */
    private Tensor unfinished(int first, long count, long blocks, Device device) {
        return Tensors.range(spec.block() - 1L, blocks * spec.block(), spec.block(), device)
                .gt(Tensors.range(first, first + count, 1, device).unsqueeze(1));
    }

    /** For a {@linkplain #select selection}, whether a token is hidden from each query, [n, first + n]. */
    public Tensor hidden(Tensor selected, int first) {
        long count = selected.size(0);
        long blocks = Math.ceilDiv(first + count, spec.block());
        Tensor positions = Tensors.range(first + count, selected.device());
        Tensor visible = unfinished(first, count, blocks, selected.device()).to(DType.FLOAT32).scatter(1, selected,
                selected.to(DType.FLOAT32).add(1));
        return visible.unsqueeze(2).expand(count, blocks, spec.block()).reshape(count, -1).narrow(1, 0, first + count)
                .maskedFill(positions.gt(positions.narrow(0, first, count).unsqueeze(1)), 0).eq(0);
    }
}
