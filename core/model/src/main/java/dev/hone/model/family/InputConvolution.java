package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.tensor.autograd.Activation;

/**
 * A convolution over the embedded tokens, which an encoder adds to the output of its first layer (DeBERTa v2).
 *
 * @param name the prefix of its weight [D, D, taps] and its bias
 * @param norm the name of the layer norm of the sum
 */
public record InputConvolution(String name, String norm, int taps, Activation activation) {
    /** Empty for a model without one. */
    public static Optional<InputConvolution> of(HubConfig config) { return EncoderFamilies.convolution(config); }
}
