package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.eval.ScoreSummary;
import dev.hone.eval.benchmark.Benchmark;
import dev.hone.eval.benchmark.BenchmarkSettings;
import dev.hone.model.HubConfig;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.ModelSettings;

/** {@code hone benchmark}: runs a public benchmark from the files that the user has. */
public final class BenchmarkCommand extends Command {
    public BenchmarkCommand() { super("benchmark", List.of(ModelSettings.class, BenchmarkSettings.class)); }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        return OutFolder.claim(call.get(BenchmarkSettings.class).out(), notes, OutFiles.BENCHMARK);
    }

    @Override public int run(Call call, Terminal terminal) {
        BenchmarkSettings settings = call.get(BenchmarkSettings.class);
        HubConfig.requireFolder(call.get(ModelSettings.class).model());
        settings.before().ifPresent(HubConfig::requireFolder);
        Benchmark.Result result = new Benchmark(call.get(ModelSettings.class), settings).run(terminal.err()::println);
        result.groups().forEach((group, score) -> terminal.out()
                .println((group.isEmpty() ? "(no subject)" : group) + ": " + score.lines().getFirst()));
        table(result.files()).forEach(terminal.out()::println);
        result.scores().forEach(score -> score.lines().forEach(terminal.out()::println));
        settings.out().ifPresent(out -> terminal.result("written to " + out));
        return 0;
    }

    /** A line for each file, with a column for each perplexity. */
    private static List<String> table(Map<String, List<ScoreSummary>> files) {
        List<String> lines = new ArrayList<>();
        String first = "%-" + Math.max(4, files.keySet().stream().mapToInt(String::length).max().orElse(0)) + "s";
        files.forEach((file, scores) -> {
            if (lines.isEmpty()) { lines.add(line(first.formatted("file"), scores.stream().map(ScoreSummary::name))); }
            lines.add(line(first.formatted(file), scores.stream().map(BenchmarkCommand::cell)));
        });
        return lines;
    }

    private static String line(String name, Stream<String> cells) {
        return name + cells.map("  %26s"::formatted).collect(Collectors.joining());
    }

    private static String cell(ScoreSummary score) {
        return String.format(Locale.ROOT, "%.3f", score.value())
                + score.other().map(other -> String.format(Locale.ROOT, " (before %.3f)", other.value())).orElse("");
    }
}
