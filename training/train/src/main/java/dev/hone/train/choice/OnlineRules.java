package dev.hone.train.choice;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.settings.ProtectionSettings;
import dev.hone.train.settings.RewardSettings;

/** The settings for learning from rewards. The numbers for learned rewards are measured in docs/results.md. */
final class OnlineRules {
    /** A policy with fewer parameters gets a short run, which a CPU can finish. */
    static final double SMALL_POLICY = 5e8;
    /** Measured: the completions of a step, and the least steps. */
    private static final int COMPLETIONS = 32;
    private static final int LEAST_STEPS = 32;
    private static final int REHEARSED = 4;

    private OnlineRules() {}

    static void choose(SettingRules run, Objectives.Entry method) {
        boolean learned = RewardPlan
                .isLearned(Config.with(ConfigReader.record(RewardSettings.class, Map.of()), run.given).chosen());
        int group = (int) run.number("num_generations", 8); // as in TRL's recipes
        if (!method.name().equals(run.task.supervision().method())) { run.chosen.put("num_generations", group); }
        if (method.extraSettings().contains(Gae.class)) { critic(run); }
        int prompts = Math.min(run.rows, run.shared(Math.max(Math.ceilDiv(COMPLETIONS, group), run.batch() / 2)));
        // A long run finds the faults of a learned reward; 36 steps are measured.
        int most = run.model.parameters() >= SMALL_POLICY ? 500 : learned ? 36 : 48;
        int steps = Math.clamp(run.rows / prompts, LEAST_STEPS, most);
        run.chosen.putAll(Map.of(SettingRules.BATCH, prompts * group, SettingRules.STEPS, steps, "eval_steps", 0.5,
                "stop_on_collapse", true));
        if (run.heldOut() > 0) { run.chosen.put(SettingRules.BEST, false); }
        // LoRA's factor is measured. A policy learns from its own drift, so a step counts as ten supervised ones.
        boolean safety = Boolean.parseBoolean(String.valueOf(run.given.get("cost_probability")));
        double adapter = safety ? 0.2 : 0.35; // a faster policy forgets its refusals
        LearningRate.choose(run, run.isFull() ? 0.1 : adapter, 10.0 * steps);
        if (learned) { // the policy must stay near the answers that the reward knows
            run.chosen.put("beta", 0.05);
            run.rehearse(REHEARSED);
            if (!run.gives("environment")) { run.chosen.put("outlier_penalty", ProtectionSettings.USUAL_PENALTY); }
        }
    }

    /** A critic has little time to learn. It shares the policy, gets a high rate and only provides a baseline. */
    private static void critic(SettingRules run) {
        run.chosen.putAll(Map.of("num_iterations", 1, "temperature", 1.0, "lam", 1.0, "center_rewards", true));
        if (!run.gives("value_model")) { run.chosen.put("critic", "shared"); }
        if (run.given.getOrDefault("critic", run.chosen.getOrDefault("critic", "")).equals("shared")) {
            run.chosen.put("critic_learning_rate", 3e-4);
        }
    }
}
