package dev.hone;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.text.DataException;

/** A model's reply to a prompt, as a {@link RowReward} sees it. */
public final class Completion {
    private final RewardInput input;

    Completion(RewardInput input) { this.input = input; }

    /** A complete reply with this text, for tests of your rewards. */
    public static Completion of(String text) { return new Completion(RewardInput.text("", text, Map.of())); }

    /** The answer, without reasoning and tool calls. It is empty if the reply ends inside one of them. */
    public String text() { return input.answer(); }

    /** The answer as a record, an enum constant or another value; empty if it does not fit the type. */
    public <T> Optional<T> as(Class<T> type) {
        try {
            return Optional.of(AnswerType.of(type).parse(text()));
        } catch (DataException doesNotFit) {
            return Optional.empty();
        }
    }

    /** Everything that the model has written, including reasoning and tool calls. */
    public String raw() { return input.completion(); }

    /** Whether the reply was cut off at the length limit. */
    public boolean truncated() { return input.stop() == StopReason.LENGTH; }

    /** The prompt, the tokens and their log-probs, as built-in rewards get them. */
    public RewardInput input() { return input; }

    @Override public String toString() { return raw(); }
}
