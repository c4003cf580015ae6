package dev.hone.train.online;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.head.Critic;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.PrefixSharing;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.objective.Need;
import dev.hone.objective.Objective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.Advantage.OptimalValue;
import dev.hone.objective.policy.KlPenaltyObjective;
import dev.hone.objective.policy.MixturePolicy;
import dev.hone.objective.policy.TaughtObjective;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.rollout.sampling.GeometricMixture;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.loop.Training;
import dev.hone.train.offline.FollowingCopy;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.CompletionCache;
import dev.hone.train.online.collect.MaskPolicy;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.experience.AdvantageMaker;
import dev.hone.train.online.experience.ComparisonMaker;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.experience.ExtremeCompletions;
import dev.hone.train.online.experience.NormalisedRewards;
import dev.hone.train.online.experience.OptimalValues;
import dev.hone.train.online.experience.ReplayBuffer;
import dev.hone.train.online.experience.SolutionTeacher;
import dev.hone.train.online.step.CriticUpdates;
import dev.hone.train.online.step.HintedTeacher;
import dev.hone.train.online.step.ImportanceWeights;
import dev.hone.train.online.step.LogProbCheck;
import dev.hone.train.online.step.MixedStep;
import dev.hone.train.online.step.RolloutInputBuilder;
import dev.hone.train.online.step.TrustRegionStep;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.plan.PolicyGradientPlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.BetaSettings;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.GroupSettings;
import dev.hone.train.settings.PtxSettings;
import dev.hone.train.settings.RewardSettings;

/** Trains a policy with rewards for its completions. */
public final class PolicyGradientRecipe extends OnlineRecipe<ActorCritic> {
    private final Objective<RolloutInputs> objective;
    private final PolicyGradientPlan gradient;
    private final Optional<TrainingData> demonstrations;

    public PolicyGradientRecipe(RunPlan plan, Objective<RolloutInputs> objective) {
        super(plan);
        this.objective = objective;
        this.gradient = online.gradient().orElseThrow();
        this.demonstrations = gradient.demonstrations().map(ptx -> TrainingData.demonstrations(settings.text(),
                settings.data().demonstrations(ptx.ptxData()), SampleOrder.Reads.ALL));
    }

    @Override public String title() { return "Learning from rewards"; }

    @Override public ActorCritic open(DType dtype, Device device) {
        return Resources.opening(open -> {
            Decoder policy = open.add(policy(dtype, device));
            List<Critic> critics = new ArrayList<>();
            plan.model(Use.CRITIC).ifPresent(model -> critics.add(open.add(critic("critic", model, policy))));
            plan.model(Use.COST_CRITIC).ifPresent(model -> critics.add(open.add(critic("cost_critic", model, policy))));
            return new ActorCritic(policy, critics);
        });
    }

    private Critic critic(String role, PlannedModel planned, Decoder policy) {
        if (planned.weights() == Weights.NONE) {
            return gradient.critic().orElseThrow().shared(role, policy, gradient.bins().outputs(),
                    settings.training().seed());
        }
        Path folder = plan.folder(planned);
        ScoreMeaning meaning = gradient.bins().areOn()
                ? ScoreMeaning.bins(gradient.bins().lowest(), gradient.bins().width())
                : ScoreMeaning.LABELS;
        HeadOptions head = new HeadOptions(gradient.bins().outputs(), Optional.empty(), OptionalInt.empty(),
                Optional.of(meaning), settings.training().seed(), false);
        RewardModel model = planned.weights() == Weights.TRAINED
                ? opening.critic(folder, head, policy)
                : opening.critic(folder, head, policy.dtype(), policy.device());
        int known = model.backbone().vocabulary();
        if (known < policy.vocabulary()) {
            model.close();
            throw new ModelException(planned.use().key() + " " + folder + " has a vocabulary of "
                    + known + " tokens, expected at least "
                    + policy.vocabulary() + ", as in the policy: the critic reads the policy's tokens. Choose a model"
                    + " with the same tokenizer");
        }
        return Critic.separate(role, model);
    }

    private UnaryOperator<RolloutGroup> totals(Sources sources) {
        return gradient.advantages().orElseThrow().normalisesEachReward()
                ? new NormalisedRewards(sources.training().functions().rewards().rewards(), outlierWeight())
                : UnaryOperator.identity();
    }

