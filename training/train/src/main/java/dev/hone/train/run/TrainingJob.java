package dev.hone.train.run;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.Notice;
import dev.hone.environment.EpisodeSource;
import dev.hone.eval.TrainingQuestions;
import dev.hone.model.HubConfig;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.hub.GpuWeights;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.CheckpointStore;
import dev.hone.train.checkpoint.DiskSpace;
import dev.hone.train.checkpoint.ReadFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.Checkpointing;
import dev.hone.train.loop.DryRun;
import dev.hone.train.loop.Evaluations;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.loop.Trainer;
import dev.hone.train.loop.Training;
import dev.hone.train.memory.GpuFit;
import dev.hone.train.offline.ModelOpening;
import dev.hone.train.optim.GradientSum;
import dev.hone.train.optim.LisaLayers;
import dev.hone.train.optim.MappedMemory;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.OptimizerMemory;
import dev.hone.train.optim.ParameterPlan;
import dev.hone.train.optim.Shards;
import dev.hone.train.optim.StepInBackward;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.report.BeforeAfter;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.Phases;
import dev.hone.train.report.ProgressLine;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunListeners;
import dev.hone.train.report.RunManifest;
import dev.hone.train.report.RunReport;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.StepNoise;
import dev.hone.train.report.Trackers;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.TrainingSettings;
import dev.hone.train.task.Task;

/** A training run from the settings to the saved model. The {@link Recipe} implements the method. */
public final class TrainingJob<M extends Model> {
    private JobSettings settings;
    private final RunPlan plan;
    private RunDate date;
    private final Supplier<? extends Recipe<M>> recipes;
    private final RunContext context;
    private final ProgressLine progress;
    private final StepNoise noise;
    private final RunListeners listener;
    private final RunFolder folder;
    private Optional<Task> task = Optional.empty();

    /**
     * The environment of a run.
     *
     * @param command arguments of the command line, for the manifest
     * @param out receives progress and messages
     * @param stop returns whether to end the run after the current step
     * @param ranks ranks that train together; the first one writes all files and messages
     * @param origins sources of the settings without default values, for the manifest
     * @param listeners receive the run's metrics, completions and messages
     * @param evaluators evaluate the policy in addition to the held-out data
     * @param episodes plays the episodes from which the policy learns, instead of the environment in the settings. It
     *         is closed at the end of the run.
     */
    public record RunContext(List<String> command, PrintStream out, BooleanSupplier stop, Collective ranks,
            Map<String, String> origins, List<RunListener> listeners, List<Evaluator> evaluators,
            Optional<EpisodeSource> episodes) {
        public RunContext {
            out = ranks.isFirst() ? out : new PrintStream(OutputStream.nullOutputStream());
            listeners = List.copyOf(listeners);
            evaluators = List.copyOf(evaluators);
        }

        public RunContext(List<String> command, PrintStream out, BooleanSupplier stop, Collective ranks,
                Map<String, String> origins, List<RunListener> listeners, List<Evaluator> evaluators) {
            this(command, out, stop, ranks, origins, listeners, evaluators, Optional.empty());
        }

        public RunContext(List<String> command, PrintStream out, BooleanSupplier stop, Collective ranks,
                Map<String, String> origins) {
            this(command, out, stop, ranks, origins, List.of(), List.of());
        }

        public RunContext(List<String> command, PrintStream out, BooleanSupplier stop, Collective ranks) {
            this(command, out, stop, ranks, Map.of());
        }

        /** Creates the environment for a single rank. */
        public RunContext(List<String> command, PrintStream out, BooleanSupplier stop) {
            this(command, out, stop, Collective.ALONE);
        }

        /** Returns a copy with an additional listener. */
        public RunContext with(RunListener listener) {
            return new RunContext(command, out, stop, ranks, origins,
                    Stream.concat(listeners.stream(), Stream.of(listener)).toList(), evaluators, episodes);
        }

        /** Returns a copy with an additional evaluator. */
        public RunContext with(Evaluator evaluator) {
            return new RunContext(command, out, stop, ranks, origins, listeners,
                    Stream.concat(evaluators.stream(), Stream.of(evaluator)).toList(), episodes);
        }

        /** Returns a copy with another source of episodes. */
        public RunContext with(EpisodeSource source) {
            return new RunContext(command, out, stop, ranks, origins, listeners, evaluators, Optional.of(source));
        }

        /** Returns whether any rank should stop. All ranks then stop after the same step. */
        boolean stops() { return ranks.sum(stop.getAsBoolean() ? 1 : 0)[0] > 0; }

        /**
         * Creates the environment for a run that your program starts: it prints progress to standard error and has no
         * stop condition.
         */
        public static RunContext program() { return new RunContext(List.of(), System.err, () -> false); }
    }

