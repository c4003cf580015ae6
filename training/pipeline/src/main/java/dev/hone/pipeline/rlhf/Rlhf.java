package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.hub.HubException;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.Overrides;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.PipelinePlan;
import dev.hone.pipeline.PipelineResult;
import dev.hone.pipeline.PipelineRun;
import dev.hone.pipeline.PipelineSettings;
import dev.hone.pipeline.PipelineStage;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rlhf.RlhfSettings.Method;
import dev.hone.pipeline.stage.EvaluationStage;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.text.DataException;
import dev.hone.text.TokenRules;
import dev.hone.train.checkpoint.CheckpointLock;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.choice.PipelineEstimate;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.task.DataCheck;

/** Writes a pipeline of SFT, a reward model, its test and reinforcement learning, and runs it. */
public final class Rlhf {
    private static final String FILE = "pipeline.yaml";
    private static final String DATA = "data";

    private final Config named;
    private final RlhfSettings settings;
    private final Overrides overrides;
    private final Consumer<String> notes;
    /** The methods whose stages accept the user's flags. */
    private final List<Method> methods;
    private Method method;
    private Optional<String> obstacle = Optional.empty();

    /**
     * @param named has the {@link RlhfSettings}, in which hub names are not yet replaced
     * @param notes receives the messages about the data and the chosen settings
     * @throws ConfigException with the mistakes in the overrides
     */
    public Rlhf(Config named, Overrides overrides, Consumer<String> notes) {
        this.named = named;
        this.settings = named.get(RlhfSettings.class);
        this.overrides = overrides;
        this.notes = notes;
        List<Method> open = settings.method().map(List::of).orElse(List.of(Method.GRPO, Method.PPO_LAG));
        this.methods = open.stream().filter(each -> problems(each).isEmpty()).toList();
        if (methods.isEmpty()) {
            throw new ConfigException(
                    open.stream().map(this::problems).min(Comparator.comparingInt(List::size)).orElseThrow());
        }
        this.method = methods.getFirst();
    }

    private List<Problem> problems(Method of) {
        return StageDraft.problems(overrides.unread(), RlhfStages.kinds(settings, of));
    }

    private Path file() { return settings.out().resolve(FILE); }

    /** The arguments that determine the pipeline. They are the first line of its file. */
    private List<String> words(Method with) {
        Map<String, Object> values = ConfigWriter.toMap(named.with(Map.of("method", with)).get(RlhfSettings.class));
        values.keySet().removeAll(List.of("resume", "overwrite", "write_only"));
        values.values().removeAll(List.of("", false, List.of(), Map.of()));
        return Stream.of(List.of("rlhf"), TrainingChoice.flags(values), overrides.words()).flatMap(List::stream)
                .toList();
    }

    private String heading(Method with) {
        return "# hone " + Results.commandLine(words(with)).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ") + "\n";
    }

    private boolean continues() { return Files.exists(file()) && !settings.overwrite(); }

    private boolean beganWith(Method with) {
        return continues() && new String(AtomicFiles.read(file()), StandardCharsets.UTF_8).startsWith(heading(with));
    }

    /** A pipeline keeps the method with which it began. */
    private RlhfData writeRows(RlhfSettings local, Path folder, Consumer<String> receiver) {
        return RlhfData.write(local, methods.stream().filter(this::beganWith).findFirst().map(List::of).orElse(methods),
                folder, receiver);
    }

    /**
     * Writes the rows of the stages and the pipeline file. The files of an earlier start with the same arguments and
     * rows stay, so the user's changes to the pipeline apply.
     */
    public Rlhf write() { return TimeAccount.planning(this::writeFiles); }

    private Rlhf writeFiles() {
        RlhfSettings local = DataCheck.resolve(named, Models.names(notes)).get(RlhfSettings.class);
        HubConfig.requireFolder(local.model());
        local.rewardBase().ifPresent(HubConfig::requireFolder);
        Path written = settings.out().resolve(DATA + ".tmp");
        try (CheckpointLock _ = CheckpointLock.ofRuns(settings.out(), notes)) {
            try {
                HubFolder.remove(written);
                write(local, writeRows(local, written, notes), written);
            } catch (DataException | ConfigException refused) {
                if (!keepsEarlierRows(written)) { throw refused; }
            } finally {
                HubFolder.remove(written);
            }
        }
        notes.accept("the pipeline is in " + file() + "; after editing it, run it with hone pipeline " + file());
        return this;
    }

