package dev.hone.rollout;

import java.util.SplittableRandom;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.AllowedTokens;

/**
 * The settings of a generation: length, number of completions, sampling and stopping.
 *
 * @param maxNewTokens maximum length of a completion
 * @param samplesPerPrompt completions per prompt
 * @param stop conditions that end a completion early
 * @param support the tokens that can be sampled
 * @param shortestLimit the maximum length of each completion is drawn between this value and {@code maxNewTokens}
 */
public record GenerationConfig(int maxNewTokens, int samplesPerPrompt, Sampling sampling, StoppingCriteria stop,
        AllowedTokens support, int shortestLimit) {
    public GenerationConfig {
        Sampling.require(maxNewTokens >= 1, "max_new_tokens", maxNewTokens, "at least 1");
        Sampling.require(samplesPerPrompt >= 1, "samples_per_prompt", samplesPerPrompt, "at least 1");
        Sampling.require(support.minNewTokens() <= maxNewTokens, "min_new_tokens", support.minNewTokens(),
                "at most max_new_tokens, " + maxNewTokens);
        Sampling.require(shortestLimit >= Math.max(1, support.minNewTokens()) && shortestLimit <= maxNewTokens,
                "shortest_limit", shortestLimit, "from min_new_tokens to max_new_tokens, " + maxNewTokens);
    }

    /** Allows the whole vocabulary. */
    public GenerationConfig(int maxNewTokens, int samplesPerPrompt, Sampling sampling, StoppingCriteria stop) {
        this(maxNewTokens, samplesPerPrompt, sampling, stop, AllowedTokens.WHOLE, maxNewTokens);
    }

    public GenerationConfig with(AllowedTokens other) {
        return new GenerationConfig(maxNewTokens, samplesPerPrompt, sampling, stop, other, shortestLimit);
    }

    public GenerationConfig withSampling(Sampling other) {
        return new GenerationConfig(maxNewTokens, samplesPerPrompt, other, stop, support, shortestLimit);
    }

    public GenerationConfig withShortestLimit(int other) {
        return new GenerationConfig(maxNewTokens, samplesPerPrompt, sampling, stop, support, other);
    }

    /** The maximum length of one completion. It depends only on the seed, the prompt and the sample. */
    int limit(int prompt, int sample) {
        return shortestLimit == maxNewTokens
                ? maxNewTokens
                : new SplittableRandom(sampling.seed() ^ (prompt * 0x9E3779B97F4A7C15L + sample)).nextInt(shortestLimit,
                        maxNewTokens + 1);
    }

    public GenerationConfig withMaxNewTokens(int other) {
        return new GenerationConfig(other, samplesPerPrompt, sampling, stop, support, Math.min(shortestLimit, other));
    }
}
