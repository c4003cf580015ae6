package dev.hone.pipeline;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.io.Activity;
import dev.hone.eval.GateException;
import dev.hone.hub.Hub;
import dev.hone.model.ModelException;
import dev.hone.pipeline.PipelineSettings.Part;
import dev.hone.pipeline.PipelineState.Entry;
import dev.hone.pipeline.StageResult.State;
import dev.hone.pipeline.score.CostQuality;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointLock;
import dev.hone.train.checkpoint.ResultCache;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.online.collect.RewardFunctions;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.RehearsalSettings;

/** Runs the stages of a pipeline in order and skips finished ones. */
public final class Pipeline {
    private final PipelineSettings settings;
    private final PipelinePlan plan;
    private final PipelineState state;
    private final List<String> words;
    private final Consumer<String> notes;
    /** The time for fetching and checking the inputs of all stages. */
    private final double checkedSeconds;
    /** The stages whose last run had the same settings and inputs, apart from the budget of the verdict. */
    private final Set<String> unchanged = new HashSet<>();
    /** By stage, the entry that identifies its settings and inputs now. */
    private final Map<String, Entry> entries = new HashMap<>();

    /** Follows the stages. */
    public interface Listener {
        /**
         * @param title number and name of the stage
         * @param how further information; often empty
         * @return stream for the stage's progress
         */
        PrintStream begins(PipelineStage stage, String title, String how);

        default void ended(StageResult result) {}

        /** These receive the notices and the metrics of the stages in this process. */
        default List<RunListener> ofStages() { return List.of(); }

        /** Runs a stage whose ranks print to the standard streams themselves. */
        default Stage.Outcome onRanks(Supplier<Stage.Outcome> work) { return work.get(); }
    }

    /**
     * @param words the command line, for the manifests
     * @throws ConfigException with the mistakes of all stages, before the first one runs
     */
    public Pipeline(PipelineSettings settings, PipelinePlan stages, List<String> words, Consumer<String> notes) {
        long begun = System.nanoTime();
        this.settings = settings;
        this.plan = stages.fetch(settings, notes);
        this.state = PipelineState.read(plan.out());
        this.words = words;
        this.notes = notes;
        Map<String, String> digests = new HashMap<>();
        for (PipelineStage stage : plan.stages()) {
            Optional<Entry> former = state.find(stage);
            Entry entry = former.map(each -> new FormerStage(stage, each))
                    .filter(each -> unchanged.containsAll(stage.uses()) && each.hasSameTraining(digests))
                    .map(FormerStage::updated).orElseGet(() -> Entry.of(stage, digests));
            entries.put(stage.name(), entry);
            digests.put(stage.name(), entry.digest());
            former.filter(each -> each.digest().equals(entry.digest())).ifPresent(_ -> unchanged.add(stage.name()));
        }
        requireStages();
        requireData();
        this.checkedSeconds = (System.nanoTime() - begun) / 1e9;
    }

    private Part part(PipelineStage stage) { return settings.part(stage.name(), plan.names()); }

    private boolean same(PipelineStage stage) { return unchanged.contains(stage.name()); }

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
                plan.thresholdGate(stage).filter(gate -> part(gate) == Part.STAYS && costLimit(gate).isEmpty())
                        .ifPresent(gate -> problems.add(new Problem("stage " + name,
                                "no cost limit of the stage " + gate.name() + ", which is skipped", "that limit",
                                gate.folder().toString(), "Run that stage first, or set --threshold.")));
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

    private Optional<Double> costLimit(PipelineStage gate) {
        return state.find(gate).filter(Entry::done).map(entry -> entry.numbers().get(CostQuality.LIMIT));
    }

    private boolean runs(PipelineStage stage) {
        return part(stage) == Part.RUNS_ANEW
                || part(stage) != Part.STAYS && (!state.isDone(stage) || !same(stage) || needsNewVerdict(stage));
    }

    /** Whether only the budget of the verdict has changed since the stage ran. */
    private boolean needsNewVerdict(PipelineStage stage) {
        return same(stage) && !state.find(stage).equals(Optional.ofNullable(entries.get(stage.name())));
    }

    /** Reads the data of the stages that will run. The first one does this itself before it trains. */
    private void requireData() {
        plan.requireData(plan.stages().stream().filter(this::runs).skip(1).toList(),
                stage -> stage.kind().requireData(plan.provisional(stage)));
    }

    /** @param finish runs while the pipeline's folder is still locked; usually {@link PipelineRun#save} */
    public <T> T run(Listener listener, BooleanSupplier stop, Function<PipelineRun, T> finish) {
        try (CheckpointLock _ = CheckpointLock.ofRuns(plan.out(), notes)) {
            if (!state.equals(PipelineState.read(plan.out()))) {
                throw new CheckpointException("Another pipeline has changed " + plan.out() + " while this one was"
                        + " starting. No stage has run: start the command again.");
            }
            return finish.apply(passAll(listener, stop));
        }
    }

