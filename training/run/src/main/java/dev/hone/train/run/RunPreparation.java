package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.Activity;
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
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.ResultCache;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.BatchSource;
import dev.hone.train.loop.Checkpointing;
import dev.hone.train.loop.DryRun;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.Trainer;
import dev.hone.train.loop.Training;
import dev.hone.train.optim.GradientSum;
import dev.hone.train.optim.LisaLayers;
import dev.hone.train.optim.MappedMemory;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.OptimizerMemory;
import dev.hone.train.optim.ParameterPlan;
import dev.hone.train.optim.Shards;
import dev.hone.train.optim.StepInBackward;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.report.RunListeners;
import dev.hone.train.report.RunManifest;
import dev.hone.train.report.TimeAccount.Part;
import dev.hone.train.report.Verdict;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.TrainingSettings;
import dev.hone.train.task.Task;
import dev.hone.train.verdict.CollapseMonitor;
import dev.hone.train.verdict.RunCheck;

/** Builds the optimizer, the recipe's components, the checkpoints and the trainer for an open policy. */
final class RunPreparation<M extends Model> {
    private static final String MEASURING = "measuring the initial model";

    private final OpenedRun<M> opened;
    private final JobSettings settings;
    private final M policy;
    private final RunHost host;
    private final Resources resources;

    /** @param resources gets all that must be closed after the run */
    RunPreparation(OpenedRun<M> opened, RunHost host, Resources resources) {
        this.opened = opened;
        this.settings = opened.settings();
        this.policy = opened.policy();
        this.host = host;
        this.resources = resources;
    }

