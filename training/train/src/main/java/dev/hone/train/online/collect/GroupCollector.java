package dev.hone.train.online.collect;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.train.data.PromptOrder;
import dev.hone.train.data.PromptRow;

/**
 * Collects the groups of a generation. Groups without a usable score are left out; with dynamic sampling, other prompts
 * replace groups in which all rewards are equal.
 *
 * @param cycle number of consecutive generations that use the same prompts
 */
public record GroupCollector(PromptOrder prompts, OnlinePlan plan, boolean dynamicSampling, int cycle) {
    public static final int MOST_TRIES = 8;

    /**
     * The groups of a generation.
     *
     * @param attempts number of attempts so far
     * @param unusable number of missing scores by reason, for each reward
     */
    public record Collected(List<RolloutGroup> groups, int attempts, Map<String, Double> metrics,
            Map<String, String> unusable) {
        public static final Collected NONE = new Collected(List.of(), 0, Map.of(), Map.of());

        public boolean isLast() { return attempts == MOST_TRIES; }

        public Collected with(Map<String, Double> other) { return new Collected(groups, attempts, other, unusable); }
    }

    /** @param before earlier attempts at this generation, whose groups gave no training signal */
    public Collected collect(RolloutCollector collector, long generation, Collected before) {
        return collect(collector, generation, before, Optional.empty());
    }

    /**
     * Starts a generation whose work is done in the background. With several ranks, each does its part of the first
     * attempt there. The training thread joins the parts and makes further attempts.
     *
     * @param scores whether each rank can score completions without the others
     * @see GenerationsAhead.Place#start
     */
    public Callable<Supplier<Collected>> start(RolloutCollector collector, long generation, boolean scores) {
        if (collector.ranks().size() == 1) {
            return () -> {
                Collected all = collect(collector, generation, Collected.NONE);
                return () -> all;
            };
        }
        RolloutCollector.Round first = collector.round(chosen(generation, 0, plan.prompts()), plan.samples(),
                generation, 0);
        return () -> {
            first.generate();
            if (scores) { first.score(); }
            return () -> collect(collector, generation, Collected.NONE, Optional.of(first.finish()));
        };
    }

    private List<PromptRow> chosen(long generation, int attempt, int count) {
        return prompts.at(generation / cycle * plan.prompts() + (long) attempt * (prompts.size() / 2 + 1), count);
    }

    /** @param first the result of the first attempt, if it is known */
    private Collected collect(RolloutCollector collector, long generation, Collected before,
            Optional<RolloutCollector.Result> first) {
        List<RolloutGroup> groups = new ArrayList<>();
        Map<String, Double> metrics = new LinkedHashMap<>(before.metrics());
        Map<String, String> unusable = new LinkedHashMap<>(before.unusable());
        int missing = plan.prompts();
        int attempt = before.attempts();
        while (attempt < MOST_TRIES && missing > 0) {
            RolloutCollector.Result collected = attempt == 0 && first.isPresent()
                    ? first.get()
                    : collector.collect(chosen(generation, attempt, missing), plan.samples(), generation, attempt);
            collected.metrics().forEach((name, value) -> metrics.merge(name, value,
                    (old, fresh) -> name.startsWith("time/") ? old + fresh : old));
            collected.unusable().forEach((name, reasons) -> unusable.put(name, reasons.toString()));
            collected.groups().stream().filter(group -> group.usable() && !(dynamicSampling && group.flat()))
                    .forEach(groups::add);
            missing = dynamicSampling || groups.isEmpty() ? plan.prompts() - groups.size() : 0;
            attempt++;
        }
        return new Collected(List.copyOf(groups), attempt, metrics, unusable);
    }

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

        public static StoredGeneration of(GenerationsAhead.Result<Collected> result) {
            Collected value = result.value();
            return new StoredGeneration(Math.toIntExact(result.generation()), Math.toIntExact(result.version()),
                    value.attempts(),
                    value.groups().stream().map(group -> new StoredGroup(group.prompt().index(), group.attempts(),
                            group.scores(), group.costs(), group.byName())).toList(),
                    value.metrics(), value.unusable());
        }

        public GenerationsAhead.Result<Collected> result(PromptOrder prompts) {
            return new GenerationsAhead.Result<>(generation, version, new Collected(
                    groups.stream().map(group -> group.group(prompts)).toList(), attempts, metrics, unusable));
        }
    }
}
