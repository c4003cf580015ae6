package dev.hone.pipeline;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.pipeline.io.Results;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import tools.jackson.databind.node.ObjectNode;

/**
 * The stage whose model becomes the model of a pipeline: of the stages under {@code result}, the first one that
 * {@linkplain Verdict#improves improves} its model, or else the last one.
 *
 * @param rejected the stages before it in that list that have run, with their verdicts
 */
public record PipelineResult(PipelineStage stage, Map<String, Verdict> rejected) {
    public static final String KEY = "result";
    static final String MODEL = "model";

    /**
     * @param passed the stages that are done or were skipped in this run
     * @return empty if the file names no result, or if none of these stages has a model
     */
    static Optional<PipelineResult> of(List<String> names, List<PipelineStage> passed) {
        Map<String, Verdict> rejected = new LinkedHashMap<>();
        for (String name : names) {
            Optional<PipelineStage> stage = passed.stream()
                    .filter(each -> each.name().equals(name) && !each.lacksResult()).findFirst();
            if (stage.isEmpty()) { continue; }
            Verdict verdict = Verdict.read(stage.get().folder()).orElse(Verdict.unchecked("it has no verdict"));
            if (verdict.improves() || name.equals(names.getLast())) {
                return Optional.of(new PipelineResult(stage.get(), rejected));
            }
            rejected.put(name, verdict);
        }
        return Optional.empty();
    }

    /** The verdict on this model. A rejected stage gives the advice if it is undecided, or if the model needs no advice. */
    Verdict verdict(List<PipelineStage> stages) {
        Verdict own = PipelineVerdict.of(leadingTo(stages));
        return rejected.entrySet().stream().filter(each -> !each.getValue().next().isEmpty())
                .filter(each -> own.next().isEmpty() || each.getValue().verdict() == RunVerdict.Outcome.UNCHECKED)
                .map(each -> Verdict.of(own.verdict(), own.reason(), own.checks(),
                        PipelineVerdict.inStage(each.getKey(), each.getValue().next())))
                .findFirst().orElse(own);
    }

    /** The stages whose verdicts describe this model. After a rejection, these are its stage and its sources. */
    private List<PipelineStage> leadingTo(List<PipelineStage> stages) {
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
        Path model = out.resolve(MODEL);
        if (!AdapterFolder.isAdapter(model)) { return; }
        AdapterFolder.base(model).flatMap(name -> AdapterFolder.movedBase(model, name)).ifPresent(base -> { // for PEFT
            Path config = model.resolve(AdapterFolder.CONFIG);
            Results.replace(config,
                    Results.read(config, ObjectNode.class).orElseThrow().put("base_model_name_or_path",
                            base.toString()));
        });
    }

    private static void link(Path file, Path target) {
        AtomicFiles.writing(target, () -> AtomicFiles.linkOrCopy(file, target));
    }

    /** Where the model comes from, and why. */
    String origin() {
        return "from the stage " + stage.name() + rejected.entrySet().stream()
                .map(each -> "; the verdict of " + each.getKey() + " is " + each.getValue().verdict())
                .collect(Collectors.joining());
    }
}
