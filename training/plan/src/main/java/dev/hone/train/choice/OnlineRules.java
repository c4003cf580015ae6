package dev.hone.train.choice;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.settings.ProtectionSettings;
import dev.hone.train.settings.RewardSettings;

/** The settings for learning from rewards. The numbers for learned rewards are measured in bench/trials.md. */
final class OnlineRules {
    /** The completions of a step, and the least steps. */
    private static final int COMPLETIONS = 32;
    private static final int LEAST_STEPS = 32;
    private static final int MOST_GPU_STEPS = 500;
    private static final int REHEARSED = 4;
    private static final int USUAL_GROUP = 8; // as in TRL's recipes

    private OnlineRules() {}

    static void choose(SettingRules run, Objectives.Entry method) {
        // A policy can exploit any rater, so all rewards of RLHF count as learned.
        boolean learned = run.stage.isPresent() || RewardPlan
                .isExploitable(Config.with(ConfigReader.record(RewardSettings.class, Map.of()), run.given).chosen());
        int group = (int) run.number("num_generations", USUAL_GROUP);
        boolean usual = method.name().equals(run.task.supervision().method());
        if (!usual) { run.chosen.put("num_generations", group); }
        if (method.extraSettings().contains(Gae.class)) { critic(run); }
        int prompts = promptsOfStep(run, group);
        int steps = usualSteps(run, run.rows / prompts, learned);
        run.chosen.putAll(Map.of(SettingRules.BATCH, prompts * group, "stop_on_collapse", true));
        if (validates(run)) {
            steps = Math.max(steps, RlhfChoice.VALIDATED_STEPS.count());
            validation(run, steps);
        } else {
            length(run, steps, group);
            // The verdict needs prompts that have not chosen the model.
            if (run.heldOut() > 0 || run.stage.isPresent()) { run.chosen.put(SettingRules.BEST, false); }
        }
        // LoRA's factor is measured. A policy learns from its own drift, so a step counts as ten supervised ones.
        boolean safety = Boolean.parseBoolean(String.valueOf(run.given.get("cost_probability")));
        double adapter = safety ? 0.2 : 0.35; // a faster policy forgets its refusals
        LearningRate.choose(run, run.isFull() ? 0.1 : adapter, 10.0 * steps);
        if (learned) { // the policy must stay near the answers that the reward knows
            run.rehearse(REHEARSED);
            run.chosen.put("beta", 0.05);
            // Guidelines decide the lengths themselves.
            if (!run.gives("environment") && !onlyGuidelines(run.given)) {
                run.chosen.put("outlier_penalty", ProtectionSettings.USUAL_PENALTY);
            }
        }
        // Other methods have another scale of beta. A rater as the reward has a budget of completions.
        if (usual && run.stage.orElse(null) instanceof RlhfStage.Policy policy) {
            if (policy.completions().isEmpty() && !run.gives("beta|environment")) {
                run.chosen.putAll(RlhfChoice.settings(RlhfChoice.BETA, RlhfChoice.BETA_ENTROPY));
            }
            boolean free = policy.completions().isEmpty() || onlyGuidelines(run.given) && !run.gives("rater");
            if (free && run.model.gpus() == 0 && group >= USUAL_GROUP) {
                run.chosen.put("trained_generations", (int) (group * RlhfChoice.TRAINED_SHARE.number()));
            }
        }
    }

    /**
     * A stage of RLHF is validated, unless the user has set its length or its evaluations. Validation would use
     * up a budget of ratings. With a limit on costs, the highest reward is not the best state.
     */
    private static boolean validates(SettingRules run) {
        return run.stage.orElse(null) instanceof RlhfStage.Policy policy && policy.completions().isEmpty()
                && run.number("validation_prompts", RlhfChoice.VALIDATION_PROMPTS.count()) > 0
                && !run.gives("max_steps|num_train_epochs|time_budget|eval_(strategy|questions)|metric_for_best_model"
                        + "|cost_model|environment");
    }

    private static void validation(SettingRules run, int steps) {
        int interval = Math.max(RlhfChoice.VALIDATION_INTERVAL.count(),
                Math.ceilDiv(steps, RlhfChoice.MOST_VALIDATIONS.count()));
        // The validations of a short run differ by little more than their noise, so they neither end it nor choose.
        boolean isLong = steps > RlhfChoice.VALIDATED_STEPS.count();
        boolean decides = isLong || run.gives("early_stopping_patience|" + SettingRules.BEST);
        run.chosen.putAll(
                Map.of(SettingRules.STEPS, steps, "eval_steps", decides ? interval : steps, SettingRules.BEST, isLong));
        run.chosen.putAll(RlhfChoice.settings(RlhfChoice.VALIDATION_PROMPTS));
        if (!isLong) { return; }
        run.chosen.putAll(RlhfChoice.settings(RlhfChoice.KL_DISCOUNT));
        int enough = RlhfChoice.VALIDATION_PROMPTS.count();
        if (Math.min(run.rows, run.number("validation_prompts", enough)) >= enough && !run.gives("eval_steps")) {
            run.chosen.putAll(RlhfChoice.settings(RlhfChoice.PATIENCE));
        }
    }

    static boolean onlyGuidelines(Map<String, Object> given) {
        return given.containsKey("guidelines") && !given.containsKey("reward") && !given.containsKey("reward_model");
    }

    /** More GPUs take more prompts, until the longest run covers an epoch. */
    private static int promptsOfStep(SettingRules run, int group) {
        int usual = Math.max(Math.ceilDiv(COMPLETIONS, group), run.batch() / 2);
        int prompts = Math.clamp(run.rows / MOST_GPU_STEPS, usual, usual * Math.max(1, run.model.gpus()));
        return Math.min(run.rows, run.shared(prompts));
    }

    /** Only a CPU gets a short run. A long one finds the faults of a learned reward. */
    private static int usualSteps(SettingRules run, int epoch, boolean learned) {
        return Math.clamp(epoch, LEAST_STEPS, run.model.gpus() > 0 ? MOST_GPU_STEPS : learned ? 36 : 48);
    }

    /** With a time budget, a run may last an epoch. It then does the steps that fit. */
    private static void length(SettingRules run, int usual, int group) {
        boolean brief = run.stage.isPresent() && run.model.gpus() == 0;
        double completions = run.rowsPerStep();
        int steps = brief ? RlhfChoice.STEPS.count() : usual;
        if (run.gives(TimeBudget.KEY)) { steps = Math.max(steps, (int) (run.rows / completions * group)); }
        if (run.stage.orElse(null) instanceof RlhfStage.Policy policy && policy.completions().isPresent()) {
            brief = policy.limited() || run.model.gpus() == 0;
            steps = Math.max(brief ? 1 : steps, (int) (policy.completions().getAsInt() / completions));
        }
        run.chosen.putAll(Map.of(SettingRules.STEPS, steps, "eval_steps", 0.5));
        // A short stage is evaluated at its start and its end, where the verdict has the completions.
        if (brief && !run.gives(SettingRules.STEPS + "|" + SettingRules.EPOCHS)) {
            run.chosen.put("eval_steps", steps);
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
