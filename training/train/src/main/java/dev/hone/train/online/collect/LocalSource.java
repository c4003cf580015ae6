package dev.hone.train.online.collect;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.data.Microbatches;

/** Generates with a model of this process. With tensor parallelism, a group of ranks generates for its first rank. */
public final class LocalSource implements CompletionSource {
    private final Decoder model;
    private final Function<Decoder, RolloutEngine.Builder> engines;
    private final Collective group;
    private final RolloutEngine completions;
    private final RolloutEngine episodes;

    /** @param group ranks that split every layer, if the model can be split */
    public LocalSource(Decoder model, Function<Decoder, RolloutEngine.Builder> engines, Collective group) {
        this.model = model;
        this.engines = engines;
        this.group = group.size() > 1 && model.splits(group.size()) ? group : Collective.ALONE;
        this.completions = engines.apply(model).build();
        // each turn is read alone, so that episodes do not depend on the time that tools take
        RolloutEngine.Builder turns = engines.apply(model).limits(EngineLimits.of(model.device()).readingAlone());
        this.episodes = (this.group.size() > 1 ? turns.ranks(group) : turns).build();
    }

    @Override public <T> List<T> share(List<T> prompts, Collective ranks) {
        if (group.size() == 1) { return ranks.share(prompts); }
        long count = group.isFirst() ? prompts.size() : 0;
        return prompts.subList((int) (count * ranks.rank() / ranks.size()),
                (int) (count * (ranks.rank() + group.size()) / ranks.size()));
    }

    @Override public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig config) {
        if (group.size() == 1) { return completions.generate(prompts, config); }
        List<PromptTokens> all = Microbatches.joined(group, prompts, PromptTokens.class);
        if (all.isEmpty()) { return List.of(); }
        try (Decoder part = model.part(group)) { // all ranks draw the same tokens, so they need not send them
            List<Rollout> rollouts = engines.apply(part).build().generate(all, config);
            return group.isFirst() ? rollouts : List.of();
        }
    }

    @Override public List<Attempt> play(Function<RolloutEngine, List<Attempt>> player) {
        if (group.isFirst()) { return player.apply(episodes); }
        episodes.drive(() -> false); // until the first rank has finished
        return List.of();
    }
}
