package dev.hone.train.plan;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.objective.Need;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.advantage.ReferenceSync;
import dev.hone.objective.advantage.Selection;
import dev.hone.objective.policy.TopMask;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.train.data.PromptText;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RehearsalSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;
import dev.hone.train.settings.SamplerSettings;
import dev.hone.train.settings.ShareLimit;
import dev.hone.train.settings.TrainMode;

/** Finds the conflicts in a plan. */
record PlanChecks(JobSettings settings, OnlinePlan online, Optional<PolicyGradientPlan> gradient) {
    /** @throws ConfigException with all conflicts */
    static void require(RunPlan plan) {
        List<Problem> problems = problems(() -> requireReference(plan), () -> requireUpdateShare(plan.settings()),
                () -> requireRehearsal(plan.settings()));
        plan.online().ifPresent(online -> {
            PlanChecks checks = new PlanChecks(plan.settings(), online, online.gradient());
            RewardPlan rewards = online.rewards();
            problems.addAll(rewards.problems());
            problems.addAll(problems(checks::requireReward, checks::requireSteps, checks::requireOffPolicy,
                    checks::requireSamplers, checks::requireEpisodes, checks::requireCritic,
                    () -> rewards.costSettings().ifPresent(costs -> costs.require(rewards.program().costs())),
                    () -> PromptText.require(plan.settings().data())));
        });
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    /** Runs all rules, and collects the problems that they throw. */
    static List<Problem> problems(Runnable... rules) {
        List<Problem> problems = new ArrayList<>();
        for (Runnable rule : rules) {
            try {
                rule.run();
            } catch (ConfigException e) {
                problems.addAll(e.problems());
            }
        }
        return problems;
    }

    private static void requireReference(RunPlan plan) {
        Optional<Path> named = plan.model(Use.REFERENCE).filter(PlannedModel::follows).flatMap(PlannedModel::named);
        TrainMode mode = plan.settings().adapter().trainMode();
        Optional<ReferenceSync> averaged = plan.settings().find(ReferenceSync.class)
                .filter(ReferenceSync::refModelFromAverage);
        new Checks().require(named.isEmpty() || !mode.adapts(), "ref_model", named.map(Path::toString).orElse(""),
                "no value with sync_ref_model and train_mode " + mode.key(),
                "The reference that follows an adapter is a copy of this adapter on the same base.")
                .require(averaged.map(ReferenceSync::syncRefModel).orElse(true), "sync_ref_model", false,
                        "true with ref_model_from_average", "Otherwise the reference model is never updated.")
                .require(
                        averaged.isEmpty()
                                || plan.settings().learning().weightAveraging() != LearningSettings.Averaging.NONE,
                        "weight_averaging", "none", "ema or bema with ref_model_from_average",
                        "The reference model follows this average.")
                .done();
    }

    private static void requireUpdateShare(JobSettings settings) {
        if (settings.run().savesWholeUpdate()) { return; }
        String share = settings.run().updateShare();
        Checks checks = new Checks();
        ShareLimit.of(settings)
                .forEach(limit -> checks.require(false, "update_share", share, "1 with " + limit.title()));
        checks.require(!share.equals("auto") || settings.run().hasVerdict(), "update_share", share,
                "a number if the verdict is off", "auto needs the measurements of the verdict.").done();
    }

    private static void requireRehearsal(JobSettings settings) {
        RehearsalSettings.of(settings).map(RehearsalSettings::rehearsalRows).ifPresent(rows -> new Checks()
                .require(settings.training().placed().size() < 2, "rehearsal_rows", rows, "0 with model_placement",
                        "Rehearsal needs the policy on all devices.")
                .require(!settings.training().optimFusedBackward(), "rehearsal_rows", rows,
                        "0 with optim_fused_backward", "A step sums two gradients before the update.")
                .require(!(settings.objective() instanceof TrustRegionObjective), "rehearsal_rows", rows, "0",
                        "This method updates the weights by line search, not with an optimizer.")
                .require(!settings.adapter().trainMode().virtual(), "rehearsal_rows", rows, "0 with virtual tokens",
                        "They leave the model's weights unchanged.")
                .done());
    }

    private void requireReward() {
        RewardPlan rewards = online.rewards();
        if (!rewards.hasEnvironment() || rewards.settings().rewardModel().isPresent()) {
            rewards.settings().require(rewards.program().rewards());
        }
    }

    private void requireCritic() {
        Optional<CriticSettings> critic = gradient.flatMap(PolicyGradientPlan::critic);
        if (critic.isEmpty()) { return; }
        int warmup = critic.get().criticWarmupSteps();
        long steps = settings.training().maxSteps();
        new Checks()
                .require(critic.get().criticLearningRate() == 0 || settings.learning().learningRate() > 0,
                        "learning_rate", 0, "above 0 with critic_learning_rate",
                        "To train only the critic at first, set critic_warmup_steps.")
                .require(steps <= 0 || warmup < steps, "critic_warmup_steps", warmup, "below max_steps (" + steps + ")",
                        "The policy does not learn during these steps.")
                .require(warmup == 0 || !settings.training().optimFusedBackward(), "optim_fused_backward", true,
                        "false with critic_warmup_steps", "A fused backward pass always updates the policy.")
                .require(warmup == 0 || !(settings.objective() instanceof TrustRegionObjective), "critic_warmup_steps",
                        warmup, "0 with this method", "The line search updates the policy in every generation.")
                .done();
    }

    private void requireEpisodes() {
        if (!online.rewards().hasEnvironment()) { return; }
        new Checks()
                .require(!online.rival() && gradient.flatMap(PolicyGradientPlan::optimalValue).isEmpty(), "environment",
                        "an environment", "no value for this method",
                        "The method samples completions from a second model, which cannot play episodes.")
                .require(gradient.flatMap(PolicyGradientPlan::hint).isEmpty(), "environment", "an environment",
                        "no value for this method", "The method's teacher reads single completions, not episodes.")
                .done();
    }

    private void requireOffPolicy() {
        boolean int8 = online.asynchronous().int8Rollouts();
        Correction importance = online.corrections().importance();
        int parallel = online.rollouts().tensorParallelSize();
        Checks checks = new Checks();
        gradient.flatMap(PolicyGradientPlan::onPolicyReason).ifPresent(reason -> checks
                .require(online.staleness() == 0, "max_staleness", online.staleness(), "0 with this method", reason)
                .require(!int8, "int8_rollouts", true, "false with this method", reason)
                .require(importance == Correction.NONE, "importance_sampling_mode", importance, "none with this method",
                        reason));
        if (int8) {
            checks.require(online.source() != OnlinePlan.Source.REMOTE, "int8_rollouts", true, "false with samplers",
                    "The inference servers choose the type of their weights.")
                    .require(settings.model().place().kind() != Device.Kind.CUDA, "int8_rollouts", true,
                            "false on a GPU",
                            "Only the CPU has products with 8-bit weights.");
        }
        checks.require(parallel == 1 || online.source() != OnlinePlan.Source.BACKGROUND, "tensor_parallel_size",
                parallel,
                "1 with max_staleness",
                "Each device generates in the background with a whole copy of the policy. For a larger policy,"
                        + " use samplers.")
                .done();
    }

    private void requireSamplers() {
        if (online.source() != OnlinePlan.Source.REMOTE) { return; }
        TrainMode mode = settings.adapter().trainMode();
        SamplerSettings.Format format = online.samplers().format(mode);
        double mask = gradient.flatMap(PolicyGradientPlan::mask).map(TopMask::topMask).orElse(1.0);
        new Checks()
                .require(!mode.virtual(), "train_mode", mode, "full, lora or qlora with samplers",
                        "Inference servers do not load virtual tokens.")
                .require(mode.adapts() || format == SamplerSettings.Format.MODEL, "sampler_format", format,
                        "model with train_mode full")
                .require(mask == 1, "top_mask", mask, "1 with samplers",
                        "The mask needs a second model for each token, which inference servers do not run.")
                .done();
    }

    private void requireSteps() {
        RolloutSettings rollouts = online.rollouts();
        int samples = online.samples();
        int rows = settings.training().rowsPerStep();
        boolean groups = gradient.flatMap(PolicyGradientPlan::advantages)
                .filter(each -> each.advantage().usualAnswers() > 1).isPresent();
        boolean pairs = settings.objective() instanceof PreferenceObjective;
        boolean compares = groups || pairs || online.selection().filter(Selection::withinPrompts).isPresent();
        boolean mixes = gradient.flatMap(PolicyGradientPlan::demonstrations).isPresent();
        boolean searches = settings.objective() instanceof TrustRegionObjective;
        new Checks().require(!compares || samples > 1, "num_generations", samples, "at least 2",
                "The method compares completions of the same prompt.")
                .require(!pairs || !settings.objective().needs().contains(Need.WHOLE_STEP), "loss_type",
                        "a loss that ranks the pairs of a step", "another",
                        "The number of pairs in a step is not known until the completions are scored.")
                .require(rows % samples == 0, "per_device_train_batch_size", rows,
                        "a multiple of num_generations (" + samples + ")",
                        "A step needs complete groups. Its number of completions is this value times"
                                + " gradient_accumulation_steps.")
                .require(
                        gradient.flatMap(PolicyGradientPlan::optimalValue).isEmpty()
                                || !online.rewards().settings().scaleRewardsRunning(),
                        "scale_rewards_running", true, "false", "The values of the prompts are estimated from"
                                + " unscaled rewards.")
                .require(
                        gradient.flatMap(PolicyGradientPlan::advantages)
                                .filter(each -> each.scales() && each.normalisesEachReward()).isEmpty(),
                        "scale_rewards_running", true, "false with multi_objective_aggregation normalize_then_sum",
                        "Each reward is already divided by its standard deviation.")
                .require(!rollouts.dynamicSampling() || compares, "dynamic_sampling", true, "false",
                        "Only methods that compare completions of the same prompt have groups.")
                .require(rollouts.replayBufferSize() == 0 || groups && !rollouts.dynamicSampling(),
                        "replay_buffer_size",
                        rollouts.replayBufferSize(), "0", groups
                                ? "dynamic_sampling already replaces the groups with equal rewards."
                                : "Only methods with group-relative advantages have groups to replay.")
                .require(!mixes || settings.training().placed().size() < 2, "ptx_data", "a file",
                        "no value with model_placement", "Training on demonstrations needs the policy on all devices.")
                .require(!mixes || !settings.training().optimFusedBackward(), "optim_fused_backward", true,
                        "false with ptx_data", "A step sums the gradients of completions and demonstrations before"
                                + " the update.")
                .require(rollouts.generationKlLimit() == 0 || !settings.training().optimFusedBackward(),
                        "optim_fused_backward", true, "false with generation_kl_limit",
                        "The limit skips steps, but a fused backward pass would already have updated some layers.")
                .require(!searches || rollouts.numMiniBatches() == 1, "num_mini_batches",
                        rollouts.numMiniBatches(), "1", "The line search uses all completions of a generation.")
                .require(!searches || !Set.of(ComputeDType.BF16, ComputeDType.FP16).contains(settings.model().dtype()),
                        "dtype",
                        settings.model().dtype(), "auto or fp32", "The line search tries steps that are too small for"
                                + " " + settings.model().dtype() + ".")
                .require(!searches || settings.training().sharding() != Sharding.ZERO3, "sharding",
                        settings.training().sharding(), "none, zero1 or zero2",
                        "The line search updates all weights at once.")
                .require(!searches || settings.training().placed().size() < 2, "model_placement",
                        settings.training().modelPlacement(), "nothing", "The line search updates all weights at"
                                + " once.")
                .require(!searches || !mixes, "ptx_data", "a file", "nothing",
                        "This method updates the weights by line search, not with an optimizer.")
                .require(!searches || !settings.training().optimFusedBackward(), "optim_fused_backward", true, "false",
                        "This method updates the weights by line search, not with an optimizer.")
                .require(
                        !searches || OptimizerKind.of(settings.learning().optim()) != OptimizerKind.SCHEDULE_FREE_ADAMW,
                        "optim", "schedule_free_adamw", "another one",
                        "This optimizer averages the weights, but the method updates them by line search.")
                .done();
    }
}
