package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.layer.RowOps;
import dev.hone.model.layer.TensorParallel;
import dev.hone.model.mixer.History;
import dev.hone.model.mixer.Mixer;
import dev.hone.model.mixer.PackedHistory;
import dev.hone.model.mixer.State;
import dev.hone.model.mixer.StateCache;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.DecodeCache.Extension;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.KvCache;

/**
 * The layers of a decoder-only model. The cache has one part for each shape of attention heads, one for each
 * indexer, and one for all states.
 *
 * <p>Values that later layers read are appended to the hidden states, so that a recomputed layer still has one input:
 * first the {@link LayerInputs} of the remaining layers, then the rows that mixers {@linkplain Mixer#source share}.
 */
final class DecoderStack implements LayerStack {
    /** bfloat16 products make a kernel for each shape, so a larger number of selected rows is a multiple of this. */
    private static final int ROUNDING = 16;

    private final ModelSpec spec;
    private final List<ResidualLayer> layers;
    private final List<AttentionLayers> groups = new ArrayList<>();
    /** By layer. */
    private final SortedMap<Integer, SparseAttention> sparse = new TreeMap<>();
    private final List<State> states;
    /** The group of each attention layer. */
    private final int[] groupOf;
    /** The index of each attention layer in its group. A layer that shares keys has the index of their source. */
    private final int[] cachedAt;
    /** The shared rows that enter each layer, and an empty list for the end. */
    private final List<List<Mixer.Source>> carried = new ArrayList<>();
    private final DType dtype;
    private final Device device;
    private Optional<TokenPrefix.PerLayer> prefix = Optional.empty();
    private List<Parameter> initialStates = List.of();

    DecoderStack(ModelSpec spec, List<ResidualLayer> layers, DType dtype, Device device) {
        this.spec = spec;
        this.layers = layers;
        this.dtype = dtype;
        this.device = device;
        this.states = layers.stream().flatMap(ResidualLayer::states).toList();
        this.groupOf = new int[layers.size()];
        this.cachedAt = new int[layers.size()];
        Map<AttentionShape, List<Integer>> byShape = new LinkedHashMap<>();
        for (ResidualLayer layer : layers) {
            int index = layer.index();
            carried.add(IntStream.range(index, layers.size()).mapToObj(this::source).flatMap(Optional::stream)
                    .filter(source -> source.layer() < index).distinct().toList());
            Optional<AttentionShape> heads = layer.mixer().flatMap(Mixer::heads);
            if (heads.isEmpty()) { continue; }
            List<Integer> members = byShape.computeIfAbsent(heads.get(), any -> new ArrayList<>());
            if (source(index).isEmpty()) { members.add(index); }
            groupOf[index] = List.copyOf(byShape.keySet()).indexOf(heads.get());
            cachedAt[index] = members.indexOf(source(index).map(Mixer.Source::layer).orElse(index));
        }
        carried.add(List.of());
        byShape.forEach((heads, members) -> groups.add(new AttentionLayers(heads, members, spec, dtype, device)));
        for (ResidualLayer layer : layers) {
            layer.mixer().flatMap(Mixer::indexer).ifPresent(indexer -> {
                AttentionLayers group = groups.get(groupOf[layer.index()]);
                sparse.put(layer.index(),
                        new SparseAttention(indexer, group.shape(), group.rope(cachedAt[layer.index()])));
            });
        }
    }

    private Optional<Mixer.Source> source(int layer) { return layers.get(layer).mixer().flatMap(Mixer::source); }

    /** Whether a layer gets nothing from earlier ones but a single row of hidden states for each token. */
    boolean passesOnlyHiddenStates() {
        return spec.layerInputs().isEmpty() && spec.streams().isEmpty() && carried.stream().allMatch(List::isEmpty);
    }

    /** Whether sequences that share their beginning can fill the slots of a cache. */
    boolean cachesBranches() { return sharesPrefixes() && states.isEmpty() && sparse.isEmpty(); }

    @Override public List<ResidualLayer> layers() { return layers; }

    @Override public DecoderStack part(TensorParallel split) {
        return new DecoderStack(spec, layers.stream().map(layer -> layer.part(split)).toList(), dtype, device);
    }

    /** The rows of a pass. Only indexers ask for their sequences. */
    private record Rows(Tensor ids, Tensor positions, Supplier<List<SparseAttention.Span>> spans,
            Optional<DecodeCache> cache) {}

