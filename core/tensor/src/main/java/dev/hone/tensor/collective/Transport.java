package dev.hone.tensor.collective;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import org.bytedeco.pytorch.Backend;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.Work;
import org.bytedeco.pytorch.global.torch.ScalarType;

/**
 * A backend of libtorch's c10d.
 *
 * @param kind the kind of device whose memory the backend reads and writes
 * @param order makes later ops on the device wait for an operation; the host does not wait
 */
record Transport(Backend backend, Device.Kind kind, Consumer<Work> order) implements AutoCloseable {
    Transport(Backend backend, Device.Kind kind) { this(backend, kind, Work::_wait); }

    /** Returns the device on which the backend expects a tensor. */
    Device device(Tensor tensor) { return kind == Device.Kind.CPU ? Device.CPU : tensor.device(); }

    /** Returns the tensor if the backend can read it, otherwise a contiguous copy, which the caller closes. */
    Tensor near(Tensor tensor) {
        Device device = device(tensor);
        return tensor.device().equals(device) && tensor.raw().is_contiguous()
                ? tensor
                : Scope.owned(() -> tensor.to(device).contiguous());
    }

    /**
     * Starts sending and receiving contiguous tensors, which are listed by peer. Only these peers take part. As a batch,
     * the transfers use NCCL's communicator of the whole group; single ones would create another for each pair.
     */
    Work exchange(Map<Integer, Tensor> sent, Map<Integer, Tensor> received) {
        backend.startCoalescing();
        sent.forEach((peer, tensor) -> asBytes(tensor, bytes -> backend.send(bytes, peer, 0)));
        received.forEach((peer, tensor) -> asBytes(tensor, bytes -> backend.recv(bytes, peer, 0)));
        return backend.endCoalescing();
    }

    /** NCCL lacks some of libtorch's types. */
    private static void asBytes(Tensor tensor, Consumer<TensorVector> call) {
        try (var flat = tensor.raw().flatten();
                var bytes = flat.view(ScalarType.Byte);
                TensorVector list = new TensorVector(bytes)) {
            call.accept(list);
        }
    }

    /** Ends all operations, also those that wait for other ranks. Any thread can call it. */
    void abort() { backend.abort(); }

    @Override public void close() {
        if (kind == Device.Kind.CUDA) { backend.shutdown(); } // NCCL warns if it is destroyed without this call
        backend.close();
    }
}
