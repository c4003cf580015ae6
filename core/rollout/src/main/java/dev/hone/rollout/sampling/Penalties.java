package dev.hone.rollout.sampling;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Changes the scores of single tokens before temperature and filters, as OpenAI's API does. The penalties count only
 * the tokens of the completion.
 *
 * @param frequency is subtracted from a token's score for each of its occurrences
 * @param presence is subtracted once from the score of a token that has occurred
 * @param bias is added to the scores, by token id
 */
public record Penalties(double frequency, double presence, Map<Integer, Double> bias) {
    /** Changes no score. */
    public static final Penalties NONE = new Penalties(0, 0, Map.of());

    public Penalties {
        Sampling.require(Double.isFinite(frequency), "frequency_penalty", frequency, "a finite number");
        Sampling.require(Double.isFinite(presence), "presence_penalty", presence, "a finite number");
        bias.forEach((id, value) -> Sampling.require(id >= 0 && Double.isFinite(value), "logit_bias",
                id + ": " + value, "a token id and a finite number"));
        bias = Map.copyOf(bias);
    }

    /** Returns a processor that applies these penalties and a constraint without a guide. */
    public LogitsProcessor with(LogitsProcessor constraint) {
        if (frequency == 0 && presence == 0 && bias.isEmpty()) { return constraint; }
        return new Penalised(this, constraint);
    }

    private record Penalised(Penalties penalties, LogitsProcessor constraint) implements LogitsProcessor {
        @Override public TokenSet allowed(Written written) { return constraint.allowed(written); }

        @Override public boolean complete(Written written) { return constraint.complete(written); }

        @Override
        public OptionalInt forced(Written written, int[] proposed) { return constraint.forced(written, proposed); }

        @Override
        public float[] biased(float[] scores, Written written) { return penalties.apply(scores, written.ids()); }
    }

    /** The penalties of a processor that does nothing else. */
    public static Optional<Penalties> of(LogitsProcessor processor) {
        return processor instanceof Penalised penalised && penalised.constraint == LogitsProcessor.NONE
                ? Optional.of(penalised.penalties)
                : Optional.empty();
    }

    /** The value that is added to each changed score after a completion, by token id. */
    public Map<Integer, Double> offsets(int[] completion) {
        Map<Integer, Double> offsets = new HashMap<>(bias);
        BitSet seen = new BitSet();
        for (int id : completion) {
            offsets.merge(id, -(seen.get(id) ? frequency : frequency + presence), Double::sum);
            seen.set(id);
        }
        return offsets;
    }

    private float[] apply(float[] scores, int[] completion) {
        float[] changed = scores.clone();
        offsets(completion).forEach((id, value) -> changed[id] += value.floatValue());
        return changed;
    }
}
