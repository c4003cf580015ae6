package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Terminal;
import dev.hone.cli.pipeline.PipelineState.Entry;
import dev.hone.config.HoneException;
import dev.hone.eval.GateException;
import dev.hone.hub.Hub;
import dev.hone.pipeline.io.Results;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.report.Curve;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.WorseAnswers;
import dev.hone.train.run.RunSummary;
import tools.jackson.databind.JsonNode;

/** Prints a table of the stages with result, time, main metrics and folder, and writes the pipeline's report. */
final class PipelineSummary implements Pipeline.Listener {
    private static final List<String> COLUMNS = List.of("stage", "", "time", "numbers", "folder");
    private static final List<String> MAIN = List.of("win_rate", "eval_reward", "reward_before", "reward",
            "objective/kl", "rouge_l", "eval_accuracy", "accuracy", "eval_rewards/accuracies", "eval_rewards/margins",
            "rewards/margins", "eval_loss", "loss");
    private static final int NUMBERS = 3;
    private static final int ANSWERS = 3;

    private final Terminal terminal;
    private final Path out;
    private final List<String> results;
    private final Optional<String> obstacle;
    private final Map<String, Map<String, Double>> metrics = new HashMap<>();
    private Optional<RunSummary> summary = Optional.empty();
    private final List<List<String>> table = new ArrayList<>(List.of(COLUMNS));
    private final List<PipelineStage> stages = new ArrayList<>();

    /** @param obstacle why the pipeline lacks its later stages; it then ends with an error */
    PipelineSummary(Terminal terminal, PipelinePlan plan, Optional<String> obstacle) {
        this.terminal = terminal;
        this.out = plan.out();
        this.results = plan.results();
        this.obstacle = obstacle;
    }

    @Override public PrintStream begins(PipelineStage stage, String title, String how) {
        terminal.note("\n" + title + how);
        return terminal.err();
    }

    @Override public void ended(PipelineStage stage, Optional<Entry> entry, String state) {
        Map<String, Double> numbers = entry.map(Entry::numbers).orElse(Map.of());
        stages.add(stage);
        metrics.put(stage.name(), numbers);
        table.add(List.of(stage.name(), state, Pipeline.clock(entry.map(Entry::seconds).orElse(0.0)),
                MAIN.stream().filter(numbers::containsKey).limit(NUMBERS)
                        .map(name -> String.format(Locale.ROOT, "%s %.3f", name, numbers.get(name)))
                        .collect(Collectors.joining(", ")),
                (stage.makesModel() ? stage.model() : stage.folder()).toString()));
    }

    @Override public void finished(Optional<PipelineStage> stopped) {
        printTable();
        if (stopped.isPresent()) {
            terminal.note("stopped in the stage " + stopped.get().name()
                    + "; run the same command with --resume to continue");
        } else if (obstacle.isPresent()) {
            throw endEarly("reinforcement learning has not started: " + obstacle.get());
        } else {
            conclude(UnaryOperator.identity());
        }
    }

    @Override public RuntimeException refused(PipelineStage stage, HoneException failure) {
        if (PipelineResult.of(results, stages).isEmpty()) { return failure; }
        printTable();
        return endEarly("the pipeline ends in the stage " + stage.name() + ": "
                + Hub.withNames(String.valueOf(failure.getMessage())));
    }

    /** Keeps the result of the stages so far. Its verdict cannot be that of the whole pipeline. */
    private GateException endEarly(String reason) {
        conclude(verdict -> RunVerdict.of(RunVerdict.Outcome.UNCHECKED, reason, verdict.checks(), ""));
        return new GateException(reason + PipelineResult.of(results, stages)
                .map(result -> ". The model in " + model() + " is " + result.origin()).orElse(""));
    }

    private Path model() { return out.resolve(PipelineResult.MODEL); }

    private Path report() { return out.resolve("pipeline.html"); }

    /** The result with the steps and the metrics of the stage that has made the model. */
    RunSummary result() {
        return summary.orElseGet(() -> new RunSummary(RunLoop.End.INTERRUPTED, 0, "the pipeline was stopped", model(),
                report(), Map.of(), List.of()));
    }

