package dev.hone.train.online;

import module java.base;

import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.hub.Models;
import dev.hone.reward.NamedReward;
import dev.hone.reward.registry.Judges;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.DataException;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.data.PromptOrder;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.RowGroups;
import dev.hone.train.data.RowsDigest;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.StepSize;
import dev.hone.train.loop.Subject;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.offline.FollowingCopy;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.BackgroundSource;
import dev.hone.train.online.collect.CachedSource;
import dev.hone.train.online.collect.CompletionSource;
import dev.hone.train.online.collect.EpisodeStore;
import dev.hone.train.online.collect.Episodes;
import dev.hone.train.online.collect.FirstCompletions;
import dev.hone.train.online.collect.LocalSource;
import dev.hone.train.online.collect.OutlierPenalty;
import dev.hone.train.online.collect.RatingLog;
import dev.hone.train.online.collect.RemoteSource;
import dev.hone.train.online.collect.RewardFunctions;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutSampling;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.experience.KlMeter;
import dev.hone.train.online.remote.Samplers;
import dev.hone.train.online.step.KlLimit;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.ProtectionSettings;
import dev.hone.train.settings.RolloutSettings;

/** Base class of recipes that learn from completions of the policy. It provides prompts, rewards and sampling. */
public abstract class OnlineRecipe<M extends Model> implements Recipe<M> {
    final JobSettings settings;
    final RolloutSettings rollouts;
    final ModelOpening opening;
    final PromptText text;
    final RunPlan plan;
    final OnlinePlan online;
    private final Optional<Episodes> episodes;
    private final Validation validation;

    OnlineRecipe(RunPlan plan) {
        this.plan = plan;
        this.online = plan.online().orElseThrow();
        this.settings = plan.settings();
        this.rollouts = online.rollouts();
        this.opening = ModelOpening.of(settings);
        this.text = PromptText.scored(settings.text(), settings.data());
        this.validation = Validation.of(text.training(), rollouts.validationPrompts());
        this.episodes = online.rewards().program().episodes().or(online.rewards().environment()::source)
                .map(source -> new Episodes(
                        source, text.tokenizer(), text.template().orElseThrow(() -> new DataException(
                                "environments need a chat template to format tool results: choose one with"
                                        + " chat_template")),
                        new EpisodeStore(new RunFolder(settings.run().out()), rollouts.steps())));
    }

    @Override public final Set<ModelRole> models() { return plan.placeable(); }

    @Override public final Reading reading() {
        return new Reading(text.tokenizer(), text.template(), text.describe(), text.warnings(), false);
    }

    @Override public final boolean hasImages() { return text.hasImages(); }

    @Override public final int heldOut() { return text.evaluation().size(); }

    Decoder policy(DType dtype, Device device) { return opening.policy(dtype, device, text.tokenizer()); }

    /** A second model with all initial weights of the policy. */
    Decoder copy(Decoder policy) { return policy(policy.dtype(), policy.device()); }

    /** Opens the initial policy, or {@code ref_model}. */
    ReferenceModel frozen(Run run, PlannedModel model, Decoder policy) {
        if (model.weights() == Weights.NONE) {
            return run.frozen(() -> ReferenceModel.within(policy, opening.former()));
        }
        return run.frozen(() -> ReferenceModel.of(model.named().isEmpty() && settings.adapter().adapter().isPresent()
                ? copy(policy)
                : opening.reference(plan.folder(model), policy)));
    }

