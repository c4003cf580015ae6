package dev.hone.train.online;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.head.Critic;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.objective.KlEstimator;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.TokenInputs;
import dev.hone.objective.advantage.Advantage.OptimalValue;
import dev.hone.objective.advantage.Advantage;
import dev.hone.objective.advantage.KlController;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.objective.policy.MixturePolicy;
import dev.hone.objective.policy.Sft;
import dev.hone.objective.policy.SolutionHint;
import dev.hone.objective.policy.TaughtObjective;
import dev.hone.objective.policy.TopMask;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.rollout.sampling.GeometricMixture;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Training;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.offline.FollowingCopy;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.Given;
import dev.hone.train.online.collect.Judges;
import dev.hone.train.online.collect.KeptAnswers;
import dev.hone.train.online.collect.MaskPolicy;
import dev.hone.train.online.collect.OnlinePlan;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutCollectors;
import dev.hone.train.online.experience.AdvantageMaker;
import dev.hone.train.online.experience.ComparisonMaker;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.experience.OptimalValues;
import dev.hone.train.online.experience.ReplayBuffer;
import dev.hone.train.online.experience.SolutionTeacher;
import dev.hone.train.online.remote.Samplers;
import dev.hone.train.online.step.HintedTeacher;
import dev.hone.train.online.step.ImportanceWeights;
import dev.hone.train.online.step.KlLimit;
import dev.hone.train.online.step.LogProbCheck;
import dev.hone.train.online.step.MixedStep;
import dev.hone.train.online.step.RolloutInputBuilder;
import dev.hone.train.online.step.TrustRegionStep;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.FrozenReference;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.KlSettings;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.PtxSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RolloutSettings.Asynchronous;
import dev.hone.train.settings.SamplerSettings;

/** Trains a policy with rewards for its completions. */
public final class PolicyGradientRecipe extends OnlineRecipe<ActorCritic> {
    private static final double MIXTURE_TEMPERATURE = 0.9;
    private static final RewardShaping PLAIN = new RewardShaping(KlEstimator.K1, Optional.empty(), List.of(),
            Optional.empty());

    private final Objective<RolloutInputs> objective;
    private final Optional<TrainingData> demonstrations;
    private final Asynchronous asynchronous;
    private final SamplerSettings samplers;

    /** @param given rewards and costs defined by the program */
    public PolicyGradientRecipe(JobSettings settings, Objective<RolloutInputs> objective, Given given) {
        RolloutSettings chosen = settings.own(RolloutSettings.class);
        boolean mixes = settings.find(MixturePolicy.class).isPresent();
        super(settings, mixes ? chosen.usually(MIXTURE_TEMPERATURE) : chosen, given);
        this.objective = objective;
        this.demonstrations = demonstrations(settings);
        this.asynchronous = OnlinePlan.asynchronous(settings);
        this.samplers = SamplerSettings.of(settings);
    }

    private static Optional<TrainingData> demonstrations(JobSettings settings) {
        List<String> files = settings.own(PtxSettings.class).ptxData();
        DataSettings data = settings.data().demonstrations(files);
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(TrainingData.demonstrations(settings.model().text(), data, SampleOrder.Reads.ALL));
    }

    @Override public String title() { return "Learning from rewards"; }

    @Override public Set<ModelRole> models() {
        Set<ModelRole> roles = EnumSet.of(ModelRole.POLICY);
        if (readsValues() && settings.own(CriticSettings.class).critic() == CriticSettings.Kind.SEPARATE) {
            roles.add(ModelRole.CRITIC);
        }
        boolean own = settings.own(FrozenReference.class).refModel().isPresent()
                || !settings.adapter().trainMode().adapts();
        if (readsReference() && own) { roles.add(ModelRole.REFERENCE); }
        if (Judges.readModels(settings)) { roles.add(ModelRole.REWARD); }
        return roles;
    }

    private boolean readsValues() {
        return objective.needs().contains(Need.VALUES)
                || settings.find(Advantage.class).filter(Advantage::readsValues).isPresent();
    }

