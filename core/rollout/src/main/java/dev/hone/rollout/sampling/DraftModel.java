package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.Sampler.Choice;
import dev.hone.rollout.sampling.Sampler.Question;
import dev.hone.text.tokenizer.TokenSet;

/** Selects {@link SpeculativeDecoding} for the requests that have this object as their constraint. */
public final class DraftModel implements LogitsProcessor {
    private final SpeculativeDecoding decoding;
    private final LogitsProcessor inner;

    /**
     * @param model has the policy's tokenizer; owned by the caller
     * @param tokens proposals for each pass of the policy
     * @param inner a constraint on the policy; the draft ignores it
     * @throws ModelException if a model cannot remove rejected tokens from its cache
     */
    public DraftModel(Decoder policy, Decoder model, int tokens, LogitsProcessor inner) {
        if (inner.guide().isPresent() || inner.reader().isPresent()) {
            throw new IllegalArgumentException(
                    "the inner constraint uses its own model: expected a constraint that depends only on tokens");
        }
        this.decoding = new SpeculativeDecoding(policy, model, tokens);
        this.inner = inner;
    }

    /** The number of proposals for each pass of the policy. */
    public int tokens() { return decoding.draft().orElseThrow().tokens(); }

    /** The share of proposals that the policy has accepted so far; empty before the first token. */
    public OptionalDouble acceptance() { return decoding.acceptance(); }

    /** The draft's next token, from its scores and the size of the policy's vocabulary. */
    public int propose(Sampler sampler, float[] draft, int vocabulary, Question question) {
        return decoding.draft().orElseThrow().propose(sampler, draft, vocabulary, question);
    }

    /** Accepts or replaces the draft's next token. The other arguments are those of {@link Sampler#choose}. */
    public Choice choose(Sampler sampler, float[] scores, float[] biased, float[] draft, Question question) {
        return decoding.choose(sampler, scores, biased, Optional.of(draft), question);
    }

    @Override public Optional<DecodingStrategy> decoding() { return Optional.of(decoding); }

    @Override public Optional<Decoder> guide() { return decoding.draft().map(DecodingStrategy.Draft::model); }

    @Override public TokenSet allowed(Written written) { return inner.allowed(written); }

    @Override public boolean complete(Written written) { return inner.complete(written); }

    @Override public float[] scores(float[] policy, Written written) { return inner.scores(policy, written); }

    @Override public float[] biased(float[] scores, Written written) { return inner.biased(scores, written); }
}