    @Override public Training prepare(Run run, ActorCritic model) {
        reportCritics(run);
        Decoder policy = model.policy();
        boolean shared = sharesPrompt(run, policy);
        Optional<ReferenceModel> reference = reference(run, policy);
        Optional<MaskPolicy> mask = gradient.mask()
                .map(chosen -> run.own(new MaskPolicy(copy(policy), policy, chosen, rollouts.steps())));
        Sources sources = sources(run, policy);
        Optional<FollowingCopy> following = following(run, policy);
        Optional<ReferenceModel> teacher = gradient.hint().map(hint -> teacher(run, policy, following));
        List<Example> demonstrationRows = demonstrations.map(data -> data.training().examples()).orElse(List.of());
        StepPlan steps = run.plan(size(shared, demonstrationRows));

        int warmup = gradient.critic().map(CriticSettings::criticWarmupSteps).orElse(0);
        new Checks().require(warmup == 0 || warmup < steps.to(), "critic_warmup_steps", warmup,
                "fewer than the run's " + steps.to() + " steps", "The policy does not learn during the warm-up.")
                .done();

        OptimalValues values = gradient.optimalValue()
                .map(method -> values(method, reference.orElseThrow(), sources, steps, run)).orElse(OptimalValues.NONE);
        ExperienceMaker maker = gradient.opponent().isPresent()
                ? comparisons(gradient.opponent().get(), policy, reference.orElseThrow(), sources, steps, shared)
                : new AdvantageMaker(model, reference.filter(_ -> plan.referenceReadsAll()),
                        gradient.advantages().orElseThrow(), totals(sources), online.corrections(), values, rollouts,
                        steps.microbatches(), run.placement(), shared);
        int trained = GroupSettings.trained(settings, online.samples());
        Supplier<Optional<String>> warning = maker::finalWarning;
        maker = withKlMetric(maker, reference, shared, run, steps);
        if (teacher.isPresent()) {
            maker = new SolutionTeacher(maker, teacher.get(), gradient.hint().orElseThrow(), online.penalty(),
                    encoder(),
                    rollouts.drawnAt(), comparesAll(), steps.microbatches());
        }
        if (trained < online.samples()) { maker = new ExtremeCompletions(maker, trained, online.penalty()); }
        if (rollouts.replayBufferSize() > 0) {
            maker = new ReplayBuffer(maker, rollouts.replayBufferSize(), settings.training().seed());
        }
        RolloutCollector collector = mask.map(sources.training().sampling()::masked).map(sources.training()::with)
                .orElse(sources.training());
        RolloutBatches batches = run.own(new RolloutBatches(online, order().only(values::has), collector,
                sources.background(), maker, steps, run.listener()));

        RolloutInputBuilder inputs = new RolloutInputBuilder(model, steps.options(), reading(teacher), run.placement());
        TrainStep step = objective instanceof TrustRegionObjective searched
                ? new TrustRegionStep(inputs, searched, rollouts.steps())
                : new SequenceStep<>(inputs, withFittedBeta(sources, run),
                        settings.own(RewardSettings.class).guidelines().isPresent());
        if (!demonstrationRows.isEmpty()) { step = mixed(step, policy, steps); }
        return new Training(batches, step, evaluation(sources, policy), subject(sources, policy)).with(following)
                .with(mask)
                .with(check(policy)).with(klLimit(model)).with(new TrustRegionStep.RejectionWarning())
                .with(gradient.critic().map(critic -> new CriticUpdates(model, critic)))
                .endingWith(() -> new Training.FinalMetrics(Map.of(), List.of(), warning.get().stream().toList(),
                        Map.of()));
    }

    /** The objective, with the {@code beta} that {@link BetaSettings} gives the initial policy. */
    private Objective<RolloutInputs> withFittedBeta(Sources sources, Run run) {
        Optional<BetaSettings> fit = settings.find(BetaSettings.class).filter(each -> each.betaEntropy() > 0);
        if (fit.isEmpty() || sources.first().isEmpty() || !(objective instanceof KlPenaltyObjective given)
                || given.beta() == 0) {
            return objective;
        }
        double entropy = sources.first().get().entropy();
        double beta = given.beta() * fit.get().factor(entropy);
        run.listener().message(String.format(Locale.ROOT,
                "beta is %.3g, because the first completions have an entropy of %.2f nats per token", beta, entropy));
        return given.withBeta(beta);
    }