    /** Opens the rewards and the sources of completions. Call it before {@link Run#plan}, because they need memory. */
    Sources sources(Run run, Decoder policy) {
        RewardFunctions opened = run
                .frozen(() -> RewardFunctions.open(online.rewards(),
                        new Models.Resident(policy, opening.weights(), settings.adapter().codes()),
                        Judges.in(settings.run().out(), run.listener().notices())));
        RewardFunctions functions = settings.find(ProtectionSettings.class).flatMap(ProtectionSettings::ratingsFolder)
                .map(folder -> opened.with(new RatingLog(folder, run.ranks().rank(), run.listener().notices())))
                .orElse(opened);
        functions.judges().forEach(judge -> judge.forecast(online.prompts()
                * Math.ceilDiv(settings.totalSteps(online.stepsPerEpoch(order().size())), rollouts.steps()),
                online.samples(), longestPrompt(), rollouts.maxCompletionLength()));
        functions.gateWarnings().orElse(List.of()).forEach(run.listener()::notice);
        episodes.ifPresent(each -> run.own(each.source()));
        int parallel = rollouts.tensorParallelSize();
        Collective group = parallel == 1 ? Collective.ALONE : run.ranks().split(run.ranks().rank() / parallel);
        Function<Decoder, RolloutEngine.Builder> exact = model -> RolloutEngine.builder(model).text(text.words());
        Function<Decoder, RolloutEngine.Builder> engines = exact
                .andThen(each -> each.int8(online.asynchronous().int8Rollouts()));
        CompletionSource current = online.source() == OnlinePlan.Source.REMOTE
                ? new RemoteSource(run.own(
                        new Samplers(settings, online.samplers(), policy, text, rollouts.sampling(0), run)))
                : new LocalSource(policy, engines, group);
        List<CompletionSource> ahead = new ArrayList<>();
        while (ahead.size() < online.staleness()) {
            ahead.add(online.source() == OnlinePlan.Source.BACKGROUND
                    ? new BackgroundSource(run.own(samplerCopy(policy)), engines, online.staleness())
                    : current);
        }
        boolean models = !functions.backbones().isEmpty();
        boolean placed = models && run.placement().isApart();
        boolean sharded = models && settings.training().sharding() == Sharding.ZERO3;
        RolloutSampling sampling = new RolloutSampling(rollouts, text.modelText().stop(rollouts.stopStrings()),
                settings.training().seed());
        RolloutCollector collector = new RolloutCollector(current, sampling, episodes, functions, run.ranks(),
                placed ? run.placement() : ModelPlacement.everywhere(run.ranks()), RowGroups.of(settings));
        FirstCompletions first = new FirstCompletions(collector.with(new LocalSource(policy, exact, group)),
                text.training());
        Optional<NamedReward> penalty = outlierPenalty(first, run);
        return new Sources(penalty.map(functions::with).map(collector::with).orElse(collector),
                new RolloutBatches.Background(ahead, !placed && !sharded),
                model -> new LocalSource(model, exact, group), Optional.of(first).filter(_ -> episodes.isEmpty()));
    }

    private Optional<NamedReward> outlierPenalty(FirstCompletions first, Run run) {
        return outlierWeight() == 0 || episodes.isPresent()
                ? Optional.empty()
                : OutlierPenalty.of(first, online.rewards(),
                        settings.find(ProtectionSettings.class).orElseThrow(), run.listener());
    }

    final double outlierWeight() {
        return settings.find(ProtectionSettings.class).map(ProtectionSettings::outlierPenalty).orElse(0.0);
    }

    /** The trainer gathers and frees sharded matrices at any time, so a copy cannot share them. */
    private FollowingCopy samplerCopy(Decoder policy) {
        Decoder weights = policy.sharded().isEmpty() ? opening.copy(policy, text.tokenizer(), List.of()) : copy(policy);
        return new FollowingCopy("sampler", weights, policy, 1, 0, false);
    }

    /**
     * The opened sources of a run.
     *
     * @param training collects the completions that the policy learns from
     * @param exact makes a source that computes like the saved model
     * @param first empty in an environment
     */
    record Sources(RolloutCollector training, RolloutBatches.Background background,
            Function<Decoder, CompletionSource> exact, Optional<FirstCompletions> first) {
        RolloutCollector of(Decoder model) { return training.with(exact.apply(model)); }

        RolloutCollector rival(Decoder model, LogitsProcessor change) {
            return of(model).with(training.sampling().rival(change));
        }
    }

    /**
     * Whether completions share the forward pass of their prompt. They cannot if each sequence draws separate dropout
     * or noise.
     */
    boolean sharesPrompt(Run run, Decoder policy) {
        return policy.sharesPrefixes(run.dropout()) && settings.training().neftuneNoiseAlpha() == 0;
    }

    /**
     * @param shared whether completions share the forward pass of their prompt
     * @param demonstrations additional training rows in each step
     */
    StepSize size(boolean shared, List<Example> demonstrations) {
        int completions = plan.completionsPerRow();
        int prompt = longestPrompt();
        int completion = rollouts.maxCompletionLength();
        int demonstrationTokens = demonstrations.stream().mapToInt(row -> row.packed().tokens()).max().orElse(1);
        int longest = Math.max(demonstrationTokens,
                (shared ? prompt : completions * prompt) + completions * completion);
        return new StepSize(longest, Math.max(demonstrationTokens, prompt + completion),
                (long) longest * plan.rowsPerPrompt() * Math.ceilDiv(settings.training().rowsPerStep(), plan.samples()),
                online.stepsPerEpoch(order().size()), content(demonstrations), Optional.empty());
    }

