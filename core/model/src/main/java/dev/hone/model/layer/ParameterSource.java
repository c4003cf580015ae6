package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;

/** Creates the parameters of a model, from a checkpoint or with random values. */
@FunctionalInterface
public interface ParameterSource {
    /** Creates one parameter from its parts, joined along the first axis. */
    Parameter make(List<Part> parts, Start start);

    /** Creates a parameter that is one tensor in a checkpoint. */
    default Parameter make(String name, Start start, long... shape) {
        return make(List.of(new Part(name, shape)), start);
    }

    /**
     * Creates the matrix of a projection. A quantising source returns a quantised matrix.
     *
     * @param inOut whether the matrix is stored as [I, O]
     */
    default WeightStorage weight(List<Part> parts, Start start, boolean inOut) {
        return new WeightStorage.Dense(make(parts, start));
    }

    /** The name and shape of a part in a checkpoint. */
    record Part(String name, long... shape) {}

    /** Sets the initial values of a new parameter. */
    @FunctionalInterface
    interface Start {
        void fill(Tensor values, RandomKey random);

        static Start normal(double deviation) {
            return (values, random) -> values
                    .copyFrom(random.normal(deviation, DType.FLOAT32, Device.CPU, values.shape()));
        }

        /** Draws values between -bound and bound. */
        static Start uniform(double bound) {
            return (values, random) -> values
                    .copyFrom(random.uniform(-bound, bound, DType.FLOAT32, Device.CPU, values.shape()));
        }

        /** Computes each value from its index among all values. */
        static Start each(IntToDoubleFunction value) {
            return (values, random) -> values.copyFrom(Tensors
                    .of(IntStream.range(0, Math.toIntExact(values.count())).mapToDouble(value).toArray())
                    .view(values.shape()));
        }

        static Start constant(double value) { return (values, random) -> values.fill(value); }
    }

    static Parameter assemble(List<Part> parts, Tensor value) {
        long[] start = {0};
        return new Parameter(parts.stream().map(part -> {
            Parameter.Slice slice = new Parameter.Slice(part.name(), start[0], part.shape()[0]);
            start[0] += part.shape()[0];
            return slice;
        }).toList(), value);
    }

    /** The shape of the joined parts. */
    static long[] joined(List<Part> parts) {
        long[] shape = parts.getFirst().shape().clone();
        shape[0] = parts.stream().mapToLong(part -> part.shape()[0]).sum();
        return shape;
    }

    /**
     * Creates random weights. The values of a part depend only on the seed and the part's name, so models with common
     * parts get equal values for them.
     */
    static ParameterSource random(long seed, DType dtype, Device device) {
        return (parts, start) -> {
            try (Scope scope = Scope.open()) {
                Parameter parameter = assemble(parts, Tensors.empty(dtype, device, joined(parts)));
                parameter.slices().forEach(
                        slice -> start.fill(parameter.view(slice), RandomKey.of(seed, slice.name().hashCode())));
                return parameter;
            }
        };
    }
}
