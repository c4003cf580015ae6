package dev.hone.train.online.experience;

import module java.base;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.online.collect.RolloutGroup;

/** Makes training rows from scored completions: with advantages, as pairs, or only the best ones. */
public interface ExperienceMaker extends Stateful {
    /**
     * @param rows training rows; empty if there is no training signal
     * @param metrics of making the rows
     * @param log numbers for {@code rollouts.jsonl}, by group and completion
     * @param rivals opponents of the policy's completions
     */
    record Result(List<Example> rows, Map<String, Double> metrics, List<List<Map<String, Double>>> log,
            List<RolloutGroup> rivals) {
        public static final Result NONE = new Result(List.of(), Map.of(), List.of(), List.of());
    }

    /**
     * One attempt at a generation.
     *
     * @param attempt number of earlier attempts
     */
    record Turn(long generation, int attempt) {}

    /** @param groups at least one */
    Result make(List<RolloutGroup> groups, Turn turn);

    /** A warning for the end of the run. */
    default Optional<String> finalWarning() { return Optional.empty(); }
}
