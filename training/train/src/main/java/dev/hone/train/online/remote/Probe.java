package dev.hone.train.online.remote;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.Token;
import dev.hone.rollout.TokenListener;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.train.data.PromptRow;

/** A short token sequence that the trainer and each sampler score with every version of the weights. */
record Probe(int[] ids) {
    private static final int LENGTH = 64;
    private static final int FROM_EACH = 32;

    /** Joins the ends of the first prompts. Their beginnings are often equal. */
    static Probe of(List<PromptRow> prompts, Decoder policy) {
        return new Probe(IntStream.range(0, LENGTH).mapToObj(i -> prompts.get(i % prompts.size()).ids())
                .flatMapToInt(ids -> IntStream.of(ids).skip(Math.max(0, ids.length - FROM_EACH)))
                .limit(Math.min(LENGTH, policy.longest() / 2)).toArray());
    }

    /** A request for one more token. */
    Request next(Sampling sampling) {
        return new Request(ids, new GenerationConfig(1, 1, sampling, StoppingCriteria.NEVER), DrawKey.of(0));
    }

    /** A request for the log-probs of the sequence. */
    Request scoring() { return next(Sampling.of(1, 0)).reporting(new ReportedLogProbs(true, 0)); }

    /** The policy's log-probs of all tokens but the first. This needs no other rank. */
    float[] logProbs(Decoder policy) {
        float[] logProbs = new float[ids.length - 1];
        RolloutEngine engine = new RolloutEngine(policy, new RolloutEngine.EngineLimits(1, 1, 0), Optional.empty());
        Future<Rollout> done = engine.submit(scoring(), new TokenListener() {
            @Override public void onToken(Token token) {}

            @Override public void onPrompt(List<Token> tokens) {
                for (int i = 0; i < logProbs.length; i++) { logProbs[i] = tokens.get(i + 1).policyLogProb(); }
            }
        });
        engine.drive(done::isDone);
        return switch (done.state()) {
            case SUCCESS -> logProbs;
            case FAILED -> throw done.exceptionNow() instanceof RuntimeException own
                    ? own
                    : new IllegalStateException(done.exceptionNow());
            case RUNNING, CANCELLED -> throw new CancellationException("interrupted while new weights were checked");
        };
    }
}
