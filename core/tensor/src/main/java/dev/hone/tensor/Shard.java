package dev.hone.tensor;

import module java.base;
import org.jspecify.annotations.Nullable;

/** Loads the data of a sharded tensor while it is in use and frees it afterwards. */
final class Shard {
    private final Tensor tensor;
    private final Tensor.Source source;
    /** The values in main memory, if this shard owns them. */
    private @Nullable Tensor host;
    private int users;

    Shard(Tensor tensor, Tensor.Source source) {
        this.tensor = tensor;
        this.source = source;
        empty();
    }

    /** Copies the values of a tensor to main memory, and makes this copy their source. */
    static Shard offloaded(Tensor tensor) {
        try (Scope scope = Scope.open()) {
            Tensor host = tensor.device().isCpu()
                    ? Tensors.empty(tensor.dtype(), Device.CPU, tensor.shape())
                    : Tensors.pinned(tensor.dtype(), tensor.shape());
            host.copyFrom(tensor.here());
            Shard shard = new Shard(tensor,
                    (place, axis, start, length) -> place.copyFrom(host.narrow(axis, start, length)));
            shard.host = Scope.release(host);
            return shard;
        }
    }

    boolean isOffloaded() { return host != null; }

    void close() { if (host != null) { host.close(); } }

    /** Loads the data, unless another thread already uses it. */
    synchronized void unshard() {
        if (users == 0) {
            try (Scope scope = Scope.open()) {
                tensor.data(Tensors.empty(tensor.dtype(), tensor.device(), tensor.shape()), null);
                source.read(tensor, 0, 0, tensor.size(0));
                CudaStreams.handOver(tensor.device());
            }
        }
        users++;
    }

    synchronized Tensor part(int axis, long start, long length) {
        if (users > 0) { return tensor.narrow(axis, start, length); }
        long[] shape = tensor.shape();
        shape[axis] = length;
        Tensor part = Tensors.empty(tensor.dtype(), tensor.device(), shape);
        source.read(part, axis, start, length);
        return part;
    }

    synchronized boolean isLoaded() { return users > 0; }

    synchronized void reshard() {
        CudaStreams.handOver(tensor.device());
        if (--users == 0) { empty(); }
    }

    /**
     * Replaces the data by a single NaN (0 for integers) expanded to the full shape. Accidental reads return it, and
     * writes fail.
     */
    private void empty() {
        try (Scope scope = Scope.open()) {
            double nothing = tensor.dtype().floating() ? Double.NaN : 0;
            Tensor one = Tensors.full(nothing, tensor.dtype(), 1).to(tensor.device());
            tensor.data(one.expand(tensor.shape()), null);
        }
    }
}