    @Override public ActorCritic open(DType dtype, Device device) {
        new Checks().require(!asynchronous.int8Rollouts() || device.kind() != Device.Kind.CUDA, "int8_rollouts", true,
                "false on a GPU", "Only the CPU has products with 8-bit weights.")
                .require(!asynchronous.int8Rollouts() || Machine.vectors(), "int8_rollouts", true, "false in this JVM",
                        "Or start Java with --add-modules=jdk.incubator.vector.")
                .done();
        return Resources.opening(open -> {
            Decoder policy = open.add(policy(dtype, device));
            return new ActorCritic(policy, critics(policy, open));
        });
    }

    private List<Critic> critics(Decoder policy, Resources open) {
        if (!readsValues()) { return List.of(); }
        Critic rewards = open.add(critic("critic", policy, settings.own(CriticSettings.class).valueModel()));
        return bounded().isEmpty()
                ? List.of(rewards)
                : List.of(rewards, critic("cost_critic", policy, settings.own(CostSettings.class).costValueModel()));
    }

    private ValueBins bins() { return settings.find(ValueBins.class).orElse(ValueBins.NONE); }

    private Critic critic(String role, Decoder policy, Optional<Path> start) {
        long seed = settings.training().seed();
        return switch (settings.own(CriticSettings.class).critic()) {
            case SHARED -> settings.own(CriticSettings.class).shared(role, policy, bins().outputs(), seed);
            case SEPARATE -> separate(role, start.orElse(settings.model().model()), policy);
        };
    }

    /** The bound on costs, if the settings have one. */
    private Optional<Lagrangian> bounded() {
        return settings.find(Lagrangian.class).filter(bound -> settings.own(CostSettings.class).bounded());
    }

    private Critic separate(String role, Path folder, Decoder policy) {
        ScoreMeaning meaning = bins().areOn()
                ? ScoreMeaning.bins(bins().lowest(), bins().width())
                : ScoreMeaning.LABELS;
        RewardModel model = opening.critic(folder, new HeadOptions(bins().outputs(), Optional.empty(),
                OptionalInt.empty(), Optional.of(meaning), settings.training().seed()), policy.dtype(),
                policy.device());
        int known = model.backbone().vocabulary();
        if (known < policy.vocabulary()) {
            model.close();
            throw new ModelException("value_model " + folder + " has a vocabulary of "
                    + known + " tokens, expected at least "
                    + policy.vocabulary() + ", as in the policy: the critic reads the policy's tokens. Choose a model"
                    + " with the same tokenizer");
        }
        return Critic.separate(role, model);
    }

    /** Whether the rewards or the loss compare the policy with a reference. */
    private boolean readsReference() {
        return objective.needs().contains(Need.REFERENCE)
                || settings.find(KlSettings.class).filter(kl -> kl.klCoef() > 0 || kl.klLimit() > 0).isPresent();
    }

