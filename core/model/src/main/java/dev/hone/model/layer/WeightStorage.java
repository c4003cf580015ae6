package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;

/** The values of a {@link ModuleWeight}. Dense values can train; quantised values are frozen. */
public sealed interface WeightStorage permits WeightStorage.Dense, QuantisedWeight {
    /** The checkpoint name of each part, and its rows in this weight. */
    List<Parameter.Slice> slices();

    /** The shape of all joined parts, in the checkpoint's layout. */
    long[] shape();

    /**
     * The values of one part in the checkpoint's layout. Use the result only briefly, because each call dequantises the
     * part again.
     *
     * @param dtype the type for dequantised values; dense values keep their type
     */
    Tensor part(int which, DType dtype);

    /**
     * As {@link #part}, for all parts joined.
     *
     * @param weights returns the value of each parameter
     */
    Tensor whole(Function<Parameter, Tensor> weights, DType dtype);

    /** Maps weights by the checkpoint names of their parts. */
    static Map<List<String>, WeightStorage> byNames(Stream<Parameter> dense, Stream<QuantisedWeight> codes) {
        return Stream.concat(dense.map(Dense::new), codes).collect(
                Collectors.toMap(each -> each.slices().stream().map(Parameter.Slice::name).toList(), each -> each));
    }

    /** Values in the compute type and the checkpoint's layout. */
    record Dense(Parameter parameter) implements WeightStorage {
        @Override public List<Parameter.Slice> slices() { return parameter.slices(); }

        @Override public long[] shape() { return parameter.value().shape(); }

        @Override public Tensor part(int which, DType dtype) {
            return parameter.value().part(0, slices().get(which).start(), slices().get(which).rows());
        }

        @Override public Tensor whole(Function<Parameter, Tensor> weights, DType dtype) {
            return weights.apply(parameter).here();
        }
    }
}
