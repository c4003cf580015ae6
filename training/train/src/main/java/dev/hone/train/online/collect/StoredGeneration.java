package dev.hone.train.online.collect;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.train.data.PromptOrder;

/** A generation in a checkpoint that the policy has not learned from yet. */
public record StoredGeneration(int generation, int version, int attempts, List<StoredGroup> groups,
        Map<String, Double> metrics, Map<String, String> unusable) {
    /** A {@link RolloutGroup} with the index of its prompt. */
    private record StoredGroup(int prompt, List<Attempt> attempts, List<Score> scores, List<Score> costs,
            Map<String, List<Score>> byName) {
        RolloutGroup group(PromptOrder prompts) {
            return new RolloutGroup(prompts.prompt(prompt), attempts.stream().map(Attempt::whole).toList(), scores,
                    costs, byName, attempts);
        }
    }

    public static StoredGeneration of(GenerationsAhead.Result<Generation> result) {
        Generation value = result.value();
        return new StoredGeneration(Math.toIntExact(result.generation()), Math.toIntExact(result.version()),
                value.attempts(),
                value.groups().stream().map(group -> new StoredGroup(group.prompt().index(), group.attempts(),
                        group.scores(), group.costs(), group.byName())).toList(),
                value.metrics(), value.unusable());
    }

    public GenerationsAhead.Result<Generation> result(PromptOrder prompts) {
        return new GenerationsAhead.Result<>(generation, version, new Generation(
                groups.stream().map(group -> group.group(prompts)).toList(), attempts, metrics, unusable, List.of()));
    }
}
