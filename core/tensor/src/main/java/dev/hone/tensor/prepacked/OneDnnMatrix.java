package dev.hone.tensor.prepacked;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Native;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A copy of a matrix in oneDNN's layout for products with few rows. It saves the reordering when a step multiplies by
 * the same matrix repeatedly. Products with 8 to 16 rows take about two thirds of the time in bfloat16 on a processor
 * with AVX-512 BF16, and half the time in float32. Later changes to the original matrix have no effect.
 */
final class OneDnnMatrix implements PrepackedMatrix {
    /** With more rows the plain product is as fast. */
    private static final long MOST_ROWS = 64;
    private static final Set<DType> PRESENT = Stream.of(DType.BFLOAT16, DType.FLOAT32).filter(OneDnnMatrix::works)
            .collect(Collectors.toSet());

    private final Tensor reordered;
    private final DType dtype;

    private OneDnnMatrix(Tensor reordered, DType dtype) {
        this.reordered = reordered;
        this.dtype = dtype;
    }

    /** Empty if this build or processor does not support such products. */
    static Optional<PrepackedMatrix> of(Tensor weight, long rows) {
        return PRESENT.contains(weight.dtype()) ? Optional.of(reorder(weight, rows)) : Optional.empty();
    }

    private static OneDnnMatrix reorder(Tensor weight, long rows) {
        return new OneDnnMatrix(
                Scope.owned(() -> Native.reorderForLinear(weight.contiguous(), Math.clamp(rows, 1, MOST_ROWS))),
                weight.dtype());
    }

    @Override public boolean supports(Tensor x) { return x.dtype() == dtype && x.size(0) <= MOST_ROWS; }

    @Override public Tensor product(Tensor x, Optional<Tensor> bias) {
        return Native.reorderedLinear(x.contiguous(), reordered, bias);
    }

    /** Tests a product. It throws if the build lacks the ops or the processor cannot multiply bfloat16. */
    private static boolean works(DType dtype) {
        Engine.start();
        try (Scope scope = Scope.open()) {
            Tensor one = Tensors.full(1, dtype, 16, 16);
            try (OneDnnMatrix matrix = reorder(one, 1)) {
                return matrix.product(one, Optional.empty()).to(DType.FLOAT32).toFloats()[17] == 16;
            }
        } catch (RuntimeException | LinkageError absent) {
            return false;
        }
    }

    @Override public void close() { reordered.close(); }
}
