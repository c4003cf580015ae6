package dev.hone.train.online;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.online.collect.RolloutGroup;

/** Warns before the first step if a policy gives each prompt only one answer. No reward can then prefer another one. */
final class EqualSamples {
    private static final double NEARLY_ALL = 0.9;
    /** Fewer prompts can all be easy by chance. */
    private static final int LEAST_PROMPTS = 4;

    private EqualSamples() {}

    static Optional<Notice> warning(List<RolloutGroup> groups) {
        long equal = groups.stream().map(RolloutGroup::rollouts)
                .filter(samples -> samples.size() > 1 && samples.stream()
                        .allMatch(each -> Arrays.equals(each.completionIds(), samples.getFirst().completionIds())))
                .count();
        if (equal < Math.max(LEAST_PROMPTS, NEARLY_ALL * groups.size())) { return Optional.empty(); }
        return Optional.of(Notice.warning("no_progress", "all samples are equal for " + equal + " of the first "
                + groups.size() + " prompts, so the reward has nothing to compare. Raise temperature, remove top_k and"
                + " top_p, or start from a model with less SFT"));
    }
}