    @Override public Training prepare(Run run, ActorCritic model) {
        Decoder policy = model.policy();
        boolean shared = sharesPrompt(run, policy);
        Optional<MixturePolicy> opponent = settings.find(MixturePolicy.class);
        Optional<ReferenceModel> reference = readsReference()
                ? Optional.of(run.frozen(() -> reference(policy, opponent.isPresent())))
                : Optional.empty();
        Optional<MaskPolicy> mask = settings.find(TopMask.class).filter(chosen -> chosen.topMask() < 1).map(
                chosen -> run.own(new MaskPolicy(copy(policy), policy, chosen, rollouts.steps())));
        RolloutCollectors collectors = collectors(run, policy);
        RolloutCollectors sampling = collectors.withInt8(asynchronous.int8Rollouts());
        Optional<FollowingCopy> following = following(run, policy);
        Optional<ReferenceModel> teacher = teacher(run, policy, following);
        List<RolloutBatches.BackgroundSampler> copies = copies(run, policy, sampling);
        List<Example> demonstrationRows = demonstrations.map(data -> data.training().examples()).orElse(List.of());
        StepPlan plan = run.plan(size(shared, samples(), 1, demonstrationRows));

        OptimalValues values = settings.find(OptimalValue.class)
                .map(method -> values(method, reference.orElseThrow(), collectors, plan, run))
                .orElse(OptimalValues.NONE);
        ExperienceMaker maker = opponent.isPresent()
                ? comparisons(opponent.get(), policy, reference.orElseThrow().decoder(), collectors, plan, shared)
                : new AdvantageMaker(model, reference, method(values), rollouts, plan.microbatches(), run.placement(),
                        shared);
        if (teacher.isPresent()) {
            maker = new SolutionTeacher(maker, teacher.get(), settings.own(SolutionHint.class), encoder(),
                    rollouts.drawnAt(), comparesAll(), plan.microbatches());
        }
        if (rollouts.replayBufferSize() > 0) {
            maker = new ReplayBuffer(maker, rollouts.replayBufferSize(), settings.training().seed());
        }
        RolloutCollector plain = collectors.of(policy); // evaluates without mask and rounding, like the saved model
        RolloutBatches batches = batches(policy, order().only(values::has),
                mask.map(chosen -> collectors.masked(policy, chosen))
                        .orElse(asynchronous.int8Rollouts() ? sampling.of(policy) : plain),
                copies, maker, plan, run);

        RolloutInputBuilder inputs = new RolloutInputBuilder(model, plan.options(), reading(teacher), run.placement());
        TrainStep step = objective instanceof TrustRegionObjective searched
                ? new TrustRegionStep(inputs, searched, rollouts.steps())
                : new SequenceStep<>(inputs, objective);
        if (!demonstrationRows.isEmpty()) { step = mixed(step, policy, plan); }
        return new Training(batches, step, evaluation(plain), samples(policy)).with(following).with(mask)
                .with(check(policy)).with(new KlLimit(model.parameters(), limits()));
    }

    private LogProbCheck check(Decoder policy) {
        boolean same = settings.own(FrozenReference.class).refModel().isEmpty() && opening.startsAsReference();
        if (samplers.isOn()) {
            return LogProbCheck.ofSamplers(samplers.samplerTolerance().orElse(Samplers.TOLERANCE), same);
        }
        return asynchronous.int8Rollouts() ? LogProbCheck.ofInt8(same) : LogProbCheck.of(policy, same);
    }

    /** Copies of the policy for the generations in the background. */
    private List<RolloutBatches.BackgroundSampler> copies(Run run, Decoder policy, RolloutCollectors collectors) {
        int count = samplers.isOn() ? 0 : asynchronous.maxStaleness();
        return IntStream.range(0, count).mapToObj(place -> {
            // the trainer gathers and frees sharded matrices at any time, so a copy cannot share them
            Decoder weights = policy.sharded().isEmpty() ? opening.copy(policy, text.tokenizer()) : copy(policy);
            FollowingCopy copy = run.own(new FollowingCopy("sampler", weights, policy, 1, 0));
            return new RolloutBatches.BackgroundSampler(copy, collectors.background(copy.decoder(), count));
        }).toList();
    }

    private Decoder copy(Decoder policy) { return policy(policy.dtype(), policy.device()); }

    /** The teacher that averages earlier policies, if the settings request one (SDPO). */
    private Optional<FollowingCopy> following(Run run, Decoder policy) {
        return settings.find(SolutionHint.class).filter(hint -> objective.needs().contains(Need.TEACHER))
                .filter(hint -> hint.teacherUpdateRate() > 0
                        && (hint.teacherUpdateRate() < 1 || hint.teacherSyncSteps() > 1))
                .map(hint -> run.own(new FollowingCopy("teacher", copy(policy), policy, hint.teacherUpdateRate(),
                        hint.teacherSyncSteps())));
    }

    /**
     * The model that reads correct solutions: an average of earlier policies, the initial policy, or the current one.
     */
    private Optional<ReferenceModel> teacher(Run run, Decoder policy, Optional<FollowingCopy> following) {
        if (!objective.needs().contains(Need.TEACHER)) { return Optional.empty(); }
        if (following.isPresent()) { return following.map(copy -> ReferenceModel.itself(copy.decoder())); }
        return Optional.of(settings.own(SolutionHint.class).teacherUpdateRate() == 0
                ? run.frozen(() -> reference(policy, false))
                : ReferenceModel.itself(policy));
    }

