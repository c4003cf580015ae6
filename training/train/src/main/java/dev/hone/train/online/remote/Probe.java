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

    /** A request for the token after the first ones. */
    Request next(int length, Sampling sampling) {
        return new Request(Arrays.copyOf(ids, length), new GenerationConfig(1, 1, sampling, StoppingCriteria.NEVER),
                DrawKey.of(0));
    }

    /** A request for the log-probs of the sequence. */
    Request scoring() { return next(ids.length, Sampling.of(1, 0)).reporting(new ReportedLogProbs(true, 0)); }

    /**
     * What the policy makes of the sequence.
     *
     * @param logProbs of all tokens but the first
     * @param best log-probs of the most probable tokens at the same places
     */
    record Scores(float[] logProbs, float[] best) {
        /** The length after which the best token has the probability nearest to one half. */
        int uncertain() {
            return 1 + IntStream.range(0, best.length).boxed()
                    .min(Comparator.comparingDouble(i -> Math.abs(Math.exp(best[i]) - 0.5))).orElse(0);
        }
    }

    /** This needs no other rank. */
    Scores score(Decoder policy) {
        Scores scores = new Scores(new float[ids.length - 1], new float[ids.length - 1]);
        RolloutEngine engine = RolloutEngine.builder(policy).limits(new RolloutEngine.EngineLimits(1, 1, 0)).build();
        Future<Rollout> done = engine.submit(scoring().reporting(new ReportedLogProbs(true, 1)), new TokenListener() {
            @Override public void onToken(Token token) {}

            @Override public void onPrompt(List<Token> tokens) {
                for (int i = 1; i < ids.length; i++) {
                    scores.logProbs[i - 1] = tokens.get(i).policyLogProb();
                    scores.best[i - 1] = tokens.get(i).topLogProbs()[0];
                }
            }
        });
        engine.drive(done::isDone);
        return switch (done.state()) {
            case SUCCESS -> scores;
            case FAILED -> throw done.exceptionNow() instanceof RuntimeException unchecked
                    ? unchecked
                    : new IllegalStateException(done.exceptionNow());
            case RUNNING, CANCELLED -> throw new CancellationException("interrupted while new weights were checked");
        };
    }
}
