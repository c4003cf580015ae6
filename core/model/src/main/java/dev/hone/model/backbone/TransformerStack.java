package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.KvCache;

/** Layers that read earlier tokens through attention. */
final class TransformerStack implements LayerStack {
    private final ModelSpec spec;
    private final List<TransformerLayer> layers;
    private final AttentionLayers attention;
    private Optional<TokenPrefix.PerLayer> prefix = Optional.empty();

    TransformerStack(ModelSpec spec, List<TransformerLayer> layers, DType dtype, Device device) {
        this.spec = spec;
        this.layers = layers;
        this.attention = new AttentionLayers(spec.attention().shape(), spec.attention().ropes(),
                spec.dropout().attention(), dtype, device);
    }

    @Override public List<TransformerLayer> layers() { return layers; }

    private Pass pass(Attending attending) {
        return (tape, x, index, options) -> layers.get(index).forward(tape, x, attending, options);
    }

    @Override public Pass packed(Tape tape, TokenBatch rows, Optional<Filled> filled) {
        Optional<Attention.Slots> slots = filled
                .map(all -> new Attention.Slots(LayerStack.cast(KvCache.class, all.cache()), all.first(), all.count()));
        return pass(attention.packed(tape, rows, slots, prefix));
    }

    @Override public Pass extend(Tape tape, TokenBatch rows, DecodeCache cache, int slot, int past) {
        return pass(attention.extend(rows, LayerStack.cast(KvCache.class, cache), slot, past));
    }

    @Override public Step step(DecodeCache cache, Tensor newest) { return step(cache, newest, newest); }

    @Override public Step step(DecodeCache cache, Tensor newest, Tensor rotary) {
        AttentionLayers.Step step = attention.step(LayerStack.cast(KvCache.class, cache), newest, rotary);
        return (first, rows) -> pass(step.of(first, rows));
    }

    @Override
    public KvCache cache(int slots, int capacity, int before) { return attention.cache(slots, capacity, before); }

    @Override public long cacheBytes(int tokens) { return attention.cacheBytes(tokens); }

    @Override public long cachedPerToken() { return attention.cachedPerToken(); }

    @Override public void reserve(int tokens) { attention.reserve(tokens); }

    @Override public boolean sharesPrefixes() { return !spec.attention().rotatesByLength(); }

    /** Each rank needs at least one key head. Learned keys and the balance of experts need all tokens on one rank. */
    @Override public int contextRanks() {
        return prefix.isPresent() || spec.feedForward().experts().isPresent() ? 1 : spec.attention().keyHeads();
    }

    @Override public void virtual(Optional<TokenPrefix> tokens) {
        prefix = tokens.filter(TokenPrefix.PerLayer.class::isInstance).map(TokenPrefix.PerLayer.class::cast);
    }

    @Override public Stream<Parameter> current(int index) {
        return Stream.concat(layers.get(index).current(), prefix.stream().flatMap(keys -> keys.layer(index)));
    }

    @Override public void close() { attention.close(); }
}
