package dev.hone.train.online.collect;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.XpoInputs;
import dev.hone.objective.advantage.Advantage;
import dev.hone.objective.advantage.Advantage.OptimalValue;
import dev.hone.objective.advantage.Selection;
import dev.hone.objective.policy.MixturePolicy;
import dev.hone.objective.policy.SolutionHint;
import dev.hone.objective.policy.TopMask;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.ComputeDType;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.PtxSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RolloutSettings.Asynchronous;
import dev.hone.train.settings.SamplerSettings;
import dev.hone.train.settings.TrainMode;

/**
 * The size of a generation.
 *
 * @param prompts number of prompts
 * @param samples completions per prompt
 */
public record OnlinePlan(int prompts, int samples) {
    private static final int IN_PAIRS = 2;

    public static OnlinePlan of(JobSettings settings) {
        RolloutSettings rollouts = settings.own(RolloutSettings.class);
        int samples = samples(settings);
        int answers = Math.multiplyExact(settings.training().rowsPerStep(), rollouts.numMiniBatches());
        return new OnlinePlan(answers / samples, samples);
    }

    private static int samples(JobSettings settings) {
        return settings.own(RolloutSettings.class).numGenerations().orElseGet(() -> usual(settings));
    }

    private static int usual(JobSettings settings) {
        return settings.find(Advantage.class).map(Advantage::usualAnswers)
                .or(() -> settings.find(Selection.class).map(Selection::usualAnswers))
                .orElse(settings.objective() instanceof PreferenceObjective ? IN_PAIRS : 1);
    }

    /** Whether the advantages compare completions of the same prompt. */
    private static boolean groups(JobSettings settings) {
        return settings.find(Advantage.class).filter(advantage -> advantage.usualAnswers() > 1).isPresent();
    }

    /** Whether the method compares completions of the same prompt. */
    private static boolean compares(JobSettings settings) {
        return groups(settings)
                || settings.find(Selection.class).filter(Selection::withinPrompts).isPresent()
                || settings.objective() instanceof PreferenceObjective;
    }

    /** @throws dev.hone.config.ConfigException if settings do not apply to episodes of several turns */
    public static void requireEpisodes(JobSettings settings) {
        RolloutSettings rollouts = settings.own(RolloutSettings.class);
        boolean rival = Objectives.inputs(settings.objective().getClass()) == XpoInputs.class
                || settings.find(MixturePolicy.class).isPresent() || settings.find(OptimalValue.class).isPresent();
        new Checks().require(!rival, "environment", "an environment", "no value for this method",
                "The method samples completions from a second model, which cannot play episodes.")
                .require(settings.find(SolutionHint.class).isEmpty(), "environment", "an environment",
                        "no value for this method", "The method's teacher reads single completions, not episodes.")
                .require(rollouts.tensorParallelSize() == 1, "tensor_parallel_size", rollouts.tensorParallelSize(),
                        "1 with an environment", "Each device plays its own episodes.")
                .done();
    }

    /** Why the method cannot learn from completions of other weights; empty if it can. */
    private static Optional<String> needsCurrentPolicy(JobSettings settings) {
        if (settings.objective() instanceof TrustRegionObjective) {
            return Optional.of("The line search needs completions of the current policy.");
        }
        return settings.find(MixturePolicy.class)
                .map(any -> "The method compares completions of the current policy with those of a mixture policy.")
                .or(() -> settings.find(SolutionHint.class)
                        .map(any -> "The method's teacher needs completions of the current policy."))
                .or(() -> settings.find(TopMask.class)
                        .map(any -> "The token mask is updated from the current policy before each generation."));
    }

    /** The settings for completions of other weights. With samplers, importance weights are on by default. */
    public static Asynchronous asynchronous(JobSettings settings) {
        Asynchronous chosen = settings.find(Asynchronous.class).orElse(Asynchronous.OFF);
        return SamplerSettings.of(settings).isOn() && needsCurrentPolicy(settings).isEmpty()
                ? new Asynchronous(chosen.maxStaleness(),
                        chosen.importanceSamplingMode().or(() -> Optional.of(Asynchronous.Correction.TOKEN_TRUNCATE)),
                        chosen.importanceSamplingCap(), chosen.int8Rollouts())
                : chosen;
    }