    /** The tools of an environment make prompts longer. */
    private int longestPrompt() {
        PromptRow longest = text.training().stream().max(Comparator.comparingInt(row -> row.ids().length))
                .orElseThrow();
        return episodes.map(each -> Math.max(longest.ids().length,
                each.source().promptLength(RolloutCollector.task(longest, longest.index()), each.tokenizer(),
                        each.template())))
                .orElse(longest.ids().length);
    }

    private Map<String, Object> content(List<Example> demonstrations) {
        Map<String, Object> content = new LinkedHashMap<>();
        content.put("training prompts", PromptText.digest(text.training()));
        text.mixture().ifPresent(mixture -> content.put("mixture", mixture.identity()));
        content.put("evaluation prompts", text.evaluation().isEmpty() ? "none" : PromptText.digest(text.evaluation()));
        if (!demonstrations.isEmpty()) { content.put("demonstrations", RowsDigest.of(demonstrations)); }
        return content;
    }

    PromptOrder order() {
        return validation.remaining(text.order(settings.data().shuffleDataset(), settings.training().seed()));
    }

    RolloutBatches batches(Run run, Sources sources, ExperienceMaker maker, StepPlan steps) {
        return run.own(new RolloutBatches(online, order(), sources.training(), sources.background(), maker, steps,
                run.listener()));
    }

    Optional<ReferenceModel> reference(Run run, Decoder policy) {
        return plan.model(PlannedModel.Use.REFERENCE).map(planned -> frozen(run, planned, policy));
    }

    /** @param shared whether a micro-batch has room for a whole group that shares its prompt */
    ExperienceMaker withKlMetric(ExperienceMaker maker, Optional<ReferenceModel> reference, boolean shared, Run run,
            StepPlan steps) {
        return reference.isEmpty() || online.klSamples() == 0
                ? maker
                : new KlMeter(maker, reference.get(), online.klSamples(), rollouts.drawnAt(), shared,
                        steps.microbatches(), run.placement());
    }

    KlLimit klLimit(M model) {
        return new KlLimit(model.parameters(),
                new KlLimit.Limits(online.klLimit(), rollouts.generationKlLimit(), rollouts.steps()));
    }

    /**
     * The mean reward of one completion per validation prompt, or else per held-out prompt. Evaluations that choose no
     * model have the random draws of the verdict, so both use the same completions.
     */
    Optional<ModelEvaluation> evaluation(Sources sources, Decoder policy) {
        if (!validation.prompts().isEmpty()) {
            RolloutCollector delivered = sources.of(policy)
                    .with(sources.training().sampling().with(text.modelText().defaults().sampling()));
            return Optional.of(() -> evaluated(delivered, validation.prompts(), RolloutSampling.SELECTION));
        }
        if (text.evaluation().isEmpty()) { return Optional.empty(); }
        RolloutCollector exact = sources.of(policy);
        if (settings.run().loadBestModelAtEnd() || settings.run().earlyStoppingPatience() > 0) {
            return Optional.of(() -> evaluated(exact, text.evaluation(), RolloutSampling.SELECTION));
        }
        RolloutCollector cached = exact.ranks().size() > 1
                ? exact
                : exact.with(new CachedSource(policy, text.tokenizer().vocabulary(), exact.source()));
        return Optional.of(() -> evaluated(cached, text.evaluation(), RolloutSampling.VERDICT));
    }

    private static ModelEvaluation.Result evaluated(RolloutCollector collector, List<PromptRow> prompts,
            long generation) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        RolloutCollector.Result found = collector.collect(prompts, 1, generation, 0);
        double loss = -found.metrics().getOrDefault(RolloutCollector.PENALISED,
                found.metrics().getOrDefault("reward", Double.NaN));
        metrics.put("eval_loss", loss);
        found.metrics().forEach((name, value) -> metrics.put("eval_" + name, value));
        return new ModelEvaluation.Result(loss, metrics);
    }

    /** Adds the log-probs of the reference. */
    List<Example> withReference(List<Example> rows, ReferenceModel reference, StepPlan steps) {
        return reference.reading(() -> new CompletionReader(reference.decoder(), rollouts.drawnAt()).withReference(rows,
                steps.microbatches()));
    }

    /** An encoder without a length limit. */
    ExampleEncoder encoder() {
        return ExampleEncoder.of(text.tokenizer(), text.template(), EncodeOptions.of(Integer.MAX_VALUE));
    }

    /** Measures the rewards of new completions, for the verdict. */
    Subject subject(Sources sources, Decoder policy) {
        return new RewardedPolicy(sources.training(), text, online.samples());
    }
}
