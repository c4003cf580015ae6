package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.Sampler.Choice;
import dev.hone.rollout.sampling.Sampler.Question;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Speculative decoding (arXiv 2211.17192). A small draft model proposes tokens, and the policy checks several of them
 * in one pass. A proposal x from the draft's distribution q is accepted with probability min(1, p(x) / q(x)). Otherwise
 * the token is drawn from max(0, p − q). Each token therefore has exactly the policy's distribution p.
 *
 * <p>This rule chooses every token of a completion. The result thus depends neither on the number of proposals per pass
 * nor on other requests. The engine checks several proposals at once while a single sequence is running.
 */
public final class SpeculativeDecoding implements DecodingStrategy {
    private final Draft draft;
    private final LongAdder proposed = new LongAdder();
    private final LongAdder accepted = new LongAdder();

    /**
     * @param model has the policy's tokenizer; owned by the caller
     * @param tokens proposals for each pass of the policy
     * @throws ModelException if a model cannot remove rejected tokens from its cache
     */
    public SpeculativeDecoding(Decoder policy, Decoder model, int tokens) {
        Sampling.require(tokens >= 1, "num_assistant_tokens", tokens, "at least 1");
        requireShortens(policy);
        requireShortens(model);
        this.draft = new Draft(model, tokens);
    }

    private static void requireShortens(Decoder decoder) {
        try (DecodeCache cache = decoder.cache(1, 1)) {
            if (!decoder.extendsSequences() || !cache.shortens()) {
                throw new ModelException("a " + decoder.config().modelType() + " model cannot take back rejected"
                        + " tokens, because it has recurrent layers or an encoder: expected two decoder-only"
                        + " transformers. Remove draft_model");
            }
        }
    }

    @Override public Optional<Draft> draft() { return Optional.of(draft); }

    /** The share of proposals that the policy has accepted so far; empty before the first token. */
    public OptionalDouble acceptance() {
        return proposed.sum() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(accepted.doubleValue() / proposed.sum());
    }

    /** Accepts or replaces the draft's next token. */
    @Override public Choice choose(Sampler sampler, float[] scores, float[] biased, Optional<float[]> drafted,
            Question question) {
        int proposal = draft.propose(sampler, drafted.orElseThrow(), scores.length, question);
        Choice choice = sampler.sampling().greedy()
                ? sampler.choose(scores, biased, question)
                : checked(sampler, scores, sampler.probabilities(biased, question),
                        draft.probabilities(sampler, drafted.get(), scores.length, question), proposal,
                        Double.doubleToLongBits(question.uniform()));
        proposed.increment();
        if (choice.token() == proposal) { accepted.increment(); }
        return choice;
    }

    /** @param key of the two further random numbers */
    private static Choice checked(Sampler sampler, float[] scores, float[] p, float[] q, int proposal, long key) {
        int token = proposal;
        if (Uniform.of(key, 1) * q[proposal] >= p[proposal]) {
            float[] rest = new float[p.length];
            for (int id = 0; id < rest.length; id++) { rest[id] = Math.max(0, p[id] - q[id]); }
            boolean differ = Arrays.stream(Sampler.sums(rest, rest.length)).sum() > 0; // not only by rounding
            float[] weights = differ ? rest : p;
            token = Sampler.draw(weights, p.length, Sampler.sums(weights, p.length), Uniform.of(key, 2));
        }
        TokenSet support = sampler.keepsSupport() ? new Candidates(p).possible() : TokenSet.ALL;
        return new Choice(token, (float) Math.log(p[token]), sampler.policyLogProb(scores, token), support);
    }
}
