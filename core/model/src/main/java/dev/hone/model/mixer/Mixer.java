package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.TensorNames;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.TensorParallel;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.recurrent.Chunks;

/** The half of a layer that reads earlier tokens. It gives its cache, its cost, and whether it can be replayed. */
public interface Mixer {
    /** Creates the modules of one layer. */
    record Making(ParameterSource source, ModelSpec spec, TensorNames names, int index) {
        public String prefix() { return names.layer().prefix().formatted(index); }

        /** The initial values of most projections. */
        public Start start() { return Start.normal(spec.initialDeviation()); }

        /** The initial values of projections into the residual stream. They are smaller in models like GPT-2. */
        public Start back() {
            return spec.norm().rms() || !spec.norm().first()
                    ? start()
                    : Start.normal(spec.initialDeviation() / Math.sqrt(2.0 * spec.size().layers()));
        }

        public Mixer mixer(LayerSpec.Mixer kind) {
            String prefix = prefix() + names.layer().stateMixer();
            return switch (kind) {
                case LayerSpec.SelfAttention attention -> AttentionMixer.make(this, attention);
                case LayerSpec.DeltaRule rule -> DeltaRuleMixer.make(source, prefix, spec, rule);
                case LayerSpec.Mamba mamba -> MambaMixer.make(source, prefix, spec, mamba);
                case LayerSpec.GatedConvolution gated -> ConvolutionMixer.make(source, prefix, spec, gated);
                case ModelSpec.Architecture.Recurrent recurrent -> TimeMix.make(this, recurrent);
            };
        }

        /** Creates a projection that preserves the length of its input, for layers in which no module restores it. */
        Linear linear(String name, long outputs, long inputs) {
            return Linear.make(source, Linear.Shape.of(prefix() + name, outputs, inputs, false),
                    Start.normal(1 / Math.sqrt(inputs)));
        }

        /** @param module the name of one of the projections in this half of the layer */
        MixParameters vectors(String module) {
            int layers = spec.size().layers();
            return new MixParameters(source, prefix() + module.substring(0, module.lastIndexOf('.') + 1),
                    layers == 1 ? 0 : index / (layers - 1.0), spec.size().hidden());
        }
    }

    /** What a pass gives to the mixer of one layer. A pass of plain attention needs only {@link #attend}. */
    @FunctionalInterface
    interface Context {
        /** From queries, keys and values before their rotation, [T, (H + 2·Hkv)·K], to [T, H·K]. */
        Tensor attend(Tensor qkv);

        /** As {@link #attend}, over the tokens that the mixer's indexer selects from the normalised rows. */
        default Tensor attendSelected(Tensor qkv, Tensor x) {
            throw new IllegalStateException("this pass has no indexer");
        }

        default History history() { throw new IllegalStateException("this pass has no states"); }

        /** [T] int64. */
        default Tensor positions() { throw new IllegalStateException("this pass has no positions"); }

        /** What the mixer's {@linkplain Mixer#source source} has {@linkplain #share shared}; empty without a source. */
        default List<Tensor> shared() { return List.of(); }

        /** Offers rows to later layers. */
        default void share(List<Tensor> rows) {}
    }

    /**
     * The memory of a mixer, in values.
     *
     * @param saved for each token until backward
     * @param working for each token during backward, in addition
     * @param state for each cached sequence, whatever its length
     */
    record Cost(long saved, long working, long state) {
        public static final Cost NONE = new Cost(0, 0, 0);

        /**
         * Backward computes the recurrence again. Its values and the states are in float32 and count twice; a cache has
         * two copies of each state. The larger chunks of a GPU keep fewer states than those counted here.
         */
        static Cost ofRecurrence(long keyHeads, long heads, long keySize, long valueSize, int taps) {
            long values = heads * valueSize;
            long channels = 2 * keyHeads * keySize + values;
            long chunked = 3 * channels + heads * (5 * keySize + 8 * valueSize + 8L * Chunks.CPU_ROWS)
                    + 3 * values * keySize / Chunks.CPU_ROWS;
            return new Cost(4 * channels + 6 * values, 2 * chunked, 4 * (values * keySize + channels * (taps - 1)));
        }
    }

    /**
     * An earlier layer whose rows a mixer reads.
     *
     * @param widths of the tensors that it shares
     */
    record Source(int layer, List<Long> widths) {}

    /** From normalised rows [T, D] to the input of {@link #out}. */
    Tensor mix(Tape tape, Tensor x, Context context);

    /** The projection into the residual stream. */
    Linear out();

    /** The heads whose keys and values a cache keeps for each token, without windows. */
    default Optional<AttentionShape> heads() { return Optional.empty(); }

    /** What a cache keeps for each sequence. */
    default Stream<State> states() { return Stream.empty(); }

    default Optional<Source> source() { return Optional.empty(); }

    /** Selects the tokens to attend to. A cache keeps its key of each token. */
    default Optional<Indexer> indexer() { return Optional.empty(); }

    Cost cost();

    /** Whether a decode step needs nothing from the host, so that a CUDA graph can replay it. */
    default boolean replays() { return false; }

    /** This rank's part. {@link LayerSpec.Mixer#parts} must allow the number of ranks. */
    default Mixer part(TensorParallel split) { return this; }

    /** All projections. {@link #out} comes last. */
    Stream<Linear> linears();

    default Stream<NormLayer> norms() { return Stream.empty(); }

    /** The parameters other than projections and norms. */
    Stream<Parameter> others();
}
