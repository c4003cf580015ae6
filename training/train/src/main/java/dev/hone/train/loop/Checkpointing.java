package dev.hone.train.loop;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.CheckpointWeights;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Model;
import dev.hone.model.layer.ModuleTree.ActiveAdapter;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.CheckpointStore;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.optim.Optimizer;

/** Saves a run's weights and state in checkpoints and restores them. The caller closes the checkpoint store. */
public final class Checkpointing implements AutoCloseable {
    private static final String EXTRA_TENSORS = "beside";
    private static final String OPTIMIZER = "optimizer";

    private final Model policy;
    private final Model whole;
    private final Optimizer optimizer;
    private final CheckpointStore store;
    private final Map<String, byte[]> companions;
    private final Map<String, Tensor> extraTensors = new LinkedHashMap<>();
    private final Map<String, Stateful> others;
    private final LongConsumer steps;

    /**
     * @param companions small files that make each checkpoint a model folder, such as config.json and the tokenizer
     * @param others other components with state, by name in checkpoints
     * @param steps receives the step number of a checkpoint before the optimizer loads its state
     */
    public Checkpointing(Model policy, Optimizer optimizer, CheckpointStore store, Map<String, byte[]> companions,
            Map<String, Stateful> others, LongConsumer steps) {
        this.steps = steps;
        this.policy = policy.parts().getFirst().model();
        this.whole = policy;
        this.optimizer = optimizer;
        this.store = store;
        this.companions = Map.copyOf(companions);
        this.others = new TreeMap<>(others); // the same order in every process
        Set<Parameter> policyParameters = Set.copyOf(this.policy.parameters());
        Set<Parameter> followers = Set.copyOf(whole.followers());
        whole.parameters().stream().filter(parameter -> !policyParameters.contains(parameter)).filter(
                parameter -> parameter.trainable() || whole.adapter().isEmpty() || followers.contains(parameter))
                .forEach(parameter -> extraTensors.put(parameter.name(), parameter.value()));
    }

    /**
     * Saves a checkpoint. Copies all tensors to host memory, which a background thread then writes. The last checkpoint
     * is written without copies, and this method waits for it.
     */
    void save(CheckpointState state, boolean last) {
        store.awaitIdle(); // before any communication between ranks
        optimizer.finished(true); // because a checkpoint is also a model folder
        try (Scope scope = Scope.open()) {
            StateDict all = stateDict();
            CheckpointState whole = state.with(all.values());
            if (last) {
                store.saveLast(whole, weights(), all.tensors(), companions);
            } else {
                store.saveAsync(whole, weights(), all.tensors(), companions);
            }
        } finally {
            optimizer.finished(false);
        }
    }

    /** Returns the size in bytes of the tensors that this rank adds to a checkpoint. */
    public long bytes() {
        try (Scope scope = Scope.open()) {
            return Stream.of(store.writes() ? weights() : Map.<String, Tensor>of(), stateDict().tensors())
                    .flatMap(tensors -> tensors.values().stream())
                    .mapToLong(tensor -> tensor.count() * tensor.dtype().bytes()).sum();
        }
    }

    /** The name in a checkpoint's state of a parameter outside the saved model. */
    public static String stateName(Parameter parameter) { return EXTRA_TENSORS + "/" + parameter.name(); }

    /** Returns all state except the saved model. */
    private StateDict stateDict() {
        StateDict all = StateDict.NONE.with(OPTIMIZER, optimizer.stateDict());
        if (!store.writes()) { return all; }
        all = all.with(EXTRA_TENSORS, StateDict.ofTensors(extraTensors));
        for (Map.Entry<String, Stateful> other : others.entrySet()) {
            all = all.with(other.getKey(), other.getValue().stateDict());
        }
        return all;
    }

    /** Returns the tensors of the adapter, or of the model if it has no adapter. */
    private Map<String, Tensor> weights() {
        return Adapter.of(policy).map(Adapter::tensors).orElseGet(() -> {
            Map<String, Tensor> weights = new LinkedHashMap<>();
            for (Parameter parameter : policy.parameters()) {
                parameter.slices().forEach(slice -> weights.put(slice.name(), view(parameter, slice)));
            }
            return weights;
        });
    }

    /** Returns the rows of a slice. The rows of a sharded parameter are only fetched when they are used. */
    private static Tensor view(Parameter parameter, Parameter.Slice slice) {
        Tensor rows = parameter.view(slice);
        if (parameter.value().isSharded()) {
            rows.shard((place, axis, start, length) -> place.copyFrom(
                    parameter.value().part(0, slice.start(), slice.rows()).narrow(axis, start, length)));
        }
        return rows;
    }

    /**
     * Initializes the optimizer's master weights in float32 from the model files, if the model has a narrower type.
     *
     * @param wide opens the same model in float32 on the CPU
     */
    public void masters(Supplier<? extends Model> wide) {
        if (whole.dtype() == DType.FLOAT32) { return; }
        try (Model wider = wide.get()) {
            for (int i = 0; i < whole.parameters().size(); i++) {
                Parameter parameter = whole.parameters().get(i);
                if (!parameter.trainable() || !optimizer.shards().owns(parameter)) { continue; }
                Tensor value = wider.parameters().get(i).value();
                value.unshard();
                optimizer.assign(parameter, value);
                value.reshard();
            }
        }
    }

