package dev.hone.tensor.kernel;

import dev.hone.tensor.Tensor;

/**
 * Attention of one new token per row to the content of a {@link KvCache}, created once for a step through all layers.
 */
@FunctionalInterface
public interface DecodeAttention {
    /**
     * Appends the new keys and values to the cache and computes the attention.
     *
     * @param qkv [B, (H + 2·Hkv)·K] before rotation; row i belongs to the i-th slot
     * @return [B, H·K]
     */
    Tensor attend(Tensor qkv, int layer);
}
