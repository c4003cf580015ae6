package dev.hone.pipeline;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;

/**
 * The stage whose model becomes the model of a pipeline: of the stages under {@code result}, the first one that
 * {@linkplain Verdict#improves improves} its model, or else the last one.
 *
 * @param rejected the stages before it in that list that have run, with their verdicts
 */
public record PipelineResult(PipelineStage stage, Map<String, RunVerdict.Outcome> rejected) {
    public static final String KEY = "result";
    static final String MODEL = "model";

    /**
     * @param passed the stages that are done or were skipped in this run
     * @return empty if the file names no result, or if none of these stages has a model
     */
    static Optional<PipelineResult> of(List<String> names, List<PipelineStage> passed) {
        Map<String, RunVerdict.Outcome> rejected = new LinkedHashMap<>();
        for (String name : names) {
            Optional<PipelineStage> stage = passed.stream()
                    .filter(each -> each.name().equals(name) && !each.lacksResult()).findFirst();
            if (stage.isEmpty()) { continue; }
            Optional<Verdict> verdict = Verdict.read(stage.get().folder());
            if (verdict.filter(Verdict::improves).isPresent() || name.equals(names.getLast())) {
                return Optional.of(new PipelineResult(stage.get(), rejected));
            }
            rejected.put(name, verdict.map(Verdict::verdict).orElse(RunVerdict.Outcome.UNCHECKED));
        }
        return Optional.empty();
    }

    /** The stages whose verdicts describe this model. After a rejection, these are its stage and its sources. */
    List<PipelineStage> leadingTo(List<PipelineStage> stages) {
        if (rejected.isEmpty()) { return stages; }
        return stages.stream().filter(each -> each.name().equals(stage.name()) || isUsedBy(each, stage, stages))
                .toList();
    }

    private static boolean isUsedBy(PipelineStage earlier, PipelineStage later, List<PipelineStage> stages) {
        return later.uses().contains(earlier.name()) || stages.stream()
                .anyMatch(between -> later.uses().contains(between.name()) && isUsedBy(earlier, between, stages));
    }

    /** Puts the model into the pipeline's folder. Its files are links, if the file system has them. */
    void save(Path out) {
        new RunFolder(out).put(MODEL, place -> RunFiles.names(stage.model()).stream().map(stage.model()::resolve)
                .filter(Files::isRegularFile).forEach(file -> link(file, place.resolve(file.getFileName()))));
    }

    private static void link(Path file, Path target) {
        AtomicFiles.writing(target, () -> AtomicFiles.linkOrCopy(file, target));
    }

    /** Where the model comes from, and why. */
    String origin() {
        return "from the stage " + stage.name() + rejected.entrySet().stream()
                .map(each -> "; the verdict of " + each.getKey() + " is " + each.getValue())
                .collect(Collectors.joining());
    }
}
