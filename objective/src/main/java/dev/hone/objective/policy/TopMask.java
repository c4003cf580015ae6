package dev.hone.objective.policy;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/**
 * The token mask of natural language policy optimisation (NLPO, arXiv 2210.01241, §4 and algorithm 1). The mask policy
 * π_ψ is an earlier copy of the policy. It determines the set V of allowed tokens: the smallest set with the share
 * {@code top_mask} of its probability. Completions are sampled from π(·)/π(V) on V, and the loss uses log π(a)/π(V) for
 * the new and the old policy.
 *
 * <p>Choices where sources differ:
 * <ul>
 * <li>V is stored with each sampled token and not computed again, because rounding differences could move tokens at its
 * edge; it includes the filters of the sampler (top-k, top-p, minimum length), as in RL4LMs;
 * <li>π_ψ becomes a copy of π before the first generation and after every {@code target_update_iterations} generations;
 * the sampler then uses the new copy, while RL4LMs keeps the first one;
 * <li>V has at least {@code min_tokens_to_keep} tokens and the end tokens; in RL4LMs it has all special tokens;
 * <li>the KL penalty uses π over the whole vocabulary, as in the paper; estimates from samples can be negative, because
 * samples come only from V; {@code kl_estimator full} is exact.
 * </ul>
 */
@SettingGroup("Mask policy")
public record TopMask(
        @Setting(value = "0.9", above = 0, max = 1, aliases = "top_mask_p", doc = "Sample only from the smallest set of"
                + " tokens that has this share of the mask policy's probability; 1 = no mask.") double topMask,
        @Setting(value = "100", min = 1, doc = "Minimum number of tokens in this set; 1 = only top_mask decides.") int minTokensToKeep,
        @Setting(value = "20", min = 1, doc = "Generations between updates of the mask policy, which then"
                + " becomes a copy of the policy.") int targetUpdateIterations) {
    public TopMask { Checks.ranges(TopMask.class, topMask, minTokensToKeep, targetUpdateIterations).done(); }

    /** Whether the mask policy is updated before a generation, counted from 0. */
    public boolean renewsBefore(long generation) { return generation % targetUpdateIterations == 0; }
}
