package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.model.ModelException;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.LogitRows;
import dev.hone.tensor.kernel.LogitRows.Weights;

/**
 * Samples tokens on the host, row by row. The result of a row does not depend on other rows. Several threads can use a
 * sampler at the same time.
 */
public record Sampler(Sampling sampling, boolean keepsSupport) {
    /** Minimum sum of the remaining weights, if the largest weight was 1. */
    private static final double LEAST = 1e-6;

    /**
     * The inputs of a choice, in addition to the scores.
     *
     * @param allowed the only tokens that can be chosen
     * @param banned tokens that cannot be chosen, unless all allowed tokens are banned
     * @param seen tokens of prompt and completion; only needed if {@link Sampler#penalises}
     * @param uniform random number in [0, 1)
     */
    public record Question(TokenSet allowed, TokenSet banned, int[] seen, double uniform) {
        boolean isFree(int vocabulary) { return allowed.isAll() && banned.size(vocabulary) == 0; }

        /** The remaining tokens, ascending. */
        int[] ids() {
            if (allowed.ids().length == 0) {
                throw new IllegalArgumentException("a constraint allows no token: expected at least one, or complete()"
                        + " to signal the end of the completion");
            }
            int[] left = Arrays.stream(allowed.ids()).filter(id -> !banned.contains(id)).toArray();
            return left.length == 0 ? allowed.ids() : left;
        }
    }

    /**
     * A chosen token.
     *
     * @param logProb log-prob under the sampling distribution
     * @param policyLogProb log-prob under the model's distribution at the temperature
     * @param support tokens that could be sampled; the whole vocabulary if supports are not stored
     */
    public record Choice(int token, float logProb, float policyLogProb, TokenSet support) {
        /** Encodes the choice for other ranks. */
        private LongStream numbers() {
            int[] ids = support.isAll() ? new int[0] : support.ids();
            return LongStream.concat(LongStream.of(token, Float.floatToIntBits(logProb),
                    Float.floatToIntBits(policyLogProb), support.isAll() ? -1 : ids.length),
                    IntStream.of(ids).asLongStream());
        }

        private static Choice read(PrimitiveIterator.OfLong numbers) {
            int token = Math.toIntExact(numbers.next());
            float logProb = Float.intBitsToFloat(Math.toIntExact(numbers.next()));
            float policyLogProb = Float.intBitsToFloat(Math.toIntExact(numbers.next()));
            int count = Math.toIntExact(numbers.next());
            return new Choice(token, logProb, policyLogProb, count < 0
                    ? TokenSet.ALL
                    : TokenSet.of(IntStream.range(0, count).map(i -> Math.toIntExact(numbers.next())).toArray()));
        }

        /** The choices of the first rank. Other processors can round nearly equal scores differently. */
        public static List<Choice> ofFirst(Collective ranks, List<Choice> local) {
            if (ranks.size() == 1) { return local; }
            try (Scope scope = Scope.open()) {
                long[] sent = local.stream().filter(any -> ranks.isFirst()).flatMapToLong(Choice::numbers).toArray();
                PrimitiveIterator.OfLong all = LongStream.of(ranks.gather(Tensors.of(sent, sent.length)).toLongs())
                        .iterator();
                return local.stream().map(any -> read(all)).toList();
            }
        }
    }

    public boolean penalises() { return sampling.penalises(); }

    /** Chooses a token from a row of scores [V], without changing them. */
    public Choice choose(float[] scores, Question question) {
        double temperature = sampling.greedy() ? 1 : sampling.temperature();
        Weights weights = LogitRows.weigh(scores, temperature);
        requireFinite(weights);
        double normaliser = Math.log(weights.total());
        Drawn drawn = sampling.greedy()
                ? best(shaped(scores, question), question)
                : penalises() || !question.allowed.isAll()
                        ? drawAmong(among(shaped(scores, question), question), question)
                        : drawFrom(weights, scores, question);
        float policy = (float) (((double) scores[drawn.token] - weights.max()) / temperature - normaliser);
        boolean exact = question.isFree(scores.length) && !penalises() && sampling.unfiltered() && !sampling.greedy();
        return new Choice(drawn.token, exact ? policy : drawn.logProb, policy, drawn.support);
    }

    /** Chooses a token from the biased scores. Its log-prob under the policy comes from the original scores. */
    public Choice choose(float[] scores, float[] biased, Question question) {
        Choice choice = choose(biased, question);
        if (biased == scores) { return choice; }
        return new Choice(choice.token, choice.logProb, policyLogProb(scores, choice.token), choice.support);
    }

    /** The log-prob of a token at the temperature, without penalty and filters. */
    float policyLogProb(float[] scores, int token) {
        double temperature = sampling.greedy() ? 1 : sampling.temperature();
        Weights weights = LogitRows.weigh(scores, temperature);
        return (float) (((double) scores[token] - weights.max()) / temperature - Math.log(weights.total()));
    }

    /** The distribution [V] from which {@link #choose} draws. The temperature must be above 0. */
    float[] probabilities(float[] scores, Question question) {
        Candidates candidates = among(shaped(scores, question), question);
        filter(candidates);
        double total = Arrays.stream(sums(candidates.probabilities(), candidates.count())).sum();
        float[] all = new float[scores.length];
        for (int i = 0; i < candidates.count(); i++) {
            all[candidates.id(i)] = (float) (candidates.probabilities()[i] / total);
        }
        return all;
    }

