package dev.hone.train.online.collect;

import dev.hone.model.backbone.Decoder;
import dev.hone.objective.MetricTotals;
import dev.hone.objective.policy.TopMask;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.GuideTopP;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.offline.FollowingCopy;

/**
 * An earlier version of the policy that determines which tokens can be sampled (NLPO, arXiv 2210.01241). It is updated
 * directly before a generation, so that skipped steps change nothing.
 *
 * @param steps number of steps per generation
 */
public record MaskPolicy(FollowingCopy copy, TopMask settings, long steps) implements StepCallback, AutoCloseable {
    /** @param copy a second model with the architecture of the policy; closed with this */
    public MaskPolicy(Decoder copy, Decoder policy, TopMask settings, long steps) {
        this(new FollowingCopy("mask_policy", copy, policy, 1, 0, false), settings, steps);
    }

    /**
     * The tokens that a generation can sample; they are stored with the completions.
     *
     * @param generation index of the generation, from 0
     * @param minNewTokens minimum length of a completion
     * @param ends tokens that end a completion
     */
    AllowedTokens before(long generation, int minNewTokens, TokenSet ends) {
        if (settings.renewsBefore(generation)) { copy.follow(1); }
        return AllowedTokens.WHOLE.withMinNewTokens(minNewTokens).withConstraint(new GuideTopP(copy.decoder(),
                settings.topMask(), settings.minTokensToKeep(), ends, minNewTokens)).keeping();
    }

    @Override public TrainStep.Result after(Batch batch, long step, TrainStep.Result result) {
        double renewed = (double) (step / steps / settings.targetUpdateIterations());
        return result.plus(MetricTotals.mean("mask/refreshes", renewed, 1));
    }

    @Override public StateDict stateDict() { return copy.stateDict(); }

    @Override public void loadStateDict(StateDict state) { copy.loadStateDict(state); }

    @Override public void close() { copy.close(); }
}
