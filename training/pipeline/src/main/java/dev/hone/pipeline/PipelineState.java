package dev.hone.pipeline;

import module java.base;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage;

/** The results of earlier runs by stage, stored in {@code pipeline.json} in the folder of the pipeline. */
public record PipelineState(Map<String, Entry> stages) {
    public static final String FILE = "pipeline.json";

    public PipelineState { stages = new LinkedHashMap<>(stages); }

    /**
     * A stage: {@code done} or {@code begun}, the digest of its settings and inputs, the total time in seconds, its
     * metrics, and its settings as text. {@code inputs} has the digests of further inputs; older files lack it.
     * {@code rechecked} has the verdict's settings that changed after the training. They are not in the digest.
     */
    public record Entry(String state, String digest, double seconds, Map<String, Double> numbers,
            Map<String, String> settings, Map<String, String> inputs,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> rechecked) {
        public Entry {
            inputs = Objects.requireNonNullElse(inputs, Map.of());
            rechecked = Objects.requireNonNullElse(rechecked, Map.of());
        }

        /** @param before digests of earlier stages */
        static Entry of(PipelineStage stage, Map<String, String> before) {
            Map<String, String> settings = stage.settings();
            Map<String, String> inputs = stage.furtherInputs();
            return new Entry("begun", stage.digest(settings, inputs, before), 0, Map.of(), settings, inputs, Map.of());
        }

        boolean done() { return state.equals("done"); }

        /** Leaves out infinite metrics, which JSON does not support. */
        Entry after(double time, Stage.Outcome outcome) {
            Map<String, Double> finite = new LinkedHashMap<>(outcome.numbers());
            finite.values().removeIf(value -> !Double.isFinite(value));
            return new Entry(outcome.finished() ? "done" : "begun", digest, time, finite, settings, inputs, rechecked);
        }

        Entry recheckedWith(Map<String, String> changes) {
            Map<String, String> all = new TreeMap<>(rechecked);
            all.putAll(changes);
            return new Entry(state, digest, seconds, numbers, settings, inputs, all);
        }
    }

    public static PipelineState read(Path out) {
        return Results.read(out.resolve(FILE), PipelineState.class).orElseGet(() -> new PipelineState(Map.of()));
    }

    public Optional<Entry> find(PipelineStage stage) { return Optional.ofNullable(stages.get(stage.name())); }

    boolean isDone(PipelineStage stage) { return find(stage).filter(Entry::done).isPresent() && !stage.lacksResult(); }

    public void put(PipelineStage stage, Entry entry) {
        stages.put(stage.name(), entry);
        Results.replace(stage.folder().resolveSibling(FILE), this);
    }
}
