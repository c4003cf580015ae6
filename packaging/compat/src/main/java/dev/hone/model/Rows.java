package dev.hone.model;

import module java.base;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.text.encode.Packed;

/** @deprecated Use {@link TokenBatch}. */
@Deprecated
public record Rows(TokenBatch current) {
    public static Rows of(Packed packed, int vocabulary, Device device) {
        return new Rows(TokenBatch.of(packed, vocabulary, device));
    }

    public Tensor predictors() { return current.predictors(); }

    public Tensor targets() { return current.targets(); }
}
