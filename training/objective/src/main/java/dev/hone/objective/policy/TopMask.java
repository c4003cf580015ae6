package dev.hone.objective.policy;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/**
 * The token mask of natural language policy optimisation (NLPO, arXiv 2210.01241, §4 and algorithm 1). The mask policy
 * π_ψ is an earlier copy of the policy. The allowed tokens V are the smallest set with the share {@code top_mask} of
 * its probability. Completions are sampled from π(·)/π(V) on V, and the loss uses log π(a)/π(V) for the new and the old
 * policy.
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>V is stored with each sampled token, because rounding could change it; it includes the sampler's filters (top-k,
 * top-p, minimum length), as in RL4LMs;
 * <li>the sampler uses each new copy of π_ψ, while RL4LMs keeps the first one;
 * <li>V includes the end tokens, in RL4LMs all special tokens;
 * <li>the KL penalty uses π over the whole vocabulary, as in the paper; samples from V can make its estimate negative,
 * but {@code kl_estimator full} is exact.
 * </ul>
 */
@SettingGroup("Mask policy")
public record TopMask(
        @Setting(value = "0.9", above = 0, max = 1, aliases = "top_mask_p", doc = "Share of the mask policy's"
                + " probability that the allowed tokens cover; 1 = no mask.")
        double topMask,
        @Setting(value = "100", min = 1, needs = "top_mask below 1", doc = "Minimum number of allowed tokens.")
        int minTokensToKeep,
        @Setting(value = "20", min = 1, needs = "top_mask below 1", doc = "Generations between updates of the mask"
                + " policy.")
        int targetUpdateIterations) {
    public TopMask { Checks.ranges(TopMask.class, topMask, minTokensToKeep, targetUpdateIterations).done(); }

    /** Whether the mask policy is updated before a generation, counted from 0. */
    public boolean renewsBefore(long generation) { return generation % targetUpdateIterations == 0; }
}