    private void write(RlhfSettings local, RlhfData data, Path written) {
        method = data.method();
        obstacle = data.obstacle();
        obstacle.ifPresent(reason -> Notice.warning("data", "only SFT will run: " + reason).sendTo(notes));
        Path kept = settings.out().resolve(DATA);
        List<String> files = data.rows().names().stream().map(StageRows::file).toList();
        if (continues()) {
            boolean same = beganWith(method)
                    && files.stream().allMatch(name -> isSame(written.resolve(name), kept.resolve(name)));
            new Checks().require(same, "out", settings.out() + " with a pipeline for other arguments or rows",
                    "a new folder",
                    "Run that one with hone pipeline " + file() + " --resume, or replace it with --overwrite true.")
                    .done();
            return;
        }
        new Checks().require(Files.exists(file()) || !Files.exists(settings.out().resolve("model")), "out",
                settings.out() + " with the model of another run", "a new folder", "Choose another --out.").done();
        PipelineEstimate estimate = new PipelineEstimate();
        RlhfStages stages = new RlhfStages(settings, local, data,
                new StageDraft.Common(settings, overrides, data.rows(), kept, notes, estimate));
        List<StageDraft> drafts = stages.all();
        estimate.total().ifPresent(total -> total.sendTo(notes));
        String text = heading(method)
                + ConfigWriter.yaml(Results.row("out", settings.out().toString(), PipelineResult.KEY,
                        stages.results(), "stages", drafts.stream().map(StageDraft::section).toList()));
        RunFiles.createFolder(kept);
        for (String name : files) {
            Path target = kept.resolve(name);
            AtomicFiles.writing(target, () -> AtomicFiles.install(written.resolve(name), target));
        }
        StageDraft.chosen(drafts).write(settings.out());
        AtomicFiles.replace(file(), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the folder has this pipeline with the rows of earlier rules for files and judgements. They stay. */
    private boolean keepsEarlierRows(Path written) {
        if (!continues()) { return false; }
        boolean kept = Stream.of(TokenRules.FOURTH, TokenRules.THIRD, TokenRules.SECOND)
                .anyMatch(rules -> hasRowsOf(rules, written));
        if (kept) {
            notes.accept("the pipeline keeps the rows with which it began; --overwrite true reads the judgements anew");
        }
        return kept;
    }

    private boolean hasRowsOf(TokenRules rules, Path written) {
        try {
            HubFolder.remove(written);
            var names = Models.names(notes);
            RlhfSettings local = (rules.interpretsLabels() ? names : names.withFirstDataRules()).resolve(settings);
            write(local, rules.during(() -> writeRows(local, written, _ -> {})), written);
            return true;
        } catch (DataException | ConfigException | HubException different) {
            return false;
        }
    }

    private static boolean isSame(Path file, Path other) {
        return Files.isRegularFile(other) && FileDigest.of(file).sha256().equals(FileDigest.of(other).sha256());
    }

    /** Runs the pipeline for a program. The listeners receive the notices and the metrics of all stages. */
    public PipelineRun run(List<RunListener> listeners, BooleanSupplier stop) {
        List<Stage> kinds = new ArrayList<>(List.of(new Gate(), new EvaluationStage()));
        Objectives.commands().forEach(method -> kinds.add(new TrainingStage(method)));
        ServiceLoader.load(Stage.class).forEach(kinds::add); // for stages that the user adds to the file
        return run(kinds, new Logged(notes, listeners), stop);
    }

    /** Runs the pipeline that {@link #write} has written, and saves its result. */
    public PipelineRun run(List<Stage> kinds, Pipeline.Listener listener, BooleanSupplier stop) {
        PipelineSettings selection = new PipelineSettings(file(), settings.resume() || settings.overwrite(),
                Optional.empty(), Optional.empty(), List.of());
        return new Pipeline(selection, new PipelinePlan(file(), kinds), words(method), notes).run(listener, stop,
                run -> {
                    obstacle.ifPresent(reason -> run.endEarly("reinforcement learning has not started: " + reason));
                    return run.save();
                });
    }

    private record Logged(Consumer<String> notes, List<RunListener> ofStages) implements Pipeline.Listener {
        @Override public PrintStream begins(PipelineStage stage, String title, String how) {
            notes.accept(title + how);
            return new PrintStream(OutputStream.nullOutputStream());
        }
    }
}
