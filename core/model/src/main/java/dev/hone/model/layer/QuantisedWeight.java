package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.QuantisedOps;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * The frozen matrices of a projection, which this object owns. Matrices that read the same rows (query, key and value;
 * gate and up) run as one product. Each is quantised separately, so its values do not depend on the other matrices.
 */
public record QuantisedWeight(List<Part> parts) implements WeightStorage, AutoCloseable {
    public QuantisedWeight { parts = List.copyOf(parts); }

    /**
     * One matrix of the projection.
     *
     * @param matrix [O, I], independent of the checkpoint's layout
     * @param inOut whether the checkpoint stores it as [I, O]
     */
    public record Part(String name, QuantisedMatrix matrix, boolean inOut) {
        /** The shape in a checkpoint. */
        public long[] storedShape() {
            return inOut ? new long[]{matrix.columns(), matrix.rows()} : new long[]{matrix.rows(), matrix.columns()};
        }

        /** The dense matrix in the checkpoint's layout. It belongs to the open scope. */
        public Tensor stored(DType dtype) {
            return Scope.tidy(() -> {
                Tensor dense = QuantisedOps.dequantised(matrix, dtype);
                return inOut ? dense.t().contiguous() : dense;
            });
        }
    }

    public List<QuantisedMatrix> matrices() { return parts.stream().map(Part::matrix).toList(); }

    public long bytes() { return parts.stream().mapToLong(part -> part.matrix().bytes()).sum(); }

    @Override public List<Parameter.Slice> slices() {
        long[] start = {0};
        return parts.stream().map(part -> {
            long rows = part.storedShape()[0];
            start[0] += rows;
            return new Parameter.Slice(part.name(), start[0] - rows, rows);
        }).toList();
    }

    @Override public long[] shape() {
        long[] shape = parts.getFirst().storedShape();
        shape[0] = parts.stream().mapToLong(part -> part.storedShape()[0]).sum();
        return shape;
    }

    @Override public Tensor part(int which, DType dtype) { return parts.get(which).stored(dtype); }

    @Override public Tensor whole(Function<Parameter, Tensor> weights, DType dtype) {
        return parts.size() == 1
                ? part(0, dtype)
                : Scope.tidy(() -> Tensors.cat(parts.stream().map(part -> part.stored(dtype)).toList(), 0));
    }

    @Override public void close() { parts.forEach(part -> part.matrix().close()); }
}
