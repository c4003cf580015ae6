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
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.DecodeAttention;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.KeysValues;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.tensor.kernel.Rotation;

/** Layers that read earlier tokens through attention. */
final class TransformerStack implements LayerStack {
    private final ModelSpec spec;
    private final List<TransformerLayer> layers;
    private final RopeTables ropes;
    private final DType dtype;
    private final Device device;
    private Optional<TokenPrefix.PerLayer> prefix = Optional.empty();

    TransformerStack(ModelSpec spec, List<TransformerLayer> layers, DType dtype, Device device) {
        this.spec = spec;
        this.layers = layers;
        this.ropes = new RopeTables(spec.attention().ropes(), dtype, device);
        this.dtype = dtype;
        this.device = device;
    }

    @Override public List<TransformerLayer> layers() { return layers; }

    private Pass pass(Attending attending) {
        return (tape, x, index, options) -> layers.get(index).forward(tape, x, attending, options);
    }

    @Override public Pass packed(Tape tape, TokenBatch rows, Optional<Filled> filled) {
        Optional<Attention.Slots> slots = filled
                .map(all -> new Attention.Slots(LayerStack.cast(KvCache.class, all.cache()), all.first(), all.count()));
        AttentionShape shape = spec.attention().shape();
        ContextParallel context = new ContextParallel(tape.context(), rows.tokens());
        return pass(context.attending(Attending.of(
                ropes.byLayer(ropes.angles(table -> table.of(rows)), angles -> Kernels.of(device)
                        .attention(new Attention.Plan(context.heads(shape), dtype, rows.starts(),
                                rows.packed().parents(), rows.packed().shared(),
                                prefix.map(TokenPrefix::count).orElse(0), true,
                                tape.drops() ? spec.dropout().attention() : 0, angles, slots))),
                prefix.map(keys -> keys.pass(tape)), true), shape));
    }

    /** Passes the cached keys and values to attention like a learned prefix. */
    @Override public Pass extend(Tape tape, TokenBatch rows, DecodeCache cache, int slot, int past) {
        KvCache own = LayerStack.cast(KvCache.class, cache);
        return pass(Attending.of(ropes.byLayer(ropes.angles(table -> table.of(rows)),
                angles -> Kernels.of(device)
                        .attention(new Attention.Plan(spec.attention().shape(), dtype, rows.starts(),
                                rows.packed().parents(), rows.packed().shared(), past, true, 0, angles,
                                Optional.of(new Attention.Slots(own, slot, 1))))),
                Optional.of(new TokenPrefix.Pass() {
                    @Override
                    public KeysValues keys(int layer) { return own.seen(layer, slot, past); }

                    @Override
                    public void addGradient(int layer, KeysValues owed) {
                        throw new IllegalStateException(
                                "the gradient of a step with a cache: expected whole sequences");
                    }
                }), true));
    }

    @Override public Step step(DecodeCache cache, Tensor newest) {
        KvCache own = LayerStack.cast(KvCache.class, cache);
        List<Optional<Rotation>> angles = ropes.angles(table -> table.newest(own.newest(), newest));
        return (first, rows) -> {
            IntFunction<DecodeAttention> attention = ropes.byLayer(angles, turn -> Kernels.of(device)
                    .decodeAttention(own, first, rows, turn.map(all -> all.rows(first, rows)), newest));
            return pass((tape, qkv, layer) -> attention.apply(layer).attend(qkv, layer));
        };
    }

    @Override public KvCache cache(int slots, int capacity, int before) {
        return Kernels.of(device).cache(spec.attention().shape(), slots, capacity, before, dtype);
    }

    @Override
    public long cacheBytes(int tokens) { return KvCache.slotBytes(spec.attention().shape(), tokens, dtype); }

    @Override public void reserve(int tokens) { ropes.reserve(tokens); }

    @Override public boolean sharesPrefixes() {
        return spec.attention().ropes().stream().flatMap(Optional::stream)
                .noneMatch(angles -> angles.dependsOnLength(Integer.MAX_VALUE));
    }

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

    @Override public void close() { ropes.close(); }
}
