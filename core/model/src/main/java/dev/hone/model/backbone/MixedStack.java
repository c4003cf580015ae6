package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.RowOps;
import dev.hone.model.recurrent.History;
import dev.hone.model.recurrent.StateCache;
import dev.hone.model.recurrent.StateMixer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.tensor.recurrent.GatedRecurrence;

/**
 * Layers of different kinds ({@link LayerSpec}). The cache has one part for each shape of attention heads, then one for
 * the convolutions and one for the recurrent states.
 *
 * <p>Values that later layers read are appended to the hidden states, so that a recomputed layer still has one input:
 * first the {@link LayerInputs} of the remaining layers, then the keys and values that layers share.
 */
final class MixedStack implements LayerStack {
    private final ModelSpec spec;
    private final ModelSpec.Architecture.Mixed mixed;
    private final List<MixedLayer> layers;
    private final List<AttentionLayers> groups = new ArrayList<>();
    /** The group of each attention layer. */
    private final int[] groupOf;
    /** The index of each layer in its part of the cache. A layer that shares keys has the index of their source. */
    private final int[] cachedAt;
    /** The last layer that reads the keys and values of each layer. */
    private final int[] lastReader;
    private final List<StateMixer> stateMixers;
    private final int taps;
    private final DType dtype;
    private final Device device;

    MixedStack(ModelSpec spec, ModelSpec.Architecture.Mixed mixed, TensorNames names, ParameterSource source,
            DType dtype, Device device) {
        int count = mixed.layers().size();
        this.spec = spec;
        this.mixed = mixed;
        this.dtype = dtype;
        this.device = device;
        this.layers = IntStream.range(0, count)
                .mapToObj(index -> MixedLayer.make(index, spec, mixed, names.layer(), source)).toList();
        this.stateMixers = layers.stream().flatMap(layer -> layer.stateMixer().stream()).toList();
        this.taps = mixed.layers().stream().mapToInt(
                layer -> layer.mixer().orElse(null) instanceof LayerSpec.StateMixer own ? own.taps() : 0).max()
                .orElse(0);
        this.groupOf = new int[count];
        this.cachedAt = new int[count];
        this.lastReader = new int[count];
        placeLayers();
    }

    private void placeLayers() {
        Map<List<Integer>, List<Integer>> byShape = new LinkedHashMap<>();
        int states = 0;
        for (int index = 0; index < layers.size(); index++) {
            if (layers.get(index).stateMixer().isPresent()) { cachedAt[index] = states++; }
            if (layers.get(index).attention().isEmpty()) { continue; }
            LayerSpec.SelfAttention own = attention(index);
            List<Integer> shape = List.of(own.keyHeads(), own.headSize());
            List<Integer> members = byShape.computeIfAbsent(shape, any -> new ArrayList<>());
            if (own.source() == index) { members.add(index); }
            groupOf[index] = List.copyOf(byShape.keySet()).indexOf(shape);
            cachedAt[index] = members.indexOf(own.source());
            lastReader[own.source()] = index;
        }
        ModelSpec.Attention all = spec.attention();
        byShape.forEach((shape, members) -> groups.add(new AttentionLayers(
                new AttentionShape(all.heads(), shape.getFirst(), shape.getLast(),
                        members.stream().map(all.windows()::get).toList(), false, all.scores()),
                members.stream().map(all.ropes()::get).toList(), spec.dropout().attention(), dtype, device)));
    }

    private LayerSpec.SelfAttention attention(int layer) { return layers.get(layer).attention().orElseThrow().spec(); }

    @Override public List<MixedLayer> layers() { return layers; }

    /** A pass with the attention of each group, the history of the state mixers, and the positions of its rows. */
    private final class MixedPass implements Pass {
        private final List<Attending> attending;
        private final Optional<History> history;
        private final Tensor positions;

        MixedPass(IntFunction<Attending> attending, Supplier<History> history, Tensor positions) {
            this.attending = IntStream.range(0, groups.size()).mapToObj(attending).toList();
            this.history = stateMixers.isEmpty() ? Optional.empty() : Optional.of(history.get());
            this.positions = positions;
        }

        @Override public Tensor layer(Tape tape, Tensor x, int index, ForwardOptions options) {
            Carried carried = new Carried(tape, x, index);
            Tensor rows = layers.get(index).forward(tape, carried.hidden, own -> mix(tape, own, index, carried),
                    carried.input, options);
            return carried.with(tape, rows, index + 1);
        }

        private Tensor mix(Tape tape, Tensor x, int index, Carried carried) {
            MixedLayer layer = layers.get(index);
            if (layer.stateMixer().isPresent()) {
                return layer.stateMixer().get().apply(tape, x, history.orElseThrow(), cachedAt[index]);
            }
            AttentionMixer.Attended attended = layer.attention().orElseThrow().apply(tape, x,
                    carried.keysValues.getOrDefault(attention(index).source(), List.of()), positions,
                    qkv -> attending.get(groupOf[index]).attend(tape, qkv, cachedAt[index]));
            carried.keysValues.put(index, attended.keysValues());
            return attended.rows();
        }
    }

    /** The columns of the rows that enter a layer. */
    private final class Carried {
        final Tensor hidden;
        final Optional<Tensor> input;
        final Optional<Tensor> laterInputs;
        /** By the layer that computed them. */
        final Map<Integer, List<Tensor>> keysValues = new HashMap<>();

