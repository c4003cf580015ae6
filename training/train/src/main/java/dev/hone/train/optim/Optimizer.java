package dev.hone.train.optim;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.Closeables;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;

/**
 * Updates the weights of a set of parameters from their gradients. If a parameter is narrower than float32, the
 * optimizer has a float32 master copy: it updates the master copy and rounds the result to the parameter's type. Small
 * steps then add up instead of being lost to rounding. State is float32, or float64 for float64 parameters.
 *
 * <p>Weight decay applies to matrices and embeddings, not to biases and norms (rank below 2). A parameter without a
 * gradient is not changed.
 */
public final class Optimizer implements Stateful, AutoCloseable {
    /** Suffix of master copies in {@link #stateDict}. */
    public static final String MASTER = ".master";

    private final ParameterGroups trainees;
    private final UpdateRule rule;
    private final Optional<WeightAverage> average;
    private final Map<Parameter, OptimizerSlot> slots = new IdentityHashMap<>();
    private final Map<String, Tensor> state = new LinkedHashMap<>();

    public Optimizer(List<Parameter> parameters, UpdateRule rule) { this(ParameterGroups.of(parameters), rule); }

    /** @param trainees frozen parameters are ignored; {@link #close} also closes the memory */
    public Optimizer(ParameterGroups trainees, UpdateRule rule) { this(trainees, rule, Optional.empty()); }

    Optimizer(ParameterGroups trainees, UpdateRule rule, Optional<WeightAverage> average) {
        this.average = average;
        this.trainees = trainees;
        this.rule = rule;
        Closeables.closeOnFailure(this::close, this::fill);
    }

    private void fill() {
        state.clear();
        List<Parameter> training = training();
        if (training.isEmpty()) {
            throw new IllegalArgumentException("none of " + trainees.parameters().size()
                    + " parameters is trainable, expected at least one: unfreeze a parameter or add an adapter");
        }
        for (Parameter parameter : training.stream().filter(trainees.shards()::owns).toList()) {
            slots.computeIfAbsent(parameter, fresh -> {
                OptimizerSlot slot = new OptimizerSlot(fresh, trainees, rule.apart());
                rule.addState(slot);
                average.ifPresent(weightAverage -> addAverage(weightAverage, slot));
                trainees.shards().lend(fresh.name() + MASTER, slot::weights);
                return slot;
            }).state().forEach((name, tensor) -> {
                if (state.put(name, tensor) != null) {
                    throw new IllegalArgumentException("two parameters are named " + parameter.name()
                            + ": give each to the optimizer once");
                }
            });
        }
    }

    private void addAverage(WeightAverage weightAverage, OptimizerSlot slot) {
        for (String name : weightAverage.moments()) {
            slot.addMoment(name);
            trainees.shards().lend(slot.parameter().name() + "." + name, () -> slot.moment(name));
        }
        weightAverage.restart(slot);
    }

    private List<Parameter> training() { return trainees.parameters().stream().filter(Parameter::trainable).toList(); }

    /**
     * Updates the optimizer after parameters were frozen or unfrozen. Newly frozen parameters receive their final
     * values and lose their state; newly trainable ones start with fresh state.
     */
    public void follow() {
        List<OptimizerSlot> frozen = slots.values().stream().filter(slot -> !slot.parameter().trainable()).toList();
        for (OptimizerSlot slot : frozen) {
            slot.roundWhole();
            slots.remove(slot.parameter());
            slot.close();
        }
        if (rule.apart()) { trainees.shards().spread(trainees.parameters()); }
        fill();
    }

    /**
     * Takes one step with the current gradients, which are neither changed nor cleared.
     *
     * @param learningRate of this step
     * @param gradientScale factor for every gradient, such as {@link GradientClip#factor}
     * @throws IllegalArgumentException if either is not finite; no weight is changed then
     */
    public void step(double learningRate, double gradientScale) {
        stepGroups(List.of(trainees.parameters()), learningRate, new double[]{gradientScale});
    }

