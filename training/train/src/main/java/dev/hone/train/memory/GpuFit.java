package dev.hone.train.memory;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.registry.MethodKind;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.PlannedModel.Updates;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.settings.TrainMode;

/**
 * Refuses a run that cannot fit its GPU, before any weights are loaded. It counts the memory that does not depend on
 * the data. {@link MemoryPlan} adds the activations later.
 *
 * @param bytes per weight
 * @param ranks that share the models
 */
public record GpuFit(RunPlan plan, int bytes, int ranks) {
    /** The allocator's rounding and the smallest activations. */
    private static final double MARGIN = 1.05;

    /** The settings that save the most memory. */
    private record Choice(TrainMode mode, OptimizerKind optimizer, boolean offloads) {}

    /**
     * Checks a run on a GPU; runs on other devices pass.
     *
     * @throws ModelException with the changes that would make the run fit
     */
    public static void require(RunPlan plan, Collective ranks) {
        Device device = plan.settings().model().place();
        if (device.kind() != Device.Kind.CUDA) { return; }
        new GpuFit(plan, plan.settings().model().computed().bytes(), ranks.size()).require(device,
                Machine.memoryAvailable(device) / ranks.gpuSharers(), Machine.memory(device) / ranks.gpuSharers(),
                Machine.memoryAvailable() / ranks.localSize());
    }

    /** @param hostFree bytes of main memory for this rank */
    private void require(Device device, long free, long all, long hostFree) {
        LearningSettings learning = plan.settings().learning();
        Choice chosen = new Choice(plan.settings().adapter().trainMode(), OptimizerKind.of(learning.optim()),
                learning.optimOffload());
        double needed = least(chosen);
        if (needed <= free && offloaded(chosen) <= hostFree) { return; }
        Map<String, Choice> others = new LinkedHashMap<>();
        others.put("optim adamw_8bit", new Choice(chosen.mode, OptimizerKind.ADAMW_8BIT, chosen.offloads));
        others.put("optim_offload " + !chosen.offloads, new Choice(chosen.mode, chosen.optimizer, !chosen.offloads));
        others.put("train_mode lora", new Choice(TrainMode.LORA, chosen.optimizer, chosen.offloads));
        others.put("train_mode qlora", new Choice(TrainMode.QLORA, chosen.optimizer, chosen.offloads));
        String fitting = others.entrySet().stream()
                .filter(other -> least(other.getValue()) <= MemoryPlan.GPU_SHARE * free
                        && offloaded(other.getValue()) <= hostFree)
                .map(other -> String.format(Locale.ROOT, "%s (%.1f GB)", other.getKey(), least(other.getValue()) / 1e9))
                .collect(Collectors.joining(" or "));
        if (needed <= free) {
            throw new ModelException(String.format(Locale.ROOT,
                    "optim_offload needs %.1f GB of main memory%s, but %.1f GB"
                            + " are free. %s, or use a machine with more memory",
                    offloaded(chosen) / 1e9,
                    ranks > 1 ? " for each rank" : "", hostFree / 1e9,
                    fitting.isEmpty() ? "Use a smaller model" : "Set " + fitting));
        }
        throw GpuWeights.refusal("this run needs at least", needed, device, free, all,
                (fitting.isEmpty() ? "Use a smaller model" : "Set " + fitting)
                        + ", or share the models among more GPUs: hone launch --devices N … --sharding zero3");
    }

    /** Bytes of optimizer state that each rank keeps in main memory. */
    private double offloaded(Choice choice) {
        if (!choice.offloads) { return 0; }
        double resident = least(new Choice(choice.mode, choice.optimizer, false)) - least(choice);
        double perWeight = Forecast.stateBytes(choice.optimizer, bytes);
        // offloaded state has master weights for every type, as resident state has for 16-bit types
        return resident / perWeight * Forecast.stateBytes(choice.optimizer, Short.BYTES);
    }

    /** Bytes that each rank needs at least. */
    private double least(Choice choice) {
        ParameterCount policy = GpuWeights.count(plan.settings().model().model());
        if (plan.kind() == MethodKind.REWARD_MODEL) { policy = policy.scoring(); }
        int layers = plan.settings().learning().lisaActivatedLayers() > 0
                ? plan.settings().learning().lisaActivatedLayers()
                : plan.settings().learning().numLayersUnfrozen();
        double sum = trained(policy, layers < 0 ? policy.parameters() : policy.top(layers), choice);
        if (!plan.settings().training().placed().isEmpty()) { return MARGIN * sum; } // the other models may be elsewhere
        for (PlannedModel model : plan.models().subList(1, plan.models().size())) {
            boolean adapterOff = choice.mode != plan.settings().adapter().trainMode() && model.named().isEmpty()
                    && !model.use().scores();
            if (model.weights() != Weights.ALL || model.updates() == Updates.CACHED || adapterOff
                    || !GpuWeights.isWhole(AdapterFolder.weights(plan.folder(model)))) {
                continue;
            }
            ParameterCount count = GpuWeights.count(plan.folder(model));
            if (model.use().scores()) { count = count.scoring(); }
            sum += model.updates() == Updates.OPTIMIZER
                    ? trained(count, layers < 0 ? count.parameters() : 0, choice)
                    : weights(count, count.frozenBytes(leastBytes(model, choice)));
        }
        return MARGIN * sum;
    }

    /** The fewest bytes that a weight in the matrices of a frozen model can take. */
    private double leastBytes(PlannedModel model, Choice choice) {
        if (plan.distillation().isPresent() && !model.follows()) {
            TeacherSettings teacher = plan.distillation().get();
            return teacher.codes().equals(Quantisation.NONE) ? Short.BYTES : ModelMemory.NF4;
        }
        return choice.mode == TrainMode.QLORA && model.use() != Use.REWARD ? ModelMemory.NF4 : bytes;
    }

    private double weights(ParameterCount model, double matrixBytes) {
        return (model.parameters() - model.projected()) * (double) bytes
                + model.projected() * matrixBytes / sharers(Sharding.ZERO3);
    }

    /** @param numbers that train without an adapter; the few numbers of an adapter are not counted */
    private double trained(ParameterCount model, long numbers, Choice choice) {
        if (choice.mode != TrainMode.FULL) {
            return weights(model, model.frozenBytes(choice.mode == TrainMode.QLORA ? ModelMemory.NF4 : bytes));
        }
        double state = choice.offloads ? 0 : Forecast.stateBytes(choice.optimizer, bytes) / sharers(Sharding.ZERO1);
        double gradient = plan.settings().training().optimFusedBackward()
                ? 0
                : (double) bytes / sharers(Sharding.ZERO2);
        return weights(model, bytes) + numbers * (state + gradient)
                + Math.min(numbers, model.tables()) * (double) Float.BYTES; // the embedding's gradient is float32
    }

    /** The number of ranks among which the run divides the data that a level of sharding adds. */
    private int sharers(Sharding level) {
        return plan.settings().training().sharding().compareTo(level) >= 0 ? ranks : 1;
    }
}
