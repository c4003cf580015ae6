package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.sampling.Penalties;

/**
 * Generation settings for replies. Empty values come from the model's {@code generation_config.json}.
 *
 * @param maxTokens maximum length; empty = the default of the model, or {@link LocalModel#MOST_TOKENS} if it has none
 * @param temperature 0 = greedy
 * @param seed the same seed gives the same reply; empty = a random seed
 * @param stop strings that end a reply and are not part of its text
 * @param stopTokens end tokens in addition to the model's
 * @param ignoreEnd whether to ignore the model's end tokens
 * @param minTokens minimum length
 * @param samples number of replies
 * @param reported log-probs to return
 * @param adapter name of an adapter, see {@link LocalModel#addAdapter}; empty = the model without it
 * @param format restricts the text of a reply; empty = any text
 */
public record ReplyOptions(Optional<Integer> maxTokens, Optional<Double> temperature, Optional<Integer> topK,
        Optional<Double> topP, Optional<Double> minP, Optional<Double> repetitionPenalty, Optional<Long> seed,
        List<String> stop, Set<Integer> stopTokens, boolean ignoreEnd, int minTokens, int samples,
        ReportedLogProbs reported, Optional<String> adapter, Penalties penalties, Optional<TextFormat> format) {
    /** The defaults of the model. */
    public static final ReplyOptions DEFAULT = new ReplyOptions(Optional.empty(), Optional.empty(), Optional.empty(),
            Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), List.of(), Set.of(), false, 0, 1,
            ReportedLogProbs.CHOSEN, Optional.empty(), Penalties.NONE, Optional.empty());

    public ReplyOptions {
        stop = List.copyOf(stop);
        stopTokens = Set.copyOf(stopTokens);
    }

    public ReplyOptions withPenalties(Penalties other) {
        return new ReplyOptions(maxTokens, temperature, topK, topP, minP, repetitionPenalty, seed, stop, stopTokens,
                ignoreEnd, minTokens, samples, reported, adapter, other, format);
    }

    public ReplyOptions withFormat(TextFormat other) {
        return new ReplyOptions(maxTokens, temperature, topK, topP, minP, repetitionPenalty, seed, stop, stopTokens,
                ignoreEnd, minTokens, samples, reported, adapter, penalties, Optional.of(other));
    }

    public ReplyOptions withMaxTokens(int tokens) {
        return new ReplyOptions(Optional.of(tokens), temperature, topK, topP, minP, repetitionPenalty, seed, stop,
                stopTokens, ignoreEnd, minTokens, samples, reported, adapter, penalties, format);
    }

    public ReplyOptions withTemperature(double value) {
        return new ReplyOptions(maxTokens, Optional.of(value), topK, topP, minP, repetitionPenalty, seed, stop,
                stopTokens, ignoreEnd, minTokens, samples, reported, adapter, penalties, format);
    }

    /** Decodes greedily and without a repetition penalty, unless these options set one of them. */
    ReplyOptions greedyByDefault() {
        return new ReplyOptions(maxTokens, Optional.of(temperature.orElse(0.0)), topK, topP, minP,
                Optional.of(repetitionPenalty.orElse(1.0)), seed, stop, stopTokens, ignoreEnd, minTokens, samples,
                reported, adapter, penalties, format);
    }

    public ReplyOptions withSeed(long value) {
        return new ReplyOptions(maxTokens, temperature, topK, topP, minP, repetitionPenalty, Optional.of(value), stop,
                stopTokens, ignoreEnd, minTokens, samples, reported, adapter, penalties, format);
    }

    public ReplyOptions withStop(String... texts) {
        return new ReplyOptions(maxTokens, temperature, topK, topP, minP, repetitionPenalty, seed, List.of(texts),
                stopTokens, ignoreEnd, minTokens, samples, reported, adapter, penalties, format);
    }
}
