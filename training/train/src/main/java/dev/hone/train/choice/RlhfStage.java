package dev.hone.train.choice;

import module java.base;
import dev.hone.objective.registry.Supervision;

/** A training within {@code hone rlhf}. Its settings take priority over the rules for its kind of data. */
public sealed interface RlhfStage {
    /** The origin of the settings that Hone has chosen for a stage. */
    String ORIGIN = "chosen by hone rlhf";

    /** @param rows of the demonstrations and the preferred answers together */
    record Sft(int rows) implements RlhfStage {
        /** Measured: after about this many rows, the held-out loss rises again. Few rows follow the usual rules. */
        private static final double SEEN_ROWS = 700;
    }

    record RewardModel() implements RlhfStage {}

    /** @param longestAnswer among the preferred answers, in tokens */
    record Policy(int longestAnswer) implements RlhfStage {
        /** Measured: after SFT on the preferred answers, a small policy needs no more. */
        private static final int STEPS = 24;
        /** Measured on BEGIN: the usual share left a real gain undecided, so the pipeline dropped the stage. */
        private static final double VERDICT_SHARE = 0.4;
    }

    default Supervision supervision() {
        return switch (this) {
            case Sft _ -> Supervision.DEMONSTRATIONS;
            case RewardModel _ -> Supervision.PAIRS;
            case Policy _ -> Supervision.REWARD;
        };
    }

    /** The stage's values for the keys that the user has left open. docs/results.md has the measurements. */
    default Map<String, Object> settings(Map<String, Object> given, long parameters) {
        Map<String, Object> values = new LinkedHashMap<>(Map.of("save_steps", 0.2)); // a killed run loses little
        boolean sized = given.containsKey(SettingRules.STEPS) || given.containsKey(SettingRules.EPOCHS);
        boolean checked = given.containsKey("eval_data") && !Boolean.FALSE.equals(given.get("verdict"));
        // The verdict measures the initial model. Only a policy's evaluation can reuse that measurement.
        if (!(this instanceof Policy) && checked) { values.put("eval_on_start", false); }
        switch (this) {
            case Sft(int rows) -> {
                values.put("task_kind", "examples");
                boolean lora = String.valueOf(given.get(SettingRules.MODE)).matches("q?lora");
                if (lora) { values.put(SettingRules.MERGE, true); }
                // The last stage learns from the variety of its samples, which more epochs reduce.
                int epochs = Math.clamp(Math.round(Sft.SEEN_ROWS / rows), 1, Integer.MAX_VALUE);
                if (epochs <= 2 && !sized) { values.put(SettingRules.EPOCHS, epochs); }
            }
            case RewardModel _ -> values.put("skip_long_rows", true);
            case Policy(int longest) -> {
                // Answers may be half as long again as the preferred ones.
                values.put(LengthRules.COMPLETION, 16 * (int) Math.ceil(1.5 * (longest + 1) / 16));
                values.put("logging_steps", 1);
                values.put(SettingRules.BEST, false); // the verdict needs prompts that have not chosen the model
                if (checked) { values.put("verdict_share", Policy.VERDICT_SHARE); }
                // A short run is evaluated at its start and its end, where the verdict has the completions.
                if (!sized && parameters < OnlineRules.SMALL_POLICY) {
                    values.put(SettingRules.STEPS, Policy.STEPS);
                    values.put("eval_steps", Policy.STEPS);
                }
                // Measured: after SFT, a policy rarely pays the penalty.
                if (!given.containsKey("environment")) { values.put("outlier_penalty", 4.0); }
                boolean safety = given.containsKey("cost_model");
                if (safety) { // one refusal suits many unsafe prompts, so it is no sign of a collapse
                    values.put("cost_probability", true);
                    values.put("stop_on_collapse", false);
                    values.put("num_generations", 4);
                }
                // Measured: a policy keeps its refusals only with the larger weight.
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
