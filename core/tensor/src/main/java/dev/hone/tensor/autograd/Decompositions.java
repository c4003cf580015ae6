package dev.hone.tensor.autograd;

import dev.hone.tensor.Calls;
import dev.hone.tensor.Tensor;
import org.bytedeco.pytorch.StringViewOptional;
import org.bytedeco.pytorch.T_TensorTensorTensor_T;
import org.bytedeco.pytorch.T_TensorTensor_T;
import org.bytedeco.pytorch.global.torch;

/** Matrix decompositions, without gradients. */
public final class Decompositions {
    private Decompositions() {}

    /**
     * A = U·diag(S)·Vᵀ, with singular values in descending order.
     *
     * @param u [M, K], K at most the smaller dimension of A
     * @param s [K]
     * @param vt [K, N]
     */
    public record Singular(Tensor u, Tensor s, Tensor vt) {}

    /** All singular values and vectors of a matrix [M, N], float32 or float64. */
    public static Singular singular(Tensor matrix) {
        try (StringViewOptional usual = new StringViewOptional();
                T_TensorTensorTensor_T parts = torch.linalg_svd(matrix.raw(), false, usual)) {
            return new Singular(Calls.handle(parts.get0()), Calls.handle(parts.get1()), Calls.handle(parts.get2()));
        }
    }

    /**
     * Approximates the {@code count} largest singular values and their vectors: randomised SVD with power iterations
     * (arXiv 0909.4061, algorithms 4.4 and 5.1).
     *
     * @param start [N, count] random
     */
    public static Singular largest(Tensor matrix, Tensor start, int iterations) {
        Tensor range = orthonormal(matrix.matmul(start));
        for (int i = 0; i < iterations; i++) {
            range = orthonormal(matrix.matmul(orthonormal(matrix.t().matmul(range))));
        }
        Singular small = singular(range.t().matmul(matrix));
        return new Singular(range.matmul(small.u()), small.s(), small.vt());
    }

    /** An orthonormal basis of the column space. */
    private static Tensor orthonormal(Tensor matrix) {
        try (T_TensorTensor_T parts = torch.linalg_qr(matrix.raw())) {
            return Calls.handle(parts.get0());
        }
    }
}
