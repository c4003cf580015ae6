package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.cli.pipeline.PipelineCommand.Settings;
import dev.hone.cli.pipeline.PipelineCommand.Settings.Part;
import dev.hone.cli.pipeline.PipelineState.Entry;
import dev.hone.config.ConfigException;
import dev.hone.config.HoneException;
import dev.hone.config.Problem;
import dev.hone.eval.GateException;
import dev.hone.model.ModelException;
import dev.hone.pipeline.stage.Stage;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointLock;
import dev.hone.train.report.Interrupts;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.TrainingJob;

/** Runs the stages of a pipeline in order and skips finished ones. */
public final class Pipeline {
    private final Settings settings;
    private final PipelinePlan plan;
    private final PipelineState state;
    private final Terminal terminal;
    private final Command.Call call;
    private final Map<String, String> digests = new LinkedHashMap<>();
    /** The settings that the digests were computed from. */
    private final Map<String, Map<String, String>> texts = new HashMap<>();

    public interface Listener {
        /**
         * Called when a stage starts.
         *
         * @param title number and name of the stage
         * @param how further information; often empty
         * @return stream for the stage's progress
         */
        PrintStream begins(PipelineStage stage, String title, String how);

        /** @param state result of the stage: ran, stopped, already done, skipped */
        void ended(PipelineStage stage, Optional<Entry> entry, String state);

        /** @param stopped the stage that the user has interrupted */
        void finished(Optional<PipelineStage> stopped);

        /** Called if a stage that only tests a model has failed. Returns the exception that ends the pipeline. */
        default RuntimeException refused(PipelineStage stage, HoneException failure) { return failure; }
    }

    /** @throws ConfigException with the mistakes of all stages, before the first one runs */
    public Pipeline(Settings settings, Terminal terminal, Command.Call call) {
        this(settings, new PipelinePlan(settings.file(), call.commands()), terminal, call);
    }

    Pipeline(Settings settings, PipelinePlan stages, Terminal terminal, Command.Call call) {
        this.settings = settings;
        this.plan = stages.fetch(settings, terminal::note);
        this.state = PipelineState.read(plan.out());
        this.terminal = terminal;
        this.call = call;
        for (PipelineStage stage : plan.stages()) {
            Optional<Entry> same = state.find(stage).filter(entry -> stage.uses().stream().allMatch(this::stays)
                    && new FormerStage(stage, entry).isSame(digests));
            digests.put(stage.name(), same.map(Entry::digest).orElseGet(() -> stage.digest(digests)));
            texts.put(stage.name(), same.map(Entry::settings).orElseGet(stage::settings));
        }
        requireStages();
        requireData();
    }

    /** Prints the progress and a final table. @return the exit code */
    int run() { return run(new PipelineSummary(terminal, plan, Optional.empty())); }

    private boolean stays(String earlier) {
        return Optional.ofNullable(state.stages().get(earlier))
                .filter(entry -> entry.digest().equals(digests.get(earlier))).isPresent();
    }

    private Part part(PipelineStage stage) { return settings.part(stage.name(), plan.names()); }

    /** Whether the last run had the same settings and inputs. */
    private boolean same(PipelineStage stage) {
        return state.find(stage).filter(entry -> entry.digest().equals(digests.get(stage.name()))).isPresent();
    }

    /** Whether the stage was interrupted and can continue. */
    private boolean interrupted(PipelineStage stage) {
        return same(stage) && !state.isDone(stage) && stage.hasCheckpoint();
    }

