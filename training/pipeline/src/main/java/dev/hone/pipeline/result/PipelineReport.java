package dev.hone.pipeline.result;

import module java.base;

import dev.hone.pipeline.compare.Choice;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.stored.StoredVerdict;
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
        String origin = run.origin().map("The model is "::concat).orElse("The stages of " + out);
        Optional<Choice> choice = run.result().flatMap(PipelineResult::comparison).flatMap(Choice::read);
        ReportPage page = run.guidelines().addTo(verdict.header("Pipeline", verdict.headline()).subtitle(origin))
                .answers("Answers to random held-out prompts, and up to two losses",
                        choice.map(Choice::answers).orElse(List.of()));
        run.result().filter(_ -> choice.isEmpty()).flatMap(PipelineResult::stage).map(PipelineStage::folder)
                .flatMap(folder -> StoredVerdict.readOfBaseline(folder).or(() -> StoredVerdict.read(folder)))
                .ifPresent(ofResult -> ofResult.addAnswers(page));
        Map<Path, String> reports = new LinkedHashMap<>();
        Map<String, Map<String, Curve>> curves = new LinkedHashMap<>();
        for (PipelineStage stage : stages) {
            page.answers("Answers in " + stage.name(), Results.rows(stage.folder().resolve("answers.jsonl"), ANSWERS)
                    .stream().map(PipelineReport::answers).toList());
            if (choice.isEmpty()) { WorseAnswers.read(stage.folder()).addTask(page, " in " + stage.name()); }
            RunFolder folder = new RunFolder(stage.folder());
            if (Files.isRegularFile(folder.report())) {
                Optional<Verdict> own = StoredVerdict.read(stage.folder())
                        .filter(_ -> choice.isEmpty() || stage.kind().makes() == Stage.Makes.REWARD_MODEL);
                reports.put(out.toAbsolutePath().relativize(folder.report().toAbsolutePath()),
                        stage.name() + own.map(each -> " · " + each.headline()).orElse(""));
            }
            if (!Files.isRegularFile(folder.metrics())) { continue; }
            RunHistory history = RunHistory.read(folder.metrics());
            Stream<String> main = KeyMetrics.of(history.names()).names().stream()
                    .limit(history.names().contains("cost") ? 2 : 1);
            for (String metric : Stream.concat(main, StageResult.addedRewards(history.names())).toList()) {
                Map<String, Curve> lines = curves.computeIfAbsent(metric, _ -> new LinkedHashMap<>());
                if (history.curve("eval_" + metric).size() > 0) {
                    lines.put(stage.name() + ", held-out", history.curve("eval_" + metric));
                }
                lines.put(stage.name() + ", training", history.curve(metric));
            }
        }
        verdict.addChecks(page);
        stages.forEach(stage -> WorseAnswers.read(stage.folder()).addGeneral(page, " in " + stage.name()));
        return page.runs(curves).links("Reports", reports).folded()

                .table("Stages", run.table()).table("Time in seconds", run.time().table());
    }

    private static ReportPage.Answers answers(JsonNode row) {
        Map<String, String> given = new LinkedHashMap<>();
        for (String side : List.of("before", "after")) {
            if (row.has(side)) { given.put(side, row.get(side).path("completion").asString("")); }
        }
        return new ReportPage.Answers(row.path("prompt").asString(""), given);
    }
}
