package dev.hone.train.checkpoint;

import module java.base;
import com.fasterxml.jackson.annotation.JsonInclude;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;

/**
 * Progress and small state values of a run, stored as {@code state.json} in a checkpoint. Reading returns a record
 * equal to the written one.
 *
 * @param step optimizer steps taken
 * @param tokens tokens trained on
 * @param epoch passes over the data, including the fraction of the current one
 * @param metric evaluation metric at this step, if the model was evaluated
 * @param bestMetric best metric of the run up to and including this step
 * @param values other state and identification of the run, such as counters and digests of data and configuration, as
 *     JSON values. Integers are read as {@code Long} and other numbers as {@code Double}. NaN and infinities become
 *     strings because JSON does not support them.
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record CheckpointState(long step, long tokens, double epoch, OptionalDouble metric, OptionalDouble bestMetric,
        Map<String, Object> values) {
    /** @throws IllegalArgumentException for negative counts and for values that JSON does not support */
    public CheckpointState {
        if (step < 0 || tokens < 0 || !(epoch >= 0 && epoch < Double.POSITIVE_INFINITY)) {
            throw new IllegalArgumentException("checkpoint state: found step " + step + ", tokens " + tokens
                    + ", epoch " + epoch + ", expected numbers of at least 0");
        }
        values = asRead(Objects.requireNonNull(values, "no values"));
    }

    /** Returns whether this step has the best metric so far, for metrics to minimize as well as to maximize. */
    public boolean isBest() {
        return metric.isPresent() && bestMetric.isPresent() && metric.getAsDouble() == bestMetric.getAsDouble();
    }

    /** Returns the values as the state of the run's components. */
    public StateDict dict() { return StateDict.ofValues(values); }

    /** Returns a copy with additional values. */
    public CheckpointState with(Map<String, Object> more) {
        Map<String, Object> all = new LinkedHashMap<>(values);
        all.putAll(more);
        return new CheckpointState(step, tokens, epoch, metric, bestMetric, all);
    }

    /**
     * Copies the values through JSON, so that they equal the values read from the file. The background thread writes
     * this copy while training continues.
     */
    public static Map<String, Object> asRead(Map<String, Object> values) {
        try {
            byte[] json = CheckpointJson.MAPPER.writeValueAsBytes(values);
            return Collections.unmodifiableMap(CheckpointJson.MAPPER.readValue(json,
                    new TypeReference<LinkedHashMap<String, Object>>() {
                    }));
        } catch (JacksonException e) {
            throw new IllegalArgumentException("checkpoint state: found a value that JSON cannot hold ("
                    + e.getOriginalMessage() + "), expected strings, numbers, booleans, or lists and maps of them", e);
        }
    }
}
