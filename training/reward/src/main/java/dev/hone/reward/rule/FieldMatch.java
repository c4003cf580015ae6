package dev.hone.reward.rule;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.References;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.answer.AnswerFields;

/** The share of a JSON answer's fields that equal those of the expected answer. Any other text is a single field. */
@SettingGroup("field_match")
public record FieldMatch(
        @Setting(value = "answer", doc = "Column with the expected answer.")
        String fact,
        @Setting(value = "false", doc = "Give 1 if all fields are right, and otherwise 0.")
        boolean all) implements RewardFunction {
    @Override public Score score(RewardInput input) {
        Optional<String> expected = input.fact(fact).filter(text -> !text.isBlank());
        if (expected.isEmpty()) { return References.missing(fact); }
        // JSON with a name and arguments also reads as a tool call
        String answer = input.answer().isBlank() ? input.answerWithCalls() : input.answer();
        double share = AnswerFields.agreement(expected.get(), answer);
        return Score.of(all ? Math.floor(share) : share);
    }
}
