package dev.hone.reward.rule;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.BestScore;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.metric.NGrams;
import dev.hone.reward.metric.Scripts;
import dev.hone.reward.rule.AnswerRules.ExactMatch;
import dev.hone.reward.rule.AnswerRules.NumericMatch;

/** Rewards based on the length of a completion and on repetition. */
public final class LengthRules {
    private LengthRules() {}

    /** The unit of a length. */
    public enum LengthUnit {
        /** The policy's tokens, including the end token. */
        TOKENS,
        /** Unicode characters. */
        CHARACTERS,
        /** Words between blanks. In scripts without spaces, each character is a word. */
        WORDS;

        int of(RewardInput input) {
            return switch (this) {
                case TOKENS -> input.completionIds().length;
                case CHARACTERS -> input.completion().codePointCount(0, input.completion().length());
                case WORDS -> Scripts.words(input.completion()).size();
            };
        }
    }

    /**
     * How close the completion's length is to a target: 1 − |length − target| / target, and 0 from twice the target.
     */
    @SettingGroup("length")
    public record LengthTarget(
            @Setting(required = true, min = 1, doc = "Target length.")
            int target,
            @Setting(value = "tokens", doc = "Unit of the length.")
            LengthUnit unit) implements RewardFunction {
        @Override public Score score(RewardInput input) {
            return Score.of(Math.max(0, 1 - Math.abs((double) unit.of(input) - target) / target));
        }
    }

    /** 1 if the length of the answer is within a range, otherwise 0. Reasoning counts only in tokens. */
    @SettingGroup("length_limit")
    public record LengthLimit(
            @Setting(required = true, min = 1, doc = "Greatest length.")
            int most,
            @Setting(value = "0", min = 0, doc = "Least length.")
            int least,
            @Setting(value = "words", doc = "Unit of the length.")
            LengthUnit unit) implements RewardFunction {
        public LengthLimit { new Checks().require(least <= most, "least", least, "at most " + most).done(); }

        @Override public Score score(RewardInput input) {
            if (unit == LengthUnit.TOKENS && input.completionIds().length == 0 && !input.completion().isEmpty()) {
                return Score.unusable("the answer's tokens are unknown; count words or characters");
            }
            int length = unit.of(unit == LengthUnit.TOKENS ? input : input.answered(input.answer().strip()));
            return Score.of(least <= length && length <= most);
        }
    }

    /**
     * A reward that decreases with the length of correct answers and increases with the length of wrong ones:
     * cosine-scaled reward (Yeo et al., arXiv 2502.03373, eq. 1 and 2; TRL's {@code get_cosine_scaled_reward}).
     * {@link
     * NumericMatch}, or {@link ExactMatch} on the marked answer, decides whether an answer is correct. Lengths above
     * {@code max_len} count as {@code max_len}.
     */
    @SettingGroup("cosine_scaled")
    public record CosineScaled(
            @Setting(value = "-1", doc = "Reward of a wrong answer with length 0.")
            double minValueWrong,
            @Setting(value = "-0.5", doc = "Reward of a wrong answer with length max_len.")
            double maxValueWrong,
            @Setting(value = "0.5", doc = "Reward of a correct answer with length max_len.")
            double minValueCorrect,
            @Setting(value = "1", doc = "Reward of a correct answer with length 0.")
            double maxValueCorrect,
            @Setting(value = "1000", min = 1, doc = "Length at which the curve ends.")
            int maxLen,
            @Setting(value = "tokens", doc = "Unit of the length.")
            LengthUnit unit,
            @Setting(value = "true", doc = "Compare numbers instead of texts.")
            boolean numeric,
            @Setting(value = "answer", doc = "Column with the reference.")
            String fact) implements RewardFunction {
        private static final double TOLERANCE = 1e-6;

        public CosineScaled {
            new Checks().require(minValueWrong <= maxValueWrong, "min_value_wrong", minValueWrong,
                    "at most max_value_wrong (" + maxValueWrong + ")")
                    .require(minValueCorrect <= maxValueCorrect, "min_value_correct", minValueCorrect,
                            "at most max_value_correct (" + maxValueCorrect + ")")
                    .done();
        }

        @Override public Score score(RewardInput input) {
            Score right = numeric
                    ? new NumericMatch(fact, TOLERANCE, 0, "").score(input)
                    : new ExactMatch(fact, true, true, "").score(input);
            if (!(right instanceof Score.Value(double value))) { return right; }
            double atZero = value > 0 ? maxValueCorrect : minValueWrong;
            double atEnd = value > 0 ? minValueCorrect : maxValueWrong;
            double progress = Math.min(1, (double) unit.of(input) / maxLen);
            return Score.of(atEnd + 0.5 * (atZero - atEnd) * (1 + Math.cos(progress * Math.PI)));
        }
    }

    /**
     * Soft overlong punishment (DAPO, arXiv 2503.14476, eq. 13; TRL's {@code get_soft_overlong_punishment}): 0 up to
     * {@code max_completion_len - soft_punish_cache} tokens, then falling to −1 at {@code max_completion_len}, and −1
     * beyond.
     */
    @SettingGroup("soft_overlong_punishment")
    public record SoftOverlongPunishment(
            @Setting(required = true, min = 1, doc = "Length in tokens at which the penalty reaches"
                    + " -1.")
            int maxCompletionLen,
            @Setting(required = true, min = 0, doc = "Number of tokens before max_completion_len over which the penalty"
                    + " grows; 0 = no transition.")
            int softPunishCache) implements RewardFunction, BestScore {
        public SoftOverlongPunishment {
            new Checks().require(softPunishCache <= maxCompletionLen, "soft_punish_cache", softPunishCache,
                    "at most max_completion_len (" + maxCompletionLen + ")").done();
        }

        @Override public Score score(RewardInput input) {
            int length = input.completionIds().length;
            int free = maxCompletionLen - softPunishCache;
            if (length <= free) { return Score.of(0); }
            return Score.of(length > maxCompletionLen ? -1 : (double) (free - length) / softPunishCache);
        }
    }

    /**
     * A penalty for repeated n-grams (Yeo et al., arXiv 2502.03373, appendix C.2; TRL's {@code
     * get_repetition_penalty_reward}): (1 − distinct n-grams / all n-grams) · {@code max_penalty}; 0 for completions
     * shorter than an n-gram.
     */
    @SettingGroup("repetition_penalty")
    public record RepetitionPenalty(
            @Setting(value = "3", min = 1, doc = "Length of an n-gram.")
            int ngramSize,
            @Setting(value = "-1", max = 0, doc = "Penalty that a completely repetitive text"
                    + " approaches.")
            double maxPenalty,
            @Setting(value = "tokens", doc = "Unit of the n-grams: tokens or words (in lower case).")
            LengthUnit unit) implements RewardFunction, BestScore {
        public RepetitionPenalty {
            new Checks().require(unit != LengthUnit.CHARACTERS, "unit", unit, "tokens or words").done();
        }

        @Override public Score score(RewardInput input) {
            List<?> items = unit == LengthUnit.TOKENS
                    ? Arrays.stream(input.completionIds()).boxed().toList()
                    : Scripts.words(input.completion().toLowerCase(Locale.ROOT));
            int all = items.size() - ngramSize + 1;
            return Score.of(all < 1 ? 0 : (1 - (double) NGrams.count(items, ngramSize).size() / all) * maxPenalty);
        }
    }
}