        Carried(Tape tape, Tensor x, int layer) {
            long size = mixed.inputs().map(ModelSpec.LayerInputs::size).orElse(0);
            long later = size * (layers.size() - 1 - layer);
            int[] sources = sources(layer);
            LongStream shared = IntStream.of(sources).mapToObj(MixedStack.this::attention)
                    .mapToLong(own -> (long) own.keyHeads() * own.headSize())
                    .flatMap(each -> LongStream.of(each, each));
            long[] widths = LongStream.concat(LongStream.of(spec.size().hidden(), size, later), shared)
                    .filter(width -> width > 0).toArray();
            Iterator<Tensor> parts = (widths.length == 1 ? List.of(x) : RowOps.split(tape, x, widths)).iterator();
            this.hidden = parts.next();
            this.input = size > 0 ? Optional.of(parts.next()) : Optional.empty();
            this.laterInputs = later > 0 ? Optional.of(parts.next()) : Optional.empty();
            for (int source : sources) { keysValues.put(source, List.of(parts.next(), parts.next())); }
        }

        /** The rows that enter the next layer. */
        Tensor with(Tape tape, Tensor rows, int next) {
            List<Tensor> parts = new ArrayList<>(List.of(rows));
            laterInputs.ifPresent(parts::add);
            for (int source : sources(next)) { parts.addAll(Objects.requireNonNull(keysValues.get(source))); }
            return parts.size() == 1 ? rows : RowOps.join(tape, parts);
        }

        /** The layers below this one whose keys and values are still needed. */
        private int[] sources(int layer) {
            return IntStream.range(0, layer).filter(source -> lastReader[source] >= layer).toArray();
        }
    }

    private static <C extends DecodeCache> C part(Class<C> kind, DecodeCache cache, int index) {
        return LayerStack.cast(kind, LayerStack.cast(DecodeCache.Composite.class, cache).part(index));
    }

    private History.Slots slots(DecodeCache cache, int first, int count) {
        return new History.Slots(part(StateCache.class, cache, groups.size()),
                stateMixers.getFirst().recurrence().map(any -> part(StateCache.class, cache, groups.size() + 1)), first,
                count);
    }

    @Override public Pass packed(Tape tape, TokenBatch rows, Optional<Filled> filled) {
        IntFunction<Optional<Attention.Slots>> keys = group -> filled
                .map(all -> new Attention.Slots(part(KvCache.class, all.cache(), group), all.first(), all.count()));
        return new MixedPass(group -> groups.get(group).packed(tape, rows, keys.apply(group), Optional.empty()),
                () -> History.packed(rows.packed(), taps, device,
                        filled.map(all -> slots(all.cache(), all.first(), all.count()))),
                rows.positions());
    }

    @Override public Pass extend(Tape tape, TokenBatch rows, DecodeCache cache, int slot, int past) {
        return new MixedPass(group -> groups.get(group).extend(rows, part(KvCache.class, cache, group), slot, past),
                () -> History.extending(rows.tokens(), taps, device, slots(cache, slot, 1)), rows.positions());
    }

    @Override public Step step(DecodeCache cache, Tensor newest) { return step(cache, newest, newest); }

    @Override public Step step(DecodeCache cache, Tensor newest, Tensor rotary) {
        List<AttentionLayers.Step> steps = IntStream.range(0, groups.size())
                .mapToObj(group -> groups.get(group).step(part(KvCache.class, cache, group), newest, rotary)).toList();
        return (first, rows) -> new MixedPass(group -> steps.get(group).of(first, rows),
                () -> new History.Step(slots(cache, first, rows)), newest.narrow(0, first, rows));
    }

    /** The shapes of what a state mixer keeps of a sequence: the window of its convolution, and its matrices. */
    private List<long[]> states() {
        return stateMixers.stream().limit(1).flatMap(mixer -> Stream.concat(
                Stream.of(new long[]{taps - 1L, mixer.channels()}),
                mixer.recurrence().stream().map(GatedRecurrence::state))).toList();
    }

    @Override public DecodeCache cache(int slots, int capacity, int before) {
        List<DecodeCache.Composite.Part> parts = new ArrayList<>();
        for (AttentionLayers group : groups) {
            parts.add(new DecodeCache.Composite.Part(group.cache(slots, capacity, before),
                    2 * group.shape().windows().size()));
        }
        for (long[] state : states()) {
            parts.add(new DecodeCache.Composite.Part(
                    new StateCache(stateMixers.size(), slots, capacity, before, state, 0, dtype, device),
                    2 * stateMixers.size()));
        }
        return new DecodeCache.Composite(slots, capacity, before, parts);
    }

    @Override public long cacheBytes(int tokens) {
        return groups.stream().mapToLong(group -> group.cacheBytes(tokens)).sum()
                + states().stream().mapToLong(state -> StateCache.slotBytes(stateMixers.size(), state, 0, dtype)).sum();
    }

    @Override
    public long cachedPerToken() { return groups.stream().mapToLong(AttentionLayers::cachedPerToken).sum(); }

    @Override public void reserve(int tokens) { groups.forEach(group -> group.reserve(tokens)); }

    @Override public boolean sharesPrefixes() { return !spec.attention().rotatesByLength(); }

    @Override public void virtual(Optional<TokenPrefix> tokens) {
        if (tokens.isPresent() && mixed.inputs().isPresent()) {
            throw new ModelException("the layers of this model read an embedding of each token id, which virtual tokens"
                    + " do not have: expected LoRA (train_mode: lora)");
        }
        if (tokens.filter(TokenPrefix.PerLayer.class::isInstance).isPresent()) {
            throw new ModelException("prefix tuning learns keys and values for plain attention in every layer, which"
                    + " this model does not have: expected prompt_tuning or lora");
        }
    }

    @Override public void close() { groups.forEach(AttentionLayers::close); }
}
