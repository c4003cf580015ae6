package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.VectorSoftmax.Sight;
import org.jspecify.annotations.Nullable;

/**
 * Causal attention of one sequence in one layer, computed as product, softmax and product, because libtorch's fused CPU
 * kernel has no bf16 products. A long sequence is processed in blocks of query rows. Each block only reads the keys
 * that it can attend to, so the full square of scores never exists. Query heads that share a key head are stacked:
 * [Hkv, G·rows, K].
 *
 * <p>Sizes are rounded up, because oneDNN creates a kernel for each new shape of a bf16 product. The padding rows after
 * the sequence are zero and masked, and their results are ignored.
 *
 * <p>A branch continues another sequence. Its queries are its own rows. The shared keys come before its own keys, and
 * masked columns in front round their number up. Backward adds the gradients of the shared keys to the parent. Learned
 * keys precede a sequence in the same way.
 */
final class SequenceAttention implements AutoCloseable {
    private static final int BLOCK = 256;
    private static final int ROUNDING = 32;

    private final Attention.Plan plan;
    private final Attention.Call call;
    private final AttentionShape shape;
    private final int index;
    private final int length;
    private final int window;
    private final int ahead;
    private final int before; // ahead, rounded up
    private final Optional<Rotation> rotation;
    private final Optional<SequenceAttention> parent;
    private final List<SequenceAttention> branches = new ArrayList<>();
    private final List<Block> blocks = new ArrayList<>();
    private final List<Tensor> kept = new ArrayList<>();
    private @Nullable Heads heads;
    private @Nullable KeysValues owed;

    /**
     * Rotated queries, keys and values by head, or their gradients. The queries include the factor of the scores. S is
     * the length of the sequence rounded up; the padding is zero.
     *
     * @param queries [H, S, K]
     * @param seen [Hkv, before + S, K]
     */
    private record Heads(Tensor queries, KeysValues seen) {}

    /**
     * Query rows {@code first} to {@code first + rows - 1}, which attend to the keys from {@code from} on.
     *
     * @param diagonal index of the first row's own key
     */
    private record Block(int first, int rows, int from, int diagonal) {
        int size() { return roundUp(rows); }

        int columns() { return diagonal - from + size(); }
    }

    SequenceAttention(Attention.Plan plan, Attention.Call call, int index, Optional<SequenceAttention> parent) {
        this.plan = plan;
        this.call = call;
        this.shape = plan.shape();
        this.index = index;
        this.length = plan.length(index);
        this.window = shape.windows().get(call.layer());
        this.ahead = plan.ahead(index);
        this.before = roundUp(ahead);
        this.rotation = plan.rotation().map(all -> all.rows(plan.starts()[index], length));
        this.parent = parent;
        parent.ifPresent(other -> other.branches.add(this));
        for (int first = 0; first < length; first += BLOCK) {
            int diagonal = before + first;
            int from = window == 0 ? 0 : Math.max(0, diagonal - window + 1);
            blocks.add(new Block(first, Math.min(length - first, BLOCK), from, diagonal));
        }
    }

    static int roundUp(int rows) { return (rows + ROUNDING - 1) / ROUNDING * ROUNDING; }

    /** Returns the number of scores in one head, for a sequence without a window. */
    static long weights(int length) {
        long scores = 0;
        for (int first = 0; first < length; first += BLOCK) {
            int size = roundUp(Math.min(length - first, BLOCK));
            scores += (long) size * (first + size);
        }
        return scores;
    }

    boolean isBranch() { return parent.isPresent(); }

    /** Returns whether branches continue this sequence. */
    boolean isParent() { return !branches.isEmpty(); }

    /** Returns the index among the packed sequences. */
    int index() { return index; }

    /** Returns the number of tokens, including the learned and shared ones in front of the sequence. */
    int tokens() { return ahead + length; }

    /**
     * Returns the keys and values of the first tokens, including the learned and shared ones. Requires
     * {@link #forward}.
     */
    KeysValues seen(int tokens) { return heads().seen.part(before - ahead, tokens); }

    /** Returns the number of scores in all heads. */
    long scores() {
        return blocks.stream().mapToLong(block -> (long) shape.heads() * block.size() * block.columns()).sum();
    }

    private Heads heads() {
        if (heads == null) { throw new IllegalStateException("attention of a sequence that was not computed"); }
        return heads;
    }

    /**
     * Writes the attention output. The parent of a branch must be computed first.
     *
     * @param qkv [length, (H + 2·Hkv)·K]
     * @param out [length, H·K]
     * @param keepsWeights whether to keep the softmax for backward
     */
    void forward(Tensor qkv, Tensor out, boolean keepsWeights) {
        int size = roundUp(length);
        Tensor queries = VectorHeads.split(qkv, shape.queries(), shape.size(), size, rotation, shape.scale());
        KeysValues computed = new KeysValues(VectorHeads.split(qkv, shape.keys(), shape.size(), size, rotation, 1),
                VectorHeads.split(qkv, shape.values(), shape.size(), size, Optional.empty(), 1));
        Optional<KeysValues> others = parent.map(other -> other.seen(ahead)).or(call::learned);
        heads = new Heads(Scope.release(queries),
                others.map(given -> new KeysValues(after(given.keys(), computed.keys()),
                        after(given.values(), computed.values()))).orElse(computed).each(Scope::release));
        for (Block block : blocks) {
            try (Scope scope = Scope.open()) {
                Tensor weights = weights(block);
                Tensor used = dropoutMask(weights, block).map(weights::mul).orElse(weights);
                Tensor byHead = used.bmm(part(heads().seen.values(), block)); // [Hkv, G·size, K]
                VectorHeads.join(byHead.view(shape.heads(), block.size(), shape.size()),
                        out.narrow(0, block.first(), block.rows()), shape.attended(), Optional.empty(), 1);
                if (keepsWeights) { kept.add(Scope.release(weights)); }
            }
        }
    }