    private PipelineRun passAll(Listener listener, BooleanSupplier stop) {
        PipelineRun run = new PipelineRun(plan, TimeAccount.takePlanning() + checkedSeconds);
        for (PipelineStage stage : plan.stages()) {
            if (stop.getAsBoolean()) { return run.stopIn(stage); }
            try {
                StageResult result = pass(stage, listener, stop);
                run.add(result);
                listener.ended(result);
                if (result.state() == State.STOPPED) { return run.stopIn(stage); }
            } catch (ModelException | GateException failure) {
                if (stage.kind().makes() != Stage.Makes.NOTHING || run.origin().isEmpty()) { throw failure; }
                return run.endEarly("the pipeline ends in the stage " + stage.name() + ": "
                        + Hub.withNames(String.valueOf(failure.getMessage())));
            }
        }
        return run;
    }

    private StageResult pass(PipelineStage stage, Listener listener, BooleanSupplier stop) {
        Part part = part(stage);
        Optional<Entry> before = state.find(stage);
        boolean done = part == Part.RUNS_IF_NEEDED && state.isDone(stage);
        String title = "[" + (plan.stages().indexOf(stage) + 1) + "/" + plan.stages().size() + "] " + stage.name()
                + (stage.name().equals(stage.kind().name()) ? "" : " (" + stage.kind().name() + ")");
        if (!runs(stage)) {
            State kept = part == Part.STAYS ? State.SKIPPED : State.ALREADY_DONE;
            listener.begins(stage, title, ": " + kept);
            return new StageResult(stage, kept, before.map(Entry::seconds).orElse(0.0),
                    before.map(Entry::numbers).orElse(Map.of()));
        }
        boolean resumes = done
                ? needsNewVerdict(stage) && stage.hasCheckpoint()
                : settings.resume() && interrupted(stage);
        String again = resumes ? ": is checked again" : ": runs again";
        PrintStream progress = listener.begins(stage, title,
                done ? again + ", because " + changed(stage) + " changed" : resumes ? ": continues" : "");
        Entry entry = Objects.requireNonNull(entries.get(stage.name()));
        double seconds = resumes ? before.map(Entry::seconds).orElse(0.0) : 0;
        state.put(stage, entry.after(seconds, Stage.Outcome.UNFINISHED));
        long begun = System.nanoTime();
        Map<String, Object> added = new LinkedHashMap<>(Map.of(resumes ? "resume" : "overwrite", true));
        if (stage.values(List.of(PipelineVerdict.BASELINE)).findAny().isEmpty()) {
            PipelineVerdict.firstModel(stage, plan).ifPresent(model -> added.put(PipelineVerdict.BASELINE, model));
        }
        firstAnswers(stage).ifPresent(file -> added.put("rehearsal_answers", file.toString()));
        plan.thresholdGate(stage)
                .ifPresent(gate -> added.put(PipelineStage.THRESHOLD, costLimit(gate).orElseThrow()));
        Config config = ChosenSettings.marked(stage).with(added);
        TrainingJob.RunContext context = new TrainingJob.RunContext(words, progress, stop, Collective.ALONE,
                config.origins(), listener.ofStages(), List.of());
        Stage.Outcome outcome = plan.devices(stage) > 1
                ? listener.onRanks(() -> StageLaunch.perform(stage, added, plan.devices(stage), context))
                : perform(stage, config, context);
        seconds += (System.nanoTime() - begun) / 1e9;
        state.put(stage, entry.after(seconds, outcome));
        return new StageResult(stage, outcome.finished() ? State.RAN : State.STOPPED, seconds, outcome.numbers());
    }

    /** A stage rehearses the answers of the first model, because the earlier stages can have spoiled them. */
    private Optional<Path> firstAnswers(PipelineStage stage) {
        return stage.config().find(RehearsalSettings.class)
                .filter(own -> own.rehearsalRows() > 0 && own.rehearsalAnswers().isEmpty())
                .flatMap(_ -> PipelineVerdict.earlier(stage, plan.stages()).reversed().stream()
                        .map(each -> new RunFolder(each.folder()).rehearsedAnswers()).filter(Files::isRegularFile)
                        .findFirst());
    }

    /** A stage reuses what earlier ones have measured. A training opens its own cache. */
    private Stage.Outcome perform(PipelineStage stage, Config config, TrainingJob.RunContext context) {
        Supplier<Stage.Outcome> work = () -> stage.kind().perform(config, context);
        List<PipelineStage> earlier = plan.stages().subList(0, plan.stages().indexOf(stage));
        Set<Path> gated = earlier.stream().filter(each -> each.kind() instanceof Gate && state.isDone(each))
                .map(each -> Gate.rewardModel(each.config())).collect(Collectors.toSet());
        return ResultCache.afterStages(earlier.stream().map(PipelineStage::folder).toList(),
                stage.kind() instanceof Gate
                        ? () -> Activity.during("testing the reward model", () -> ResultCache.inMemory().during(work))
                        : () -> RewardFunctions.afterGates(gated, work));
    }

    private String changed(PipelineStage stage) {
        String names = state.find(stage).map(entry -> String.join(", ", new FormerStage(stage, entry).changed()))
                .orElse("");
        return names.isEmpty() ? "its data" : names;
    }
}