    /** What all layers of a pass read: the attention of each group, the history of the states, and the rows. */
    private record Inputs(List<Attending> attending, Optional<History> history, Rows rows) {}

    private Pass pass(IntFunction<Attending> attending, Supplier<History> history, Rows rows) {
        Inputs inputs = new Inputs(IntStream.range(0, groups.size()).mapToObj(attending).toList(),
                states.isEmpty() ? Optional.empty() : Optional.of(history.get()), rows);
        return (tape, x, index, options) -> new LayerCall(tape, inputs, index).run(x, options);
    }

    /** One computation of one layer. */
    private final class LayerCall implements ResidualLayer.Context {
        private final Tape tape;
        private final Inputs inputs;
        private final int index;
        /** By the layer that computed them. */
        private final Map<Integer, List<Tensor>> shared = new HashMap<>();
        private Optional<Tensor> input = Optional.empty();
        /** int64; empty for all rows. */
        private Optional<Tensor> needed = Optional.empty();

        LayerCall(Tape tape, Inputs inputs, int index) {
            this.tape = tape;
            this.inputs = inputs;
            this.index = index;
        }

        Tensor run(Tensor x, ForwardOptions options) {
            ResidualLayer layer = layers.get(index);
            List<Tensor> leaving = new ArrayList<>();
            Tensor hidden = layer.enter(tape, unpack(x, leaving), inputs.rows.ids, this);
            if (index + 1 == layers.size() && options.read().length > 0 && !layer.needsAllRows(options)) {
                needed = select(options.read(), x.size(0));
            }
            Tensor rows = layer.forward(tape, hidden, this, options);
            if (needed.isPresent()) {
                try (Tensor zeros = Tensors.zerosLike(hidden)) {
                    return Ops.replaceRows(tape, zeros, needed.get(), rows);
                }
            }
            leaving.addFirst(rows);
            for (Mixer.Source source : carried.get(index + 1)) {
                leaving.addAll(Objects.requireNonNull(shared.get(source.layer())));
            }
            return leaving.size() == 1 ? rows : RowOps.join(tape, leaving);
        }

        /** Returns the hidden states, and adds the inputs of later layers to {@code leaving}. */
        private Tensor unpack(Tensor x, List<Tensor> leaving) {
            if (spec.layerInputs().isEmpty() && carried.get(index).isEmpty()) { return x; }
            long size = spec.layerInputs().map(ModelSpec.LayerInputs::size).orElse(0);
            long later = size * (layers.size() - 1 - index);
            List<Long> widths = new ArrayList<>(List.of((long) spec.size().hidden(), size, later));
            carried.get(index).forEach(source -> widths.addAll(source.widths()));
            Iterator<Tensor> parts = RowOps
                    .split(tape, x, widths.stream().mapToLong(width -> width).filter(width -> width > 0).toArray())
                    .iterator();
            Tensor hidden = parts.next();
            if (size > 0) { input = Optional.of(parts.next()); }
            if (later > 0) { leaving.add(parts.next()); }
            for (Mixer.Source source : carried.get(index)) {
                shared.put(source.layer(), source.widths().stream().map(width -> parts.next()).toList());
            }
            return hidden;
        }

        @Override public Tensor attend(Tensor qkv) {
            return inputs.attending.get(groupOf[index]).attend(tape, qkv, cachedAt[index]);
        }

        @Override public Tensor attendSelected(Tensor qkv, Tensor x) {
            Optional<SparseAttention.Caches> caches = inputs.rows.cache.map(cache -> new SparseAttention.Caches(
                    keys(cache, groupOf[index]), cachedAt[index],
                    keys(cache, groups.size() + sparse.headMap(index).size())));
            return Objects.requireNonNull(sparse.get(index)).restrict(tape, x, qkv, attend(qkv),
                    inputs.rows.spans.get(), caches);
        }

        @Override public History history() { return inputs.history.orElseThrow(); }

        @Override public Tensor positions() { return inputs.rows.positions; }

        @Override
        public List<Tensor> shared() { return source(index).map(from -> shared.get(from.layer())).orElse(List.of()); }

        @Override public void share(List<Tensor> rows) { shared.put(index, rows); }

        @Override public Tensor input() { return input.orElseThrow(); }

