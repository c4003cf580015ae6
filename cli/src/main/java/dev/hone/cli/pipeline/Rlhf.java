package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.eval.GateException;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.train.checkpoint.CheckpointLock;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.RunSummary;
import dev.hone.train.task.DataCheck;

/** Writes a pipeline of SFT, a reward model, its test and reinforcement learning, and runs it. */
public final class Rlhf {
    private static final String FILE = "pipeline.yaml";
    private static final String DATA = "data";

    private final Config named;
    private final RlhfSettings settings;
    private final List<String> flags;
    private final RlhfStages stages;
    private final Consumer<String> notes;
    private final Commands commands;
    private Optional<String> obstacle = Optional.empty();

    /**
     * @param named has the {@link RlhfSettings}, in which hub names are not yet replaced
     * @param flags for the stages, as in {@code hone pipeline}
     * @param notes receives the messages about the data and the chosen settings
     * @throws ConfigException with the mistakes in the flags
     */
    public Rlhf(Config named, List<String> flags, Commands commands, Consumer<String> notes) {
        this.named = named;
        this.settings = named.get(RlhfSettings.class);
        this.flags = List.copyOf(flags);
        this.stages = new RlhfStages(settings, flags, commands, notes);
        this.notes = notes;
        this.commands = commands;
    }

    private Path file() { return settings.out().resolve(FILE); }

    /** The arguments that determine the pipeline. They are the first line of its file. */
    private List<String> words() {
        Map<String, Object> values = ConfigWriter.toMap(settings);
        values.keySet().removeAll(List.of("resume", "overwrite", "write_only"));
        values.values().removeAll(List.of("", false, List.of(), Map.of()));
        return Stream.of(List.of("rlhf"), TrainingChoice.flags(values), flags).flatMap(List::stream).toList();
    }

    /**
     * Writes the rows of the stages and the pipeline file. The files of an earlier start with the same arguments and
     * rows stay, so the user's changes to the pipeline apply.
     */
    public Rlhf write() {
        RlhfSettings local = DataCheck.resolve(named, Models.names(notes)).get(RlhfSettings.class);
        LoadedModel.requireFolder(local.model());
        local.rewardBase().ifPresent(LoadedModel::requireFolder);
        Path written = settings.out().resolve(DATA + ".tmp");
        try (CheckpointLock _ = CheckpointLock.ofRuns(settings.out(), notes)) {
            try {
                HubFolder.remove(written);
                write(local, RlhfData.write(local, written, notes), written);
            } finally {
                HubFolder.remove(written);
            }
        }
        notes.accept("the pipeline is in " + file() + "; after editing it, run it with hone pipeline " + file());
        return this;
    }

    private void write(RlhfSettings local, RlhfData data, Path written) {
        obstacle = data.obstacle();
        obstacle.ifPresent(reason -> Notice.warning("data", "only SFT will run: " + reason).sendTo(notes));
        String heading = "# hone " + Commands.typed(words()).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ") + "\n";
        Path kept = settings.out().resolve(DATA);
        List<String> files = data.rows().names().stream().map(StageRows::file).toList();
        if (Files.exists(file()) && !settings.overwrite()) {
            boolean same = new String(AtomicFiles.read(file()), StandardCharsets.UTF_8).startsWith(heading)
                    && files.stream().allMatch(name -> isSame(written.resolve(name), kept.resolve(name)));
            new Checks().require(same, "out", settings.out() + " with a pipeline for other arguments or rows",
                    "a new folder",
                    "Run that one with hone pipeline " + file() + " --resume, or replace it with --overwrite true.")
                    .done();
            return;
        }
        new Checks().require(Files.exists(file()) || !Files.exists(settings.out().resolve("model")), "out",
                settings.out() + " with the model of another run", "a new folder", "Choose another --out.").done();
        String text = heading + ConfigWriter.yaml(stages.choose(local, data, written, kept));
        RunFiles.createFolder(kept);
        for (String name : files) {
            try {
                AtomicFiles.install(written.resolve(name), kept.resolve(name));
            } catch (IOException failure) {
                throw AtomicFiles.unwritable(kept.resolve(name), failure);
            }
        }
        AtomicFiles.replace(file(), text.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean isSame(Path file, Path other) {
        return Files.isRegularFile(other) && FileDigest.of(file).sha256().equals(FileDigest.of(other).sha256());
    }

    /**
     * Runs the pipeline that {@link #write} has written.
     *
     * @param terminal shows the progress and the results
     * @param listeners receive the metrics and the messages of all trainings
     * @throws GateException if reinforcement learning could not start; the SFT model is saved
     */
    public RunSummary run(Terminal terminal, BooleanSupplier stop, List<RunListener> listeners) {
        PipelineCommand.Settings selection = new PipelineCommand.Settings(file(),
                settings.resume() || settings.overwrite(),
                Optional.empty(), Optional.empty(), List.of());
        Command.Call call = new Command.Call(ConfigReader.of(List.of()).bind(Map.of(), ""), words(), commands);
        PipelinePlan plan = new PipelinePlan(file(), commands);
        PipelineSummary summary = new PipelineSummary(terminal, plan, obstacle);
        new Pipeline(selection, plan, terminal, call).run(summary, stop, listeners);
        return summary.result();
    }
}