    /** @param task empty if the verdict must describe the recipe's rows itself */
    PreparedRun prepare(RunRules rules, Optional<Task> task) {
        Recipe<M> recipe = opened.recipe();
        Optional<Rehearsal> rehearsal = Rehearsal.of(settings, recipe.reading());
        TrainingSettings options = settings.training();
        options.residualDropout().ifPresent(policy.backbone()::residualDropout);
        ParameterPlan parameters = ParameterPlan.of(policy, settings.learning(),
                settings.find(CriticSettings.class).map(CriticSettings::criticLearningRate).orElse(0.0));
        Optional<LisaLayers> draws = parameters.draws(options.seed());
        draws.ifPresent(each -> each.select(0));
        Shards shards = opened.models().deal(policy);
        GradientSum gradients = new GradientSum(shards, policy.parameters(),
                options.sharding().compareTo(Sharding.ZERO2) >= 0);
        double length = host.ranks().size() > 1 ? RankStart.length(policy.parameters()) : 0;
        opened.models().spread(shards, policy);
        RunManifest manifest = manifest();
        ModelFiles files = new ModelFiles(settings, recipe, policy);
        Adapter.of(policy).filter(adapter -> adapter.spec() instanceof LoraSpec).map(Adapter::coverage)
                .ifPresent(host.notices());
        UnusedSettings.warnings(opened, host).forEach(host.listener()::notice);
        RunStart.warnings(settings, policy).forEach(warning -> host.warn("model", warning));

        if (host.ranks().size() == 1) {
            UnusedGpus.note(settings.toMap(), 1, Engine.cudaDevices()).ifPresent(host.notices());
        }
        Optimizer optimizer = resources
                .add(settings.learning().optimizer(parameters.trainees(optimizerMemory(), shards)));
        Optional<StepInBackward> inBackward = Optional.of(optimizer).filter(_ -> options.optimFusedBackward())
                .map(StepInBackward::new);
        JobRun.Learner learner = new JobRun.Learner(policy, optimizer, shards, parameters.frozenLayers(), length,
                inBackward.<Consumer<List<Parameter>>>map(steps -> steps).orElse(gradients),
                options.dropout(recipe.dropout()));
        JobRun run = resources.add(new JobRun(opened, host, learner, () -> claimFolder(manifest)));
        Training method = recipe.prepare(run, policy);
        Training prepared = rehearsal.map(each -> Activity.during("answering the prompts for rehearsal",
                () -> each.addTo(method, (Decoder) policy.backbone(), recipe.reading(), run, run.steps())))
                .orElse(method);
        long total = run.identity().totalSteps();

        RunCheck check = new RunCheck(settings, policy, host.notices());
        ResultCache results = results();
        if (host.isFirst() && settings.run().hasVerdict()) {
            host.time().during(Part.CHECKS, MEASURING,
                    () -> results.during(() -> check.begin(prepared.subject(), task, recipe.reading(), total)));
        }
        Optional<CollapseStop> collapseStop = watchCollapse(check, total, SavedModel.of(settings, files, optimizer));
        Training training = prepared.with(collapseStop);
        training.start().ifPresent(Runnable::run);
        UpdateShare share = resources.add(host.time().during(Part.CHECKS, MEASURING,
                () -> results.during(() -> new UpdateShare(settings, policy, optimizer, check, host.notices()))));

        shards.meet(); // the first rank measures the initial weights of all ranks, and a checkpoint replaces them
        CheckpointLayout layout = resources.add(new CheckpointLayout(policy));
        opened.store().layout(layout);
        Checkpointing checkpointing = resources.add(new Checkpointing(policy, optimizer, opened.store(),
                companions(layout, files, run, rules), Map.of("pass", training, "source", training.batches()),
                done -> draws.ifPresent(each -> each.after(done, optimizer))));
        Optional<CheckpointState> resumed = restore(checkpointing, optimizer);
        if (resumed.isEmpty()) { training.start().ifPresent(start -> startHeads(start, optimizer)); }
        double bytes = shards.split() ? host.ranks().sum(checkpointing.bytes())[0] : checkpointing.bytes();
        if (host.isFirst()) { openFiles(resumed, (long) bytes + layout.bytes(), total - opened.resumption().step()); }

        Trainer trainer = new Trainer(policy.parameters(), training.step(), training.callbacks(), optimizer,
                new Trainer.Plan(settings.learning().schedule(total), settings.learning().learningRate(),
                        options.maxGradNorm(), options.seed(), options.maxSkippedSteps(), gradients),
                inBackward, draws, run.routerLoss(), run.fallback());
        tryLongest(training.batches(), run, trainer, gradients);
        return new PreparedRun(opened, manifest, files, optimizer, shards, training, trainer, checkpointing, resumed,
                total, check, share, collapseStop, results);
    }

    /** A new LoRA adapter does not change the outputs, unless it is taken from the base. */
    private ResultCache results() {
        Model main = policy.parts().getFirst().model();
        boolean newLora = settings.formerAdapter().isEmpty() && Adapter.of(main).map(Adapter::spec)
                .filter(spec -> spec instanceof LoraSpec lora && !(lora.start() instanceof LoraSpec.Pissa)).isPresent();
        return ResultCache.ofRun(host.folder(), main, main instanceof Decoder && (main.adapter().isEmpty() || newLora));
    }

    /** Starts to watch the completions. Returns the callback that ends the run after a collapse, if the user wants that. */
    private Optional<CollapseStop> watchCollapse(RunCheck check, long total, SavedModel model) {
        boolean stops = CollapseStop.isOn(settings);
        Optional<CollapseMonitor> monitor = host.isFirst() && (stops || settings.run().hasVerdict())
                ? Optional
                        .of(check.monitor(total, stops, () -> model.writeAs(RunFolder.HEALTHY, policy, host.folder())))
                : Optional.empty();
        monitor.ifPresent(host.listener()::add);
        return stops ? Optional.of(new CollapseStop(monitor, host)) : Optional.empty();
    }

    private RunManifest manifest() {
        TrainingJob.RunContext context = host.context();
        Map<String, String> origins = new LinkedHashMap<>(context.origins());
        origins.putAll(settings.origins());
        return new RunManifest(context.command(), settings.training().seed(), Instant.now(), Optional.empty(),
                settings.toMap(), origins, RunStart.versions(), opened.recipe().reading().schema(),
                RunStart.digests(settings.data()), Machine.here());
    }