    private void reportCritics(Run run) {
        for (Use use : List.of(Use.CRITIC, Use.COST_CRITIC)) {
            plan.model(use).filter(model -> model.weights() != Weights.NONE).flatMap(PlannedModel::named)
                    .ifPresent(folder -> run.listener().message("the " + use.label() + " starts from " + folder));
        }
    }

    private Optional<Path> namedReference() { return plan.model(Use.REFERENCE).flatMap(PlannedModel::named); }

    private LogProbCheck check(Decoder policy) {
        return LogProbCheck.of(policy, online.corrections(),
                plan.referenceReadsAll() && namedReference().isEmpty() && opening.startsAsReference());
    }

    /** The teacher that averages earlier policies (SDPO). */
    private Optional<FollowingCopy> following(Run run, Decoder policy) {
        return plan.model(Use.TEACHER).filter(PlannedModel::follows).flatMap(model -> gradient.hint())
                .map(hint -> run.own(new FollowingCopy("teacher", copy(policy), policy, hint.teacherUpdateRate(),
                        hint.teacherSyncSteps(), false)));
    }

    /** The model that reads correct solutions: an average of earlier policies, the initial policy, or the current one. */
    private ReferenceModel teacher(Run run, Decoder policy, Optional<FollowingCopy> following) {
        return following.map(copy -> ReferenceModel.itself(copy.decoder()))
                .or(() -> plan.model(Use.TEACHER).map(model -> frozen(run, model, policy)))
                .orElse(ReferenceModel.itself(policy));
    }

    private boolean comparesAll() { return objective instanceof TaughtObjective taught && taught.comparesAll(); }

    private RolloutInputBuilder.Reading reading(Optional<ReferenceModel> teacher) {
        return new RolloutInputBuilder.Reading(rollouts.drawnAt(), rollouts.maxCompletionLength(),
                objective.needs().contains(Need.ENTROPY), gradient.bins(), teacher.filter(model -> comparesAll())
                        .map(model -> new HintedTeacher(model, (TaughtObjective) objective, rollouts.drawnAt())),
                ImportanceWeights.of(online.corrections()));
    }

    /**
     * Computes the values of the training prompts from completions of the reference, which are stored on disk (A*PO).
     */
    private OptimalValues values(OptimalValue method, ReferenceModel reference, Sources sources,
            StepPlan steps, Run run) {
        String form = opening.referenceForm(reference.decoder().dtype(), namedReference(),
                steps.weights())
                + " " + method.numValueSamples() + " " + rollouts.sampling(0) + " " + rollouts.maxCompletionLength()
                + " " + rollouts.minNewTokens() + " " + rollouts.shortestLimit() + " " + rollouts.stopStrings();
        RolloutCollector collector = sources.rival(reference.decoder(), LogitsProcessor.NONE);
        CompletionCache cache = new CompletionCache(
                method.valueCache().orElse(new RunFolder(settings.run().out()).reference()), form, collector.source());
        return reference.reading(
                () -> OptimalValues.of(text.training(), method, online.penalty(), collector.with(cache),
                        run.listener().notices()));
    }

    /** Compares completions of the policy with completions of a mixture of policy and reference (Nash-MD). */
    private ExperienceMaker comparisons(MixturePolicy opponent, Decoder policy, ReferenceModel reference,
            Sources sources, StepPlan steps, boolean shared) {
        RolloutCollector rival = sources.rival(policy,
                new GeometricMixture(reference.decoder(), opponent.mixtureCoef()));
        return new ComparisonMaker(online.penalty(), rollouts.maskTruncatedCompletions(),
                Optional.of(rival), Optional.of(opponent), shared,
                rows -> withReference(rows, reference, steps));
    }

    /** Adds demonstrations to each step (PPO-ptx). */
    private TrainStep mixed(TrainStep step, Decoder policy, StepPlan steps) {
        PtxSettings ptx = gradient.demonstrations().orElseThrow();
        TrainingData data = demonstrations.orElseThrow();
        return MixedStep.of(step, new MixedStep.Mix(MixedStep.Kind.PTX, data.training().examples(), data.order(),
                ptx.ptxBatchSize(), ptx.ptxCoef(), PrefixSharing.NONE), policy, steps, settings.training().seed());
    }
}
