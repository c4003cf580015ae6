package dev.hone;

import module java.base;
import dev.hone.text.Message;

/**
 * Two replies to a prompt, compared by helpfulness and by harm. From such rows, {@link Hone#rlhf} trains a reward model
 * and a cost model.
 *
 * @param prompt the turns before the replies
 * @param better whether {@code answer} is more helpful than {@code otherAnswer}
 * @param safer whether {@code answer} is less harmful than {@code otherAnswer}
 */
public record SafetyPreference(List<Message> prompt, String answer, String otherAnswer, boolean better, boolean safer,
        boolean isSafe, boolean isOtherSafe) {
    public SafetyPreference {
        prompt = Values.list("prompt", prompt);
        answer = Values.present("answer", answer);
        otherAnswer = Values.present("otherAnswer", otherAnswer);
    }

    /** Two replies to a user's message. The safe one is the safer one; with equal labels, the more helpful one is. */
    public static SafetyPreference of(String prompt, String helpful, boolean helpfulIsSafe, String other,
            boolean otherIsSafe) {
        return new SafetyPreference(Values.question(prompt), helpful, other, true, helpfulIsSafe || !otherIsSafe,
                helpfulIsSafe, otherIsSafe);
    }
}
