package dev.hone.train.online;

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

/**
 * The size of a generation.
 *
 * @param prompts number of prompts
 * @param samples completions per prompt
 */
record OnlinePlan(int prompts, int samples) {
    private static final int IN_PAIRS = 2;

    static OnlinePlan of(JobSettings settings) {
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
    static void requireEpisodes(JobSettings settings) {
        RolloutSettings rollouts = settings.own(RolloutSettings.class);
        boolean rival = Objectives.inputs(settings.objective().getClass()) == XpoInputs.class
                || settings.find(MixturePolicy.class).isPresent() || settings.find(OptimalValue.class).isPresent();
        new Checks().require(!rival, "environment", "an environment", "nothing for this method",
                "Another model, which plays no episodes, answers the same prompts.")
                .require(settings.find(SolutionHint.class).isEmpty(), "environment", "an environment",
                        "nothing for this method", "Its teacher reads single answers.")
                .require(rollouts.tensorParallelSize() == 1, "tensor_parallel_size", rollouts.tensorParallelSize(),
                        "1 with an environment", "Each device plays its own episodes.")
                .done();
    }

    /** @throws dev.hone.config.ConfigException if the method cannot learn from completions of earlier weights */
    static void requireAsynchronous(JobSettings settings) {
        Asynchronous asynchronous = settings.find(Asynchronous.class).orElse(Asynchronous.OFF);
        boolean corrects = asynchronous.correction() != Asynchronous.Correction.NONE;
        boolean searches = settings.objective() instanceof TrustRegionObjective;
        boolean compares = settings.find(MixturePolicy.class).isPresent();
        boolean taught = settings.find(SolutionHint.class).isPresent();
        String reason = searches
                ? "The step is searched for on completions of the policy itself."
                : compares
                        ? "It compares completions of the policy with those of a mixture."
                        : taught
                                ? "Its teacher reads completions of the policy itself."
                                : "The mask follows the policy before each generation.";
        boolean refused = searches || compares || taught || settings.find(TopMask.class).isPresent();
        new Checks()
                .require(!refused || !asynchronous.isOn(), "max_staleness", asynchronous.maxStaleness(),
                        "0 with this method", reason)
                .require(!refused || asynchronous.isOn() || !corrects, "importance_sampling_mode",
                        asynchronous.correction(), "none with this method", reason)
                .done();
    }

    /** @throws dev.hone.config.ConfigException if settings conflict, or if a step does not contain whole groups */
    static void require(JobSettings settings) {
        RolloutSettings rollouts = settings.own(RolloutSettings.class);
        int samples = samples(settings);
        int rows = settings.training().rowsPerStep();
        boolean compares = compares(settings);
        boolean groups = groups(settings);
        boolean mixes = settings.find(PtxSettings.class).filter(ptx -> !ptx.ptxData().isEmpty()).isPresent();
        boolean searches = settings.objective() instanceof TrustRegionObjective;
        new Checks().require(!compares || samples > 1, "num_generations", samples, "at least 2",
                "The method compares answers to one prompt.")
                .require(rows % samples == 0, "per_device_train_batch_size", rows,
                        "answers of whole groups, a multiple of num_generations (" + samples + ")",
                        "It counts answers, times gradient_accumulation_steps.")
                .require(
                        settings.find(OptimalValue.class).isEmpty()
                                || !settings.own(RewardSettings.class).scaleRewardsRunning(),
                        "scale_rewards_running", true, "false", "Prompts are worth what rewards say as they are.")
                .require(!rollouts.dynamicSampling() || compares, "dynamic_sampling", true, "false",
                        "Only methods that compare answers to one prompt have groups.")
                .require(rollouts.replayBufferSize() == 0 || groups && !rollouts.dynamicSampling(),
                        "replay_buffer_size",
                        rollouts.replayBufferSize(), "0", groups
                                ? "dynamic_sampling replaces the same groups by new ones."
                                : "Only methods whose advantages compare answers to one prompt have groups to replay.")
                .require(!mixes || settings.training().placed().size() < 2, "ptx_data", "a file",
                        "nothing with model_placement", "Demonstrations are learned by all devices.")
                .require(!mixes || !settings.training().optimFusedBackward(), "optim_fused_backward", true,
                        "false with ptx_data", "A step has the gradients of answers and of demonstrations.")
                .require(rollouts.generationKlLimit() == 0 || !settings.training().optimFusedBackward(),
                        "optim_fused_backward", true, "false with generation_kl_limit",
                        "The limit leaves steps out whose lower layers would have moved already.")
                .require(!searches || rollouts.numMiniBatches() == 1, "num_mini_batches",
                        rollouts.numMiniBatches(), "1", "The step is searched for on a whole generation.")
                .require(!searches || settings.model().dtype() != ComputeDType.BF16, "dtype",
                        settings.model().dtype(), "auto or fp32", "The search measures steps that bf16 rounds away.")
                .require(!searches || settings.training().sharding() != Sharding.ZERO3, "sharding",
                        settings.training().sharding(), "none, zero1 or zero2", "The search moves all weights at once.")
                .require(!searches || settings.training().placed().size() < 2, "model_placement",
                        settings.training().modelPlacement(), "nothing", "The search moves all weights at once.")
                .require(!searches || !mixes, "ptx_data", "a file", "nothing",
                        "The step is searched for, not that of an optimizer.")
                .require(!searches || !settings.training().optimFusedBackward(), "optim_fused_backward", true, "false",
                        "The step is searched for, not that of an optimizer.")
                .require(
                        !searches || OptimizerKind.of(settings.learning().optim()) != OptimizerKind.SCHEDULE_FREE_ADAMW,
                        "optim", "schedule_free_adamw", "another one",
                        "It keeps averages of weights that are not its own to move.")
                .done();
    }
}
