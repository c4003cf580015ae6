package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.LayerSpec;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.RowOps;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.recurrent.GatedRecurrence;

/**
 * The gated delta rule of Qwen 3.5 and Qwen3-Next (arXiv 2412.06464).
 *
 * @param in projects to queries, keys, values and the output gate
 * @param rates projects to the rate of writing and the time step of each head
 */
record DeltaRuleMixer(LayerSpec.DeltaRule spec, State matrices, Linear in, Linear rates, Convolution convolution,
        Decay decay,
        NormLayer norm, Linear out) implements Mixer {
    private static final double EPSILON = 1e-6;

    static DeltaRuleMixer make(ParameterSource source, String prefix, ModelSpec model, LayerSpec.DeltaRule spec) {
        long hidden = model.size().hidden();
        long heads = spec.heads();
        long values = heads * spec.valueSize();
        long channels = 2L * spec.keyHeads() * spec.keySize() + values;
        Start start = Start.normal(model.initialDeviation());
        Linear.Shape in = spec.interleaved()
                ? Linear.Shape.of(prefix + "in_proj_qkvz", channels + values, hidden, false)
                : new Linear.Shape(List.of(prefix + "in_proj_qkv", prefix + "in_proj_z"), List.of(channels, values),
                        hidden, false, false);
        Linear.Shape rates = spec.interleaved()
                ? Linear.Shape.of(prefix + "in_proj_ba", 2 * heads, hidden, false)
                : new Linear.Shape(List.of(prefix + "in_proj_b", prefix + "in_proj_a"), List.of(heads, heads), hidden,
                        false, false);
        return new DeltaRuleMixer(spec, new State(State.Kind.CHUNKED, recurrence(spec).state()),
                Linear.make(source, in, start), Linear.make(source, rates, start),
                Convolution.make(source, prefix + "conv1d", channels, spec.taps(), false),
                Decay.make(source, prefix, spec.heads()),
                NormLayer.make(source, prefix + "norm", spec.valueSize(),
                        new ModelSpec.Norm(true, false, model.norm().epsilon(), 0, true)),
                Linear.make(source, Linear.Shape.of(prefix + "out_proj", hidden, values, false), start));
    }

    @Override public Tensor mix(Tape tape, Tensor x, Context context) {
        History history = context.history();
        long keys = (long) spec.keyHeads() * spec.keySize();
        long values = (long) spec.heads() * spec.valueSize();
        Tensor projected = inOrder(tape, in.apply(tape, x), keys, keys, values, values);
        List<Tensor> parts = RowOps.split(tape, projected, channels(), values);
        Tensor mixed = Activation.SILU.apply(tape, convolution.apply(tape, parts.getFirst(), history));
        Tensor read = Ops.recomputed(tape,
                List.of(mixed, inOrder(tape, rates.apply(tape, x), spec.heads(), spec.heads())), decay.parameters(),
                given -> history.recur(recurrence(spec), inputs(given), matrices).reshape(-1, values)
                        .to(given.getFirst().dtype()));
        Tensor normed = RowOps.normalise(tape, norm, read, spec.valueSize());
        return RowOps.multiply(tape, normed, spec.sigmoidGate()
                ? Ops.recomputed(tape, List.of(parts.getLast()), List.of(), given -> given.getFirst().sigmoid())
                : Activation.SILU.apply(tape, parts.getLast()));
    }

    /** Turns columns that are grouped by key head into consecutive blocks of the given widths. */
    private Tensor inOrder(Tape tape, Tensor x, long... widths) {
        if (!spec.interleaved()) { return x; }
        List<Tensor> parts = RowOps.split(tape, RowOps.rows(tape, x, x.size(1) / spec.keyHeads()),
                LongStream.of(widths).map(width -> width / spec.keyHeads()).toArray());
        return RowOps.join(tape,
                IntStream.range(0, widths.length).mapToObj(i -> RowOps.rows(tape, parts.get(i), widths[i])).toList());
    }

    /** @param given the convolved rows, the rates, and the parameters of the decay */
    private GatedRecurrence.Inputs inputs(List<Tensor> given) {
        Tensor mixed = given.get(0).to(given.get(0).dtype().wide());
        long rows = mixed.size(0);
        long keys = (long) spec.keyHeads() * spec.keySize();
        int heads = spec.heads();
        Tensor both = mixed.narrow(1, 0, 2 * keys).view(rows, 2L * spec.keyHeads(), spec.keySize());
        Tensor inverse = both.mul(both).sum(-1, true).add(EPSILON).rsqrt();
        Tensor queries = both.narrow(1, 0, spec.keyHeads())
                .mul(inverse.narrow(1, 0, spec.keyHeads()).div(Math.sqrt(spec.keySize())));
        return new GatedRecurrence.Inputs(queries,
                both.narrow(1, spec.keyHeads(), spec.keyHeads())
                        .mul(inverse.narrow(1, spec.keyHeads(), spec.keyHeads())),
                mixed.narrow(1, 2 * keys, channels() - 2 * keys).view(rows, heads, spec.valueSize()),
                Decay.logDecays(Decay.steps(given.get(1).narrow(1, heads, heads), given.get(3)), given.get(2)),
                given.get(1).narrow(1, 0, heads).to(mixed.dtype()).sigmoid());
    }

    private long channels() { return convolution.channels(); }

    private static GatedRecurrence recurrence(LayerSpec.DeltaRule spec) {
        return new GatedRecurrence(spec.keyHeads(), spec.heads(), spec.keySize(), spec.valueSize(), true);
    }

    @Override public Stream<State> states() { return Stream.of(convolution.window(), matrices); }

    @Override public Cost cost() {
        return Cost.ofRecurrence(spec.keyHeads(), spec.heads(), spec.keySize(), spec.valueSize(), spec.taps());
    }

    @Override public Stream<Linear> linears() { return Stream.of(in, rates, out); }

    @Override public Stream<NormLayer> norms() { return Stream.of(norm); }

    @Override
    public Stream<Parameter> others() { return Stream.concat(convolution.parameters(), decay.parameters().stream()); }
}
