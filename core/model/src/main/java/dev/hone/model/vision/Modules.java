package dev.hone.model.vision;

import module java.base;
import dev.hone.model.ModelSpec;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.autograd.Parameter;

/** Creates the modules of a tower or of its projectors, and lists them. */
public final class Modules {
    private static final Start START = Start.normal(0.02);

    private final ParameterSource source;
    private final Buffers buffers;
    private final List<Linear> linears = new ArrayList<>();
    private final List<NormLayer> norms = new ArrayList<>();
    private final List<Parameter> parameters = new ArrayList<>();

    /** Reads stored numbers that never train. */
    @FunctionalInterface
    public interface Buffers {
        float[] read(String name, long count);
    }

    Modules(ParameterSource source, Buffers buffers) {
        this.source = source;
        this.buffers = buffers;
    }

    float[] buffer(String name, long count) { return buffers.read(name, count); }

    /** @param outputs of each name; the matrices are one product */
    Linear linear(List<String> names, long inputs, boolean bias, long... outputs) {
        Linear linear = Linear.make(source::make,
                new Linear.Shape(names, LongStream.of(outputs).boxed().toList(), inputs, bias, false), START);
        linears.add(linear);
        linear.parameters().forEach(parameters::add);
        return linear;
    }

    NormLayer norm(String name, long width, ModelSpec.Norm kind) {
        NormLayer norm = NormLayer.make(source, name, width, kind);
        norms.add(norm);
        norm.parameters().forEach(parameters::add);
        return norm;
    }

    /** A parameter that adapters cannot change. */
    Parameter parameter(String name, long... shape) {
        parameters.add(source.make(name, START, shape));
        return parameters.getLast();
    }

    public ModuleTree.Body body() { return new ModuleTree.Body(linears, List.of(), norms, List.of()); }

    public List<Parameter> parameters() { return parameters; }
}
