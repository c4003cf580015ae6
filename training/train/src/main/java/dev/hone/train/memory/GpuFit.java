package dev.hone.train.memory;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.ParameterCount;
import dev.hone.objective.Need;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.ScoreSettings;
import dev.hone.train.settings.TrainMode;

/**
 * Refuses a run that cannot fit its GPU, before any weights are loaded. It counts the memory that does not depend on
 * the data. {@link MemoryPlan} adds the activations later.
 *
 * @param bytes per weight
 * @param ranks that share the models
 */
public record GpuFit(JobSettings settings, int bytes, int ranks) {
    /** The allocator's rounding and the smallest activations. */
    private static final double MARGIN = 1.05;

    /** The settings that save the most memory. */
    private record Choice(TrainMode mode, OptimizerKind optimizer, boolean offloads) {}

    /**
     * Checks a run on a GPU; runs on other devices pass.
     *
     * @throws ModelException with the changes that would make the run fit
     */
    public static void require(JobSettings settings, Collective ranks) {
        Device device = settings.model().place();
        if (device.kind() != Device.Kind.CUDA) { return; }
        new GpuFit(settings, settings.model().computed().bytes(), ranks.size()).require(device,
                Machine.memoryAvailable(device) / ranks.gpuSharers(), Machine.memory(device) / ranks.gpuSharers());
    }

    private void require(Device device, long free, long all) {
        LearningSettings learning = settings.learning();
        Choice own = new Choice(settings.adapter().trainMode(), OptimizerKind.of(learning.optim()),
                learning.optimOffload());
        double needed = least(own);
        if (needed <= free) { return; }
        Map<String, Choice> others = new LinkedHashMap<>();
        others.put("optim adamw_8bit", new Choice(own.mode, OptimizerKind.ADAMW_8BIT, own.offloads));
        others.put("optim_offload true", new Choice(own.mode, own.optimizer, true));
        others.put("train_mode lora", new Choice(TrainMode.LORA, own.optimizer, own.offloads));
        others.put("train_mode qlora", new Choice(TrainMode.QLORA, own.optimizer, own.offloads));
        String fitting = others.entrySet().stream()
                .filter(other -> least(other.getValue()) <= MemoryPlan.GPU_SHARE * free)
                .map(other -> String.format(Locale.ROOT, "%s (%.1f GB)", other.getKey(), least(other.getValue()) / 1e9))
                .collect(Collectors.joining(" or "));
        throw GpuWeights.refusal("this run needs at least", needed, device, free, all,
                (fitting.isEmpty() ? "Use a smaller model" : "Set " + fitting)
                        + ", or share the models among more GPUs: hone launch --devices N … --sharding zero3");
    }

    /** Bytes that each rank needs at least. */
    private double least(Choice choice) {
        ParameterCount policy = GpuWeights.count(settings.model().model());
        if (settings.find(ScoreSettings.class).isPresent()) { policy = policy.scoring(); }
        int layers = settings.learning().lisaActivatedLayers() > 0
                ? settings.learning().lisaActivatedLayers()
                : settings.learning().numLayersUnfrozen();
        double sum = trained(policy, layers < 0 ? policy.parameters() : policy.top(layers), choice);
        if (!settings.training().placed().isEmpty()) { return MARGIN * sum; } // the other models may be elsewhere
        Set<Need> needs = settings.objective().needs();
        if (choice.mode == TrainMode.FULL && layers < 0 && needs.contains(Need.REFERENCE)
                && settings.find(RolloutSettings.class).isPresent()) {
            sum += weights(policy, bytes);
        }
        Optional<ParameterCount> reward = scorer(
                settings.find(RewardSettings.class).flatMap(RewardSettings::rewardModel));
        Optional<CriticSettings> critic = settings.find(CriticSettings.class)
                .filter(own -> own.critic() == CriticSettings.Kind.SEPARATE && needs.contains(Need.VALUES));
        if (critic.isPresent()) {
            ParameterCount values = scorer(critic.get().valueModel()).orElse(policy.scoring());
            sum += trained(values, layers < 0 ? values.parameters() : 0, choice);
        }
        return MARGIN * (sum + reward.map(model -> weights(model, model.frozenBytes(bytes))).orElse(0.0));
    }

    /** A model with a score head; empty for an adapter, which may share the policy's weights. */
    private static Optional<ParameterCount> scorer(Optional<Path> folder) {
        return folder.filter(GpuWeights::isWhole).map(HubConfig::read).map(ParameterCount::of)
                .map(ParameterCount::scoring);
    }

    private double weights(ParameterCount model, double matrixBytes) {
        return (model.parameters() - model.projected()) * (double) bytes
                + model.projected() * matrixBytes / sharers(Sharding.ZERO3);
    }

    /** @param numbers that train without an adapter; the few numbers of an adapter are not counted */
    private double trained(ParameterCount model, long numbers, Choice choice) {
        if (choice.mode != TrainMode.FULL) {
            return weights(model, model.frozenBytes(choice.mode == TrainMode.QLORA ? Forecast.QUANTISED : bytes));
        }
        double state = choice.offloads ? 0 : Forecast.stateBytes(choice.optimizer, bytes) / sharers(Sharding.ZERO1);
        double gradient = settings.training().optimFusedBackward() ? 0 : (double) bytes / sharers(Sharding.ZERO2);
        return weights(model, bytes) + numbers * (state + gradient)
                + Math.min(numbers, model.tables()) * (double) Float.BYTES; // the embedding's gradient is float32
    }

    /** The number of ranks among which the run divides the data that a level of sharding adds. */
    private int sharers(Sharding level) { return settings.training().sharding().compareTo(level) >= 0 ? ranks : 1; }
}
