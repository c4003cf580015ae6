package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.ModelSpec.Architecture.Recurrent;
import dev.hone.model.ModelSpec.Memory;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.recurrent.ChannelMix;
import dev.hone.model.recurrent.Past;
import dev.hone.model.recurrent.StateCache;
import dev.hone.model.recurrent.TimeMix;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.recurrent.AverageRecurrence;
import dev.hone.tensor.recurrent.MatrixRecurrence;
import dev.hone.tensor.recurrent.Recurrence;

/**
 * Layers that read earlier tokens through a state of constant size (RWKV).
 *
 * <p>In RWKV 7, later layers also read the values of the first layer. These values are appended to the hidden states,
 * so rows between layers have the shape [T, 2·D].
 */
final class RecurrentStack implements LayerStack {
    private final ModelSpec spec;
    private final List<RecurrentLayer> layers;
    private final DType dtype;
    private final Device device;
    private final long[] state;
    /** The states before every sequence, if an adapter has learned them. */
    private List<Parameter> initial = List.of();

    RecurrentStack(ModelSpec spec, Recurrent recurrent, TensorNames names, ParameterSource source, DType dtype,
            Device device) {
        this.spec = spec;
        this.dtype = dtype;
        this.device = device;
        this.layers = IntStream.range(0, spec.size().layers())
                .mapToObj(
                        layer -> RecurrentLayer.make(new TimeMix.Making(source, spec, names.layer(), layer), recurrent))
                .toList();
        this.state = state(spec, recurrent);
    }

    private static long[] state(ModelSpec spec, Recurrent recurrent) {
        Recurrence recurrence = recurrent.memory() == Memory.AVERAGES
                ? new AverageRecurrence()
                : new MatrixRecurrence(spec.attention().headSize(), recurrent.memory() == Memory.DELTA_MATRICES);
        return recurrence.state(spec.size().hidden());
    }

    /** The number of state values that a sequence has in all layers. */
    static long stateCount(ModelSpec spec, Recurrent recurrent) {
        return spec.size().layers()
                * (LongStream.of(state(spec, recurrent)).reduce(1, (a, b) -> a * b) + 2L * spec.size().hidden());
    }

    private record RecurrentLayer(NormLayer timeNorm, TimeMix timeMix, NormLayer channelNorm,
            ChannelMix channelMix) implements Layer {
        static RecurrentLayer make(TimeMix.Making making, Recurrent recurrent) {
            return new RecurrentLayer(norm(making, making.names().attention()), TimeMix.make(making, recurrent),
                    norm(making, making.names().feedForward()), ChannelMix.make(making, recurrent.memory()));
        }

        private static NormLayer norm(TimeMix.Making making, TensorNames.Norms names) {
            return NormLayer.make(making.source(),
                    making.names().prefix().formatted(making.index()) + names.before().orElseThrow(),
                    making.spec().size().hidden(), making.spec().norm());
        }

        TimeMix.Mixed forward(Tape tape, Tensor x, Optional<Tensor> first, Past past, ForwardOptions options) {
            TimeMix.Mixed mixed = timeMix.apply(tape, timeNorm.apply(tape, x), past, first);
            Tensor middle = tape.add(x, mixed.rows());
            tape.free(mixed.rows());
            Tape.Piece inner = (on, rows) -> channelMix.apply(on, channelNorm.apply(on, rows), past);
            Tensor change = options.recomputedInner() ? tape.checkpoint(middle, inner) : inner.run(tape, middle);
            Tensor sum = tape.add(middle, change);
            tape.free(change);
            return new TimeMix.Mixed(sum, mixed.values());
        }

        @Override public Stream<Linear> linears() { return Stream.concat(timeMix.linears(), channelMix.linears()); }

        @Override public Stream<NormLayer> norms() { return Stream.of(timeNorm, channelNorm); }

        private Stream<Parameter> others() {
            return Stream.concat(timeMix.parameters(), channelMix.parameters().stream());
        }

        @Override public Stream<Parameter> parameters() {
            return Stream.of(norms().flatMap(NormLayer::parameters), others(), linears().flatMap(Linear::parameters))
                    .flatMap(stream -> stream);
        }

        @Override public Stream<Parameter> current() { return Stream.concat(Layer.super.current(), others()); }
    }

    @Override public List<? extends Layer> layers() { return layers; }

    private Pass pass(Past past) {
        return (tape, x, index, options) -> {
            int width = spec.size().hidden();
            boolean wide = x.size(1) > width;
            TimeMix.Mixed made = layers.get(index).forward(tape, wide ? part(tape, x, 0) : x,
                    wide ? Optional.of(part(tape, x, width)) : Optional.empty(), past, options);
            return made.values().filter(any -> index + 1 < layers.size())
                    .map(values -> Ops.recomputed(tape, List.of(made.rows(), values), List.of(),
                            both -> Tensors.cat(both, 1)))
                    .orElse(made.rows());
        };
    }

    private Tensor part(Tape tape, Tensor wide, int first) {
        return Ops.recomputed(tape, List.of(wide), List.of(),
                given -> given.getFirst().narrow(1, first, spec.size().hidden()).contiguous());
    }

    @Override public Pass packed(Tape tape, TokenBatch rows, Optional<Filled> filled) {
        return pass(Past.Packed.of(rows.packed(), dtype, device,
                filled.map(all -> new Past.Slots(LayerStack.cast(StateCache.class, all.cache()), all.first(),
                        all.count())),
                initial));
    }

    @Override public Pass extend(Tape tape, TokenBatch rows, DecodeCache cache, int slot, int past) {
        return pass(new Past.Longer(LayerStack.cast(StateCache.class, cache), slot));
    }

    @Override public Step step(DecodeCache cache, Tensor positions) {
        StateCache own = LayerStack.cast(StateCache.class, cache);
        return (first, rows) -> pass(new Past.Newest(own, first, rows));
    }

    @Override public DecodeCache cache(int slots, int capacity, int before) {
        return new StateCache(layers.size(), slots, capacity, before, state, spec.size().hidden(), dtype, device);
    }

    @Override public long cacheBytes(int tokens) {
        return StateCache.slotBytes(layers.size(), state, spec.size().hidden(), dtype);
    }

    @Override public long cachedPerToken() { return 0; }

    @Override public boolean sharesPrefixes() { return true; }

    @Override public void virtual(Optional<TokenPrefix> tokens) {
        if (tokens.filter(TokenPrefix.PerLayer.class::isInstance).isPresent()) {
            throw new ModelException(
                    "prefix tuning learns attention keys and values, which a recurrent model does not"
                            + " have: expected state_tuning, prompt_tuning or lora");
        }
        initial = tokens.orElse(null) instanceof TokenPrefix.States learned ? learned.states() : List.of();
    }

    @Override public Stream<Parameter> current(int index) {
        return Stream.concat(layers.get(index).current(), initial.stream().skip(index).limit(1));
    }
}
