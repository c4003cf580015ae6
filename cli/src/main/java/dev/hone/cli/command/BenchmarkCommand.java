package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.LoadedModel;
import dev.hone.cli.Terminal;
import dev.hone.eval.benchmark.Benchmark;
import dev.hone.eval.benchmark.BenchmarkSettings;
import dev.hone.train.settings.ModelSettings;

/** {@code hone benchmark}: runs a public benchmark from the files that the user has. */
public final class BenchmarkCommand extends Command {
    public BenchmarkCommand() { super("benchmark", List.of(ModelSettings.class, BenchmarkSettings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        BenchmarkSettings settings = call.get(BenchmarkSettings.class);
        LoadedModel.requireFolder(call.get(ModelSettings.class).model());
        settings.before().ifPresent(LoadedModel::requireFolder);
        Benchmark.Result result = new Benchmark(call.get(ModelSettings.class), settings).run(terminal.err()::println);
        result.groups().forEach((group, score) -> terminal.out()
                .println((group.isEmpty() ? "(no subject)" : group) + ": " + score.lines().getFirst()));
        result.scores().forEach(score -> score.lines().forEach(terminal.out()::println));
        settings.out().ifPresent(out -> terminal.result("written to " + out));
        return 0;
    }
}
