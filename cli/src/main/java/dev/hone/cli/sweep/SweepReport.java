package dev.hone.cli.sweep;

import module java.base;
import dev.hone.cli.Terminal;
import dev.hone.cli.sweep.SweepState.Trial;
import dev.hone.config.YamlFile.Section;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.result.StageResult;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Curve;
import dev.hone.train.report.ReportPage;
import dev.hone.train.report.RunHistory;

/** The results of a sweep: a table of the trials from best to worst, and a page with their curves. */
record SweepReport(SweepPlan plan, SweepState state) {
    /** Maximum number of curves that can be distinguished. */
    private static final int DRAWN = 12;

    /** @return the exit code */
    int print(Terminal terminal) {
        List<Integer> order = order();
        terminal.result("");
        terminal.table(rows(order));
        if (state.trials().get(order.getFirst()).results().isEmpty()) {
            terminal.note("no trial has a result");
            return 1;
        }
        PipelineStage best = plan.stages().get(order.getFirst());
        Path page = plan.run().out().resolve("report.html");
        page(order).write(page);
        terminal.result("\nbest:   " + headline(order.getFirst()) + "\nagain:  " + command(best) + "\nmodel:  "
                + best.model() + "\nreport: " + page);
        return 0;
    }

    /** Trials with the most completed parts first, sorted by their metric; those without a result last. */
    private List<Integer> order() {
        Set<Integer> order = new LinkedHashSet<>();
        List<Integer> all = IntStream.range(0, state.trials().size()).boxed().toList();
        for (int part = plan.parts().size(); part >= 0; part--) {
            order.addAll(state.ranked(all, part, plan.settings().direction()));
        }
        return List.copyOf(order);
    }

    private List<Map<String, String>> rows(List<Integer> order) {
        return order.stream().map(number -> {
            Trial trial = state.trials().get(number);
            int done = trial.results().size();
            Map<String, String> row = new LinkedHashMap<>(Map.of("trial", Integer.toString(number + 1)));
            row.putAll(trial.settings());
            row.put(state.metric().isEmpty() ? "result" : state.metric(),
                    done == 0 ? "" : String.format(Locale.ROOT, "%.4g", trial.results().getLast()));
            row.put("done", String.format(Locale.ROOT, "%.0f %%", done == 0 ? 0 : 100 * plan.parts().get(done - 1)));
            row.put("time", StageResult.clock(trial.seconds()));
            row.put("", trial.failure().isEmpty() ? "" : "failed: " + trial.failure());
            return row;
        }).toList();
    }

    private String headline(int best) {
        Trial trial = state.trials().get(best);
        return String.format(Locale.ROOT, "%s %.4g with %s", state.metric(), trial.results().getLast(),
                trial.describe());
    }

    private ReportPage page(List<Integer> order) {
        Map<String, Curve> curves = new LinkedHashMap<>();
        order.stream().filter(number -> !state.trials().get(number).results().isEmpty()).limit(DRAWN)
                .forEach(number -> curves.put((number + 1) + ": " + state.trials().get(number).describe(), RunHistory
                        .read(new RunFolder(plan.stages().get(number).folder()).metrics()).curve(state.metric())));
        PipelineStage best = plan.stages().get(order.getFirst());
        return new ReportPage("Sweep of hone " + best.kind().name(), headline(order.getFirst()))
                .subtitle(
                        "the best of " + order.size() + " trials · " + best.section().text("model").orElse("") + " on "
                                + String.join(", ", best.section().texts("data")))
                .runs(state.metric(), curves).command("Command of the best trial", command(best))
                .table("All trials", rows(order));
    }

    /** The command that repeats a trial. */
    private String command(PipelineStage stage) {
        Section section = stage.section();
        List<String> words = new ArrayList<>(List.of("hone", stage.kind().name()));
        for (String key : section.keys()) {
            Object value = Objects.requireNonNullElse(stage.config().toMap().get(key), "");
            String text = value instanceof Map<?, ?> map
                    ? map.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue())
                            .collect(Collectors.joining(","))
                    : String.join(",", section.texts(key));
            if (!key.equals("out") && !(key.equals("samples") && !plan.base().keys().contains(key))) {
                words.addAll(List.of("--" + key, text));
            }
        }
        words.addAll(List.of("--out", plan.run().out().resolve("best").toString()));
        return Results.commandLine(words);
    }
}
