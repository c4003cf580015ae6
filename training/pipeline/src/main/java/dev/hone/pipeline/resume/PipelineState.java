package dev.hone.pipeline.resume;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.stored.StoredPipeline;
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
     * @param contents see {@link PipelineStage#contents}
     */
    public record Entry(String state, String digest, double seconds, Map<String, Double> numbers,
            Map<String, String> settings, Map<String, String> contents) {
        /** @param before digests of earlier stages */
        public static Entry of(PipelineStage stage, Map<String, String> before) {
            Map<String, String> contents = stage.contents(before);
            Map<String, String> settings = stage.settings();
            settings.replaceAll((_, value) -> UrlKeys.masked(value));
            return new Entry("begun", stage.digestWith(contents), 0, Map.of(), settings, contents);
        }

        public boolean done() { return state.equals("done"); }

        /** Leaves out infinite metrics, which JSON does not support. */
        public Entry after(double time, Stage.Outcome outcome) {
            Map<String, Double> finite = new LinkedHashMap<>(outcome.numbers());
            finite.values().removeIf(value -> !Double.isFinite(value));
            return new Entry(outcome.finished() ? "done" : "begun", digest, time, finite, settings, contents);
        }

        Entry withDigest(String other) { return new Entry(state, other, seconds, numbers, settings, contents); }
    }

    /**
     * A training changes its folder only after it has accepted its settings, data and models. Until then, the last
     * entry describes the folder.
     *
     * @param started the time in the manifest of that entry's run
     */
    public record Replaced(String started, Entry entry) {}

    /** @throws dev.hone.config.ConfigException if the file is damaged, or of a newer version */
    public static PipelineState of(PipelinePlan plan) {
        return StoredPipeline.state(plan.out(), steps(plan.stages()), PipelineState.class)
                .map(stored -> new PipelineState(stored.stages, plan.writtenOut(), stored.replaced))
                .orElseGet(() -> new PipelineState(Map.of(), plan.writtenOut(), Map.of()));
    }

    public static List<StoredPipeline.Step> steps(List<PipelineStage> stages) {
        return stages.stream().map(stage -> new StoredPipeline.Step(stage.folder(), stage.config(), stage::contents))
                .toList();
    }

    public Optional<Entry> find(PipelineStage stage) {
        return Optional.ofNullable(replaced.get(stage.name()))
                .filter(last -> started(stage).equals(Optional.of(last.started))).map(Replaced::entry)
                .or(() -> Optional.ofNullable(stages.get(stage.name())));
    }

    private static Optional<String> started(PipelineStage stage) {
        return StoredManifest.read(stage.folder()).started().map(Instant::toString);
    }

    /** Whether a stage has finished, and still has its result and its verdict. */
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

    private void write(PipelineStage stage, Entry entry) {
        stages.put(stage.name(), entry);
        store(AtomicFiles.folderOf(stage.folder()));
    }

    public void store(Path out) {
        Path file = out.resolve(FILE);
        if (!stages.isEmpty() && !Results.read(file, PipelineState.class).equals(Optional.of(this))) {
            Results.replace(file, this);
        }
    }
}