    /**
     * @param recipe creates the recipe, which reads the data
     * @throws CheckpointException if the output folder contains another run or is not writable
     */
    public TrainingJob(JobSettings settings, Supplier<? extends Recipe<M>> recipe, RunContext context) {
        this(RunPlan.of(settings), recipe, context);
    }

    TrainingJob(RunPlan plan, Supplier<? extends Recipe<M>> recipe, RunContext context) {
        this.plan = plan;
        this.settings = plan.settings();
        this.recipes = recipe;
        this.progress = ProgressLine.standard(context.out());
        this.noise = new StepNoise(settings.training().rowsPerStep());
        this.listener = new RunListeners(context.ranks().isFirst()
                ? Stream.concat(Stream.of(progress, noise), context.listeners().stream()).toList()
                : List.of());
        this.context = TrainingQuestions.find(settings, listener.notices()).map(context::with).orElse(context);
        if (context.ranks().isFirst()) { Trackers.open(settings.run(), listener.notices()).forEach(listener::add); }
        this.folder = RunFolder.open(settings.run().out());
        this.date = RunDate.of(settings.run());
    }

    /** Gives the verdict the task for which {@code hone train} has chosen the settings. */
    @Internal
    public TrainingJob<M> on(Task chosen) {
        task = Optional.of(chosen);
        return this;
    }

    /** Trains until the last step or until the run is stopped. */
    public RunSummary run() {
        date = date.among(context.ranks());
        try (listener) {
            RunSummary summary = date.during(this::work);
            if (context.ranks().isFirst() && summary.end() != RunLoop.End.INTERRUPTED) {
                RunCheck.gate(settings.run(), summary.verdict());
            }
            return summary;
        }
    }

    private RunSummary work() {
        if (settings.model().threads() > 0) { Engine.threads(settings.model().threads()); }
        ReadFiles.requireApart(settings.toMap());
        RunStart.requireEvaluation(settings, !context.evaluators().isEmpty());
        RunCheck.require(settings.run());
        UpdateShare.require(settings);
        RunStart.requireWeights(settings);
        RunStart.requireTogether(plan, context.ranks());
        if (context.ranks().isFirst()) { RunStart.requireFree(settings.run(), folder); }
        ModelPlacement placement = ModelPlacement.of(settings.training().placed(), context.ranks(),
                settings.model().place());
        GpuFit.require(plan, context.ranks());
        Recipe<M> recipe = recipes.get();
        noise.heldOut(recipe.heldOut());
        ModelRole.requireOnly(placement.models(), recipe.models());
        DataFolder.notes(settings.data().inputs()).forEach(listener.notices());
        listener.message(recipe.reading().schema());
        MainSettings main = new MainSettings(settings, context.origins().keySet());
        main.lines(recipe.learned(), context.ranks().size()).forEach(listener.notices());
        main.unusedDropout(settings.training().dropout(recipe.dropout()))
                .ifPresent(warning -> listener.notice(Notice.warning("unused_setting", warning)));
        Stream.concat(recipe.reading().warnings().stream(),
                Decoder.requireFits(recipe.reading().tokenizer().vocabulary(), HubConfig.read(settings.model().model()))
                        .stream())
                .forEach(warning -> listener.notice(Notice.warning("data", warning)));
        try (CheckpointStore store = store();
                Resumption resumption = Resumption.open(settings, store)) {
            RunArithmetic arithmetic = RunArithmetic.of(settings, resumption.former());
            arithmetic.note().ifPresent(listener::notice);
            ModelOpening.of(settings).conversion().ifPresent(listener.notices());
            settings = settings.in(arithmetic.dtype());
            RunModels models = new RunModels(sharding(), context.ranks(), placement);
            try (M policy = models.open(
                    () -> recipe.open(settings.model().computed(), settings.model().place()))) {
                RunStart.requireContext(policy.backbone(), settings.training(), context.ranks());
                RunStart.requireSplit(policy.backbone(), plan);
                // the memory plan must count the tower
                if (recipe.hasImages()) { policy.backbone().vision().load(); }
                return train(recipe, policy, models, store, resumption);
            }
        }
    }

