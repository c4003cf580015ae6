package dev.hone.rollout.sampling;

/**
 * How the next token is sampled from the model's scores. The steps and their order match the logits processors of
 * transformers: repetition penalty, temperature, top-k, top-p, min-p, then a random draw from the remaining tokens.
 *
 * @param temperature divides the scores; 0 = greedy: the best score wins and filters have no effect
 * @param topK keeps the k most probable tokens, and all that are as probable as the last of them; 0 = all
 * @param topP keeps the smallest set of most probable tokens with this share of the probability (arXiv 1904.09751), in
 *         (0, 1]; 1 = all
 * @param minP keeps tokens with at least this fraction of the best token's probability (arXiv 2407.01082), in [0, 1]; 0
 *         = all
 * @param repetitionPenalty divides positive scores and multiplies negative scores of tokens in prompt or completion
 *         (arXiv 1909.05858); 1 = off
 * @param seed of all random draws; a token depends only on the scores, the seed, the prompt's index, the sample and its
 *         position
 */
public record Sampling(double temperature, int topK, double topP, double minP, double repetitionPenalty, long seed) {
    /** Always chooses the best token. */
    public static final Sampling GREEDY = new Sampling(0, 0, 1, 0, 1, 0);
    private static final double NEARLY_GREEDY = 0.05;

    public Sampling {
        require(Double.isFinite(temperature) && temperature >= 0, "temperature", temperature, "0 (greedy) or more");
        require(topK >= 0, "top_k", topK, "0 (off) or more");
        require(topP > 0 && topP <= 1, "top_p", topP, "above 0 and at most 1 (off)");
        require(minP >= 0 && minP <= 1, "min_p", minP, "0 (off) to 1");
        require(Double.isFinite(repetitionPenalty) && repetitionPenalty > 0, "repetition_penalty", repetitionPenalty,
                "above 0; 1 is off");
    }

    /** Samples from the model's distribution at a temperature. */
    public static Sampling of(double temperature, long seed) { return new Sampling(temperature, 0, 1, 0, 1, seed); }

    public boolean greedy() { return temperature == 0; }

    /** Whether no filter removes improbable tokens. */
    boolean unfiltered() { return topK == 0 && topP == 1 && minP == 0; }

    public Sampling withTemperature(double other) {
        return new Sampling(other, topK, topP, minP, repetitionPenalty, seed);
    }

    public Sampling withTopK(int k) { return new Sampling(temperature, k, topP, minP, repetitionPenalty, seed); }

    public Sampling withTopP(double p) { return new Sampling(temperature, topK, p, minP, repetitionPenalty, seed); }

    public Sampling withMinP(double p) { return new Sampling(temperature, topK, topP, p, repetitionPenalty, seed); }

    public Sampling withRepetitionPenalty(double penalty) {
        return new Sampling(temperature, topK, topP, minP, penalty, seed);
    }

    public Sampling withSeed(long other) {
        return new Sampling(temperature, topK, topP, minP, repetitionPenalty, other);
    }

    public static void require(boolean holds, String name, Object found, String expected) {
        if (!holds) { throw new IllegalArgumentException(name + " is " + found + ", expected " + expected); }
    }

    boolean penalises() { return repetitionPenalty != 1; }

    /** Whether its samples differ. A low temperature or a narrow filter gives nearly always the greedy answer. */
    public boolean varies() { return temperature > NEARLY_GREEDY && !isNarrow(); }

    /** The sampling with another temperature, and without filters that leave a single token. */
    public Sampling varying(double other) {
        return isNarrow() ? new Sampling(other, 0, 1, 0, repetitionPenalty, seed) : withTemperature(other);
    }

    private boolean isNarrow() { return topK == 1 || topP <= NEARLY_GREEDY || minP >= 1 - NEARLY_GREEDY; }
}
