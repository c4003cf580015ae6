package dev.hone.pipeline.resume;

import module java.base;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.hone.config.UrlKeys;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.stage.Stage;

/**
 * The results of earlier runs by stage, stored in {@code pipeline.json} in the folder of the pipeline.
 *
 * @param out the value of {@code out} in the pipeline's file
 * @param replaced the last entries of the stages that are starting again
 */
public record PipelineState(Map<String, Entry> stages, @JsonInclude(JsonInclude.Include.NON_EMPTY) String out,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, Replaced> replaced) {
    public static final String FILE = StoredManifest.PIPELINE;

    public PipelineState {
        stages = new LinkedHashMap<>(stages);
        out = Objects.requireNonNullElse(out, "");
        replaced = new LinkedHashMap<>(Objects.requireNonNullElse(replaced, Map.of()));
    }

    /**
     * The last run of a stage.
     *
     * @param state {@code done} or {@code begun}
     * @param digest identifies the result for later stages
     * @param contents see {@link PipelineStage#contents}; older files lack it
     * @param inputs only in older files; see {@link LegacyDigest}
     * @param rechecked only in older files: the verdict's settings that changed after the training
     */
    public record Entry(String state, String digest, double seconds, Map<String, Double> numbers,
            Map<String, String> settings, Map<String, String> contents,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> inputs,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> rechecked) {
        public Entry {
            contents = Objects.requireNonNullElse(contents, Map.of());
            inputs = Objects.requireNonNullElse(inputs, Map.of());
            rechecked = Objects.requireNonNullElse(rechecked, Map.of());
        }

        /** @param before digests of earlier stages */
        public static Entry of(PipelineStage stage, Map<String, String> before) {
            Map<String, String> contents = stage.contents(before);
            Map<String, String> settings = stage.settings();
            settings.replaceAll((_, value) -> UrlKeys.masked(value));
            return new Entry("begun", stage.digestWith(contents), 0, Map.of(), settings, contents, Map.of(), Map.of());
        }

        public boolean done() { return state.equals("done"); }

        /** The settings by today's names. */
        Map<String, String> currentSettings() {
            Map<String, String> current = new HashMap<>();
            settings.forEach((name, value) -> current.put(StoredManifest.currentName(name), UrlKeys.masked(value)));
            current.putAll(rechecked);
            return current;
        }

        /** Leaves out infinite metrics, which JSON does not support. */
        public Entry after(double time, Stage.Outcome outcome) {
            Map<String, Double> finite = new LinkedHashMap<>(outcome.numbers());
            finite.values().removeIf(value -> !Double.isFinite(value));
            return new Entry(outcome.finished() ? "done" : "begun", digest, time, finite, settings, contents, inputs,
                    rechecked);
        }

        Entry withDigest(String other) {
            return new Entry(state, other, seconds, numbers, settings, contents, inputs, rechecked);
        }

        /** Completes the entry of an older file whose inputs are unchanged. */
        Entry withContents(Entry now) {
            return contents.isEmpty()
                    ? new Entry(state, digest, seconds, numbers, settings, now.contents, inputs, rechecked)
                    : this;
        }
    }

    /**
     * A training changes its folder only after it has accepted its settings, data and models. Until then, the last
     * entry describes the folder.
     *
     * @param started the time in the manifest of that entry's run
     */
    public record Replaced(String started, Entry entry) {}

    public static PipelineState read(Path folder) {
        return Results.read(folder.resolve(FILE), PipelineState.class)
                .orElseGet(() -> new PipelineState(Map.of(), "", Map.of()));
    }

    public static PipelineState of(PipelinePlan plan) {
        PipelineState stored = read(plan.out());
        return new PipelineState(stored.stages, plan.writtenOut(), stored.replaced);
    }

    public Optional<Entry> find(PipelineStage stage) {
        return Optional.ofNullable(replaced.get(stage.name()))
                .filter(last -> started(stage).equals(Optional.of(last.started))).map(Replaced::entry)
                .or(() -> Optional.ofNullable(stages.get(stage.name())));
    }

    private static Optional<String> started(PipelineStage stage) {
        return StoredManifest.read(stage.folder()).started().map(Instant::toString);
    }

    /** Older versions also wrote {@code done} after an interrupted check. */
    public boolean isDone(PipelineStage stage) {
        return find(stage).filter(Entry::done).isPresent() && !stage.lacksResult()
                && !(stage.hasCheckpoint() && stage.lacksCheck());
    }

    /** The digest of each stage's last run. */
    public Map<String, String> digests() {
        return stages.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().digest()));
    }

    /** Whether a stage has finished with its present inputs. A skipped stage may have had others. */
    public boolean isCurrent(PipelineStage stage) {
        return find(stage).filter(entry -> entry.done() && entry.contents().equals(stage.contents(digests())))
                .isPresent();
    }

    public void begin(PipelineStage stage, Entry entry) {
        find(stage).filter(_ -> stage.makesModel())
                .flatMap(last -> started(stage).map(time -> new Replaced(time, last)))
                .ifPresent(last -> replaced.put(stage.name(), last));
        write(stage, entry);
    }

    /** An unfinished stage keeps its replaced entry, because it may have stopped before it changed its folder. */
    public void end(PipelineStage stage, Entry entry) {
        if (entry.done()) { replaced.remove(stage.name()); }
        write(stage, entry);
    }

    public void write(PipelineStage stage, Entry entry) {
        stages.put(stage.name(), entry);
        Results.replace(stage.folder().resolveSibling(FILE), this);
    }
}
