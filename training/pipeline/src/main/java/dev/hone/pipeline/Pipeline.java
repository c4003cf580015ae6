package dev.hone.pipeline;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.io.Activity;
import dev.hone.eval.GateException;
import dev.hone.eval.judge.JudgeTrials;
import dev.hone.hub.Hub;
import dev.hone.model.ModelException;
import dev.hone.pipeline.compare.Choice;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.plan.ChosenSettings;
import dev.hone.pipeline.plan.PipelineBudget;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.plan.PipelineFit;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.plan.PipelineSettings.Part;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.RemainingPlan;
import dev.hone.pipeline.plan.StageEstimator;
import dev.hone.pipeline.rank.Cluster;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.result.PipelineVerdict;
import dev.hone.pipeline.result.StageResult;
import dev.hone.pipeline.result.StageResult.State;
import dev.hone.pipeline.resume.Discarded;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.pipeline.resume.PipelineState.Entry;
import dev.hone.pipeline.resume.StageDecision;
import dev.hone.pipeline.resume.StageDecision.Action;
import dev.hone.pipeline.score.CostQuality;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.ResultCache;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.online.collect.RewardFunctions;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.RehearsalSettings;

/** Runs the stages of a pipeline in order and skips finished ones. */
public final class Pipeline {
    private final PipelineSettings settings;
    private final PipelinePlan plan;
    private Set<String> trials = Set.of();
    private Function<PipelineStage, Optional<String>> objection = _ -> Optional.empty();
    private final PipelineState state;
    private final List<String> words;
    private final Consumer<String> notes;
    /** The time for fetching and checking the inputs of all stages. */
    private final double checkedSeconds;
    private final List<StageDecision> decisions;
    private final PipelineBudget budget;
    private final PipelineProgress progress;
    private Optional<Cluster> cluster = Optional.empty();

    /** Follows the stages. */
    public interface Listener {
        /** Called after all checks, before the first stage. */
        default void starts(PipelineProgress progress) {}

        /**
         * @param title number and name of the stage
         * @param how further information; often empty
         * @return stream for the stage's progress
         */
        PrintStream begins(PipelineStage stage, String title, String how);

        default void ended(StageResult result) {}

        default void failed(PipelineStage stage, Throwable failure) {}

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
        this.state = PipelineState.of(plan);
        ChosenSettings.in(plan.out()); // a damaged job is refused before any stage begins
        this.words = words;
        this.notes = notes;
        this.decisions = StageDecision.all(settings, plan, state);
        this.budget = new PipelineBudget(plan,
                decisions.stream().filter(StageDecision::runs).map(StageDecision::stage).toList());
        this.progress = new PipelineProgress(plan.out(), decisions, () -> (System.nanoTime() - begun) / 1e9);
        requireStages();
        plan.requireData(laterStages(), stage -> stage.kind().requireData(plan.provisional(stage)));
        this.checkedSeconds = (System.nanoTime() - begun) / 1e9;
    }

    /** Runs every training on all ranks of a cluster. */
    public Pipeline on(Optional<Cluster> processes) {
        cluster = processes;
        return this;
    }

    private Part part(PipelineStage stage) { return settings.part(stage.name(), plan.names()); }

    /** Refuses to continue an interrupted stage, or to discard a training, without the user's consent. */
    private Optional<Problem> missingConsent() {
        if (settings.overwrite()) { return Optional.empty(); }
        Optional<PipelineStage> interrupted = decisions.stream()
                .filter(each -> each.action() == Action.CONTINUE || each.action() == Action.REPLACE)
                .map(StageDecision::stage)
                .filter(stage -> state.find(stage).filter(Entry::done).isEmpty()).findFirst();
        Discarded lost = Discarded.by(decisions);
        if (!lost.isEmpty() && (settings.resume() || interrupted.isPresent())) {
            return Optional.of(new Problem("out", "changes that need new training",
                    "the settings and inputs of the earlier run", plan.out().toString(),
                    "Restore them, or add --overwrite true. It discards " + lost.text() + "."));
        }
        return interrupted.filter(_ -> !settings.resume()).map(stage -> new Problem("stage " + stage.name(),
                "a checkpoint of an interrupted run", "--resume, or --from " + stage.name(), stage.folder().toString(),
                "Continue from the checkpoint with --resume, or repeat the stage with --from " + stage.name() + "."));
    }

