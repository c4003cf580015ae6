package dev.hone.train.optim;

import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/** Allocates an optimizer's moments and master weights. The optimizer closes it after all tensors. */
public interface OptimizerMemory extends AutoCloseable {
    /** Memory on the device of the parameters. */
    OptimizerMemory RESIDENT = (dtype, device, shape) -> Scope.owned(() -> Tensors.zeros(dtype, device, shape));

    /**
     * Main memory for parameters on a CUDA device. The CPU updates a copy of the weights: gradients are
     * copied to the host and new weights back to the device (arXiv 2101.06840). Only the buffer for a gradient is
     * page-locked. The moments never travel, and libtorch would round each locked tensor up to a power of two.
     */
    OptimizerMemory HOST = new OptimizerMemory() {
        @Override public Tensor zeros(DType dtype, Device device, long... shape) {
            return RESIDENT.zeros(dtype, Device.CPU, shape);
        }

        @Override public boolean away(Device device) { return !device.isCpu(); }

        @Override public Tensor near(Tensor gradient) {
            Tensor host = Tensors.pinned(gradient.dtype(), gradient.shape());
            host.copyFrom(gradient);
            return host;
        }
    };

    /** Allocates zeros. The caller closes the tensor before this memory. */
    Tensor zeros(DType dtype, Device device, long... shape);

    /** Whether the state is on another device than the parameters, so that gradients and weights must be copied. */
    default boolean away(Device device) { return false; }

    /** Copies a gradient to the device of the state in one transfer. */
    default Tensor near(Tensor gradient) { return gradient.copy(); }

    @Override default void close() {}
}
