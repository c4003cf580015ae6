package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.kernel.LogitRows;

/**
 * The mask of NLPO (arXiv 2210.01241, §4). Only the smallest set of tokens with a share {@code topP} of the mask
 * policy's probability at temperature 1 can be sampled. From {@code minNewTokens} on, end tokens are always included,
 * so that the policy can learn to end even if the mask policy would not. Before, they are excluded from the share.
 *
 * @param maskPolicy an earlier version of the policy, owned by the caller
 * @param topP in (0, 1]; 1 = all tokens
 * @param leastTokens minimum size of the set, in most probable tokens of the mask policy
 * @param ends tokens that end a completion
 * @param minNewTokens minimum length of a completion
 */
public record GuideTopP(Decoder maskPolicy, double topP, int leastTokens, TokenSet ends,
        int minNewTokens) implements LogitsProcessor {
    public GuideTopP {
        Sampling.require(topP > 0 && topP <= 1, "top_p of the mask policy", topP, "above 0 and at most 1 (off)");
        Sampling.require(leastTokens >= 1, "the minimum number of tokens in the mask", leastTokens, "at least 1");
    }

    @Override public Optional<Decoder> guide() { return Optional.of(maskPolicy); }

    @Override public TokenSet allowed(Written written) {
        float[] weights = LogitRows.weigh(written.guideScores().orElseThrow(), 1).weights();
        boolean early = written.ids().length < minNewTokens;
        if (early) { for (int id : ends.ids()) { weights[id] = 0; } }
        return topP == 1 ? TokenSet.ALL : TokenSet.of(mostProbable(weights, early ? TokenSet.of() : ends));
    }

    private int[] mostProbable(float[] weights, TokenSet always) {
        Candidates candidates = new Candidates(weights);
        candidates.topP(topP);
        if (candidates.count() < leastTokens) {
            candidates = new Candidates(weights);
            candidates.topK(leastTokens);
        }
        int[] fixed = always.ids();
        int[] ids = Arrays.copyOf(fixed, fixed.length + candidates.count());
        for (int i = 0; i < candidates.count(); i++) { ids[fixed.length + i] = candidates.id(i); }
        return ids;
    }
}