    private void printTable() {
        terminal.result("");
        int[] widths = IntStream.range(0, COLUMNS.size())
                .map(column -> table.stream().mapToInt(cells -> cells.get(column).length()).max().orElse(0)).toArray();
        table.forEach(cells -> terminal.result(IntStream.range(0, COLUMNS.size())
                .mapToObj(column -> cells.get(column) + " ".repeat(widths[column] - cells.get(column).length()))
                .collect(Collectors.joining("  ")).stripTrailing()));
        terminal.result("all metrics: " + out.resolve(PipelineState.FILE));
    }

    /** Saves the result, the verdict and the report. */
    private void conclude(UnaryOperator<RunVerdict> change) {
        Optional<PipelineResult> result = PipelineResult.of(results, stages);
        result.ifPresent(each -> each.save(out));
        RunVerdict verdict = change
                .apply(PipelineVerdict.of(result.map(each -> each.leadingTo(stages)).orElse(stages)));
        verdict.write(out);
        page(verdict).write(report());
        verdict.lines().forEach(terminal::result);
        result.ifPresent(each -> terminal.result("model:       " + model() + " (" + each.origin() + ")"));
        terminal.result("report:      " + report());

        Optional<PipelineStage> source = result.map(PipelineResult::stage);
        long steps = source.map(stage -> RunHistory.read(new RunFolder(stage.folder()).metrics()).lastStep())
                .orElse(0L);
        List<BeforeAfter> samples = source.flatMap(stage -> RunVerdict.read(stage.folder())).stream()
                .flatMap(each -> each.answers().stream())
                .map(each -> new BeforeAfter(each.prompt(), each.before(), each.after())).toList();
        summary = Optional.of(new RunSummary(RunLoop.End.FINISHED, steps, verdict.headline(), model(), report(),
                source.map(stage -> metrics.get(stage.name())).orElse(Map.of()), samples, verdict));
    }

    private ReportPage page(RunVerdict verdict) {
        List<Map<String, String>> rows = new ArrayList<>();
        for (List<String> cells : table.subList(1, table.size())) {
            Map<String, String> row = new LinkedHashMap<>();
            for (int i = 0; i < COLUMNS.size(); i++) { row.put(i == 1 ? "state" : COLUMNS.get(i), cells.get(i)); }
            rows.add(row);
        }
        Map<Path, String> reports = new LinkedHashMap<>();
        for (PipelineStage stage : stages) {
            Path report = new RunFolder(stage.folder()).report();
            if (!Files.isRegularFile(report)) { continue; }
            reports.put(out.toAbsolutePath().relativize(report.toAbsolutePath()),
                    stage.name() + RunVerdict.read(stage.folder()).map(each -> " · " + each.headline()).orElse(""));
        }
        ReportPage page = verdict.page("Pipeline").subtitle("The stages of " + out)
                .links("Reports", reports).table("Stages", rows);
        stages.forEach(stage -> WorseAnswers.read(stage.folder()).addTo(page, " in " + stage.name()));
        Map<String, Map<String, Curve>> curves = new LinkedHashMap<>();
        for (PipelineStage stage : stages) {
            page.answers("Answers in " + stage.name(), Results.rows(stage.folder().resolve("answers.jsonl"), ANSWERS)
                    .stream().map(PipelineSummary::answers).toList());
            Path file = new RunFolder(stage.folder()).metrics();
            if (!Files.isRegularFile(file)) { continue; }
            RunHistory history = RunHistory.read(file);
            for (String metric : KeyMetrics.of(history.names()).names().stream().limit(1).toList()) {
                curves.computeIfAbsent(metric, _ -> new LinkedHashMap<>()).put(stage.name(), history.curve(metric));
            }
        }
        curves.forEach(page::runs);
        return page;
    }

    private static ReportPage.Answers answers(JsonNode row) {
        Map<String, String> given = new LinkedHashMap<>();
        for (String side : List.of("before", "after")) {
            if (row.has(side)) { given.put(side, row.get(side).path("completion").asString("")); }
        }
        return new ReportPage.Answers(row.path("prompt").asString(""), given);
    }
}
