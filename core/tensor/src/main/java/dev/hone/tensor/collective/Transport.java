package dev.hone.tensor.collective;

import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import org.bytedeco.pytorch.Backend;

/**
 * A backend of libtorch's c10d.
 *
 * @param kind the kind of device whose memory the backend reads and writes
 */
record Transport(Backend backend, Device.Kind kind) implements AutoCloseable {
    /** Returns the device on which the backend expects a tensor. */
    Device device(Tensor tensor) { return kind == Device.Kind.CPU ? Device.CPU : tensor.device(); }

    /** Returns the tensor if the backend can read it, otherwise a contiguous copy, which the caller closes. */
    Tensor near(Tensor tensor) {
        Device device = device(tensor);
        return tensor.device().equals(device) && tensor.raw().is_contiguous()
                ? tensor
                : Scope.owned(() -> tensor.to(device).contiguous());
    }

    /** Ends all operations, also those that wait for other ranks. Any thread can call it. */
    void abort() { backend.abort(); }

    @Override public void close() {
        if (kind == Device.Kind.CUDA) { backend.shutdown(); } // NCCL warns if it is destroyed without this call
        backend.close();
    }
}
