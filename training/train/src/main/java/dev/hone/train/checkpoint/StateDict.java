package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.tensor.DType;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * State of a {@link Stateful} component.
 *
 * @param values small values that JSON supports: numbers, strings, lists and maps
 * @param tensors large values by name
 */
public record StateDict(Map<String, Object> values, Map<String, Tensor> tensors) {
    public static final StateDict NONE = new StateDict(Map.of(), Map.of());

    public StateDict {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
        tensors = Collections.unmodifiableMap(new LinkedHashMap<>(tensors));
    }

    public static StateDict ofValues(Map<String, ?> values) {
        return new StateDict(Collections.unmodifiableMap(values), Map.of());
    }

    public static StateDict of(RunningMeanStd seen) {
        return ofValues(Map.of("count", seen.count(), "mean", seen.mean(), "squares", seen.squares()));
    }

    /** Reads the statistics that {@link #of} stored; returns empty statistics if the checkpoint has none. */
    public RunningMeanStd runningMeanStd() {
        return has("count")
                ? new RunningMeanStd(number("count"), number("mean"), number("squares"))
                : RunningMeanStd.NONE;
    }

    public static StateDict ofTensors(Map<String, Tensor> tensors) { return new StateDict(Map.of(), tensors); }

    /** Merges two states without common names. */
    public StateDict and(StateDict other) {
        Map<String, Object> allValues = new LinkedHashMap<>(values);
        allValues.putAll(other.values);
        Map<String, Tensor> allTensors = new LinkedHashMap<>(tensors);
        allTensors.putAll(other.tensors);
        return new StateDict(allValues, allTensors);
    }

    /** Adds another state under a name; {@link #part} returns it. */
    public StateDict with(String name, StateDict part) {
        Map<String, Tensor> prefixed = new LinkedHashMap<>();
        part.tensors.forEach((key, tensor) -> prefixed.put(name + "/" + key, tensor));
        return and(new StateDict(part.values.isEmpty() ? Map.of() : Map.of(name, part.values), prefixed));
    }

    /** Returns the state that {@link #with} added under this name, or an empty state. */
    public StateDict part(String name) {
        Map<String, Object> copy = new LinkedHashMap<>();
        if (values.get(name) instanceof Map<?, ?> map) {
            map.forEach((key, value) -> copy.put(String.valueOf(key), value));
        }
        Map<String, Tensor> partTensors = new LinkedHashMap<>();
        tensors.forEach((key, tensor) -> {
            if (key.startsWith(name + "/")) { partTensors.put(key.substring(name.length() + 1), tensor); }
        });
        return new StateDict(copy, partTensors);
    }

    /** Adds records, bit for bit; see {@link RecordBytes} for the supported types. */
    public StateDict withRecords(String name, List<?> records) {
        byte[] bytes = RecordBytes.of(records);
        return and(ofTensors(Map.of(name, Tensors.copyOf(MemorySegment.ofArray(bytes), DType.UINT8, bytes.length))));
    }

    /** Returns the records that {@link #withRecords} added. */
    public <R> List<R> records(String name, Class<R> type) {
        return RecordBytes.read(tensor(name).memory().toArray(ValueLayout.JAVA_BYTE), type);
    }

    public boolean has(String name) { return values.containsKey(name); }

    public long whole(String name) { return (long) number(name); }

    public double number(String name) {
        Object value = values.get(name);
        if (value == null) { throw missing("no " + name); }
        return number(value);
    }

    /** Returns all values as numbers. */
    public Map<String, Double> numbers() {
        Map<String, Double> numbers = new LinkedHashMap<>();
        values.forEach((name, value) -> numbers.put(name, number(value)));
        return numbers;
    }

    /** Returns a list of numbers. */
    public double[] numbers(String name) {
        if (values.get(name) instanceof List<?> list) { return list.stream().mapToDouble(StateDict::number).toArray(); }
        throw missing("no numbers " + name);
    }

    /** Converts a value to a number. NaN and infinities are strings in JSON. */
    private static double number(Object value) {
        if (value instanceof Number number) { return number.doubleValue(); }
        return TryParse.number(String.valueOf(value)).orElseThrow(() -> missing("'" + value + "' instead of a number"));
    }

    /** Copies the tensors of this state into the given tensors with the same names. */
    public void copyTo(Map<String, Tensor> targets) {
        targets.forEach((name, tensor) -> tensor.copyFrom(tensor(name)));
    }

    private Tensor tensor(String name) {
        Tensor tensor = tensors.get(name);
        if (tensor == null) { throw missing("no tensor " + name); }
        return tensor;
    }

    private static CheckpointException missing(String found) {
        return CheckpointException.of(found, "the state of the same method", "the checkpoint",
                "The checkpoint was written by another Hone version or another method: resume with that one.");
    }
}
