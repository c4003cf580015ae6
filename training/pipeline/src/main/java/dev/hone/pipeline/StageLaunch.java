package dev.hone.pipeline;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rank.RankProcesses;
import dev.hone.pipeline.stage.Stage.Outcome;
import dev.hone.pipeline.stage.Stage;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.RunHistory;
import dev.hone.train.run.TrainingJob;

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
    static Outcome perform(PipelineStage stage, Map<String, Object> added, int devices,
            TrainingJob.RunContext context) {
        RankProcesses.requireTransport(devices);
        Map<String, Object> settings = new LinkedHashMap<>(stage.config().given());
        settings.putAll(added);
        Path file = stage.folder().resolveSibling(stage.name() + ".launch.yaml");
        Results.replace(file, settings); // JSON is YAML

        int code;
        try (RankProcesses ranks = RankProcesses.start(devices, List.of(stage.kind().name(), file.toString()),
                stage.config())) {
            RankProcesses.End end = ranks.await(context.stop());
            if (context.stop().getAsBoolean()) { return Outcome.UNFINISHED; }
            if (end.died()) { Stage.notices(context).accept(end.reason()); }
            code = end.code();
        }
        if (code != 0 && code <= SIGNALLED) {
            throw new FailedException(
                    "the stage " + stage.name() + " has ended with exit code " + code + " (see above)");
        }
        if (code != 0 || !Files.isDirectory(stage.model())) { return Outcome.UNFINISHED; }
        RunHistory history = RunHistory.read(new RunFolder(stage.folder()).metrics());
        Map<String, Double> numbers = history.results(history.lastStep());
        // The saved weights may be those of an earlier evaluation, which only the ranks know.
        if (history.curve("eval_loss").size() > 2) { numbers.keySet().removeIf(name -> name.startsWith("eval_")); }
        return new Outcome(true, numbers);
    }
}