    /** Checks that named stages exist, that the models of skipped stages are available, and that no work is lost. */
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
        }
        missingConsent().ifPresent(problems::add);
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    private Optional<Double> costLimit(PipelineStage gate) {
        return state.find(gate).filter(Entry::done).map(entry -> entry.numbers().get(CostQuality.LIMIT));
    }

    /** The stages that will run after the first one, which checks its data and its judges itself. */
    private List<PipelineStage> laterStages() {
        return decisions.stream().filter(StageDecision::runs).map(StageDecision::stage).skip(1).toList();
    }

    /** The failure of a test that the caller can repeat with other settings. The pipeline has no result yet. */
    public static final class FailedTrial extends RuntimeException {
        private static final long serialVersionUID = 1;

        FailedTrial(RuntimeException cause) { super(cause.getMessage(), cause); }
    }

    /**
     * Makes these stages end the run with {@link FailedTrial} if their test fails.
     *
     * @param before is asked when a stage would start; its objection ends the run in the same way
     */
    public Pipeline trying(Set<String> stages, Function<PipelineStage, Optional<String>> before) {
        trials = stages;
        objection = before;
        return this;
    }

    /** @param finish runs while the pipeline's folder is still locked; usually {@link PipelineRun#save} */
    public <T> T run(Listener listener, BooleanSupplier stop, Function<PipelineRun, T> finish) {
        decisions.stream().filter(StageDecision::runs).forEach(each -> each.stage().requireFolders());
        plan.stages().forEach(stage -> OutFolder.keepPrivate(plan.out(), stage.values(List.of("data")).toList()));
        try (OutFolder _ = OutFolder.claim(plan.out(), notes, OutFiles.PIPELINE)) {
            if (!state.equals(PipelineState.of(plan))) {
                throw new CheckpointException("Another pipeline has changed " + plan.out() + " while this one was"
                        + " starting. No stage has run: start the command again.");
            }
            fit().require();
            JudgeTrials.send(laterStages().stream().map(PipelineStage::config).toList());
            state.store(plan.out());
            listener.starts(progress);
            PipelineRun run = passAll(listener, stop);
            budget.overrun().ifPresent(warning -> warning.sendTo(notes));
            return finish.apply(run);
        }
    }

    /** The plan of the stages that this run has still to do. */
    private PipelineFit fit() {
        return new PipelineFit(estimate(plan, PipelineSite.local(UnaryOperator.identity(), plan.out(), cluster)),
                "hone pipeline " + plan.file() + (settings.resume() ? " --resume" : ""),
                (flags, site) -> Optional.of(plan.with(flags))
                        .filter(changed -> Discarded.by(settings, changed).equals(Discarded.by(decisions)))
                        .map(changed -> estimate(changed, site)));
    }

    private PipelineEstimate estimate(PipelinePlan stages, PipelineSite site) {
        List<String> open = decisions.stream().filter(each -> each.runs() && each.action() != Action.CHECK)
                .map(each -> each.stage().name()).toList();
        return new StageEstimator(stages, site, StageEstimator.Rows.READ_IF_TIGHT)
                .estimate(stage -> open.contains(stage.name()));
    }

    private PipelineRun passAll(Listener listener, BooleanSupplier stop) {
        double planning = TimeAccount.takePlanning() + checkedSeconds;
        budget.spend(planning);
        PipelineRun run = new PipelineRun(plan, planning);
        for (StageDecision decision : decisions) {
            PipelineStage stage = decision.stage();
            if (stop.getAsBoolean()) { return run.stopIn(stage); }
            Optional<String> cause = decision.runs() && !decision.resumes() ? objection.apply(stage) : Optional.empty();
            if (cause.isPresent()) { throw new FailedTrial(new GateException(cause.get())); }
            try {
                record(isOutdated(decision, run) ? anew(stage) : decision, run, listener, stop);
                if (run.stopped().isPresent()) { return run; }
            } catch (ModelException | GateException failure) {
                if (trials.contains(stage.name())) { throw new FailedTrial(failure); }
                boolean ofTest = stage.kind().makes() == Stage.Makes.NOTHING
                        || !stage.makesModel() && failure instanceof GateException;
                if (!ofTest || run.origin().isEmpty()) { throw failure; }
                compareBefore(stage).ifPresent(comparison -> record(anew(comparison), run, listener, stop));
                return run.endEarly("the pipeline ends in the stage " + stage.name() + ": "
                        + Hub.withNames(String.valueOf(failure.getMessage())));
            }
        }
        return run;
    }

    private void record(StageDecision decision, PipelineRun run, Listener listener, BooleanSupplier stop) {
        StageResult result;
        try {
            result = pass(decision, listener, stop);
        } catch (RuntimeException | Error failure) {
            progress.end("failed");
            if (failure instanceof FatalRewardException fatal) { Verdict.ofFailedJudge(fatal).write(plan.out()); }
            listener.failed(decision.stage(), failure);
            throw failure;
        }
        run.add(result);
        budget.spend(result.spent());
        progress.end(result.state().halts() ? result.state().toString() : "done");
        listener.ended(result);
        if (result.state() == State.WAITING
                || result.state() == State.RAN && result.stage().kind() instanceof RatingStage) {
            boolean planned = result.state() == State.WAITING && progress.hasWaited(result.stage().name());
            RemainingPlan rest = RemainingPlan.after(result.stage(), plan,
                    PipelineSite.local(UnaryOperator.identity(), plan.out(), cluster),
                    stage -> !planned && decisions.get(plan.stages().indexOf(stage)).runs());
            rest.notices().forEach(notice -> notice.sendTo(notes));
            progress.replan(rest.seconds());
        }
    }

    /** A comparison also reads the verdicts of its candidates, and late ratings. Repeating it costs no new answers or ratings. */
    private static boolean isOutdated(StageDecision decision, PipelineRun run) {
        PipelineStage stage = decision.stage();
        return decision.action() == Action.KEEP && stage.kind() instanceof CompareStage
                && (stage.uses().stream().anyMatch(run::hasRun) || Choice.read(stage.folder()).isEmpty()
                        || new RatingFolder(RatingFolder.ofStage(stage.folder())).hasLateRatings());
    }

    private StageDecision anew(PipelineStage stage) {
        return new StageDecision(stage, Action.START, Entry.of(stage, state.digests()), List.of());
    }

    /** The comparison of the models from the stages before a failed one. */
    private Optional<PipelineStage> compareBefore(PipelineStage failed) {
        List<PipelineStage> rest = plan.stages().subList(plan.stages().indexOf(failed), plan.stages().size());
        return plan.comparison().filter(stage -> rest.indexOf(stage) > 0 && part(stage) != Part.STAYS)
                .flatMap(stage -> CompareStage
                        .without(stage.config(), path -> rest.stream().anyMatch(each -> path.startsWith(each.folder())))
                        .map(stage::with));
    }

    private StageResult pass(StageDecision decision, Listener listener, BooleanSupplier stop) {
        PipelineStage stage = decision.stage();
        Entry entry = decision.entry();
        Optional<Entry> before = state.find(stage);
        String title = "[" + (plan.names().indexOf(stage.name()) + 1) + "/" + plan.stages().size() + "] " + stage.name()
                + (stage.name().equals(stage.kind().name()) ? "" : " (" + stage.kind().name() + ")");
        PrintStream log = listener.begins(stage, title, decision.describe());
        if (!decision.runs()) {
            boolean kept = decision.action() == Action.KEEP;
            return new StageResult(stage, kept ? State.ALREADY_DONE : State.SKIPPED, entry.seconds(), entry.numbers());
        }
        // A stage that has waited for ratings has no checkpoint, but it keeps its answers.
        double seconds = before.filter(last -> decision.resumes() || !(stage.kind() instanceof TrainingStage)
                && !last.done() && last.digest().equals(entry.digest())).map(Entry::seconds).orElse(0.0);
        state.begin(stage, entry.after(seconds, Stage.Outcome.UNFINISHED));
        progress.begin(stage.name());
        long begun = System.nanoTime();
        Map<String, Object> added = new LinkedHashMap<>(Map.of(decision.resumes() ? "resume" : "overwrite", true));
        if (stage.values(List.of(PipelineVerdict.BASELINE)).findAny().isEmpty()) {
            PipelineVerdict.firstModel(stage, plan).ifPresent(model -> added.put(PipelineVerdict.BASELINE, model));
        }
        firstAnswers(stage).ifPresent(file -> added.put("rehearsal_answers", file.toString()));
        added.putAll(decision.resumes() && !decision.changes().contains(TimeBudget.KEY)
                ? budget.earlierShare(stage)
                : budget.share(stage));
        plan.thresholdGate(stage)
                .ifPresent(gate -> added.put(PipelineStage.THRESHOLD, costLimit(gate).orElseThrow()));
        Config config = ChosenSettings.marked(stage).with(added);
        TrainingJob.RunContext context = new TrainingJob.RunContext(words, log, stop, Collective.ALONE,
                config.origins(), Stream.concat(listener.ofStages().stream(), Stream.of(progress)).toList(), List.of(),
                Optional.empty());
        Stage.Outcome outcome;
        try (OutFolder _ = stage.claim(notes)) {
            outcome = StageLaunch.isNeeded(plan, stage, cluster)
                    ? listener.onRanks(() -> StageLaunch.perform(stage, added, plan.ranks(stage), cluster, context))
                    : perform(stage, config, context);
        }
        seconds += (System.nanoTime() - begun) / 1e9;
        if (stage.lacksCheck()) { outcome = new Stage.Outcome(false, outcome.numbers()); }
        state.end(stage, entry.after(seconds, outcome));
        if (outcome.finished()) { return new StageResult(stage, State.RAN, seconds, outcome.numbers()); }
        boolean waits = !stage.makesModel() && !stop.getAsBoolean() && RatingFolder.waiting(plan.out()).isPresent();
        return new StageResult(stage, waits ? State.WAITING : State.STOPPED, seconds, outcome.numbers());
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
        List<PipelineStage> earlier = plan.stages().subList(0, plan.names().indexOf(stage.name()));
        Set<Path> gated = earlier.stream().filter(each -> each.kind() instanceof Gate && state.isDone(each))
                .map(each -> Gate.rewardModel(each.config())).collect(Collectors.toSet());
        return ResultCache.afterStages(earlier.stream().map(PipelineStage::folder).toList(),
                stage.kind() instanceof Gate
                        ? () -> Activity.during("testing the reward model", () -> ResultCache.inMemory().during(work))
                        : () -> RewardFunctions.afterGates(gated, work));
    }
}
