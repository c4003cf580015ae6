package dev.hone.model.backbone;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.KeysValues;

/** Attention of one forward pass, within packed sequences or from one new token per sequence to a cache. */
interface Attending {
    /**
     * Computes the attention of one layer.
     *
     * @param qkv [T, (H + 2·Hkv)·K], queries, keys and values before rotation
     * @return [T, H·K]
     */
    Tensor attend(Tape tape, Tensor qkv, int layer);

    /**
     * Attention within packed sequences.
     *
     * @param attention returns the attention of each layer
     * @param draws whether each layer draws a seed from the tape
     */
    static Attending of(IntFunction<Attention> attention, Optional<TokenPrefix.Pass> prefix, boolean draws) {
        return (tape, qkv, layer) -> {
            Optional<KeysValues> learned = prefix.map(pass -> pass.keys(layer));
            Kernels.Result result = attention.apply(layer).attend(qkv, new Attention.Call(layer,
                    draws ? tape.randomness().nextSeed() : 0, learned, tape.isRecording()));
            return tape.record(result.value(), gradient -> {
                List<Tensor> by = result.gradient().apply(gradient);
                prefix.ifPresent(pass -> pass.addGradient(layer, new KeysValues(by.get(1), by.get(2))));
                tape.addGradient(qkv, by.getFirst());
            });
        };
    }
}
