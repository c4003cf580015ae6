package dev.hone.train.choice;

import module java.base;

import dev.hone.objective.registry.Supervision;

/** A training within {@code hone rlhf}. Its settings from {@link RlhfChoice} take priority over the rules for its kind of data. */
public sealed interface RlhfStage {
    /** The origin of the settings that Hone has chosen for a stage. */
    String ORIGIN = "chosen by hone rlhf";

    /** @param rows of the demonstrations and the preferred answers together */
    record Sft(int rows) implements RlhfStage {}

    record RewardModel() implements RlhfStage {}

    /**
     * @param longestAnswer among the preferred answers, in tokens
     * @param completions the most that the steps may sample; empty for no limit
     * @param limited whether the user has set that number. Otherwise a GPU takes its usual steps.
     */
    record Policy(int longestAnswer, OptionalInt completions, boolean limited) implements RlhfStage {
        public int completionLength() {
            return 16 * (int) Math.ceil(RlhfChoice.ANSWER_ROOM.number() * (longestAnswer + 1) / 16);
        }
    }

    default Supervision supervision() {
        return switch (this) {
            case Sft _ -> Supervision.DEMONSTRATIONS;
            case RewardModel _ -> Supervision.PAIRS;
            case Policy _ -> Supervision.REWARD;
        };
    }

    /** The stage's values for the keys that the user has left open. */
    default Map<String, Object> settings(Map<String, Object> given, boolean onCpu) {
        Map<String, Object> values = RlhfChoice.settings(RlhfChoice.SAVE_STEPS);
        Consumer<RlhfChoice> choose = row -> values.putAll(RlhfChoice.settings(row));
        boolean sized = given.containsKey(SettingRules.STEPS) || given.containsKey(SettingRules.EPOCHS);
        boolean checked = given.containsKey("eval_data") && !Boolean.FALSE.equals(given.get("verdict"));
        if (!(this instanceof Policy) && checked) { choose.accept(RlhfChoice.NO_FIRST_EVALUATION); }
        boolean savesEvaluations = onCpu && checked && Stream.of("eval_steps", "eval_on_start", "eval_questions",
                SettingRules.BEST, "metric_for_best_model", "early_stopping_patience", "early_stopping_threshold")
                .noneMatch(given::containsKey);
        if (savesEvaluations && given.containsKey(TimeBudget.KEY)) { choose.accept(RlhfChoice.NO_EVALUATIONS); }
        switch (this) {
            case Sft(int rows) -> {
                choose.accept(RlhfChoice.TASK_KIND);
                int epochs = Math.clamp(Math.round(RlhfChoice.SEEN_ROWS.number() / rows), 1, Integer.MAX_VALUE);
                if (epochs <= RlhfChoice.MOST_EPOCHS.count() && !sized) { values.put(SettingRules.EPOCHS, epochs); }
                if (savesEvaluations && epochs == 1 && !sized) { choose.accept(RlhfChoice.NO_EVALUATIONS); }
                if (onCpu && epochs == 1 && !sized) { choose.accept(RlhfChoice.NO_FIRST_EVALUATION); }
            }
            case RewardModel _ -> {
                if (given.containsKey("max_length")) { choose.accept(RlhfChoice.SKIP_LONG_PAIRS); }
            }
            case Policy policy -> {
                values.put(LengthRules.COMPLETION, policy.completionLength());
                choose.accept(RlhfChoice.LOGGING_STEPS);
                if (!given.containsKey("environment") && !OnlineRules.onlyGuidelines(given)) {
                    choose.accept(RlhfChoice.OUTLIER_PENALTY);
                }
                boolean safety = given.containsKey("cost_model");
                if (safety) {
                    Stream.of(RlhfChoice.COST_PROBABILITY, RlhfChoice.SAFE_COLLAPSE, RlhfChoice.SAFE_GENERATIONS)
                            .forEach(choose);
                }
                if (given.containsKey("ptx_data")) {
                    choose.accept(safety ? RlhfChoice.SAFE_PTX_COEF : RlhfChoice.PTX_COEF);
                    choose.accept(safety ? RlhfChoice.SAFE_PTX_BATCH : RlhfChoice.PTX_BATCH);
                }
            }
        }
        values.keySet().removeAll(given.keySet());
        return values;
    }
}
