package dev.hone.pipeline.result;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.pipeline.compare.Choice;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.pipeline.stage.EvaluationStage;
import dev.hone.stored.StoredVerdict;
import dev.hone.train.report.Verdict;

/**
 * The model that a pipeline delivers. Its comparison chooses it. Without one, it comes from the first stage under
 * {@code result} that {@linkplain Verdict#improves improves} its model, or else from the last one.
 *
 * @param stage that has trained the model; empty for the input model
 * @param origin completes the words "the model is"
 * @param checkedBy the stages whose verdicts describe the model
 */
public record PipelineResult(Path model, Optional<PipelineStage> stage, String origin, List<PipelineStage> checkedBy) {
    private static final String INPUT = "the input model";
    private static final String FROM = "from the stage ";

    /**
     * @param results of the stages that are done or were skipped in this run
     * @return empty if the file has no comparison, and no stage under {@code result} has a model
     */
    static Optional<PipelineResult> of(PipelinePlan plan, List<StageResult> results) {
        List<PipelineStage> passed = results.stream().map(StageResult::stage).toList();
        return results.reversed().stream().filter(each -> each.stage().kind() instanceof CompareStage)
                .filter(each -> each.state() != StageResult.State.SKIPPED
                        || PipelineState.of(plan).isCurrent(each.stage()))
                .map(StageResult::stage)
                .flatMap(each -> Choice.read(each.folder()).map(choice -> chosen(each, choice, passed)).stream())
                .findFirst().or(() -> byVerdicts(plan.results(), passed))
                .or(() -> plan.comparison().map(each -> new PipelineResult(
                        CompareStage.models(each.config()).getFirst(), Optional.empty(), INPUT, List.of())));
    }

    private static PipelineResult chosen(PipelineStage comparison, Choice choice, List<PipelineStage> passed) {
        List<Path> trained = CompareStage.models(comparison.config());
        Path model = CompareStage.compared(comparison.config()).get(choice.winner());
        Path source = trained.contains(model) ? model : trained.getLast();
        Optional<PipelineStage> stage = passed.stream().filter(each -> each.model().equals(source)).findFirst();
        Stream<PipelineStage> evaluations = passed.stream().filter(each -> each.kind() instanceof EvaluationStage
                && each.values(List.of("model")).anyMatch(model.toString()::equals));
        return new PipelineResult(model, stage,
                stage.map(each -> FROM + each.name()
                        + (source.equals(model) ? "" : ", as " + AtomicFiles.folderOf(model).getFileName()))
                        .orElse(choice.winner() == 0 ? INPUT : "from " + model),
                Stream.concat(Stream.of(comparison), evaluations).toList());
    }

    private static Optional<PipelineResult> byVerdicts(List<String> names, List<PipelineStage> passed) {
        StringBuilder rejected = new StringBuilder();
        for (String name : names) {
            Optional<PipelineStage> stage = passed.stream()
                    .filter(each -> each.name().equals(name) && !each.lacksResult()).findFirst();
            if (stage.isEmpty()) { continue; }
            Verdict verdict = StoredVerdict.read(stage.get().folder()).orElse(Verdict.unchecked("it has no verdict"));
            if (StoredVerdict.improves(stage.get().folder()) || name.equals(names.getLast())) {
                return Optional.of(new PipelineResult(stage.get().model(), stage, FROM + name + rejected,
                        passed.stream().filter(each -> !(each.kind() instanceof CompareStage))
                                .filter(each -> rejected.isEmpty() || leadsTo(each, stage.get(), passed)).toList()));
            }
            rejected.append("; the verdict of ").append(name).append(" is ").append(verdict.verdict());
        }
        return Optional.empty();
    }

    private static boolean leadsTo(PipelineStage earlier, PipelineStage later, List<PipelineStage> stages) {
        return later.name().equals(earlier.name()) || stages.stream()
                .anyMatch(between -> later.uses().contains(between.name()) && leadsTo(earlier, between, stages));
    }

    /** The folder of the comparison that has chosen this model. */
    Optional<Path> comparison() {
        return checkedBy.stream().filter(each -> each.kind() instanceof CompareStage).map(PipelineStage::folder)
                .findFirst();
    }

    Verdict verdict() {
        return comparison().filter(_ -> checkedBy.size() == 1).flatMap(StoredVerdict::read)
                .orElseGet(() -> PipelineVerdict.of(checkedBy));
    }

    void save(Path out) {
        stage.ifPresentOrElse(each -> ResultModel.save(each, model, out), () -> ResultModel.link(model, out));
        checkedBy.stream().filter(each -> each.kind() instanceof CompareStage)
                .forEach(each -> CompareStage.storeDecoding(each.config(), model, out.resolve("model")));
    }
}
