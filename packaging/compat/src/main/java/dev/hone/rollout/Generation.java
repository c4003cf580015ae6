package dev.hone.rollout;

import module java.base;

/** @deprecated Use {@link GenerationConfig}. */
@Deprecated
public record Generation(int maxNewTokens, int samplesPerPrompt, dev.hone.rollout.sampling.Sampling sampling,
        StoppingCriteria stop) implements Supplier<GenerationConfig> {
    @Override
    public GenerationConfig get() { return new GenerationConfig(maxNewTokens, samplesPerPrompt, sampling, stop); }
}
