package dev.hone.train.online.collect;

import module java.base;

/**
 * The scored groups of a generation.
 *
 * @param attempts number of attempts so far
 * @param unusable reasons for missing scores, by reward
 * @param unscored the groups that were left out because none of their completions has a score
 */
public record Generation(List<RolloutGroup> groups, int attempts, Map<String, Double> metrics,
        Map<String, String> unusable, List<RolloutGroup> unscored) {
    public static final Generation NONE = new Generation(List.of(), 0, Map.of(), Map.of(), List.of());

    /**
     * Adds an attempt. Times are summed; other metrics are those of the first attempt.
     *
     * @param wanted selects the groups to keep
     */
    public Generation plus(RolloutCollector.Result attempt, Predicate<RolloutGroup> wanted) {
        Map<String, Double> merged = new LinkedHashMap<>(metrics);
        attempt.metrics().forEach((name, value) -> merged.merge(name, value,
                (old, fresh) -> name.startsWith("time/") ? old + fresh : old));
        Map<String, String> reasons = new LinkedHashMap<>(unusable);
        attempt.unusable().forEach((name, counts) -> reasons.put(name, String.join(", ", counts.keySet())));
        return new Generation(Stream.concat(groups.stream(), attempt.groups().stream().filter(wanted)).toList(),
                attempts + 1, merged, reasons,
                Stream.concat(unscored.stream(), attempt.groups().stream().filter(group -> !group.usable())).toList());
    }

    public Generation withoutGroups() { return new Generation(List.of(), attempts, metrics, unusable, unscored); }

    public Generation with(Map<String, Double> other) {
        return new Generation(groups, attempts, other, unusable, unscored);
    }
}