    /** @throws dev.hone.config.ConfigException if the method cannot learn from completions of earlier weights */
    public static void requireAsynchronous(JobSettings settings) {
        Asynchronous asynchronous = asynchronous(settings);
        boolean corrects = asynchronous.correction() != Asynchronous.Correction.NONE;
        boolean rounds = asynchronous.int8Rollouts();
        Optional<String> reason = needsCurrentPolicy(settings);
        int writers = settings.own(RolloutSettings.class).tensorParallelSize();
        new Checks()
                .require(reason.isEmpty() || !asynchronous.isOn(), "max_staleness", asynchronous.maxStaleness(),
                        "0 with this method", reason.orElse(""))
                .require(reason.isEmpty() || !rounds, "int8_rollouts", true, "false with this method",
                        reason.orElse(""))
                .require(!rounds || !SamplerSettings.of(settings).isOn(), "int8_rollouts", true, "false with samplers",
                        "The inference servers choose the type of their weights.")
                .require(reason.isEmpty() || asynchronous.isOn() || rounds || !corrects, "importance_sampling_mode",
                        asynchronous.correction(), "none with this method", reason.orElse(""))
                .require(writers == 1 || !asynchronous.isOn() || SamplerSettings.of(settings).isOn(),
                        "tensor_parallel_size", writers, "1 with max_staleness",
                        "Each device generates in the background with a whole copy of the policy. For a larger policy,"
                                + " use samplers.")
                .done();
    }

    /** @throws dev.hone.config.ConfigException if inference servers cannot generate the run's completions */
    public static void requireSamplers(JobSettings settings) {
        SamplerSettings samplers = SamplerSettings.of(settings);
        if (!samplers.isOn()) { return; }
        TrainMode mode = settings.adapter().trainMode();
        double mask = settings.find(TopMask.class).map(TopMask::topMask).orElse(1.0);
        new Checks()
                .require(!mode.virtual(), "train_mode", mode, "full, lora or qlora with samplers",
                        "Inference servers do not load virtual tokens.")
                .require(mode.adapts() || samplers.format(mode) == SamplerSettings.Format.MODEL, "sampler_format",
                        samplers.format(mode), "model with train_mode full")
                .require(mask == 1, "top_mask", mask, "1 with samplers",
                        "The mask needs a second model for each token, which inference servers do not run.")
                .done();
    }

    /** @throws dev.hone.config.ConfigException if settings conflict, or if a step does not contain whole groups */
    public static void require(JobSettings settings) {
        RolloutSettings rollouts = settings.own(RolloutSettings.class);
        int samples = samples(settings);
        int rows = settings.training().rowsPerStep();
        boolean compares = compares(settings);
        boolean groups = groups(settings);
        boolean mixes = settings.find(PtxSettings.class).filter(ptx -> !ptx.ptxData().isEmpty()).isPresent();
        boolean searches = settings.objective() instanceof TrustRegionObjective;
        new Checks().require(!compares || samples > 1, "num_generations", samples, "at least 2",
                "The method compares completions of the same prompt.")
                .require(rows % samples == 0, "per_device_train_batch_size", rows,
                        "a multiple of num_generations (" + samples + ")",
                        "A step needs complete groups. Its number of completions is this value times"
                                + " gradient_accumulation_steps.")
                .require(
                        settings.find(OptimalValue.class).isEmpty()
                                || !settings.own(RewardSettings.class).scaleRewardsRunning(),
                        "scale_rewards_running", true, "false", "The values of the prompts are estimated from"
                                + " unscaled rewards.")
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
                .require(!searches || settings.model().dtype() != ComputeDType.BF16, "dtype",
                        settings.model().dtype(), "auto or fp32", "The line search tries steps that are too small for"
                                + " bf16.")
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