    /** As {@link #step(double, double)}, with a gradient scale for each group of parameters. */
    @Internal
    public void stepGroups(List<List<Parameter>> groups, double learningRate, double[] gradientScales) {
        for (int i = 0; i < groups.size(); i++) { step(groups.get(i), learningRate, gradientScales[i]); }
        trainees.shards().spread(training());
    }

    /** As {@link #step(double, double)}, but only for the given parameters. */
    public void step(Collection<Parameter> parameters, double learningRate, double gradientScale) {
        if (!Double.isFinite(learningRate) || !Double.isFinite(gradientScale)) {
            throw new IllegalArgumentException("optimizer step with learning rate " + learningRate
                    + " and gradient scale " + gradientScale + ", expected finite numbers: skip the step instead");
        }
        Map<Double, List<OptimizerSlot>> byRate = new LinkedHashMap<>();
        for (Parameter parameter : parameters) {
            OptimizerSlot slot = slots.get(parameter);
            if (slot != null && parameter.gradient().isPresent()) {
                byRate.computeIfAbsent(slot.rate(), rate -> new ArrayList<>()).add(slot);
            }
        }
        try (Scope scope = Scope.open()) {
            byRate.values().forEach(ready -> ready.forEach(OptimizerSlot::advance));
            byRate.forEach((rate, ready) -> rule.update(ready, learningRate * rate, gradientScale));
        }
    }

    /**
     * The weights in full precision: the master copy, or the parameter's value if it is wide enough. If another rank
     * owns the parameter, its weights are read from that rank.
     */
    public Tensor weights(Parameter parameter) {
        if (trainees.shards().owns(parameter)) { return slot(parameter).weights(); }
        Tensor value = parameter.value();
        if (!rule.apart() && !OptimizerSlot.apart(parameter, trainees.memory())) { return value; }
        return fromOwner(parameter, MASTER);
    }

    private Tensor fromOwner(Parameter parameter, String suffix) {
        Tensor wide = Tensors.empty(parameter.value().dtype().wide(), Device.CPU, parameter.value().shape());
        trainees.shards().read(parameter, parameter.name() + suffix, wide);
        return wide;
    }

    /** Whether the optimizer keeps an average of the weights ({@code weight_averaging}). */
    public boolean averages() { return average.isPresent(); }

    /** Adds the current weights to the average, if there is one. Call it after each step, with the number of steps. */
    public void average(long steps) {
        if (average.isEmpty()) { return; }
        slots.values().forEach(slot -> average.get().update(slot, steps));
        trainees.shards().meet(); // the first rank may read the average next
    }

    /** As {@link #weights}, for the average after this number of steps. Requires an optimizer that {@link #averages}. */
    public Tensor averaged(Parameter parameter, long steps) {
        Tensor weights = weights(parameter).here();
        return average.orElseThrow().value(weights, name -> trainees.shards().owns(parameter)
                ? slot(parameter).moment(name)
                : fromOwner(parameter, "." + name).to(weights.device()), steps);
    }

    /** The assignment of parameters to ranks. */
    public Shards shards() { return trainees.shards(); }

    /**
     * Replaces a parameter's weights, also in the master copy, for example from a float32 checkpoint.
     *
     * @param weights the parameter's shape, any floating type
     */
    public void assign(Parameter parameter, Tensor weights) {
        if (!trainees.shards().owns(parameter)) { return; } // the owner assigns them
        OptimizerSlot slot = slot(parameter);
        if (!Arrays.equals(weights.shape(), slot.weights().shape())) {
            throw new IllegalArgumentException(
                    "weights of " + weights.describe() + " for " + parameter + ": expected its shape");
        }
        slot.weights().copyFrom(weights);
        rule.assigned(slot);
        average.ifPresent(weightAverage -> weightAverage.restart(slot));
    }

    private OptimizerSlot slot(Parameter parameter) {
        OptimizerSlot slot = slots.get(parameter);
        if (slot == null) {
            throw new IllegalArgumentException(parameter + " is not one of this optimizer's parameters");
        }
        return slot;
    }