    /**
     * Restores weights and state from a checkpoint. Values are identical, or converted if the data type has changed.
     */
    public CheckpointState restore(Checkpoint checkpoint) {
        steps.accept(checkpoint.state().step());
        try (CheckpointWeights stored = new CheckpointWeights(policy, checkpoint.folder());
                Scope scope = Scope.open()) {
            weights(stored);
            Map<String, Tensor> tensors = checkpoint.tensors(name -> !name.startsWith(OPTIMIZER + "/")
                    || optimizer.reads(name.substring(OPTIMIZER.length() + 1)));
            StateDict all = new StateDict(checkpoint.state().values(), tensors);
            Map<String, Tensor> unsharded = new LinkedHashMap<>(extraTensors);
            unsharded.values().removeIf(Tensor::isSharded);
            all.part(EXTRA_TENSORS).copyTo(unsharded);
            others.forEach((name, other) -> other.loadStateDict(all.part(name)));
            optimizer.loadStateDict(withMasters(all, stored));
        }
        return checkpoint.state();
    }

    /**
     * Adds missing master weights. A run in float32 stores none, so if it resumes in a narrower type, its weights are
     * used.
     */
    private StateDict withMasters(StateDict all, CheckpointWeights checkpoint) {
        Map<String, Tensor> state = new LinkedHashMap<>(all.part(OPTIMIZER).tensors());
        Set<String> expected = optimizer.stateDict().tensors().keySet();
        for (Parameter parameter : whole.parameters()) {
            String master = parameter.name() + Optimizer.MASTER;
            if (expected.contains(master) && !state.containsKey(master)) {
                state.put(master, Optional.ofNullable(all.part(EXTRA_TENSORS).tensors().get(parameter.name()))
                        .orElseGet(() -> weights(parameter, checkpoint)));
            }
        }
        return StateDict.ofTensors(state);
    }

    /** Reads a parameter from the checkpoint in float32. */
    private Tensor weights(Parameter parameter, CheckpointWeights checkpoint) {
        Tensor wide = Tensors.zeros(DType.FLOAT32, parameter.value().shape());
        parameter.slices().forEach(slice -> copy(checkpoint, slice.name(), parameter.part(wide, slice)));
        return wide;
    }

    /**
     * Restores the newest valid checkpoint up to a step, or the oldest valid one if all are later.
     *
     * @throws CheckpointException if no checkpoint is valid
     */
    CheckpointState rollBack(long lastGood) {
        store.awaitFlight();
        optimizer.shards().meet();
        try (Checkpoint checkpoint = store.goodUpTo(lastGood).orElseThrow(() -> new CheckpointException(
                "there is no intact checkpoint to roll back to: start a new run"))) {
            return restore(checkpoint);
        }
    }

    /** Waits for the first rank, which reads the parts of all ranks until it has saved a checkpoint. */
    void meet() { optimizer.shards().meet(); }

    /** Whether this rank writes a checkpoint without parts of other ranks. */
    boolean savesAlone() { return store.writes() && !optimizer.shards().split(); }

    /** Whether this rank needs the final weights. */
    boolean restores() { return store.writes() || optimizer.shards().split(); }

    /** Restores the best checkpoint of the run, if there is one. */
    public Optional<CheckpointState> best() { return store.best().map(this::restoreAndClose); }

    /** Loads the weights of a model or an adapter that this run has saved. All other state stays. */
    public void restoreWeights(Path folder) {
        try (CheckpointWeights stored = new CheckpointWeights(policy, folder)) {
            weights(stored);
            for (Parameter parameter : policy.parameters()) {
                if (!parameter.trainable() || !optimizer.shards().owns(parameter)) { continue; }
                try (Scope scope = Scope.open()) {
                    optimizer.assign(parameter, weights(parameter, stored));
                }
            }
        }
    }

    private CheckpointState restoreAndClose(Checkpoint checkpoint) {
        try (checkpoint) {
            return restore(checkpoint);
        }
    }

    private void weights(CheckpointWeights checkpoint) {
        for (Parameter parameter : policy.adapter().map(ActiveAdapter::parameters).orElseGet(policy::parameters)) {
            if (parameter.value().isSharded()) { continue; } // loaded by the rank that owns it
            for (Parameter.Slice slice : parameter.slices()) {
                try (Scope scope = Scope.open()) {
                    copy(checkpoint, slice.name(), parameter.view(slice));
                }
            }
        }
    }

    private void copy(CheckpointWeights checkpoint, String name, Tensor place) {
        Tensor stored = leading(checkpoint.read(name)
                .orElseThrow(() -> CheckpointException.of("no tensor " + name, "the weights of the same model",
                        checkpoint.folder().toString(), "Resume with the model and settings that the run began with.")),
                place);
        if (!Arrays.equals(stored.shape(), place.shape()) || !stored.dtype().floating()) {
            throw CheckpointException.of(name + " as " + stored.describe(), place.describe(),
                    checkpoint.folder().toString(), "Resume with the model that the run began with.");
        }
        place.copyFrom(stored);
    }

    /**
     * Selects the trained factors of a PiSSA adapter. The file also contains the initial factors, which are not needed
     * because they follow from the seed.
     */
    private Tensor leading(Tensor stored, Tensor like) {
        boolean behind = Adapter.of(policy).map(Adapter::spec)
                .filter(spec -> spec instanceof LoraSpec lora && lora.start() instanceof LoraSpec.Pissa).isPresent();
        Tensor part = stored;
        for (int axis = 0; behind && axis < like.rank() && axis < part.rank(); axis++) {
            part = part.size(axis) == 2 * like.size(axis) ? part.narrow(axis, 0, like.size(axis)) : part;
        }
        return part;
    }

    /**
     * Waits for the background thread.
     *
     * @throws CheckpointException if the last save failed
     */
    public void awaitIdle() { store.awaitIdle(); }

    @Override public void close() { store.awaitIdle(); }
}
