package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;

/**
 * Keys and values of some tokens in one layer, or their gradients.
 *
 * @param keys [Hkv, tokens, K], as attention reads them
 * @param values [Hkv, tokens, K]
 */
public record KeysValues(Tensor keys, Tensor values) {
    KeysValues each(UnaryOperator<Tensor> change) { return new KeysValues(change.apply(keys), change.apply(values)); }

    KeysValues part(long first, long tokens) { return each(both -> both.narrow(1, first, tokens)); }

    void close() {
        keys.close();
        values.close();
    }
}
