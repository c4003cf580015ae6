package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.layer.RopeTable;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.DecodeAttention;
import dev.hone.tensor.kernel.DecodeCache.Extension;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.KeysValues;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.tensor.kernel.Rotation;

/** Attention of the layers that have heads of one shape and share a cache. Layers are counted among these. */
final class AttentionLayers implements AutoCloseable {
    private final AttentionShape shape;
    /** The index of each layer in the model. */
    private final List<Integer> members;
    private final List<LayerSpec.SelfAttention> specs;
    private final RopeTables ropes;
    private final double dropout;
    private final DType dtype;
    private final Device device;

    AttentionLayers(AttentionShape heads, List<Integer> members, ModelSpec spec, DType dtype, Device device) {
        this.shape = new AttentionShape(heads.heads(), heads.keyHeads(), heads.size(),
                members.stream().map(spec.attention().windows()::get).toList(), heads.interleaved(), heads.scores());
        this.members = members;
        this.specs = members.stream().map(spec.layers()::get)
                .map(layer -> (LayerSpec.SelfAttention) layer.mixer().orElseThrow()).toList();
        this.ropes = new RopeTables(members.stream().map(spec.attention().ropes()::get).toList(), dtype, device);
        this.dropout = spec.dropout().attention();
        this.dtype = dtype;
        this.device = device;
    }

    AttentionShape shape() { return shape; }

    RopeTable rope(int layer) { return ropes.table(layer); }

    /** Attention within packed sequences, after the learned keys of a prefix. */
    Attending packed(Tape tape, TokenBatch rows, Optional<Attention.Slots> slots,
            Optional<TokenPrefix.PerLayer> prefix) {
        ContextParallel context = new ContextParallel(tape.context(), rows.tokens());
        int learned = prefix.map(TokenPrefix::count).orElse(0);
        IntFunction<Attention> attention = attention(context.heads(shape), rows, learned, tape.drops() ? dropout : 0,
                slots);
        return context.attending(
                Attending.of(attention, prefix.map(keys -> new Learned(keys.pass(tape), members)), true), shape);
    }

    /** Attention of more tokens of one sequence. Many tokens read the cached keys and values like a learned prefix. */
    Attending extend(TokenBatch rows, KvCache cache, int slot, int past) {
        Optional<Attending> steps = rows.images().ahead().length > 0
                ? Optional.empty()
                : steps(cache, List.of(new Extension(List.of(slot), rows.tokens())), table -> table.of(rows));
        return steps.orElseGet(() -> Attending.of(
                attention(shape, rows, past, 0, Optional.of(new Attention.Slots(cache, slot, 1))),
                Optional.of(new Cached(cache, slot, past)), true));
    }

    /** As {@link Kernels#extensionAttention}. */
    Optional<Attending> steps(KvCache cache, List<Extension> extensions, Function<RopeTable, Rotation> angles) {
        IntFunction<Optional<DecodeAttention>> steps = ropes.byLayer(ropes.angles(angles),
                turn -> Kernels.of(device).extensionAttention(cache, extensions, turn));
        return steps.apply(0).map(_ -> (tape, qkv, layer) -> steps.apply(layer).orElseThrow().attend(qkv, layer));
    }

    /** A prefix, which counts the layers of the whole model. */
    private record Learned(TokenPrefix.Pass prefix, List<Integer> members) implements TokenPrefix.Pass {
        @Override public KeysValues keys(int layer) { return prefix.keys(members.get(layer)); }

        @Override
        public void addGradient(int layer, KeysValues owed) { prefix.addGradient(members.get(layer), owed); }
    }

    private record Cached(KvCache cache, int slot, int past) implements TokenPrefix.Pass {
        @Override public KeysValues keys(int layer) { return cache.seen(layer, slot, past); }

        @Override public void addGradient(int layer, KeysValues owed) {
            throw new IllegalStateException("the gradient of a step with a cache: expected whole sequences");
        }
    }

    private IntFunction<Attention> attention(AttentionShape heads, TokenBatch rows, int learned, double drops,
            Optional<Attention.Slots> slots) {
        Function<int[], IntFunction<Attention>> planned = ahead -> ropes.byLayer(ropes.angles(table -> table.of(rows)),
                angles -> Kernels.of(device).attention(new Attention.Plan(heads, dtype, rows.starts(),
                        rows.packed().parents(), rows.packed().shared(), learned, true, drops, angles, slots,
                        ahead)));
        IntFunction<Attention> usual = planned.apply(rows.images().ahead());
        if (rows.images().ahead().length == 0 || specs.stream().noneMatch(LayerSpec.SelfAttention::causal)) {
            return usual;
        }
        IntFunction<Attention> causal = planned.apply(new int[0]);
        return layer -> (specs.get(layer).causal() ? causal : usual).apply(layer);
    }

    /** Creates attention from one new token of some rows of a cache's batch. */
    @FunctionalInterface
    interface Step {
        Attending of(int first, int rows);
    }

    /** As {@link LayerStack#step}. */
    Step step(KvCache cache, Tensor newest, Tensor rotary) {
        List<Optional<Rotation>> angles = ropes.angles(table -> table.newest(cache.newest(), rotary));
        return (first, rows) -> decode(cache, first, rows, angles, newest);
    }

    private Attending decode(KvCache cache, int first, int rows, List<Optional<Rotation>> angles, Tensor newest) {
        IntFunction<DecodeAttention> attention = ropes.byLayer(angles, turn -> Kernels.of(device)
                .decodeAttention(cache, first, rows, turn.map(all -> all.rows(first, rows)), newest));
        return (tape, qkv, layer) -> attention.apply(layer).attend(qkv, layer);
    }

    KvCache cache(int slots, int capacity, int before) {
        return Kernels.of(device).cache(shape, slots, capacity, before, dtype);
    }

    long cacheBytes(int tokens) { return KvCache.slotBytes(shape, tokens, dtype); }

    /** The number of cached values for each token. */
    long cachedPerToken() { return 2L * shape.windows().size() * shape.keyHeads() * shape.size(); }

    /** As {@link LayerStack#reserve}. */
    void reserve(int tokens) { ropes.reserve(tokens); }

    @Override public void close() { ropes.close(); }
}
