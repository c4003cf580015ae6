package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsFile;
import org.assertj.core.api.Assertions;

/** Checkpoints whose every value is their step, so that a mixture of two shows. */
final class CheckpointSamples {
    static final Consumer<String> NO_WARNING = warning -> Assertions.fail("unexpected warning: " + warning);

    private CheckpointSamples() {}

    static Map<String, Tensor> tensors(long step, int tensors, long size) {
        Map<String, Tensor> named = new LinkedHashMap<>();
        for (int i = 0; i < tensors; i++) { named.put("layer." + i, Tensors.full(step, DType.FLOAT32, size)); }
        return named;
    }

    static CheckpointState state(long step) {
        return new CheckpointState(step, step * 100, step / 10.0, OptionalDouble.empty(), OptionalDouble.empty(),
                Map.of("seed", 7L));
    }

    static CheckpointState evaluated(long step, double metric, double best) {
        return new CheckpointState(step, step * 100, step / 10.0, OptionalDouble.of(metric), OptionalDouble.of(best),
                Map.of());
    }

    static Future<Path> start(CheckpointStore store, CheckpointState state) {
        try (Scope scope = Scope.open()) {
            return store.saveAsync(state, tensors(state.step(), 3, 5), tensors(state.step(), 2, 7),
                    Map.of("config.json", "{}".getBytes()));
        }
    }

    /** Saves and waits. */
    static void save(CheckpointStore store, CheckpointState state) {
        start(store, state);
        store.awaitIdle();
    }

    static void save(CheckpointStore store, long... steps) { for (long step : steps) { save(store, state(step)); } }

    /** Every value of every tensor, once each. */
    static Set<Float> distinctValues(Checkpoint checkpoint) {
        Set<Float> values = new HashSet<>();
        for (SafetensorsFile file : List.of(checkpoint.model(), checkpoint.optimizer().getFirst())) {
            for (String name : file.names()) {
                for (float value : file.data(name).toArray(ValueLayout.JAVA_FLOAT_UNALIGNED)) { values.add(value); }
            }
        }
        return values;
    }
}
