package dev.hone.train.run;

import module java.base;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.backbone.RouterLoss;
import dev.hone.tensor.Machine;
import dev.hone.tensor.autograd.ActivationMemory;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.FolderDigests;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.DataPosition;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.FrozenModels;
import dev.hone.train.loop.MemoryFallback;
import dev.hone.train.loop.Neftune;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.StepSize;
import dev.hone.train.memory.MemoryPlan;
import dev.hone.train.optim.MappedMemory;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.Shards;
import dev.hone.train.report.RunListener;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.TrainingSettings;

/** The run that a {@link TrainingJob} passes to its recipe. */
final class JobRun implements Run, AutoCloseable {
    private static final int AMPLE = 4;

    private final JobSettings settings;
    private final Collective ranks;
    private final RunListener listener;
    private final RunModels models;
    private final Learner learner;
    private final Resumption resumption;
    private final Runnable planned;
    private final Resources resources = new Resources();
    private final FolderDigests weights = new FolderDigests();
    private Optional<RunIdentity> identity = Optional.empty();
    private Optional<StepPlan> steps = Optional.empty();
    private Optional<RouterLoss> routerLoss = Optional.empty();
    private boolean recomputesAll;
    private long stepBytes;

    /**
     * The model to train with its optimizer.
     *
     * @param frozenLayers number of layers at the bottom that need no backward pass
     * @param length norm of the parameters, to check that all ranks start with the same weights
     * @param complete called during backward with the parameters whose gradients are complete
     * @param dropout whether dropout applies
     */
    record Learner(Model policy, Optimizer optimizer, Shards shards, int frozenLayers, double length,
            Consumer<List<Parameter>> complete, boolean dropout) {}

    /** @param planned called after the settings were found to match the resumed run */
    JobRun(OpenedRun<?> opened, RunHost host, Learner learner, Runnable planned) {
        this.settings = opened.settings();
        this.ranks = host.ranks();
        this.listener = host.listener();
        this.models = opened.models();
        this.learner = learner;
        this.resumption = opened.resumption();
        this.planned = planned;
    }

    @Override public Collective ranks() { return ranks; }

    @Override public ModelPlacement placement() { return models.placement(); }

    @Override public boolean dropout() { return learner.dropout(); }

    @Override public int frozenLayers() { return learner.frozenLayers(); }

    @Override public RunListener listener() { return listener; }

    @Override public <T extends AutoCloseable> T own(T resource) { return resources.add(resource); }

    @Override public <T extends FrozenModels> T frozen(Supplier<T> open) {
        T opened = own(models.open(open));
        models.spread(learner.shards(), opened);
        return opened;
    }

    RunIdentity identity() {
        return identity.orElseThrow(() -> new IllegalStateException("a recipe without Run.plan"));
    }

    StepPlan steps() { return steps.orElseThrow(); }

    /** Whether this is a single process on a CPU that has several times the planned memory of a step. */
    boolean hasAmpleMemory() {
        return ranks.size() == 1 && settings.model().place().isCpu() && AMPLE * stepBytes <= Machine.memoryAvailable();
    }

    /** Returns the auxiliary loss that balances the experts of a mixture-of-experts model. */
    Optional<RouterLoss> routerLoss() { return routerLoss; }

    /** Returns the way to repeat steps that need more memory than planned. */
    MemoryFallback fallback() { return new MemoryFallback(recomputesAll, listener.notices()); }

    @Override public StepPlan plan(StepSize size) {
        if (identity.isPresent()) { throw new IllegalStateException("Run.plan was called twice, expected once"); }
        MemoryPlan memory = memory(size);
        RunIdentity runIdentity = RunIdentity.of(settings, RunIdentity.content(settings, size.content(), weights),
                settings.totalSteps(size.stepsPerEpoch()), memory.microbatchTokens())
                .withInputs(InputDigests.of(settings.own()));
        resumption.convert(runIdentity, learner.policy().backbone(), learner.dropout());
        runIdentity = resumption.continued(runIdentity, size, listener.notices());
        settings.learning().requireAveraging(runIdentity.totalSteps());
        resumption.requireSame(runIdentity, settings.learning()::schedule, listener.notices());
        if (ranks.size() > 1) {
            int tokens = RankStart.of(settings, runIdentity, learner.length(), resumption.step()).agreed(ranks);
            memory = memory.with(tokens);
            runIdentity = runIdentity.with(tokens);
        }
        identity = Optional.of(runIdentity);
        planned.run();
        int layers = learner.policy().backbone().load().layers();
        // the ranks plan separately, but must repeat a step alike
        recomputesAll = ranks.sum(learner.frozenLayers() + memory.checkpointedLayers() < layers ? 1 : 0)[0] == 0;
        stepBytes = memory.stepBytes();
        listener.message(memory.describe(layers));
        steps = Optional.of(new StepPlan(new Microbatches(memory.microbatchTokens(), ranks), options(memory),
                resumption.step(),
                runIdentity.totalSteps(), weights, size.epochs().isPresent() ? runIdentity.start() : DataPosition.START,
                memory.stepTokens()));
        return steps();
    }

    /** Plans the memory of this rank. A resumed run keeps its micro-batch size. */
    private MemoryPlan memory(StepSize size) {
        TrainingSettings training = settings.training();
        int asked = training.optimFusedBackward()
                ? Math.toIntExact(Math.min(Integer.MAX_VALUE, size.largestStep()))
                : resumption.former().filter(run -> training.microbatchTokens() == 0)
                        .map(run -> Math.toIntExact(run.microbatchTokens())).orElse(training.microbatchTokens());
        int neighbours = ranks.size() == 1 ? 1 : Math.max(1, training.placed().size()); // they process the same rows
        return MemoryPlan.of(learner.policy(), training,
                new MemoryPlan.Cut(size.longestRow(), size.longestSequence(), neighbours * size.largestStep(), asked,
                        ranks, learner.dropout()),
                settings.learning().optimOffload() ? 0 : learner.optimizer().bytes(), learner.frozenLayers());
    }

    private ForwardOptions options(MemoryPlan memory) {
        TrainingSettings training = settings.training();
        int again = memory.checkpointedLayers();
        ForwardOptions options = new ForwardOptions(new Neftune(training.neftuneNoiseAlpha()),
                again == 0 ? 0 : learner.frozenLayers() + again, own(activationMemory()),
                training.gradientCheckpointing().inner(), learner.complete(), true, Optional.empty());
        double coefficient = learner.policy().backbone().spec().feedForward().experts()
                .map(experts -> training.routerAuxLossCoef().orElse(experts.lossCoefficient())).orElse(0.0);
        if (coefficient != 0) {
            routerLoss = Optional.of(new RouterLoss(coefficient));
            options = options.with(routerLoss.get());
        }
        return dropout() ? options : options.disableDropout();
    }

    private ActivationMemory activationMemory() {
        if (!settings.training().activationOffloading()) { return ActivationMemory.RESIDENT; }
        return learner.policy().backbone().device().isCpu()
                ? MappedMemory.ofActivations(rankFile(new RunFolder(settings.run().out()).activations(), ranks))
                : ActivationMemory.HOST;
    }

    /** Returns a separate file name for each rank. */
    static Path rankFile(Path file, Collective ranks) {
        return ranks.isFirst() ? file : file.resolveSibling(file.getFileName() + "." + ranks.rank());
    }

    @Override public void close() { resources.close(); }
}