    private boolean comparesAll() { return objective instanceof TaughtObjective taught && taught.comparesAll(); }

    private RolloutInputBuilder.Reading reading(Optional<ReferenceModel> teacher) {
        return new RolloutInputBuilder.Reading(rollouts.drawnAt(), rollouts.maxCompletionLength(),
                objective.needs().contains(Need.ENTROPY), bins(), teacher.filter(model -> comparesAll())
                        .map(model -> new HintedTeacher(model, (TaughtObjective) objective, rollouts.drawnAt())),
                ImportanceWeights.of(asynchronous));
    }

    /**
     * Computes the values of the training prompts from completions of the reference, which are stored on disk (A*PO).
     */
    private OptimalValues values(OptimalValue method, ReferenceModel reference, RolloutCollectors collectors,
            StepPlan plan, Run run) {
        String form = opening.referenceForm(reference.decoder().dtype(), settings.own(FrozenReference.class).refModel(),
                plan.weights())
                + " " + method.numValueSamples() + " " + rollouts.sampling(0) + " " + rollouts.maxCompletionLength()
                + " " + rollouts.minNewTokens() + " " + rollouts.shortestLimit() + " " + rollouts.stopStrings();
        RolloutCollector writes = collectors.rival(reference.decoder(), LogitsProcessor.NONE);
        KeptAnswers kept = new KeptAnswers(
                method.valueCache().orElse(new RunFolder(settings.run().out()).reference()), form, writes.writer());
        return reference.reading(
                () -> OptimalValues.of(text.training(), method, writes.with(kept), run.listener()::message));
    }

    /** Compares completions of the policy with completions of a mixture of policy and reference (Nash-MD). */
    private ExperienceMaker comparisons(MixturePolicy opponent, Decoder policy, Decoder reference,
            RolloutCollectors collectors, StepPlan plan, boolean shared) {
        RolloutCollector rival = collectors.rival(policy, new GeometricMixture(reference, opponent.mixtureCoef()));
        return new ComparisonMaker(settings.own(MissingEosPenalty.class), rollouts.maskTruncatedCompletions(),
                Optional.of(rival), Optional.of(opponent), shared,
                rows -> new CompletionReader(reference, rollouts.drawnAt()).withReference(rows, plan.microbatches()));
    }

    private AdvantageMaker.Method method(OptimalValues values) {
        return new AdvantageMaker.Method(settings.find(RewardShaping.class).orElse(PLAIN),
                settings.find(KlSettings.class).map(KlSettings::controller).orElse(KlController.fixed(0)),
                settings.own(Advantage.class), bins(), objective.needs().contains(Need.REFERENCE),
                settings.own(RewardSettings.class).scaleRewardsRunning(),
                settings.find(CostSettings.class).flatMap(CostSettings::costPenalty).orElse(0.0), bounded(),
                values, asynchronous, samplers.isOn(), objective instanceof TrustRegionObjective);
    }

    /** Adds demonstrations to each step (PPO-ptx). */
    private TrainStep mixed(TrainStep step, Decoder policy, StepPlan plan) {
        PtxSettings ptx = settings.own(PtxSettings.class);
        TrainingData data = demonstrations.orElseThrow();
        Objective<TokenInputs> imitation = new Sft(Sft.LossType.NLL, 0);
        EpochBatches batches = new EpochBatches(data.training().examples(), data.order(), new EpochBatches.Plan(
                ptx.ptxBatchSize(), 1, plan.microbatches().tokens(), true, settings.training().seed()));
        return new MixedStep(step, batches, new TokenStep(policy,
                inputs -> imitation.compute(inputs).mul(ptx.ptxCoef()), plan.options()), ptx.ptxCoef());
    }

    private KlLimit.Limits limits() {
        return new KlLimit.Limits(settings.find(KlSettings.class).map(KlSettings::klLimit).orElse(0.0),
                rollouts.generationKlLimit(), rollouts.steps());
    }
}
