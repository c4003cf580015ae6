package dev.hone.pipeline.result;

import module java.base;
import dev.hone.pipeline.compare.Choice;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Curve;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.WorseAnswers;
import tools.jackson.databind.JsonNode;

/** Writes {@code pipeline.html}. */
record PipelineReport(PipelineRun run) {
    private static final int ANSWERS = 3;

    ReportPage page(Verdict verdict, Path out, List<PipelineStage> stages) {
        Map<Path, String> reports = new LinkedHashMap<>();
        for (PipelineStage stage : stages) {
            Path report = new RunFolder(stage.folder()).report();
            if (!Files.isRegularFile(report)) { continue; }
            reports.put(out.toAbsolutePath().relativize(report.toAbsolutePath()),
                    stage.name() + Verdict.read(stage.folder()).map(each -> " · " + each.headline()).orElse(""));
        }
        ReportPage page = verdict.page("Pipeline", verdict.headline())
                .subtitle(run.origin().map(origin -> "The model is " + origin).orElse("The stages of " + out));
        Optional<Choice> choice = run.result().flatMap(PipelineResult::comparison).flatMap(Choice::read);
        choice.ifPresent(each -> each.addTo(page));
        page.links("Reports", reports).table("Stages", run.table());
        if (choice.isEmpty()) {
            run.result().flatMap(PipelineResult::stage).map(PipelineStage::folder)
                    .flatMap(folder -> Verdict.readOfBaseline(folder).or(() -> Verdict.read(folder)))
                    .ifPresent(ofResult -> ofResult.addAnswers(page));
            stages.forEach(stage -> WorseAnswers.read(stage.folder()).addTask(page, " in " + stage.name()));
        }
        Map<String, Map<String, Curve>> curves = new LinkedHashMap<>();
        for (PipelineStage stage : stages) {
            page.answers("Answers in " + stage.name(), Results.rows(stage.folder().resolve("answers.jsonl"), ANSWERS)
                    .stream().map(PipelineReport::answers).toList());
            Path file = new RunFolder(stage.folder()).metrics();
            if (!Files.isRegularFile(file)) { continue; }
            RunHistory history = RunHistory.read(file);
            Stream<String> main = KeyMetrics.of(history.names()).names().stream()
                    .limit(history.names().contains("cost") ? 2 : 1);
            for (String metric : Stream.concat(main, StageResult.addedRewards(history.names())).toList()) {
                curves.computeIfAbsent(metric, _ -> new LinkedHashMap<>()).put(stage.name(), history.curve(metric));
            }
        }
        stages.forEach(stage -> WorseAnswers.read(stage.folder()).addGeneral(page, " in " + stage.name()));
        curves.forEach(page::runs);
        return page.folded().table("Time in seconds", run.time().table());
    }

    private static ReportPage.Answers answers(JsonNode row) {
        Map<String, String> given = new LinkedHashMap<>();
        for (String side : List.of("before", "after")) {
            if (row.has(side)) { given.put(side, row.get(side).path("completion").asString("")); }
        }
        return new ReportPage.Answers(row.path("prompt").asString(""), given);
    }
}
