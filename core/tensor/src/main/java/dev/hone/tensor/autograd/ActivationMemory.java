package dev.hone.tensor.autograd;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Stores activations between the forward and the backward pass. Close it after the last pass that uses it and after all
 * tensors that it returned.
 */
public interface ActivationMemory extends AutoCloseable {
    /** Leaves activations on their device. */
    ActivationMemory RESIDENT = activation -> Optional.empty();

    /** Moves activations of a CUDA device to page-locked host memory. */
    ActivationMemory HOST = activation -> {
        Tensor host = Tensors.pinned(activation.dtype(), activation.shape());
        host.copyFrom(activation);
        return Optional.of(host);
    };

    /**
     * Moves an activation to the host.
     *
     * @return the copy, owned by the open scope, whose memory is reused after it is closed; empty if the activation
     *     stays on its device
     */
    Optional<Tensor> keep(Tensor activation);

    @Override default void close() {}
}
