package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Results;
import dev.hone.cli.Terminal;
import dev.hone.cli.pipeline.PipelineState.Entry;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Curve;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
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
    private final List<List<String>> table = new ArrayList<>(List.of(COLUMNS));
    private final List<PipelineStage> stages = new ArrayList<>();

    PipelineSummary(Terminal terminal, Path out) {
        this.terminal = terminal;
        this.out = out;
    }

    @Override public PrintStream begins(PipelineStage stage, String title, String how) {
        terminal.note("\n" + title + how);
        return terminal.err();
    }

    @Override public void ended(PipelineStage stage, Optional<Entry> entry, String state) {
        Map<String, Double> numbers = entry.map(Entry::numbers).orElse(Map.of());
        stages.add(stage);
        table.add(List.of(stage.name(), state, Pipeline.clock(entry.map(Entry::seconds).orElse(0.0)),
                MAIN.stream().filter(numbers::containsKey).limit(NUMBERS)
                        .map(name -> String.format(Locale.ROOT, "%s %.3f", name, numbers.get(name)))
                        .collect(Collectors.joining(", ")),
                (stage.makesModel() ? stage.model() : stage.folder()).toString()));
    }

    @Override public void finished(Optional<PipelineStage> stopped) {
        terminal.result("");
        int[] widths = IntStream.range(0, COLUMNS.size())
                .map(column -> table.stream().mapToInt(cells -> cells.get(column).length()).max().orElse(0)).toArray();
        table.forEach(cells -> terminal.result(IntStream.range(0, COLUMNS.size())
                .mapToObj(column -> cells.get(column) + " ".repeat(widths[column] - cells.get(column).length()))
                .collect(Collectors.joining("  ")).stripTrailing()));
        terminal.result("all metrics: " + out.resolve(PipelineState.FILE));
        if (stopped.isPresent()) {
            terminal.note("stopped in the stage " + stopped.get().name()
                    + "; run the same command with --resume to continue");
            return;
        }
        Path report = out.resolve("pipeline.html");
        RunVerdict verdict = PipelineVerdict.of(stages);
        verdict.write(out);
        page(verdict).write(report);
        verdict.lines().forEach(terminal::result);
        terminal.result("report:      " + report);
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
        ReportPage page = verdict.addTo(new ReportPage("Pipeline", verdict.headline()).subtitle("The stages of " + out))
                .links("Reports", reports).table("Stages", rows);
        Map<String, Map<String, Curve>> curves = new LinkedHashMap<>();
        for (PipelineStage stage : stages) {
            page.answers("Answers in " + stage.name(), Results.rows(stage.folder().resolve("answers.jsonl"), ANSWERS)
                    .stream().map(PipelineSummary::answers).toList());
            Path metrics = new RunFolder(stage.folder()).metrics();
            if (!Files.isRegularFile(metrics)) { continue; }
            RunHistory history = RunHistory.read(metrics);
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
