package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.pipeline.io.Results;

/** The results of earlier runs by stage, stored in {@code pipeline.json} in the folder of the pipeline. */
public record PipelineState(Map<String, Entry> stages) {
    static final String FILE = "pipeline.json";

    public PipelineState { stages = new LinkedHashMap<>(stages); }

    /**
     * A stage: {@code done} or {@code begun}, the digest of its settings and inputs, the total time in seconds, its
     * metrics, and its settings as text to detect changes.
     */
    public record Entry(String state, String digest, double seconds, Map<String, Double> numbers,
            Map<String, String> settings) {
        boolean done() { return state.equals("done"); }

        /** Removes infinite numbers, which JSON does not support. */
        private Entry finite() {
            Map<String, Double> finite = new LinkedHashMap<>(numbers);
            finite.values().removeIf(value -> !Double.isFinite(value));
            return new Entry(state, digest, seconds, finite, settings);
        }
    }

    static PipelineState read(Path out) {
        return Results.read(out.resolve(FILE), PipelineState.class).orElseGet(() -> new PipelineState(Map.of()));
    }

    Optional<Entry> find(PipelineStage stage) { return Optional.ofNullable(stages.get(stage.name())); }

    boolean isDone(PipelineStage stage) { return find(stage).filter(Entry::done).isPresent() && !stage.lacksResult(); }

    void put(PipelineStage stage, Entry entry) {
        stages.put(stage.name(), entry.finite());
        Results.replace(stage.folder().resolveSibling(FILE), this);
    }
}