    private CheckpointStore store() {
        Collective parts = sharding() == Sharding.NONE ? Collective.ALONE : context.ranks();
        if (parts.size() > 1) { folder.requireShared(parts); }
        return context.ranks().isFirst()
                ? CheckpointStore.open(folder.root(), settings.run().saveTotalLimit(), listener.notices(), parts)
                : CheckpointStore.reading(folder.root(), listener.notices(), parts);
    }

    private Sharding sharding() { return settings.training().sharding(); }

    private RunSummary train(Recipe<M> recipe, M policy, RunModels models, CheckpointStore store,
            Resumption resumption) {
        TrainingSettings training = settings.training();
        Collective ranks = context.ranks();
        training.residualDropout().ifPresent(policy.backbone()::residualDropout);
        ParameterPlan chosen = ParameterPlan.of(policy, settings.learning(),
                settings.find(CriticSettings.class).map(CriticSettings::criticLearningRate).orElse(0.0));
        Optional<LisaLayers> draws = chosen.draws(training.seed());
        draws.ifPresent(each -> each.select(0));
        Shards shards = models.deal(policy);
        GradientSum gradients = new GradientSum(shards, policy.parameters(), sharding().compareTo(Sharding.ZERO2) >= 0);
        double length = ranks.size() > 1 ? RankStart.length(policy.parameters()) : 0;
        models.spread(shards, policy);
        RunManifest manifest = manifest(recipe.reading().schema());
        ModelFiles files = new ModelFiles(settings, recipe.reading(), policy);
        Adapter.of(policy).filter(adapter -> adapter.spec() instanceof LoraSpec).map(Adapter::coverage)
                .ifPresent(listener.notices());
        RunStart.warnings(settings, policy).forEach(warning -> listener.notice(Notice.warning("model", warning)));
        try (Resources resources = new Resources()) {
            Optimizer optimizer = resources
                    .add(settings.learning().optimizer(chosen.trainees(optimizerMemory(), shards)));
            Optional<StepInBackward> inBackward = Optional.of(optimizer).filter(each -> training.optimFusedBackward())
                    .map(StepInBackward::new);
            JobRun.Learner learner = new JobRun.Learner(policy, optimizer, shards, chosen.frozenLayers(), length,
                    inBackward.<Consumer<List<Parameter>>>map(steps -> steps).orElse(gradients),
                    training.dropout(recipe.dropout()));

            JobRun run = resources.add(new JobRun(settings, ranks, listener, models, learner, resumption,
                    () -> claimFolder(manifest)));
            Training prepared = recipe.prepare(run, policy);
            long total = run.identity().totalSteps();
            RunCheck check = new RunCheck(settings, policy, listener.notices());
            if (ranks.isFirst() && settings.run().hasVerdict()) {
                check.begin(prepared.subject(), recipe.reading(), total);
                listener.add(check.monitor(total,
                        () -> SavedModel.of(settings, files, optimizer).writeAs(RunFolder.HEALTHY, policy, folder)));
            }
            UpdateShare share = resources.add(new UpdateShare(settings, policy, optimizer, check, listener.notices()));
            CheckpointLayout layout = resources.add(new CheckpointLayout(policy));
            store.layout(layout);
            Checkpointing checkpointing = resources
                    .add(new Checkpointing(policy, optimizer, store, companions(layout, files, run),
                            Map.of("pass", prepared, "source", prepared.batches()),
                            done -> draws.ifPresent(each -> each.after(done, optimizer))));
            Optional<CheckpointState> resumed = restore(recipe, policy, models, resumption, checkpointing, optimizer);
            double bytes = shards.split() ? ranks.sum(checkpointing.bytes())[0] : checkpointing.bytes();
            if (ranks.isFirst()) {
                openFiles(policy, resumed, (long) bytes + layout.bytes(), total - resumption.step());
            }

            Trainer trainer = new Trainer(policy.parameters(), prepared.step(), prepared.callbacks(), optimizer,
                    plan(total, gradients), inBackward, draws, run.routerLoss());
            tryLongest(prepared.batches(), resumption.step(), total, trainer, gradients);
            listener.started(manifest, total);
            Steps steps = steps(trainer, prepared, checkpointing, resumed, run, evaluation(recipe, policy, prepared));

            optimizer.finished(true);
            resources.add(shards::meet); // the first rank reads the parts of the other ranks until it has finished
            if (ranks.isFirst() && steps.saves()) { share.apply(); }
            return ranks.isFirst()
                    ? finish(recipe, () -> save(files, policy, optimizer, steps), steps, prepared, check, manifest)
                    : followed(steps);
        }
    }