        @Override
        public Tensor needed(Tensor rows) { return needed.isEmpty() ? rows : Ops.rows(tape, rows, needed.get()); }
    }

    /** The distinct rows to compute; empty if they are so many that copying them would cost as much as it saves. */
    private Optional<Tensor> select(int[] read, long tokens) {
        BitSet rows = new BitSet();
        for (int row : read) {
            if (row < 0 || row >= tokens) {
                throw new IllegalArgumentException(
                        "reading row " + row + " of the hidden states: expected 0 to " + (tokens - 1));
            }
            rows.set(row);
        }
        while (dtype == DType.BFLOAT16 && rows.cardinality() > ROUNDING && rows.cardinality() % ROUNDING != 0) {
            rows.set(rows.nextClearBit(0));
        }
        return rows.cardinality() > 0.9 * tokens
                ? Optional.empty()
                : Optional.of(TokenBatch.index(rows.stream().toArray(), device));
    }

    private static <C extends DecodeCache> C cachePart(Class<C> kind, DecodeCache cache, int index) {
        return LayerStack.cast(kind, cache instanceof DecodeCache.Composite parts ? parts.part(index) : cache);
    }

    private static KvCache keys(DecodeCache cache, int group) { return cachePart(KvCache.class, cache, group); }

    private History.Slots slots(DecodeCache cache, int first, int count) {
        return new History.Slots(states, cachePart(StateCache.class, cache, groups.size() + sparse.size()), first,
                count);
    }

    @Override public Pass packed(Tape tape, TokenBatch rows, Optional<Filled> filled) {
        IntFunction<Optional<Attention.Slots>> keys = group -> filled
                .map(all -> new Attention.Slots(keys(all.cache(), group), all.first(), all.count()));
        return pass(group -> groups.get(group).packed(tape, rows, keys.apply(group), prefix),
                () -> new PackedHistory(rows.packed(), states, initialStates,
                        filled.map(all -> slots(all.cache(), all.first(), all.count())), device),
                new Rows(rows.ids(), new ContextParallel(tape.context(), rows.tokens()).local(tape, rows.positions()),
                        () -> SparseAttention.Span.of(rows.packed(), filled), filled.map(Filled::cache)));
    }

    @Override public Pass extend(Tape tape, TokenBatch rows, DecodeCache cache, int slot, int past) {
        return pass(group -> groups.get(group).extend(rows, keys(cache, group), slot, past),
                () -> new History.Extension(slots(cache, slot, 1), rows.tokens(), device),
                new Rows(rows.ids(), rows.positions(),
                        () -> List.of(new SparseAttention.Span(0, rows.tokens(), past, slot)), Optional.of(cache)));
    }

    /**
     * Creates a pass over a few more tokens of several sequences, which the cache already counts. It requires layers that
     * {@linkplain #cachesBranches cache branches}, and a {@linkplain DecodeCache#separate separate} cache.
     *
     * @param positions of the tokens; {@code newest} has them as a tensor
     * @param rotary as in {@link #step}
     */
    Pass extend(DecodeCache cache, List<Extension> extensions, Tensor ids, int[] positions, Tensor newest,
            Tensor rotary) {
        return pass(
                group -> groups.get(group)
                        .steps(keys(cache, group), extensions, table -> table.newest(positions, rotary)).orElseThrow(),
                () -> {
                    throw new IllegalStateException("a recurrent state cannot read extensions");
                },
                new Rows(ids, newest, List::of, Optional.of(cache)));
    }

    @Override public Step step(DecodeCache cache, Tensor ids, Tensor newest, Tensor rotary) {
        List<AttentionLayers.Step> steps = IntStream.range(0, groups.size())
                .mapToObj(group -> groups.get(group).step(keys(cache, group), newest, rotary)).toList();
        return (first, rows) -> pass(group -> steps.get(group).of(first, rows),
                () -> new History.Step(slots(cache, first, rows)),
                new Rows(ids.narrow(0, first, rows), newest.narrow(0, first, rows),
                        () -> SparseAttention.Span.newest(cache, first, rows), Optional.of(cache)));
    }

    /** All parts of a cache grow together, so the graphs of the first one serve the whole step. */
    @Override public Optional<KvCache> replaying(DecodeCache cache) {
        if (groups.isEmpty() || !layers.stream().allMatch(layer -> layer.replays(dtype, device))) {
            return Optional.empty();
        }
        KvCache first = keys(cache, 0);
        boolean anglesOnHost = spec.attention().ropes().stream().flatMap(Optional::stream)
                .anyMatch(rope -> rope.dependsOnLength(first.room()));
        return anglesOnHost ? Optional.empty() : Optional.of(first);
    }

