package dev.hone.train.choice;

import module java.base;
import dev.hone.objective.registry.Supervision;

/** A training within {@code hone rlhf}. Its settings take priority over the rules for its kind of data. */
public sealed interface RlhfStage {
    /** The origin of the settings that Hone has chosen for a stage. */
    String ORIGIN = "chosen by hone rlhf";

    /** @param rows of the demonstrations and the preferred answers together */
    record Sft(int rows) implements RlhfStage {
        /** After about this many rows, the held-out loss rises again. Few rows follow the usual rules. */
        private static final double SEEN_ROWS = 700;
    }

    record RewardModel() implements RlhfStage {}

    /**
     * @param longestAnswer among the preferred answers, in tokens
     * @param completions the most that the steps may sample; empty for no limit
     */
    record Policy(int longestAnswer, OptionalInt completions) implements RlhfStage {
        public Policy(int longestAnswer) { this(longestAnswer, OptionalInt.empty()); }

        /** Answers may be half as long again as the preferred ones. */
        public int completionLength() { return 16 * (int) Math.ceil(1.5 * (longestAnswer + 1) / 16); }
    }

    default Supervision supervision() {
        return switch (this) {
            case Sft _ -> Supervision.DEMONSTRATIONS;
            case RewardModel _ -> Supervision.PAIRS;
            case Policy _ -> Supervision.REWARD;
        };
    }

    /** The stage's values for the keys that the user has left open. docs/results.md has the measurements. */
    default Map<String, Object> settings(Map<String, Object> given, boolean onCpu) {
        Map<String, Object> values = new LinkedHashMap<>(Map.of("save_steps", 0.2)); // a killed run loses little
        boolean sized = given.containsKey(SettingRules.STEPS) || given.containsKey(SettingRules.EPOCHS);
        boolean checked = given.containsKey("eval_data") && !Boolean.FALSE.equals(given.get("verdict"));
        // The verdict measures the initial model. Only a policy's evaluation can reuse that measurement.
        if (!(this instanceof Policy) && checked) { values.put("eval_on_start", false); }
        boolean savesEvaluations = onCpu && checked && given.keySet().stream()
                .noneMatch(key -> key.matches("eval_(steps|on_start|questions)|.*best_model.*|early_stopping.*"));
        // An evaluation reads all held-out rows, but the verdict reads only as many as the time allows.
        if (savesEvaluations && given.containsKey(TimeBudget.KEY)) { values.put("eval_strategy", "no"); }
        switch (this) {
            case Sft(int rows) -> {
                values.put("task_kind", "examples");
                // The last stage learns from the variety of its samples, which more epochs reduce.
                int epochs = Math.clamp(Math.round(Sft.SEEN_ROWS / rows), 1, Integer.MAX_VALUE);
                if (epochs <= 2 && !sized) { values.put(SettingRules.EPOCHS, epochs); }
                // In the first epoch, the training loss is also a loss on new rows.
                if (savesEvaluations && epochs == 1 && !sized) { values.put("eval_strategy", "no"); }
                if (onCpu && epochs == 1 && !sized) { values.put("eval_on_start", false); }
            }
            case RewardModel _ -> values.put("skip_long_rows", true);
            case Policy policy -> {
                values.put(LengthRules.COMPLETION, policy.completionLength());
                values.put("logging_steps", 1);
                // Measured: after SFT, a policy rarely pays the penalty.
                if (!given.containsKey("environment")) { values.put("outlier_penalty", 4.0); }
                boolean safety = given.containsKey("cost_model");
                if (safety) { // one refusal suits many unsafe prompts, so it is no sign of a collapse
                    values.put("cost_probability", true);
                    values.put("stop_on_collapse", false);
                    values.put("num_generations", 4);
                }
                // A policy keeps its refusals only with the larger weight.
                if (given.containsKey("ptx_data")) {
                    values.put("ptx_coef", safety ? 1.0 : 0.1);
                    values.put("ptx_batch_size", safety ? 8 : 4);
                }
            }
        }
        values.keySet().removeAll(given.keySet());
        return values;
    }
}
