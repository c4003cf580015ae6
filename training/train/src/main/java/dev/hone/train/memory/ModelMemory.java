package dev.hone.train.memory;

import module java.base;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Linear;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.PlannedModel.Updates;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.TrainMode;

/**
 * The weights that a model of the plan adds to a run, before they are divided among devices.
 *
 * @param storedBytes per weight in its files
 */
record ModelMemory(PlannedModel planned, ParameterCount count, int storedBytes, ForecastSettings settings) {
    /** Bytes per weight in NF4 with block size 64 and double quantisation, arXiv 2305.14314 §3. */
    static final double NF4 = (4 + 8.0 / 64 + 32.0 / (64 * 256)) / 8;

    /** On a CPU, the scales are float32. */
    private static final double PACKED_NF4 = 0.5 + 4.0 / 64;

    /** The models that stay in memory. Those that only read the policy's weights are included, because they take time. */
    static List<ModelMemory> of(RunPlan plan, ForecastSettings settings, Function<Path, ModelSize> sizes) {
        List<ModelMemory> all = new ArrayList<>();
        for (PlannedModel model : plan.models()) {
            boolean inPolicy = model.weights() == Weights.NONE;
            boolean onlyHead = inPolicy && model.updates() == Updates.OPTIMIZER
                    && settings.numValueLayersUnfrozen() == 0;
            if (model.updates() == Updates.CACHED || onlyHead) { continue; }
            ModelSize size = sizes.apply(inPolicy ? settings.model() : plan.folder(model));
            boolean scores = model.use().scores() && !inPolicy || plan.kind() == MethodKind.REWARD_MODEL;
            all.add(new ModelMemory(model, scores ? size.count().scoring() : size.count(), size.storedBytes(),
                    settings));
        }
        return all;
    }

    String name() { return planned.use().label() + (isBranch() ? "'s own layers" : ""); }

    boolean isPolicy() { return planned.use() == Use.POLICY; }

    boolean trains() { return planned.updates() == Updates.OPTIMIZER; }

    /** Whether checkpoints contain it. */
    boolean changes() { return trains() || planned.follows(); }

    /** Whether it is a shared critic's copy of the policy's top layers. */
    boolean isBranch() { return trains() && planned.weights() == Weights.NONE; }

    boolean hasAdapter() { return changes() && settings.trainMode().adapts() && !isBranch(); }

    private int bytes() { return settings.computed().bytes(); }

    /** Layers that the backward pass reaches. */
    int trainedLayers() {
        if (isBranch()) { return settings.numValueLayersUnfrozen(); }
        int all = count.load().layers();
        return !isPolicy() || hasAdapter() || settings.numLayersUnfrozen() < 0
                ? all
                : Math.min(all, settings.numLayersUnfrozen());
    }

    /** Elements that train without an adapter. */
    private long unfrozen() {
        return settings.numLayersUnfrozen() < 0 ? count.parameters() : count.top(settings.numLayersUnfrozen());
    }

    /** Elements that it shares with no other model. */
    private double elements() {
        return switch (planned.weights()) {
            case ALL -> count.parameters();
            case TRAINED -> settings.trainMode().adapts() ? 0 : unfrozen();
            case NONE -> isBranch() ? count.top(settings.numValueLayersUnfrozen()) - count.head() : 0;
        };
    }

    /** Elements that change. */
    double trained() {
        if (isBranch()) { return elements(); }
        return switch (settings.trainMode()) {
            case FULL -> isPolicy() ? unfrozen() : count.parameters();
            case LORA, QLORA -> count.adapter(settings.loraR());
            case PROMPT_TUNING -> (double) virtualTokens() * count.load().hidden();
            case PREFIX_TUNING -> (double) virtualTokens() * count.cachedPerToken();
            case STATE_TUNING -> count.load().state();
        };
    }

    int virtualTokens() { return settings.trainMode().virtual() ? settings.numVirtualTokens() : 0; }

    private boolean isFrozen() { return planned.weights() == Weights.ALL && (hasAdapter() || !changes()); }

    /** Whether {@code train_mode} quantises it. Reward models and named teachers have settings of their own. */
    boolean isQuantised() {
        boolean foreign = planned.use() == Use.REWARD || planned.use() == Use.TEACHER && planned.named().isPresent();
        return settings.trainMode() == TrainMode.QLORA && !foreign;
    }

    private double projected() { return Math.min(elements(), count.projected()); }

    /** Bytes of all weights without an adapter. */
    double weights() { return matrices() + (elements() - projected()) * denseBytes(); }

    /** Bytes of the matrices in its layers. */
    double matrices() {
        double codes = device().isCpu() ? PACKED_NF4 : NF4;
        return projected() * (isFrozen() ? count.frozenBytes(isQuantised() ? codes : denseBytes()) : bytes());
    }

    Device device() { return settings.device() == ForecastSettings.DeviceKind.CPU ? Device.CPU : Device.parse("cuda"); }

    private boolean keepsStoredType() {
        return isFrozen() && CheckpointSource.keepsStoredType(settings.computed(), device());
    }

    private int denseBytes() { return keepsStoredType() ? storedBytes : bytes(); }

    /**
     * Bytes of the copy that generation makes of matrices that are not packed.
     *
     * @param share of each layer on this device; a part of a layer is dense
     */
    double layoutBytes(double share) {
        DType dtype = settings.computed();
        if (device().isCpu() ? keepsStoredType() && share == 1 : dtype != DType.BFLOAT16) { return 0; }
        long codes = share < 1 || !isFrozen() ? 0 : isQuantised() ? count.projected() : count.codes().count();
        long dense = (long) (share * count.projected()) - codes + (long) count.vocabulary() * count.load().hidden();
        return Linear.layoutBytes(codes, true, dtype, device()) + Linear.layoutBytes(dense, false, dtype, device());
    }

    /** The activations of its passes. */
    StepMemory step() {
        boolean drops = settings.loraDropout() > 0 && settings.objective().equals(Objectives.DEMONSTRATIONS);
        StepMemory.Adapting adapter = settings.trainMode().ranked()
                ? StepMemory.Adapting.of(count.adapterActivations(settings.loraR(), drops), count.load(), bytes(),
                        drops, isQuantised())
                : StepMemory.Adapting.NONE;
        return new StepMemory(count.load(), adapter, bytes(),
                new StepMemory.Sequences(settings.maxLength(), true, virtualTokens(), !device().isCpu()),
                count.load().layers() - trainedLayers());
    }
}
