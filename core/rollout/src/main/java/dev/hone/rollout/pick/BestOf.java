package dev.hone.rollout.pick;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.template.ReplyParts;

/**
 * Best-of-n sampling: picks one of several candidates by their scores. Candidate 0 is the model's usual answer, and the
 * others are samples.
 *
 * @param notes receives a warning if the scorer cannot read a dialogue
 */
public record BestOf(int candidates, Scorer scorer, Consumer<String> notes) {
    /** The number of candidates if the user names only a reward model. */
    public static final int USUAL_CANDIDATES = 6;
    /** The temperature of the samples beside a greedy answer. */
    public static final double TEMPERATURE = 0.6;
    /** The seed of these samples if a request has none, so that a greedy request stays repeatable. */
    public static final long SEED = 42;

    /** Scores the answers to a prompt; higher is better. */
    @FunctionalInterface
    public interface Scorer {
        /**
         * @return one score for each answer; NaN if it has none
         * @throws DataException if it cannot read the prompt with the first answer
         */
        double[] scores(Passage.Dialogue prompt, List<Message> answers);

        /** @throws DataException if no answer to this prompt can have a score */
        default void requireReadable(Passage.Dialogue prompt) {}
    }

    /** @param ended false if the answer is cut off or malformed */
    public record Candidate(Message answer, boolean ended) {
        public static Candidate of(Rollout rollout, ReplyDecoder replies) {
            ReplyParts parts = replies.read(rollout);
            Message answer = Message.assistant(parts.answer()).withReasoning(parts.reasoning())
                    .withToolCalls(parts.calls());
            return new Candidate(answer, rollout.stop() != StopReason.LENGTH && !parts.isMalformed());
        }

        private boolean isComplete() { return ended && (!answer.content().isBlank() || answer.hasToolCalls()); }
    }

    public BestOf { requireCandidates(candidates); }

    public static int requireCandidates(int candidates) {
        new Checks().require(candidates >= 1, "best_of", candidates, "at least 1").done();
        return candidates;
    }

    public BestOf withCandidates(int other) { return new BestOf(other, scorer, notes); }

    /** The sampling of a candidate. Its number is also the sample of its {@link dev.hone.rollout.DrawKey}. */
    public static Sampling sampling(Sampling usual, int candidate) {
        return candidate > 0 && !usual.varies() ? usual.varying(TEMPERATURE) : usual;
    }

    /** Whether samples are worth generating. If the scorer cannot read the prompt, it warns and returns false. */
    public boolean appliesTo(Passage.Dialogue prompt) {
        if (candidates == 1) { return false; }
        try {
            scorer.requireReadable(prompt);
            return true;
        } catch (DataException unreadable) {
            warn(0, unreadable);
            return false;
        }
    }

    /**
     * The index of the best candidate. One that is cut off or empty wins only if all are. Among equal scores, the first
     * wins. A candidate without a score loses.
     */
    public int pick(Passage.Dialogue prompt, List<Candidate> all) {
        boolean anyComplete = all.stream().anyMatch(Candidate::isComplete);
        Map<Message, Integer> distinct = new LinkedHashMap<>();
        for (int i = 0; i < all.size(); i++) {
            if (!anyComplete || all.get(i).isComplete()) { distinct.putIfAbsent(all.get(i).answer, i); }
        }
        List<Integer> indices = List.copyOf(distinct.values());
        if (indices.size() == 1) { return indices.getFirst(); }
        try {
            return indices.get(highest(scorer.scores(prompt, List.copyOf(distinct.keySet()))));
        } catch (DataException unreadable) {
            warn(indices.getFirst(), unreadable);
            return indices.getFirst();
        }
    }

    private static int highest(double[] scores) {
        return IntStream.range(0, scores.length).filter(i -> !Double.isNaN(scores[i]))
                .reduce((best, i) -> scores[i] > scores[best] ? i : best)
                .orElseThrow(() -> new DataException("all scores are NaN: check the reward model or function"));
    }

    private void warn(int sent, DataException cause) {
        Notice.warning("unscored_completions", "best_of sends the " + (sent == 0 ? "usual" : "first complete")
                + " answer, because " + cause.getMessage()).sendTo(notes);
    }
}
