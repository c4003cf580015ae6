package dev.hone.bench.learning;

import module java.base;
import dev.hone.reward.NamedReward;

/**
 * A task for RL methods.
 *
 * @param name of the folder with its runs
 * @param title for readers
 * @param base folder of the initial model
 * @param prompts for training
 * @param heldOut prompts for evaluation
 * @param given scored answers for offline methods; empty if the task does not support them
 * @param longest maximum length of an answer in tokens
 * @param reward value of {@code --reward}
 * @param judges further scores for the evaluation
 * @param preparationMetrics results of preparing the task, such as a classifier's accuracy
 */
record Task(String name, String title, Path base, Path prompts, Path heldOut, Optional<Path> given,
        int longest, String reward, Judges judges, Map<String, Double> preparationMetrics) {
    /**
     * Rewards that are only used for evaluation, never for training.
     *
     * @param rules in the format of {@code --reward}, each with a unique name
     * @param given rewards that are already open
     */
    record Judges(List<String> rules, List<NamedReward> given) {
        Judges {
            rules = List.copyOf(rules);
            given = List.copyOf(given);
        }
    }

    /** Returns the settings for online methods. */
    Map<String, Object> prompted() {
        return Map.of("model", base, "data", prompts, "reward", reward, "max_completion_length", longest, "max_length",
                64 + longest, "log_completions", false);
    }

    /** Returns the settings for offline methods. */
    Map<String, Object> answered() {
        return Map.of("model", base, "data",
                given.orElseThrow(() -> new IllegalArgumentException(name + " has no given answers")), "max_length",
                64 + longest);
    }
}
