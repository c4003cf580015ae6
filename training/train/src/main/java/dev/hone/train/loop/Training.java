package dev.hone.train.loop;

import module java.base;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.Stateful;
import dev.hone.train.data.BatchSource;

/**
 * The components of a training, created by a {@link Recipe}.
 *
 * @param callbacks callbacks in calling order
 * @param subject the model and rows for the verdict
 * @param start sets the weights of the heads before the first step. It can run twice.
 * @param finalMetrics computed after the last step, before the model is saved
 */
public record Training(BatchSource batches, TrainStep step, List<StepCallback> callbacks,
        Optional<ModelEvaluation> evaluation, Subject subject,
        Optional<Runnable> start, Supplier<FinalMetrics> finalMetrics) implements Stateful {
    public Training { callbacks = List.copyOf(callbacks); }

    public Training(BatchSource batches, TrainStep step, Optional<ModelEvaluation> evaluation,
            Subject subject) {
        this(batches, step, List.of(), evaluation, subject, Optional.empty(), () -> FinalMetrics.NONE);
    }

    public Training with(TrainStep other) {
        return new Training(batches, other, callbacks, evaluation, subject, start, finalMetrics);
    }

    public Training with(StepCallback callback) {
        return new Training(batches, step, Stream.concat(callbacks.stream(), Stream.of(callback)).toList(), evaluation,
                subject, start, finalMetrics);
    }

    public Training with(Optional<? extends StepCallback> callback) {
        return callback.isPresent() ? with(callback.get()) : this;
    }

    public Training endingWith(Supplier<FinalMetrics> metrics) {
        return new Training(batches, step, callbacks, evaluation, subject, start, metrics);
    }

    public Training startingWith(Runnable heads) {
        return new Training(batches, step, callbacks, evaluation, subject, Optional.of(heads), finalMetrics);
    }

    /** Returns the merged state of the step and all callbacks. */
    @Override public StateDict stateDict() {
        return callbacks.stream().map(Stateful::stateDict).reduce(step.stateDict(), StateDict::and);
    }

    @Override public void loadStateDict(StateDict state) {
        step.loadStateDict(state);
        callbacks.forEach(callback -> callback.loadStateDict(state));
    }

    /**
     * Results that are computed at the end of the training.
     *
     * @param numbers metrics for the summary and the report, by name
     * @param lines messages for the user
     * @param tables for the report, by heading
     */
    public record FinalMetrics(Map<String, Double> numbers, List<String> lines, List<String> warnings,
            Map<String, List<Map<String, String>>> tables) {
        public static final FinalMetrics NONE = new FinalMetrics(Map.of(), List.of(), List.of(), Map.of());

        public FinalMetrics {
            numbers = Collections.unmodifiableMap(new LinkedHashMap<>(numbers));
            lines = List.copyOf(lines);
            warnings = List.copyOf(warnings);
        }
    }
}
