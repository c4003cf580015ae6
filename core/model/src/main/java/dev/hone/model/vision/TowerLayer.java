package dev.hone.model.vision;

import module java.base;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.RowOps;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;

/** One layer of a {@link Tower}: attention and a feed-forward, each added to its input. */
final class TowerLayer {
    private final VisionSpec.Layers spec;
    private final Modules modules;
    private final int index;
    private final String prefix;
    private final NormLayer first;
    private final Tape.Piece qkv;
    private final Tape.Piece output;
    private final NormLayer second;
    private final Tape.Piece in;
    private final Tape.Piece out;
    private final List<NormLayer> headNorms;
    private final List<NormLayer> outputNorms;

    TowerLayer(VisionSpec.Layers spec, Modules modules, int index) {
        VisionSpec.Names names = spec.names();
        VisionSpec.Size size = spec.size();
        this.spec = spec;
        this.modules = modules;
        this.index = index;
        this.prefix = names.prefix().formatted(index);
        this.first = norm(names.norms().getFirst(), size.width());
        this.qkv = projection(names.qkv(), size.width(),
                names.qkv().size() == 1 ? new long[]{3L * size.width()} : size.qkv());
        this.output = projection(List.of(names.output()), size.qkv()[0], size.width());
        this.second = norm(names.norms().getLast(), size.width());
        this.in = projection(names.in(), size.width(), names.in().stream().mapToLong(name -> size.inner()).toArray());
        this.out = projection(List.of(names.out()), size.inner(), size.width());
        this.headNorms = spec.block().headNorms().stream().map(name -> norm(name, size.headSize())).toList();
        this.outputNorms = spec.block().outputNorms().stream().map(name -> norm(name, size.width())).toList();
    }

    private NormLayer norm(String name, long width) { return modules.norm(prefix + name, width, spec.norm()); }

    /** Several matrices side by side. They are one product, unless each has limits for its input. */
    private Tape.Piece projection(List<String> names, long inputs, long... outputs) {
        if (!spec.block().clipped()) {
            return modules.linear(names.stream().map(prefix::concat).toList(), inputs, spec.block().bias(),
                    outputs)::apply;
        }
        List<Tape.Piece> parts = new ArrayList<>();
        for (int i = 0; i < outputs.length; i++) {
            String name = prefix + names.get(i);
            String parent = name.substring(0, name.lastIndexOf('.'));
            Linear linear = modules.linear(List.of(name), inputs, spec.block().bias(), outputs[i]);
            Tape.Piece before = clip(parent + ".input");
            Tape.Piece after = clip(parent + ".output");
            parts.add((tape, x) -> after.run(tape, linear.apply(tape, before.run(tape, x))));
        }
        return (tape, x) -> RowOps.join(tape, parts.stream().map(part -> part.run(tape, x)).toList());
    }

    private Tape.Piece clip(String name) {
        float least = modules.buffer(name + "_min", 1)[0];
        float most = modules.buffer(name + "_max", 1)[0];
        return (tape, x) -> Ops.composed(tape, List.of(x), inputs -> inputs.getFirst().clamp(least, most));
    }

    /** [P, W] → [P, W]. */
    Tensor forward(Tape tape, Tensor x, TowerAttention attention) {
        Tensor heads = Ops.composed(tape, List.of(normalised(tape, qkv.run(tape, first.apply(tape, x)))),
                inputs -> attention.attend(inputs.getFirst(), index));
        Tensor middle = add(tape, x, output.run(tape, heads), 0);
        Tensor inner = in.run(tape, second.apply(tape, middle));
        Tensor activated = spec.names().in().size() > 1
                ? spec.activation().gated(tape, inner)
                : spec.activation().apply(tape, inner);
        return add(tape, middle, out.run(tape, activated), 1);
    }

    private Tensor add(Tape tape, Tensor x, Tensor change, int half) {
        return tape.add(x, outputNorms.isEmpty() ? change : outputNorms.get(half).apply(tape, change));
    }

    private Tensor normalised(Tape tape, Tensor all) {
        if (headNorms.isEmpty()) { return all; }
        int size = spec.size().headSize();
        List<Tensor> parts = RowOps.split(tape, all, spec.size().qkv());
        Tensor values = Ops.composed(tape, List.of(parts.get(2)), inputs -> RowOps
                .rms(inputs.getFirst().reshape(-1, size), spec.norm().epsilon()).to(all.dtype())
                .reshape(all.size(0), -1));
        return RowOps.join(tape, List.of(RowOps.normalise(tape, headNorms.get(0), parts.get(0), size),
                RowOps.normalise(tape, headNorms.get(1), parts.get(1), size), values));
    }
}