    /** Hands the kept tensors to the open scope, which closes them if backward is never called. */
    void adopt() {
        Scope.adopt(heads().queries);
        heads().seen.each(Scope::adopt);
        kept.forEach(Scope::adopt);
    }

    private Tensor after(Tensor others, Tensor computed) {
        Tensor filling = Tensors.zeros(computed.dtype(), computed.device(), computed.size(0), (long) before - ahead,
                computed.size(2));
        return Tensors.cat(List.of(filling, others, computed), 1);
    }

    /**
     * Writes the gradient of queries, keys and values. The branches of a parent must be computed first.
     *
     * @param gradient [length, H·K]
     * @param byQkv [length, (H + 2·Hkv)·K]
     */
    void backward(Tensor gradient, Tensor byQkv) {
        Heads by = new Heads(Tensors.zerosLike(heads().queries), heads().seen.each(Tensors::zerosLike));
        for (int i = 0; i < blocks.size(); i++) {
            Block block = blocks.get(i);
            try (Scope scope = Scope.open()) {
                Tensor weights = kept.isEmpty() ? weights(block) : kept.get(i);
                backward(block, weights, read(gradient, block), by);
            }
        }
        if (isParent()) {
            addShared(by.seen.keys(), branches.stream().map(branch -> branch.owed().keys()).toList());
            addShared(by.seen.values(), branches.stream().map(branch -> branch.owed().values()).toList());
        }
        KeysValues computed = before == 0 ? by.seen : by.seen.part(before, roundUp(length)).each(Tensor::contiguous);
        VectorHeads.join(by.queries, byQkv, shape.queries(), rotation, shape.scale());
        VectorHeads.join(computed.keys(), byQkv, shape.keys(), rotation, 1);
        VectorHeads.join(computed.values(), byQkv, shape.values(), Optional.empty(), 1);
        if (ahead > 0) {
            owed = by.seen.each(all -> Scope.owned(() -> all.narrow(1, (long) before - ahead, ahead).copy()));
        }
    }

    /**
     * Returns the gradient of the learned and shared keys and values in front of the sequence. Requires
     * {@link #backward}.
     */
    KeysValues owed() {
        if (owed == null) { throw new IllegalStateException("backward of a sequence before that of its branches"); }
        return owed;
    }

    /** Adds the gradients from the branches in float32, because there can be many branches. */
    private void addShared(Tensor gradient, List<Tensor> shares) {
        Tensor sum = gradient.to(gradient.dtype().wide());
        shares.forEach(share -> sum.narrow(1, (long) before - ahead, share.size(1)).addInPlace(share));
        gradient.copyFrom(sum);
    }

    private void backward(Block block, Tensor weights, Tensor gradient, Heads by) {
        Optional<Tensor> mask = dropoutMask(weights, block);
        Tensor used = mask.map(weights::mul).orElse(weights);
        part(by.seen.values(), block).addInPlace(used.transpose(1, 2).bmm(gradient));
        Tensor scores = gradient.bmm(part(heads().seen.values(), block).transpose(1, 2));
        mask.ifPresent(scores::mulInPlace);
        VectorSoftmax.backward(scores, weights, sight(block));
        Tensor queries = scores.bmm(part(heads().seen.keys(), block)); // [Hkv, G·size, K]
        by.queries.narrow(1, block.first(), block.size())
                .copyFrom(queries.view(shape.heads(), block.size(), shape.size()));
        part(by.seen.keys(), block).addInPlace(scores.transpose(1, 2).bmm(grouped(block)));
    }

    /** softmax(q kᵀ) of a block, [Hkv, G·size, columns]. */
    private Tensor weights(Block block) {
        Tensor scores = grouped(block).bmm(part(heads().seen.keys(), block).transpose(1, 2));
        VectorSoftmax.apply(scores, sight(block));
        return scores;
    }

    private Sight sight(Block block) {
        int hidden = Math.max(0, before - ahead - block.from());
        return new Sight(block.rows(), block.size(), block.columns(), hidden, block.diagonal() - block.from(), window);
    }

    private Tensor grouped(Block block) { return grouped(heads().queries.narrow(1, block.first(), block.size())); }

    private Tensor grouped(Tensor byHead) {
        return byHead.reshape(shape.keyHeads(), shape.group() * byHead.size(1), shape.size());
    }

    private static Tensor part(Tensor keysOrValues, Block block) {
        return keysOrValues.narrow(1, block.from(), block.columns());
    }

    /** Returns the block's rows of [length, H·K] as [Hkv, G·size, K]. */
    private Tensor read(Tensor rows, Block block) {
        return grouped(VectorHeads.split(rows.narrow(0, block.first(), block.rows()), shape.attended(), shape.size(),
                block.size(), Optional.empty(), 1));
    }

    private Optional<Tensor> dropoutMask(Tensor weights, Block block) {
        return plan.dropout() == 0
                ? Optional.empty()
                : Optional.of(RandomKey.of(call.seed(), plan.starts()[index] + block.first()).dropout(plan.dropout(),
                        weights));
    }

    @Override public void close() {
        if (heads != null) {
            heads.queries.close();
            heads.seen.close();
            heads = null;
        }
        if (owed != null) {
            owed.close();
            owed = null;
        }
        kept.forEach(Tensor::close);
        kept.clear();
    }
}
