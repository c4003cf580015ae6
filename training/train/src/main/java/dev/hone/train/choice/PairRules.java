package dev.hone.train.choice;

import module java.base;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;

/** The settings for preference pairs, and for answers with labels or scores. */
final class PairRules {
    /** Measured with DPO. */
    private static final double FACTOR = 0.2;

    private PairRules() {}

    static void choose(SettingRules run, Objectives.Entry method) {
        int batch = Math.max(run.batch(), run.doubled(8, 500)); // preferences are noisy, so the batch grows early
        // 1,000 pairs are measured. A single judgement has half of a pair's answers, and only the good ones are imitated.
        int epochs = run.toSee(run.task.supervision() == Supervision.PAIRS ? 1000 : 2000, 3);
        if (method.kind() == MethodKind.REWARD_MODEL) {
            // A reward model writes no text, so it bears a higher rate. The two shares are measured in docs/results.md.
            run.schedule(batch, epochs, 0.5);
            run.chosen.putAll(Map.of("spoiled_pairs", 0.5, "similar_prompt_pairs", 0.3));
            return;
        }
        run.schedule(batch, epochs, FACTOR);
        run.chosen.put("imitation_share", "auto");
        run.rehearse();
    }
}