    @Override public DecodeCache cache(int slots, int capacity, int before) {
        List<DecodeCache.Composite.Part> parts = new ArrayList<>();
        for (AttentionLayers group : groups) {
            parts.add(new DecodeCache.Composite.Part(group.cache(slots, capacity, before),
                    2 * group.shape().windows().size()));
        }
        for (SparseAttention layer : sparse.values()) {
            parts.add(new DecodeCache.Composite.Part(
                    KvCache.plain(layer.cached(), slots, capacity, before, dtype, device), 2));
        }
        if (!states.isEmpty()) {
            parts.add(new DecodeCache.Composite.Part(new StateCache(states, slots, capacity, before, dtype, device),
                    states.size()));
        }
        return parts.size() == 1 ? parts.getFirst().cache() : new DecodeCache.Composite(slots, capacity, before, parts);
    }

    @Override public long cacheBytes(int tokens) {
        return groups.stream().mapToLong(group -> group.cacheBytes(tokens)).sum()
                + sparse.values().stream().mapToLong(layer -> KvCache.slotBytes(layer.cached(), tokens, dtype)).sum()
                + states.stream().mapToLong(state -> state.bytes(dtype)).sum();
    }

    @Override public long cachedPerToken() {
        return groups.stream().mapToLong(AttentionLayers::cachedPerToken).sum()
                + sparse.values().stream().mapToLong(layer -> layer.indexer().spec().size()).sum();
    }

    @Override public void reserve(int tokens) { groups.forEach(group -> group.reserve(tokens)); }

    @Override public boolean sharesPrefixes() { return !spec.attention().rotatesByLength(); }

    @Override public String splitLimit() {
        int parts = spec.parts();
        List<LayerSpec> all = spec.layers();
        for (int index = 0; index < all.size(); index++) {
            LayerSpec.Mixer mixer = all.get(index).mixer().orElse(null);
            if (mixer == null || mixer.parts() > parts) { continue; }
            return mixer instanceof LayerSpec.SelfAttention && !sparse.containsKey(index)
                    ? "Each device needs a key head, and layer " + index + " has " + parts + "."
                    : "Layer " + index + " has " + memory(index) + ", which cannot be split.";
        }
        return "No layer has heads to split.";
    }

    /** Names the part of a layer that is not plain attention. */
    private String memory(int layer) { return sparse.containsKey(layer) ? "an indexer" : "a recurrent state"; }

    @Override public void virtual(Optional<TokenPrefix> tokens) {
        TokenPrefix learned = tokens.orElse(null);
        if (learned instanceof TokenPrefix.Embedded
                && (spec.layerInputs().isPresent() || spec.streams().flatMap(ModelSpec.Streams::nGrams).isPresent())) {
            throw new ModelException("the layers of this model read an embedding of each token id, which virtual tokens"
                    + " do not have: expected LoRA (train_mode: lora)");
        }
        for (ResidualLayer layer : layers) {
            if (learned instanceof TokenPrefix.PerLayer
                    && (layer.states().findAny().isPresent() || sparse.containsKey(layer.index()))) {
                boolean tunesStates = spec.architecture() instanceof ModelSpec.Architecture.Recurrent recurrent
                        && recurrent.memory() != ModelSpec.Memory.AVERAGES;
                throw new ModelException("prefix tuning learns attention keys and values, but layer " + layer.index()
                        + " has " + memory(layer.index()) + ": expected " + (tunesStates ? "state_tuning, " : "")
                        + "prompt_tuning or lora");
            }
        }
        prefix = learned instanceof TokenPrefix.PerLayer keys ? Optional.of(keys) : Optional.empty();
        initialStates = learned instanceof TokenPrefix.States initial ? initial.states() : List.of();
    }

    @Override public Stream<Parameter> current(int index) {
        return Stream.of(layers.get(index).current(), prefix.stream().flatMap(keys -> keys.layer(index)),
                initialStates.stream().skip(index).limit(1)).flatMap(stream -> stream);
    }

    @Override public void close() { groups.forEach(AttentionLayers::close); }
}
