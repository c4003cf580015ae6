package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.Sampler.Choice;
import dev.hone.rollout.sampling.Sampler.Question;
import dev.hone.text.tokenizer.TokenSet;

/**
 * A way to draw tokens from the policy's distribution. Unlike a {@link LogitsProcessor}, it does not change this
 * distribution.
 */
public interface DecodingStrategy {
    /** Draws one token in each pass of the policy. */
    DecodingStrategy STANDARD = (sampler, scores, biased, draft, question) -> sampler.choose(scores, biased, question);

    /**
     * Draws the next token. The other arguments are those of {@link Sampler#choose}.
     *
     * @param draft scores of the {@link #draft} model
     */
    Choice choose(Sampler sampler, float[] scores, float[] biased, Optional<float[]> draft, Question question);

    /** Proposes tokens that the policy checks in one pass. */
    default Optional<Draft> draft() { return Optional.empty(); }

    /**
     * A small model that reads the same tokens as the policy.
     *
     * @param tokens proposals for each pass of the policy
     */
    record Draft(Decoder model, int tokens) {
        /**
         * The draft's next token. It ignores constraints.
         *
         * @param vocabulary of the policy
         */
        public int propose(Sampler sampler, float[] scores, int vocabulary, Question question) {
            return sampler.choose(fitted(scores, vocabulary), unconstrained(question)).token();
        }

        /** The distribution of {@link #propose}. */
        float[] probabilities(Sampler sampler, float[] scores, int vocabulary, Question question) {
            return sampler.probabilities(fitted(scores, vocabulary), unconstrained(question));
        }

        private static Question unconstrained(Question question) {
            return new Question(TokenSet.ALL, question.banned(), question.seen(), question.uniform());
        }

        /** Models with one tokenizer can have different numbers of unused rows. */
        private static float[] fitted(float[] draft, int vocabulary) {
            if (draft.length == vocabulary) { return draft; }
            float[] fitted = Arrays.copyOf(draft, vocabulary);
            Arrays.fill(fitted, Math.min(draft.length, vocabulary), vocabulary, Float.NEGATIVE_INFINITY);
            return fitted;
        }
    }
}