    private Map<String, byte[]> companions(CheckpointLayout layout, ModelFiles files, JobRun run) {
        if (!context.ranks().isFirst()) { return Map.of(); }
        Map<String, byte[]> companions = layout.companions(files, folder);
        companions.put(RunIdentity.FILE, run.identity().at(date).json());
        return companions;
    }

    /** Changes the folder for the first time: the data and all models have been read, and the run fits the memory. */
    private void claimFolder(RunManifest manifest) {
        if (!context.ranks().isFirst()) { return; }
        if (settings.run().overwrite()) { folder.clear(); }
        manifest.write(folder.manifest());
        if (Files.exists(folder.verdict())) {
            RunVerdict.unchecked("the resumed run has not ended").write(folder.root());
        }
    }

    /** Checks that the disk has room for the run, and opens its files of metrics and completions. */
    private void openFiles(M policy, Optional<CheckpointState> resumed, long checkpointBytes, long steps) {
        RunStart.requireRoom(settings, folder, checkpointBytes, SavedModel.bytes(settings, policy), steps);
        boolean completions = plan.online().map(OnlinePlan::rollouts).filter(RolloutSettings::logCompletions)
                .isPresent();
        listener.add(RunListeners.files(folder, resumed, settings.run(), completions, listener.notices()));
    }

    private OptimizerMemory optimizerMemory() {
        if (!settings.learning().optimOffload()) { return OptimizerMemory.RESIDENT; }
        return settings.model().place().isCpu()
                ? MappedMemory.ofState(JobRun.rankFile(folder.optimizerState(), context.ranks()))
                : OptimizerMemory.HOST;
    }

    private Optional<CheckpointState> restore(Recipe<M> recipe, M policy, RunModels models, Resumption resumption,
            Checkpointing checkpointing, Optimizer optimizer) {
        Optional<CheckpointState> resumed = resumption.restore(checkpointing);
        if (resumed.isEmpty() && policy.adapter().isPresent()) {
            ModelOpening.of(settings).masters(policy, optimizer);
        } else if (resumed.isEmpty()
                && !GpuWeights.areExact(settings.model().model(), policy.dtype(), policy.backbone().device())) {
            checkpointing.masters(() -> models.passing(() -> recipe.open(DType.FLOAT32, Device.CPU)));
        }
        listener.message(resumed.map(state -> "resuming after step " + state.step()).orElse(
                settings.run().resume() ? "no checkpoint in " + folder.root() + ": starting anew" : "starting"));
        return resumed;
    }

