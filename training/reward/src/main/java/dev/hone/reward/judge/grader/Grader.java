package dev.hone.reward.judge.grader;

import module java.base;

/** Scores an answer. */
public interface Grader {
    /** The type in OpenAI's API, such as {@code string_check}. */
    String type();

    Grade grade(GraderInput input) throws InterruptedException;
}
