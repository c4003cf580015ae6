package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;

/**
 * Prefix tuning (arXiv 2101.00190): learned keys and values before every sequence, in each layer. They are initialised
 * from a standard normal distribution, or computed by the projection from rows that are.
 *
 * @param projection E, the inner width of the two-layer network that computes keys and values (section 4.3); empty to
 *     learn them directly. A saved prefix contains only the computed values, so further training does not use the
 *     network
 */
public record PrefixSpec(int virtualTokens, OptionalInt projection, List<String> modulesToSave) implements AdapterSpec {
    public PrefixSpec {
        PromptSpec.requireSome(virtualTokens);
        modulesToSave = List.copyOf(modulesToSave);
        if (projection.isPresent() && projection.getAsInt() < 1) {
            throw new ModelException("encoder_hidden_size is " + projection.getAsInt() + ", expected at least 1");
        }
    }
}