    /** Tests the longest micro-batch before the first step, if the batches are known in advance. */
    private void tryLongest(BatchSource batches, long from, long total, Trainer trainer, GradientSum gradients) {
        boolean whole = settings.training().optimFusedBackward() || settings.leastRows() > 1;
        DryRun.of(batches, from, total, whole, gradients).ifPresent(dryRun -> {
            listener.message("dry run of the longest micro-batch, " + dryRun.tokens() + " tokens");
            dryRun.run(trainer);
        });
    }

    /**
     * The result of all steps.
     *
     * @param kept step of the final weights
     */
    private record Steps(RunLoop.End end, long done, long kept, Duration time, List<String> warnings,
            Map<String, Double> phases, Optional<CheckpointException> unsaved) {
        /**
         * Returns whether to save the model: always after a complete run, and after an interrupted run only if its last
         * checkpoint could not be saved.
         */
        boolean saves() { return end != RunLoop.End.INTERRUPTED || unsaved.isPresent(); }
    }

    private Optional<ModelEvaluation> evaluation(Recipe<M> recipe, M policy, Training prepared) {
        List<ModelEvaluation> opened = new ArrayList<>();
        if (context.ranks().isFirst()) {
            for (Evaluator evaluator : context.evaluators()) {
                if (!(policy.parts().getFirst().model().backbone() instanceof Decoder decoder)
                        || policy.vocabularyHeads() == 0) {
                    throw new IllegalArgumentException(
                            "an evaluator for a model that generates no text: expected none");
                }
                opened.add(evaluator.open(decoder, recipe.reading()));
            }
        }
        return Evaluations.of(prepared.evaluation(), opened, settings.run(), context.ranks());
    }

    private Steps steps(Trainer trainer, Training prepared, Checkpointing checkpointing,
            Optional<CheckpointState> resumed, JobRun run, Optional<ModelEvaluation> evaluation) {
        long total = run.identity().totalSteps();
        RunLoop loop = new RunLoop(trainer, prepared.batches(),
                new RunLoop.Watch(evaluation, checkpointing, listener, context::stops), settings.run());
        resumed.ifPresent(loop::resume);
        RunLoop.End end = loop.run(total);
        progress.close(); // print later messages on separate lines
        Duration time = loop.time();
        long done = trainer.stepsDone();
        boolean best = context.ranks().isFirst() && ended(end) && settings.run().loadBestModelAtEnd()
                && loop.keepsBest();
        if (sharding() != Sharding.NONE) { best = context.ranks().sum(best ? 1 : 0)[0] > 0; }
        long kept = best ? checkpointing.best().map(CheckpointState::step).orElse(done) : done;
        List<String> warnings = new ArrayList<>(loop.warnings());
        if (end == RunLoop.End.INTERRUPTED) {
            warnings.addFirst("Stopped after step " + done + " of " + total + ": continue with --resume.");
        }
        return new Steps(end, done, kept, time, warnings, loop.phases(), loop.unsaved());
    }

    /** Returns whether the run ended in a way that allows selecting the best weights. */
    private static boolean ended(RunLoop.End end) {
        return end == RunLoop.End.FINISHED || end == RunLoop.End.EARLY_STOPPED;
    }

    private Trainer.Plan plan(long total, GradientSum gradients) {
        return new Trainer.Plan(settings.learning().schedule(total), settings.learning().learningRate(),
                settings.training().maxGradNorm(), settings.training().seed(), settings.training().maxSkippedSteps(),
                gradients);
    }

    /** Returns the result on a rank that writes no files. */
    private RunSummary followed(Steps steps) {
        return new RunSummary(steps.end(), steps.done(), "", folder.root().resolve("model"), folder.report(), Map.of(),
                List.of());
    }

