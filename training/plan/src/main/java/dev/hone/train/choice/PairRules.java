package dev.hone.train.choice;

import module java.base;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.objective.reward.RewardObjectives.CostModel;

/** The settings for preference pairs, and for answers with labels or scores. */
final class PairRules {
    static final String ROWS_PER_PROMPT = "rows_per_prompt";
    static final String TRAINED_LAYERS = "lora_layers_to_transform";
    /** A model with fewer layers trains all of them. */
    private static final int LEAST_LAYERS = 12;
    /** Measured with DPO. */
    private static final double FACTOR = 0.2;

    private PairRules() {}

    static void choose(SettingRules run, Objectives.Entry method) {
        int batch = Math.max(run.batch(), run.doubled(8, 500)); // preferences are noisy, so the batch grows early
        // 1,000 pairs are measured. A single judgement has half of a pair's answers, and only the good ones are imitated.
        int epochs = run.toSee(run.task.supervision() == Supervision.PAIRS ? 1000 : 2000, 3);
        if (method.kind() == MethodKind.REWARD_MODEL) {
            // A reward model writes no text, so it bears a higher rate. The share is measured in docs/results.md.
            run.schedule(batch, epochs,
                    run.stage.isPresent() && run.model.encoder() ? RlhfChoice.ENCODER_RATE.number() : 0.5);
            if (method.type() != CostModel.class) { // made-up answers have no safety labels
                run.chosen.put("spoiled_pairs", 0.5);
                if (run.stage.isPresent()) {
                    run.chosen.putAll(RlhfChoice.settings(RlhfChoice.SIMILAR_PROMPT_PAIRS, RlhfChoice.DETAIL_PAIRS));
                }
            }
            if (run.model.stacks() == SettingRules.Stacks.DECODER) { cheaperSteps(run); }
            if (run.stage.isPresent() && run.model.encoder()) { encoderOfStage(run); }
            return;
        }
        run.schedule(batch, epochs, FACTOR);
        run.chosen.put("imitation_share", "auto");
        run.rehearse();
    }

    private static void encoderOfStage(SettingRules run) {
        run.chosen.putAll(RlhfChoice.settings(RlhfChoice.ENCODER_LINES));
        if (run.model.gpus() == 0 && run.isFull() && run.model.layers() >= LEAST_LAYERS
                && !run.gives("lisa_activated_layers|layerwise_lr_decay")) {
            run.chosen.putAll(RlhfChoice.settings(RlhfChoice.ENCODER_LAYERS));
        }
    }

    /** A prompt with its answers, and the frozen layers, are then computed once. docs/results.md has the accuracies. */
    private static void cheaperSteps(SettingRules run) {
        run.chosen.put(ROWS_PER_PROMPT, 4);
        int layers = run.model.layers();
        // Published recipes train all layers of a large model, and a GPU has the time.
        if (run.model.gpus() > 0 && run.model.parameters() >= LearningRate.LARGE_PARAMETERS) { return; }
        if (run.mode().matches("q?lora") && !run.model.adapted() && !run.gives("lora_target_modules")
                && layers >= LEAST_LAYERS) {
            run.chosen.put(TRAINED_LAYERS, IntStream.range(2 * layers / 3, layers).boxed().toList());
        }
    }
}
