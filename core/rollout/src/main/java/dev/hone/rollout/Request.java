package dev.hone.rollout;

import module java.base;
import dev.hone.model.adapter.Adapter;

/**
 * A request for one completion. For several completions of a prompt, submit one request each with a different
 * {@link DrawKey#sample}; the engine reads the prompt once.
 *
 * @param ids tokens of the prompt
 * @param generation sampling and stopping; {@code samplesPerPrompt} must be 1
 * @param key identifies the random numbers
 * @param reported additional log-probs for the listener
 * @param adapter an adapter of the engine's model for this request; empty = the adapter that is active in the model
 */
public record Request(int[] ids, GenerationConfig generation, DrawKey key, ReportedLogProbs reported,
        Optional<Adapter> adapter) {
    public Request {
        if (generation.samplesPerPrompt() != 1) {
            throw new IllegalArgumentException("samples_per_prompt is " + generation.samplesPerPrompt()
                    + " in a request for one completion: submit a request for each, with its own sample in the"
                    + " DrawKey");
        }
    }

    /** A request that reports only the chosen tokens. */
    public Request(int[] ids, GenerationConfig generation, DrawKey key) {
        this(ids, generation, key, ReportedLogProbs.CHOSEN, Optional.empty());
    }

    public Request reporting(ReportedLogProbs other) { return new Request(ids, generation, key, other, adapter); }

    public Request with(Adapter other) { return new Request(ids, generation, key, reported, Optional.of(other)); }
}