    private OptimizerMemory optimizerMemory() {
        if (!settings.learning().optimOffload()) { return OptimizerMemory.RESIDENT; }
        return settings.model().place().isCpu()
                ? MappedMemory.ofState(JobRun.rankFile(host.folder().optimizerState(), host.ranks()))
                : OptimizerMemory.HOST;
    }

    /** Changes the folder for the first time: the data and all models have been read, and the run fits the memory. */
    private void claimFolder(RunManifest manifest) {
        if (!host.isFirst()) { return; }
        RunFolder folder = host.folder();
        if (settings.run().overwrite()) { folder.clear(); }
        manifest.write(folder.manifest(), host.method(), Map.of());
        Verdict.removeOfBaseline(folder.root());
        RunFiles.remove(folder.worseAnswers());
        RunFiles.remove(folder.heldOut());
        host.listener().logWarnings(folder, settings.run().resume());
        if (Files.exists(folder.verdict())) {
            Verdict.unfinished("the resumed run has not ended").write(folder.root());
        }
    }

    private Map<String, byte[]> companions(CheckpointLayout layout, ModelFiles files, JobRun run, RunRules rules) {
        if (!host.isFirst()) { return Map.of(); }
        Map<String, byte[]> companions = layout.companions(files, host.folder());
        companions.put(RunIdentity.FILE, run.identity().at(rules).json());
        return companions;
    }

    private Optional<CheckpointState> restore(Checkpointing checkpointing, Optimizer optimizer) {
        Optional<CheckpointState> resumed = opened.resumption().restore(checkpointing);
        if (resumed.isEmpty() && policy.adapter().isPresent()) {
            ModelOpening.of(settings).masters(policy, optimizer);
        } else if (resumed.isEmpty()
                && !GpuWeights.areExact(settings.model().model(), policy.dtype(), policy.backbone().device())) {
            checkpointing.masters(() -> opened.models().passing(() -> opened.recipe().open(DType.FLOAT32, Device.CPU)));
        }
        host.listener().message(resumed.map(state -> "resuming after step " + state.step()).orElse(
                settings.run().resume() ? "no checkpoint in " + host.folder().root() + ": starting anew" : "starting"));
        return resumed;
    }

    /** Sets the heads again, because the master weights come from the files. */
    private void startHeads(Runnable start, Optimizer optimizer) {
        start.run();
        policy.heads().stream().filter(Parameter::trainable).forEach(head -> optimizer.assign(head, head.value()));
    }

    /** Checks that the disk has room for the run, and opens its files of metrics and completions. */
    private void openFiles(Optional<CheckpointState> resumed, long checkpointBytes, long steps) {
        RunStart.requireRoom(settings, host.folder(), checkpointBytes, SavedModel.bytes(settings, policy), steps);
        boolean completions = opened.plan().online().map(OnlinePlan::rollouts).filter(RolloutSettings::logCompletions)
                .isPresent();
        host.listener().add(RunListeners.files(host.folder(), resumed, settings.run(), completions, host.notices()));
    }

    /** Tests the longest micro-batch before the first step, if the batches are known in advance. */
    private void tryLongest(BatchSource batches, JobRun run, Trainer trainer, GradientSum gradients) {
        boolean whole = settings.training().optimFusedBackward() || settings.leastRows() > 1;
        DryRun.of(batches, opened.resumption().step(), run.identity().totalSteps(), whole, gradients,
                run.hasAmpleMemory()).ifPresent(dryRun -> {
                    host.listener().message("dry run of the longest micro-batch, " + dryRun.tokens() + " tokens");
                    host.time().during(Part.PLANNING, "dry run", () -> trainer.rehearse(dryRun.batch()));
                });
    }
}
