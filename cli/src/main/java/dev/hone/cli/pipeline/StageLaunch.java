package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Heartbeat;
import dev.hone.cli.Terminal;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage.Outcome;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.RunHistory;

/** Runs a stage on several devices, as {@code hone launch} does. */
final class StageLaunch {
    /** Exit codes above this one tell of a signal. */
    private static final int SIGNALLED = 128;

    private StageLaunch() {}

    /** The ranks of a stage have failed. They have printed the cause themselves. */
    private static final class FailedException extends RuntimeException {
        FailedException(String message) { super(message); }
    }

    /** @param added the settings that the pipeline gives to the stage */
    static Outcome perform(PipelineStage stage, Map<String, Object> added, int devices, Commands commands,
            Terminal terminal) {
        Map<String, Object> settings = new LinkedHashMap<>(stage.config().toMap());
        settings.keySet().retainAll(stage.config().origins().keySet());
        settings.putAll(added);
        Path file = stage.folder().resolveSibling(stage.name() + ".launch.yaml");
        Results.replace(file, settings); // JSON is YAML

        Command launch = commands.require("launch");
        List<String> deviceFlag = List.of("--devices", Integer.toString(devices));
        List<String> words = Stream
                .of(List.of(launch.name()), deviceFlag, List.of(stage.command().name(), file.toString()))
                .flatMap(List::stream).toList();
        int code = Heartbeat.pausedDuring(terminal,
                () -> launch.run(new Command.Call(launch.reader().parse(deviceFlag), words, commands), terminal));
        if (code != 0 && code <= SIGNALLED) {
            throw new FailedException(
                    "the stage " + stage.name() + " has ended with exit code " + code + " (see above)");
        }
        if (code != 0 || !Files.isDirectory(stage.model())) { return new Outcome(false, Map.of()); }
        RunHistory history = RunHistory.read(new RunFolder(stage.folder()).metrics());
        Map<String, Double> numbers = history.results(history.lastStep());
        // The saved weights may be those of an earlier evaluation, which only the ranks know.
        if (history.curve("eval_loss").size() > 2) { numbers.keySet().removeIf(name -> name.startsWith("eval_")); }
        return new Outcome(true, numbers);
    }
}
