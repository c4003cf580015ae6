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
public final class DraftModel implements LogitsProcessor {
    private final Decoder model;
    private final int tokens;
    private final LogitsProcessor inner;
    private final LongAdder proposed = new LongAdder();
    private final LongAdder accepted = new LongAdder();

    /**
     * @param model has the policy's tokenizer; owned by the caller
     * @param tokens proposals for each pass of the policy
     * @param inner a constraint on the policy; the draft ignores it
     * @throws ModelException if a model cannot remove rejected tokens from its cache
     */
    public DraftModel(Decoder policy, Decoder model, int tokens, LogitsProcessor inner) {
        Sampling.require(tokens >= 1, "num_assistant_tokens", tokens, "at least 1");
        if (inner.guide().isPresent() || inner.reader().isPresent()) {
            throw new IllegalArgumentException(
                    "the inner constraint uses its own model: expected a constraint that depends only on tokens");
        }
        requireShortens(policy);
        requireShortens(model);
        this.model = model;
        this.tokens = tokens;
        this.inner = inner;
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

    /** The number of proposals for each pass of the policy. */
    public int tokens() { return tokens; }

    /** The share of proposals that the policy has accepted so far; empty before the first token. */
    public OptionalDouble acceptance() {
        return proposed.sum() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(accepted.doubleValue() / proposed.sum());
    }

    /**
     * The draft's next token.
     *
     * @param draft scores of the draft model
     * @param vocabulary of the policy
     */
    public int propose(Sampler sampler, float[] draft, int vocabulary, Question question) {
        return sampler.choose(fitted(draft, vocabulary), unconstrained(question)).token();
    }

    /** Accepts or replaces the draft's next token. The other arguments are those of {@link Sampler#choose}. */
    public Choice choose(Sampler sampler, float[] scores, float[] biased, float[] draft, Question question) {
        int proposal = propose(sampler, draft, scores.length, question);
        Choice choice = sampler.sampling().greedy()
                ? sampler.choose(scores, biased, question)
                : checked(sampler, scores, sampler.probabilities(biased, question),
                        sampler.probabilities(fitted(draft, scores.length), unconstrained(question)), proposal,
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

    @Override public Optional<Decoder> guide() { return Optional.of(model); }

    @Override public TokenSet allowed(Written written) { return inner.allowed(written); }

    @Override public boolean complete(Written written) { return inner.complete(written); }

    @Override public float[] scores(float[] policy, Written written) { return inner.scores(policy, written); }

    @Override public float[] biased(float[] scores, Written written) { return inner.biased(scores, written); }
}
