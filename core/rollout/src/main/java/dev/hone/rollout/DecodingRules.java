package dev.hone.rollout;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.DeviceSampler;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampler;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Defines how the tokens of a request are chosen and when its completion ends. All completions of one {@code generate}
 * call share an instance.
 *
 * @param device samples on the device; empty if sampling needs more than the scores
 * @param ends tokens that end a completion
 * @param batch identifies requests that can run in the same batch
 */
record DecodingRules(GenerationConfig generation, Sampler sampler, Optional<DeviceSampler> device, StopRule stop,
        TokenSet ends, BatchKey batch) {
    /**
     * The properties that all requests of a batch share.
     *
     * @param guide second model that reads the same tokens
     * @param reader constraint with a separate head on the policy's hidden states
     */
    record BatchKey(Optional<Decoder> guide, Optional<LogitsProcessor> reader, Optional<Adapter> adapter) {}

    static DecodingRules of(GenerationConfig generation, Optional<TokenText> text, boolean onDevice,
            Optional<Adapter> adapter) {
        LogitsProcessor constraint = generation.support().constraint();
        return new DecodingRules(generation, new Sampler(generation.sampling(), generation.support().kept()),
                onDevice && DeviceSampler.supports(generation.sampling(), generation.support())
                        ? Optional.of(new DeviceSampler(generation.sampling(), generation.support().kept()))
                        : Optional.empty(),
                new StopRule(generation.stop(), text),
                TokenSet.of(generation.stop().tokens().stream().mapToInt(Integer::intValue).toArray()),
                new BatchKey(constraint.guide(), constraint.reader().map(any -> constraint), adapter));
    }

    LogitsProcessor constraint() { return generation.support().constraint(); }
}
