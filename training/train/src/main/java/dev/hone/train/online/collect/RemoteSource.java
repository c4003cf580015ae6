package dev.hone.train.online.collect;

import module java.base;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.online.remote.Samplers;

/** Generates on inference servers. The first rank sends all requests and plays all episodes. */
public record RemoteSource(Samplers samplers) implements CompletionSource {
    @Override
    public <T> List<T> share(List<T> prompts, Collective ranks) { return ranks.isFirst() ? prompts : List.of(); }

    @Override public void prepare(long version) { samplers.write(version); }

    @Override public void update(long version) { samplers.use(version); }

    @Override public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig config) {
        return samplers.engine().generate(prompts, config);
    }

    @Override
    public List<Attempt> play(Function<RolloutEngine, List<Attempt>> player) { return player.apply(samplers.engine()); }

    @Override public OptionalInt version(Rollout completion) { return IntStream.of(completion.versions()).min(); }

    @Override public Map<String, Double> metrics() { return samplers.metrics(); }
}
