package dev.hone.rollout;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.DecodingStrategy;
import dev.hone.rollout.sampling.DeviceSampler;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Penalties;
import dev.hone.rollout.sampling.Sampler;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Defines how the tokens of a request are chosen and when its completion ends. All completions of one {@code generate}
 * call share an instance.
 *
 * @param device samples on the device; empty if sampling needs more than the scores
 * @param ends tokens that end a completion
 * @param suppressed tokens that the model must not write
 * @param batch identifies requests that can run in the same batch
 */
record DecodingRules(GenerationConfig generation, DecodingStrategy decoding, Sampler sampler,
        Optional<DeviceSampler> device, StopRule stop,
        TokenSet ends, TokenSet suppressed, BatchKey batch) {
    /**
     * The properties that all requests of a batch share.
     *
     * @param guide second model that reads the same tokens
     * @param reader constraint with a separate head on the policy's hidden states
     */
    record BatchKey(Optional<Decoder> guide, Optional<LogitsProcessor> reader, Optional<Adapter> adapter) {
        static final BatchKey PLAIN = new BatchKey(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** @param decoding the engine's way to draw tokens */
    static DecodingRules of(GenerationConfig generation, DecodingStrategy decoding, Optional<TokenText> text,
            boolean onDevice,
            Optional<Adapter> adapter, TokenSet suppressed) {
        LogitsProcessor constraint = generation.support().constraint();
        List<Decoder> guides = Stream.of(decoding.draft().map(DecodingStrategy.Draft::model), constraint.guide())
                .flatMap(Optional::stream).distinct().toList();
        if (guides.size() + constraint.reader().stream().count() > 1) {
            throw new IllegalArgumentException(
                    "a request has several of a draft model, a guide and a reader: expected one of them");
        }
        return new DecodingRules(generation, decoding, new Sampler(generation.sampling(), generation.support().kept()),
                onDevice && decoding == DecodingStrategy.STANDARD
                        && (DeviceSampler.supports(generation.support())
                                || Penalties.of(constraint).isPresent())
                                        ? Optional.of(
                                                new DeviceSampler(generation.sampling(), generation.support().kept()))
                                        : Optional.empty(),
                new StopRule(generation.stop(), text),
                TokenSet.of(generation.stop().tokens().stream().mapToInt(Integer::intValue).toArray()), suppressed,
                new BatchKey(guides.stream().findFirst(), constraint.reader().map(any -> constraint), adapter));
    }

    LogitsProcessor constraint() { return generation.support().constraint(); }

    /** The tokens that cannot be chosen at a position of the completion. */
    TokenSet banned(int position) {
        return position < generation.support().minNewTokens()
                ? TokenSet.of(IntStream.concat(IntStream.of(ends.ids()), IntStream.of(suppressed.ids())).toArray())
                : suppressed;
    }

    /** Whether the sampler alone chooses the tokens. */
    boolean onlySamples() { return constraint() == LogitsProcessor.NONE && decoding == DecodingStrategy.STANDARD; }

    /** A guide must have the policy's vocabulary. A draft model may differ from it in unused rows. */
    void requireVocabulary(int size) {
        int guide = batch.guide().map(Decoder::vocabulary).orElse(size);
        if (guide != size && decoding.draft().isEmpty()) {
            throw new ModelException("the guide has " + guide + " tokens, expected " + size
                    + ", the policy's vocabulary: take a model with the same tokenizer");
        }
    }
}
