package dev.hone.train.memory;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelSpec;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.registry.MethodKind;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.train.plan.PlannedModel.Updates;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.TrainMode;

/**
 * The weights that a model of the plan adds to a run, before they are divided among devices.
 *
 * @param storedBytes per weight in its files
 * @param saved the adapter from which the model starts
 */
record ModelMemory(PlannedModel planned, ParameterCount count, ModelSpec spec, Optional<RelativeScores> relative,
        int storedBytes, ForecastRun run, Optional<LoraSpec> saved) {
    /** Bytes per weight in NF4 with block size 64 and double quantisation, arXiv 2305.14314 §3. */
    static final double NF4 = (4 + 8.0 / 64 + 32.0 / (64 * 256)) / 8;

    /** On a CPU, the scales are float32. */
    private static final double PACKED_NF4 = 0.5 + 4.0 / 64;

    /** The models that stay in memory. Those that only read the policy's weights are included, because they take time. */
    static List<ModelMemory> of(ForecastRun run, Function<Path, ModelSize> sizes) {
        RunPlan plan = run.plan();
        List<ModelMemory> all = new ArrayList<>();
        for (PlannedModel model : plan.models()) {
            boolean inPolicy = model.weights() == Weights.NONE;
            boolean onlyHead = inPolicy && model.updates() == Updates.OPTIMIZER
                    && run.valueLayers() == 0;
            if (model.updates() == Updates.CACHED || onlyHead) { continue; }
            ModelSize size = sizes.apply(inPolicy ? plan.settings().model().model() : plan.folder(model));
            boolean scores = model.use().scores() && !inPolicy || plan.kind() == MethodKind.REWARD_MODEL;
            all.add(new ModelMemory(model, scores ? size.count().scoring() : size.count(), size.spec(),
                    size.relative(), size.storedBytes(), run, saved(plan, model)));
        }
        return all;
    }

    private static Optional<LoraSpec> saved(RunPlan plan, PlannedModel model) {
        return model.named().or(plan.settings()::formerAdapter).filter(AdapterFolder::isAdapter).map(Adapter::spec)
                .filter(LoraSpec.class::isInstance).map(LoraSpec.class::cast);
    }

    String name() { return planned.use().label() + (isBranch() ? "'s own layers" : ""); }

    boolean isPolicy() { return planned.use() == Use.POLICY; }

    boolean trains() { return planned.updates() == Updates.OPTIMIZER; }

    /** Whether checkpoints contain it. */
    boolean changes() { return trains() || planned.follows(); }

    /** Whether it is a shared critic's copy of the policy's top layers. */
    boolean isBranch() { return trains() && planned.weights() == Weights.NONE; }

    boolean hasAdapter() { return changes() && run.trainMode().adapts() && !isBranch(); }

    /** Elements of its trained or frozen adapter. */
    double adapter() {
        if (hasAdapter()) { return trained(); }
        return saved.isPresent() && !changes() ? count.adapter(rank()) * adaptedShare() : 0;
    }

    private int rank() { return saved.map(lora -> lora.ranks().r()).orElse(run.adapter().loraR()); }

    private List<Integer> adaptedLayers() {
        return saved.map(lora -> lora.targets().layers()).orElse(run.adapter().loraLayersToTransform());
    }

    private int bytes() { return run.bytes(); }

    /** Layers that the backward pass reaches. */
    int trainedLayers() {
        if (isBranch()) { return run.valueLayers(); }
        int all = count.load().layers();
        if (hasAdapter()) { return all - Math.min(all, layersBelowAdapter()); }
        return !isPolicy() || run.learning().numLayersUnfrozen() < 0
                ? all
                : Math.min(all, run.learning().numLayersUnfrozen());
    }

    /** A module that trains whole may be the embedding. */
    private int layersBelowAdapter() {
        return run.trainMode().ranked() && run.adapter().loraModulesToSave().isEmpty()
                ? adaptedLayers().stream().min(Comparator.naturalOrder()).orElse(0)
                : 0;
    }

    /** The share of the layers that have an adapter. */
    private double adaptedShare() {
        long named = adaptedLayers().stream().distinct().count();
        return named == 0 ? 1 : Math.min(1, (double) named / count.load().layers());
    }

    /** Elements that train without an adapter. */
    private long unfrozen() {
        int drawn = run.learning().lisaActivatedLayers();
        int layers = drawn > 0 ? drawn : run.learning().numLayersUnfrozen();
        return layers < 0 ? count.parameters() : count.top(layers);
    }

    /** Elements that it shares with no other model. */
    private double elements() {
        return switch (planned.weights()) {
            case ALL -> count.parameters();
            case TRAINED -> run.trainMode().adapts() ? 0 : unfrozen();
            case NONE -> isBranch() ? count.top(run.valueLayers()) - count.head() : 0;
        };
    }

    /** Elements that change. */
    double trained() {
        if (isBranch()) { return elements(); }
        return switch (run.trainMode()) {
            case FULL -> isPolicy() ? unfrozen() : count.parameters();
            case LORA, QLORA -> count.adapter(rank()) * adaptedShare();
            case PROMPT_TUNING -> (double) virtualTokens() * count.load().hidden();
            case PREFIX_TUNING -> (double) virtualTokens() * count.cachedPerToken();
            case STATE_TUNING -> count.load().state();
        };
    }

    int virtualTokens() { return run.trainMode().virtual() ? run.adapter().numVirtualTokens() : 0; }

    private boolean isFrozen() { return planned.weights() == Weights.ALL && (hasAdapter() || !changes()); }

    /** Reward models and named teachers do not follow {@code train_mode}. */
    boolean isQuantised() {
        boolean foreign = planned.use() == Use.REWARD || planned.use() == Use.TEACHER && planned.named().isPresent();
        return run.trainMode() == TrainMode.QLORA && !foreign || isFixedTeacher() && run.quantisesTeacher();
    }

    private boolean isFixedTeacher() { return planned.use() == Use.TEACHER && !changes(); }

    private double projected() { return Math.min(elements(), count.projected()); }

    /** Bytes of all weights without an adapter. */
    double weights() { return matrices() + (elements() - projected()) * denseBytes(); }

    /** Bytes of the matrices in its layers. */
    double matrices() {
        double codes = codeBytes(run.adapter().codes(), device());
        return projected() * (isFrozen() ? count.frozenBytes(isQuantised() ? codes : denseBytes()) : bytes());
    }

    /** Bytes of a quantised weight. */
    static double codeBytes(Quantisation codes, Device device) {
        if (codes.equals(Quantisation.INT8)) { return 1; }
        return device.isCpu() ? PACKED_NF4 : NF4;
    }

    Device device() { return run.hardware().device(); }

    private boolean isPacked() {
        return isFrozen() && CheckpointSource.packsDense(run.hardware().computed(), device());
    }

    private int denseBytes() {
        if (isPacked() && run.hardware().computed() == DType.FLOAT32) { return storedBytes; }
        return isFixedTeacher() ? run.teacherBytes() : bytes();
    }

    /**
     * Bytes of the copy that generation makes of matrices that are not packed.
     *
     * @param share of each layer on this device; a part of a layer is dense
     */
    double layoutBytes(double share) {
        DType dtype = run.hardware().computed();
        if (device().isCpu() ? isPacked() && share == 1 : dtype != DType.BFLOAT16) { return 0; }
        long codes = share < 1 || !isFrozen() ? 0 : isQuantised() ? count.projected() : count.codes().count();
        long dense = (long) (share * count.projected()) - codes + (long) count.vocabulary() * count.load().hidden();
        return Linear.layoutBytes(codes, true, dtype, device()) + Linear.layoutBytes(dense, false, dtype, device());
    }

    /** The activations of its passes. */
    StepMemory step() {
        boolean drops = run.drops();
        StepMemory.Adapting adapter = run.trainMode().ranked()
                ? StepMemory.Adapting.of(count.adapterActivations(rank(), drops), count.load(), bytes(),
                        drops, isQuantised())
                : StepMemory.Adapting.NONE;
        return new StepMemory(count.load(), adapter, bytes(),
                StepMemory.Sequences.on(device(), spec, relative, run.shape().length(), true, virtualTokens()),
                count.load().layers() - trainedLayers());
    }
}
