package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.QuantisedMatrix;

/**
 * Dequantised matrices for a GPU, which would otherwise dequantise them again in each step.
 *
 * @param matrix [O, I] in bfloat16
 */
record DenseMatrix(Tensor matrix) implements PrepackedMatrix {
    static DenseMatrix of(List<? extends QuantisedMatrix> parts) {
        Device device = parts.getFirst().device();
        long rows = parts.stream().mapToLong(QuantisedMatrix::rows).sum();
        return new DenseMatrix(Scope.owned(() -> {
            Tensor dense = Tensors.empty(DType.BFLOAT16, device, rows, parts.getFirst().columns());
            long first = 0;
            for (QuantisedMatrix part : parts) {
                Kernels.of(device).dequantise(part, 0, dense.narrow(0, first, part.rows()));
                first += part.rows();
            }
            return dense;
        }));
    }

    @Override public Optional<Tensor> dense() { return Optional.of(matrix); }

    @Override public boolean supports(Tensor x) { return x.dtype() == matrix.dtype(); }

    @Override public Tensor product(Tensor x, Optional<Tensor> bias) {
        return bias.map(shift -> shift.addMatmul(x, matrix.t())).orElseGet(() -> x.matmul(matrix.t()));
    }

    @Override public void close() { matrix.close(); }
}
