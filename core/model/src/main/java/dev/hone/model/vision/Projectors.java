package dev.hone.model.vision;

import module java.base;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.RowOps;
import dev.hone.model.vision.VisionSpec.Projector;
import dev.hone.model.vision.VisionSpec.Step;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/** Maps the outputs of a {@link Tower} to rows of the text model's width. */
public final class Projectors {
    private final Modules modules;
    /** The number of patches in a token. */
    private final int members;
    private final long[] inputs;
    private final List<List<Tape.Piece>> projectors = new ArrayList<>();

    public Projectors(VisionSpec spec, ParameterSource source, Modules.Buffers buffers) {
        this.modules = new Modules(source, buffers);
        this.members = spec.patches().block() * spec.patches().block();
        this.inputs = spec.projectors().stream()
                .mapToLong(projector -> (long) projector.outputs() * spec.layers().size().width()).toArray();
        for (Projector projector : spec.projectors()) {
            List<Tape.Piece> pieces = new ArrayList<>();
            long width = inputs[projectors.size()];
            for (Step step : projector.steps()) {
                pieces.add(piece(step, width));
                width = switch (step) {
                    case Step.Concatenate() -> width * members;
                    case Step.Project project -> project.outputs();
                    case Step.Multiply multiply -> multiply.outputs();
                    default -> width;
                };
            }
            projectors.add(pieces);
        }
    }

    /** @param width of the step's input */
    private Tape.Piece piece(Step step, long width) {
        return switch (step) {
            case Step.Normalise each -> modules.norm(each.name(), width, each.norm())::apply;
            case Step.Concatenate() -> (tape, x) -> RowOps.rows(tape, x, width * members);
            case Step.Average() -> (tape, x) -> Ops.recomputed(tape, List.of(x), List.of(),
                    given -> given.getFirst().reshape(-1, members, width).mean(1, false));
            case Step.Project each -> modules.linear(List.of(each.name()), width, each.bias(), each.outputs())::apply;
            case Step.Multiply each -> {
                Parameter matrix = modules.parameter(each.name(), width, each.outputs());
                yield (tape, x) -> Ops.linearInOut(tape, x, matrix, Optional.empty());
            }
            case Step.Activate each -> each.function()::apply;
            case Step.Rms(double epsilon) -> plain(x -> RowOps.rms(x, epsilon));
            case Step.Standardise each -> standardise(each, width);
        };
    }

    private Tape.Piece standardise(Step.Standardise step, long width) {
        if (step.buffers().isEmpty()) { return plain(x -> x.mul(step.factor())); }
        float[] bias = modules.buffer(step.buffers().getFirst(), width);
        float[] scale = modules.buffer(step.buffers().getLast(), width);
        return plain(
                x -> x.mul(step.factor()).sub(Tensors.of(bias).to(x.device())).mul(Tensors.of(scale).to(x.device())));
    }

    /** A step without parameters, computed in float32 or wider. */
    private static Tape.Piece plain(UnaryOperator<Tensor> step) {
        return (tape, x) -> Ops.composed(tape, List.of(x),
                inputs -> step.apply(inputs.getFirst().to(x.dtype().wide())).to(x.dtype()));
    }

    public Modules modules() { return modules; }

    /** [P, outputs · W] → [tokens, projectors · D]. */
    public Tensor project(Tape tape, Tensor encoded) {
        List<Tensor> rows = new ArrayList<>(RowOps.split(tape, encoded, inputs));
        for (int i = 0; i < rows.size(); i++) {
            for (Tape.Piece piece : projectors.get(i)) { rows.set(i, piece.run(tape, rows.get(i))); }
        }
        return RowOps.join(tape, rows);
    }
}
