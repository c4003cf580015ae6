package dev.hone.train.online.collect;

import module java.base;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.settings.RolloutSettings;

/**
 * How completions are sampled.
 *
 * @param support the tokens that can be sampled; called before each generation with its index
 */
public record RolloutSampling(RolloutSettings settings, StoppingCriteria stop, long seed,
        LongFunction<AllowedTokens> support, Sampling decoding) {
    /** The generation of the verdict. A negative one has other random draws than the training. */
    public static final long VERDICT = -2;
    /** The generation of evaluations that choose the model. Their draws would bias the verdict. */
    public static final long SELECTION = -1;
    /** Separates the random draws of other models from the policy's. */
    private static final long RIVAL = 0x5DEECE66DL;

    /** Allows the whole vocabulary. */
    public RolloutSampling(RolloutSettings settings, StoppingCriteria stop, long seed) {
        this(settings, stop, seed, generation -> AllowedTokens.WHOLE.withMinNewTokens(settings.minNewTokens()),
                settings.sampling(0));
    }

    /** Allows only the tokens of a mask. */
    public RolloutSampling masked(MaskPolicy mask) {
        TokenSet ends = TokenSet.of(stop.tokens().stream().mapToInt(Integer::intValue).toArray());
        return new RolloutSampling(settings, stop, seed,
                generation -> mask.before(generation, settings.minNewTokens(), ends), decoding);
    }

    /** For another model, or for the policy with changed logits. */
    public RolloutSampling rival(LogitsProcessor change) {
        return new RolloutSampling(settings, stop, seed ^ RIVAL,
                generation -> support.apply(generation).withConstraint(change), decoding);
    }

    /** With another temperature and other filters than the training. */
    public RolloutSampling with(Sampling other) {
        return new RolloutSampling(settings, stop, seed, support, other);
    }

    /** Each generation and each attempt has separate random draws. */
    GenerationConfig config(int samples, long generation, int attempt) {
        return new GenerationConfig(settings.maxCompletionLength(), samples,
                decoding.withSeed(seed + 1_000_003 * generation + 7919L * attempt), stop)
                .with(support.apply(generation))
                .withShortestLimit(settings.shortestLimit().orElse(settings.maxCompletionLength()));
    }
}