    /**
     * Checks that named stages exist, that the models of skipped stages are available, and that an interrupted stage is
     * not repeated by accident.
     */
    private void requireStages() {
        List<Problem> problems = new ArrayList<>();
        Stream.of(settings.from().stream(), settings.only().stream(), settings.skip().stream()).flatMap(each -> each)
                .filter(name -> !plan.names().contains(name)).forEach(name -> problems.add(new Problem("stage", name,
                        "one of " + String.join(", ", plan.names()), settings.file().toString(), "")));
        for (PipelineStage stage : plan.stages()) {
            String name = stage.name();
            if (part(stage) != Part.STAYS) {
                plan.stages().stream().filter(other -> stage.uses().contains(other.name())
                        && part(other) == Part.STAYS && other.lacksResult())
                        .forEach(other -> problems.add(new Problem("stage " + name,
                                "no " + (other.makesModel() ? "model" : "data") + " of the stage " + other.name()
                                        + ", which is skipped",
                                "the result of that stage", other.result().toString(),
                                "Run the stage " + other.name() + " first.")));
            }
            if (part(stage) == Part.RUNS_IF_NEEDED && !settings.resume() && interrupted(stage)
                    && state.find(stage).filter(Entry::done).isEmpty()) {
                problems.add(new Problem("stage " + name, "a checkpoint of an interrupted run",
                        "--resume, or --from " + name, stage.folder().toString(),
                        "Continue from the checkpoint with --resume, or repeat the stage with --from " + name + "."));
            }
        }
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    private boolean runs(PipelineStage stage) {
        return part(stage) == Part.RUNS_ANEW || part(stage) != Part.STAYS && !(state.isDone(stage) && same(stage));
    }

    /** Reads the data of the stages that will run. The first one does this itself before it trains. */
    private void requireData() {
        plan.requireData(plan.stages().stream().filter(this::runs).skip(1).toList(),
                stage -> stage.command().requireData(plan.provisional(stage)));
    }

    public int run(Listener listener) {
        try (Interrupts interrupts = terminal.listen()) {
            return run(listener, interrupts::requested, List.of()) ? 0 : interrupts.exitCode().orElse(1);
        }
    }

    /**
     * @param listeners of all trainings on one device
     * @return false if a stage was interrupted
     */
    boolean run(Listener listener, BooleanSupplier stop, List<RunListener> listeners) {
        try (CheckpointLock _ = CheckpointLock.ofRuns(plan.out(), terminal::note)) {
            if (!state.equals(PipelineState.read(plan.out()))) {
                throw new CheckpointException("Another pipeline has changed " + plan.out() + " while this one was"
                        + " starting. No stage has run: start the command again.");
            }
            for (PipelineStage stage : plan.stages()) {
                try {
                    if (stop.getAsBoolean() || !pass(stage, listener, stop, listeners)) {
                        listener.finished(Optional.of(stage));
                        return false;
                    }
                } catch (ModelException | GateException failure) {
                    throw stage.command().makes() == Stage.Makes.NOTHING
                            ? listener.refused(stage, failure)
                            : failure;
                }
            }
            listener.finished(Optional.empty());
            return true;
        }
    }

    /** @return false if the stage was interrupted */
    private boolean pass(PipelineStage stage, Listener listener, BooleanSupplier stop, List<RunListener> listeners) {
        Part part = part(stage);
        Optional<Entry> before = state.find(stage);
        boolean done = part == Part.RUNS_IF_NEEDED && state.isDone(stage);
        String title = "[" + (plan.stages().indexOf(stage) + 1) + "/" + plan.stages().size() + "] " + stage.name()
                + (stage.name().equals(stage.command().name()) ? "" : " (" + stage.command().name() + ")");
        if (!runs(stage)) {
            listener.begins(stage, title, part == Part.STAYS ? ": skipped" : ": already done");
            listener.ended(stage, before, part == Part.STAYS ? "skipped" : "already done");
            return true;
        }
        boolean resumes = settings.resume() && interrupted(stage);
        PrintStream progress = listener.begins(stage, title,
                done ? ": runs again, because " + changed(stage) + " changed" : resumes ? ": continues" : "");
        String digest = digests.getOrDefault(stage.name(), "");
        Map<String, String> settings = texts.getOrDefault(stage.name(), Map.of());
        double seconds = resumes ? before.map(Entry::seconds).orElse(0.0) : 0;
        state.put(stage, new Entry("begun", digest, seconds, Map.of(), settings));
        long begun = System.nanoTime();
        Map<String, Object> added = new LinkedHashMap<>(Map.of(resumes ? "resume" : "overwrite", true));
        if (stage.values(List.of(PipelineVerdict.BASELINE)).findAny().isEmpty()) {
            PipelineVerdict.firstModel(stage, plan.stages())
                    .ifPresent(model -> added.put(PipelineVerdict.BASELINE, model));
        }
        Stage.Outcome outcome = plan.devices(stage) > 1
                ? StageLaunch.perform(stage, added, plan.devices(stage), call.commands(), terminal)
                : stage.command().perform(stage.with(added), new TrainingJob.RunContext(call.words(), progress,
                        stop, Collective.ALONE, stage.config().origins(), listeners, List.of()));
        Entry entry = new Entry(outcome.finished() ? "done" : "begun", digest,
                seconds + (System.nanoTime() - begun) / 1e9, outcome.numbers(), settings);
        state.put(stage, entry);
        listener.ended(stage, Optional.of(entry), entry.done() ? "ran" : "stopped");
        return entry.done();
    }

    private String changed(PipelineStage stage) {
        String names = state.find(stage).map(entry -> String.join(", ", new FormerStage(stage, entry).changed()))
                .orElse("");
        return names.isEmpty() ? "its data" : names;
    }

    /** {@code 1:05}, or with hours {@code 1:01:05}. */
    static String clock(double time) {
        long seconds = Math.round(time);
        return seconds < 3600
                ? String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60)
                : String.format(Locale.ROOT, "%d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60);
    }
}