    private RunSummary finish(Recipe<M> recipe, Runnable save, Steps steps, Training prepared,
            RunCheck check, RunManifest manifest) {
        Path model = folder.root().resolve("model");
        Training.FinalMetrics measured = steps.end() == RunLoop.End.INTERRUPTED
                ? Training.FinalMetrics.NONE
                : prepared.finalMetrics().get();
        if (!steps.phases().isEmpty()) { listener.message("time: " + Phases.line(steps.phases())); }
        measured.lines().forEach(listener.notices());
        measured.warnings().forEach(warning -> listener.notice(Notice.warning("result", warning)));
        if (steps.saves()) { save.run(); }
        manifest.ended(Instant.now()).write(folder.manifest());
        RunHistory history = RunHistory.read(folder.metrics());
        Map<String, Double> last = history.results(steps.kept());
        last.putAll(measured.numbers());
        RunVerdict verdict = steps.saves()
                ? check.end(history, steps.time(), context.stop())
                : RunVerdict.unchecked("the run was stopped before it saved a model");
        String changed = verdict.headline();
        List<String> warnings = new ArrayList<>(recipe.reading().warnings());
        warnings.addAll(steps.warnings());
        warnings.addAll(measured.warnings());
        if (verdict.verdict() == RunVerdict.Outcome.UNCHECKED) { // only the curves are known
            changed = KeyMetrics.sentence(history, noise, steps.kept(), steps.time());
            listener.message(changed);
            Optional<String> stagnation = KeyMetrics
                    .stagnation(history, noise, steps.kept(), settings.learning().learningRate())
                    .filter(_ -> ended(steps.end()) && verdict.findings().isEmpty());
            stagnation.ifPresent(warnings::add);
            stagnation.ifPresent(warning -> listener.notice(Notice.warning("no_progress", warning)));
        }
        List<BeforeAfter> samples = verdict.answers().stream()
                .map(each -> new BeforeAfter(each.prompt(), each.before(), each.after())).toList();
        RunReport report = new RunReport(history, manifest, warnings, samples, folder.rollouts(), steps.phases(), last);
        String subtitle = settings.model().model() + " on " + String.join(", ", settings.data().data());
        boolean checked = steps.saves() && settings.run().hasVerdict();
        if (steps.saves()) { verdict.write(folder.root()); }
        if (checked) { verdict.lines().forEach(listener.notices()); }
        (checked ? report.page(recipe.title(), subtitle, verdict) : report.page(recipe.title(), changed, subtitle))
                .write(folder.report());
        listener.ended(last);
        return new RunSummary(steps.end(), steps.done(), changed, model, folder.report(), last, samples, verdict);
    }

    private void save(ModelFiles files, M policy, Optimizer optimizer, Steps steps) {
        String lost = steps.unsaved().map(reason -> reason.getMessage() + " ").orElse("");
        try {
            SavedModel.of(settings, files, optimizer).write(policy, folder);
            if (optimizer.averages()) {
                SavedModel.averaged(settings, files, optimizer, steps.kept()).writeAs(RunFolder.AVERAGED, policy,
                        folder);
                listener.message("averaged weights: " + folder.root().resolve(RunFolder.AVERAGED));
            }
        } catch (RuntimeException e) {
            DiskSpace disk = new DiskSpace(folder.root(), context.stop(), listener.notices());
            if (!lost.isEmpty() && disk.await(SavedModel.bytes(settings, policy))) {
                save(files, policy, optimizer, steps);
                return;
            }
            throw new CheckpointException("The model was not saved: " + e.getMessage() + " " + (lost.isEmpty()
                    ? "Nothing is lost: remove the cause, then run the same command with --resume to save the model"
                            + " from the last checkpoint."
                    : lost), e);
        }
        if (!lost.isEmpty()) {
            throw new CheckpointException(lost + "The model after step " + steps.kept() + " is saved in "
                    + folder.root().resolve("model") + ".", steps.unsaved().get());
        }
    }

    private RunManifest manifest(String schema) {
        Map<String, String> origins = context.origins().isEmpty() ? settings.origins() : context.origins();
        return new RunManifest(context.command(), settings.training().seed(), Instant.now(), Optional.empty(),
                settings.toMap(), origins, RunStart.versions(), schema, RunStart.digests(settings.data()),
                Machine.here());
    }
}
