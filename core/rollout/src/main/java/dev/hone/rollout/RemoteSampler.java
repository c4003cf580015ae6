package dev.hone.rollout;

/** Samples the tokens of a {@linkplain RolloutEngine#remote remote engine}, for example on an inference server. */
@FunctionalInterface
public interface RemoteSampler {
    /**
     * Continues a sequence. Each request has a thread, which is interrupted if the request is cancelled. The engine
     * applies the stopping criteria itself: it drops tokens after the end, and asks again if there are too few.
     *
     * @param request without a constraint and without an adapter
     */
    Tokens sample(Request request) throws InterruptedException;

    /**
     * Sampled tokens.
     *
     * @param ids at least one
     * @param logProbs in nats, over the whole vocabulary at the sampling temperature
     * @param version of the weights that chose the tokens
     */
    record Tokens(int[] ids, float[] logProbs, int version) {}
}