    /** Samples from all tokens except banned ones, using weights that are already computed. */
    private Drawn drawFrom(Weights weights, float[] scores, Question question) {
        boolean bans = question.banned.size(scores.length) > 0;
        Weights left = bans ? weights.without(question.banned.ids()) : weights;
        if (left.total() < LEAST) {
            // the remaining weights are too small: compute them again, relative to their maximum
            return drawAmong(among(shaped(scores, question), question), question);
        }
        if (sampling.unfiltered() && !(bans && keepsSupport)) {
            int token = draw(left.weights(), scores.length, left.sums(), question.uniform());
            return new Drawn(token, (float) Math.log(left.weights()[token] / left.total()), TokenSet.ALL);
        }
        return drawAmong(Candidates.forTopK(left, sampling.topK()), question);
    }

    private record Drawn(int token, float logProb, TokenSet support) {}

    /**
     * The scores after the repetition penalty. If the only restriction is a list of banned tokens, their scores are −∞.
     */
    private float[] shaped(float[] scores, Question question) {
        boolean bans = question.allowed.isAll() && question.banned.size(scores.length) > 0;
        if (!penalises() && !bans) { return scores; }
        float[] shaped = scores.clone();
        if (penalises()) {
            for (int id : question.seen) {
                shaped[id] = (float) (scores[id] < 0
                        ? scores[id] * sampling.repetitionPenalty()
                        : scores[id] / sampling.repetitionPenalty());
            }
        }
        if (bans) { for (int id : question.banned.ids()) { shaped[id] = Float.NEGATIVE_INFINITY; } }
        return shaped;
    }

    private Candidates among(float[] scores, Question question) {
        if (question.allowed.isAll()) {
            Weights weights = LogitRows.weigh(scores, sampling.temperature());
            requireFinite(weights);
            return Candidates.forTopK(weights, sampling.topK());
        }
        // relative to the maximum of the allowed tokens, which can be far below the best score
        int[] ids = question.ids();
        float[] few = new float[ids.length];
        for (int i = 0; i < ids.length; i++) { few[i] = scores[ids[i]]; }
        Weights weights = LogitRows.weigh(few, sampling.temperature());
        requireFinite(weights);
        return new Candidates(ids, weights.weights());
    }

    private void filter(Candidates candidates) {
        candidates.topK(sampling.topK());
        candidates.topP(sampling.topP());
        candidates.minP(sampling.minP());
    }

    private Drawn drawAmong(Candidates candidates, Question question) {
        filter(candidates);
        double[] sums = sums(candidates.probabilities(), candidates.count());
        int at = draw(candidates.probabilities(), candidates.count(), sums, question.uniform);
        float logProb = (float) Math.log(candidates.probabilities()[at] / Arrays.stream(sums).sum());
        return new Drawn(candidates.id(at), logProb, keepsSupport ? candidates.possible() : TokenSet.ALL);
    }

    private Drawn best(float[] scores, Question question) {
        int best = -1;
        int[] ids = question.allowed.isAll() ? new int[0] : question.ids();
        int count = question.allowed.isAll() ? scores.length : ids.length;
        for (int i = 0; i < count; i++) {
            int id = question.allowed.isAll() ? i : ids[i];
            if (best < 0 || scores[id] > scores[best]) { best = id; }
        }
        return new Drawn(best, 0, keepsSupport ? TokenSet.of(best) : TokenSet.ALL);
    }

    /** Samples by inverting the cumulative distribution, first over the sums of blocks, then in one block. */
    static int draw(float[] weights, int count, double[] sums, double uniform) {
        double left = uniform * Arrays.stream(sums).sum();
        int block = 0;
        while (block < sums.length - 1 && left >= sums[block]) { left -= sums[block++]; }
        int possible = block * LogitRows.BLOCK;
        for (int i = possible; i < count; i++) {
            if (weights[i] > 0) {
                possible = i;
                if (left < weights[i]) { return i; }
            }
            left -= weights[i];
        }
        // rounding can leave a small remainder after the last token
        while (possible > 0 && !(weights[possible] > 0)) { possible--; }
        return possible;
    }

    /** The sums of blocks with {@link LogitRows#BLOCK} weights. */
    static double[] sums(float[] weights, int count) {
        double[] sums = new double[Math.ceilDiv(count, LogitRows.BLOCK)];
        for (int i = 0; i < count; i++) { sums[i / LogitRows.BLOCK] += weights[i]; }
        return sums;
    }

    private static void requireFinite(Weights weights) {
        requireFinite(weights.total() > 0 && !Double.isInfinite(weights.total()));
    }

    private static void requireFinite(boolean finite) { if (!finite) { throw notFinite(); } }

    /** The error for scores that are not finite. */
    public static ModelException notFinite() {
        return new ModelException("the model's scores are not finite: its weights contain NaN or infinity, or the"
                + " compute dtype overflows. Check the checkpoint, or compute in float32");
    }
}
