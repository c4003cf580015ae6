package dev.hone.train.online.collect;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationListener;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.CudaStreams;
import dev.hone.train.offline.FollowingCopy;

/** Generates with a copy of the policy, so that the policy can train meanwhile. An interrupt ends a generation. */
public final class BackgroundSource implements CompletionSource {
    private static final GenerationListener INTERRUPTIBLE = new GenerationListener() {
        @Override public void onToken(int prompt, int sample, int token) {
            if (Thread.currentThread().isInterrupted()) {
                throw new CancellationException("interrupted while completions were generated");
            }
        }
    };
    private final FollowingCopy copy;
    private final RolloutEngine completions;
    private final RolloutEngine episodes;

    /** @param copies number of copies that work at the same time; together they get half of an engine's memory */
    public BackgroundSource(FollowingCopy copy, Function<Decoder, RolloutEngine.Builder> engines, int copies) {
        EngineLimits limits = EngineLimits.of(copy.decoder().device()).sharedBy(2 * copies);
        this.copy = copy;
        this.completions = engines.apply(copy.decoder()).limits(limits).build();
        this.episodes = engines.apply(copy.decoder()).limits(limits.readingAlone()).build();
    }

    @Override public void update(long version) { copy.follow(1); }

    @Override public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig config) {
        return CudaStreams.inBackground(copy.decoder().device(),
                () -> completions.generate(prompts, config, INTERRUPTIBLE));
    }

    @Override public List<Attempt> play(Function<RolloutEngine, List<Attempt>> player) {
        return CudaStreams.inBackground(copy.decoder().device(), () -> player.apply(episodes));
    }
}