    /**
     * Sets the parameter values to the final weights, for evaluation and saving, or to the point at which the next
     * gradient is computed. The two differ only for optimizers that average weights ({@link ScheduleFreeAdamW}).
     *
     * @param finished whether to set the final weights
     */
    public void finished(boolean finished) {
        if (!rule.apart()) { return; }
        trainees.shards().meet(); // other ranks may still read the values
        slots.values().forEach(finished ? OptimizerSlot::roundWhole : rule::show);
        trainees.shards().spread(training());
    }

    /**
     * The optimizer state for a checkpoint. Names are {@code <parameter>.<state>}: {@code step} (int64, one element),
     * the moments as named in torch, and {@code master} if there is a master copy. The optimizer owns the tensors: the
     * next step changes them, and callers must not close them.
     */
    @Override public StateDict stateDict() { return StateDict.ofTensors(state); }

    /** Whether this rank loads a tensor of a saved state: it owns the parameter, or the parameter is unknown. */
    public boolean reads(String name) {
        String ownerName = name.substring(0, Math.max(0, name.lastIndexOf('.')));
        List<Predicate<Parameter>> matchers = List.of(parameter -> parameter.name().equals(ownerName),
                parameter -> parameter.slices().stream().anyMatch(slice -> slice.name().equals(ownerName)));
        return matchers.stream().flatMap(matcher -> training().stream().filter(matcher)).findFirst()
                .map(trainees.shards()::owns).orElse(true);
    }

    /**
     * Restores a saved state and updates the values of parameters with a master copy. If a parameter has no master copy
     * here, a saved one becomes its value.
     *
     * @throws CheckpointException if names, shapes or types differ from {@link #stateDict}; the state is not changed
     *         then
     */
    @Override public void loadStateDict(StateDict given) {
        Map<String, Tensor> saved = new LinkedHashMap<>(given.tensors());
        Map<OptimizerSlot, Tensor> masters = new IdentityHashMap<>();
        slots.values().stream().filter(slot -> !slot.apart()).forEach(slot -> Optional
                .ofNullable(saved.remove(slot.parameter().name() + MASTER)).ifPresent(wide -> masters.put(slot, wide)));
        restoreOwn(saved);
        masters.forEach((slot, wide) -> slot.weights().copyFrom(wide));
        trainees.shards().spread(training());
    }

    private void restoreOwn(Map<String, Tensor> saved) {
        List<String> missing = state.keySet().stream().filter(name -> !saved.containsKey(name)).toList();
        List<String> unknown = saved.keySet().stream().filter(name -> !state.containsKey(name)).toList();
        if (!missing.isEmpty() || !unknown.isEmpty()) {
            throw new CheckpointException("the optimizer state in the checkpoint lacks " + some(missing)
                    + " and has the unknown entries "
                    + some(unknown) + ", expected the state of this optimizer ("
                    + rule.getClass().getSimpleName() + "). Resume with the optim and model of the run that wrote it.");
        }
        state.forEach((name, tensor) -> requireLike(name, tensor, saved.getOrDefault(name, tensor)));
        state.forEach((name, tensor) -> tensor.copyFrom(saved.getOrDefault(name, tensor)));
        slots.values().forEach(OptimizerSlot::reload);
        slots.values().forEach(rule::show);
    }

    private static void requireLike(String name, Tensor current, Tensor saved) {
        if (saved.dtype() != current.dtype() || !Arrays.equals(saved.shape(), current.shape())) {
            throw new CheckpointException("the optimizer state " + name + " in the checkpoint is " + saved.describe()
                    + ", expected " + current.describe()
                    + ". Resume with the optim and model of the run that wrote it.");
        }
    }

    private static String some(List<String> names) {
        String first = names.stream().limit(3).reduce((left, right) -> left + ", " + right).orElse("none");
        return names.size() > 3 ? first + " and " + (names.size() - 3) + " more" : first;
    }

    /** Memory of the state in bytes. */
    public long bytes() {
        return state.values().stream().mapToLong(tensor -> tensor.count() * tensor.dtype().bytes()).sum();
    }

    @Override public void close() {
        slots.values().forEach(OptimizerSlot::close);
        slots.clear();
        trainees.memory().close();
        trainees.shards().close();
    }
}
