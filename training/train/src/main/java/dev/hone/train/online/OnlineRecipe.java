package dev.hone.train.online;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.hub.Models;
import dev.hone.objective.advantage.Selection;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.DataException;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.PromptOrder;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.RowsDigest;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.StepSize;
import dev.hone.train.loop.Training;
import dev.hone.train.offline.ModelOpening;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.offline.SampleTexts;
import dev.hone.train.online.collect.EpisodeStore;
import dev.hone.train.online.collect.Given;
import dev.hone.train.online.collect.Judges;
import dev.hone.train.online.collect.OnlinePlan;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutCollectors;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.remote.Samplers;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.FrozenReference;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.SamplerSettings;

/** Base class of recipes that learn from completions of the policy. It provides prompts, rewards and sampling. */
public abstract class OnlineRecipe<M extends Model> implements Recipe<M> {
    final JobSettings settings;
    final RolloutSettings rollouts;
    final ModelOpening opening;
    final PromptText text;
    private final Given given;
    private final Optional<RolloutCollectors.Episodes> episodes;

    /**
     * @param rollouts the settings with the defaults of the method
     * @param rules checks of the method; they throw a {@link ConfigException}
     * @throws ConfigException with all errors in the settings
     */
    OnlineRecipe(JobSettings settings, RolloutSettings rollouts, Given given, Runnable... rules) {
        List<Runnable> all = new ArrayList<>(List.of(rules));
        all.add(() -> require(settings, given));
        all.add(() -> PromptText.require(settings.data()));
        together(all);
        this.settings = settings;
        this.rollouts = rollouts;
        this.opening = ModelOpening.of(settings);
        this.given = given.withEnvironment(settings);
        this.text = PromptText.load(settings.model().text(), settings.data());
        this.episodes = given.plays(settings)
                ? Optional.of(new RolloutCollectors.Episodes(
                        given.episodes().or(() -> settings.own(RolloutSettings.Environment.class).source())
                                .orElseThrow(),
                        text.tokenizer(), text.template().orElseThrow(() -> new DataException(
                                "environments need a chat template to format tool results: choose one with"
                                        + " chat_template")),
                        new EpisodeStore(new RunFolder(settings.run().out()), rollouts.steps())))
                : Optional.empty();
    }

    /** @throws ConfigException with all errors that can be found without reading files */
    public static void require(JobSettings settings, Given given) {
        RewardSettings rewards = settings.own(RewardSettings.class);
        List<Runnable> rules = new ArrayList<>(List.of(
                () -> rewards.require(given.withEnvironment(settings).rewards()), rewards::chosen,
                () -> OnlinePlan.require(settings), () -> OnlinePlan.requireAsynchronous(settings),
                () -> OnlinePlan.requireSamplers(settings)));
        if (given.plays(settings)) { rules.add(() -> OnlinePlan.requireEpisodes(settings)); }
        settings.find(CostSettings.class).ifPresent(costs -> {
            rules.add(() -> costs.require(given.costs()));
            rules.add(costs::chosen);
        });
        together(rules);
    }

    /** Runs all checks and reports their errors together. */
    private static void together(List<Runnable> rules) {
        List<Problem> problems = new ArrayList<>();
        for (Runnable rule : rules) {
            try {
                rule.run();
            } catch (ConfigException e) {
                problems.addAll(e.problems());
            }
        }
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    @Override public final Reading reading() {
        return new Reading(text.tokenizer(), text.template(), text.describe(), text.warnings());
    }

    @Override public final int heldOut() { return text.evaluation().size(); }

    Decoder policy(DType dtype, Device device) { return opening.policy(dtype, device, text.tokenizer()); }

    /**
     * The initial policy, or {@code ref_model}.
     *
     * @param apart whether the reference must be a separate model, because it is read while the policy generates
     */
    ReferenceModel reference(Decoder policy, boolean apart) {
        Optional<Path> named = settings.own(FrozenReference.class).refModel();
        return named.isEmpty() && policy.adapter().isPresent() && !apart
                ? ReferenceModel.within(policy, opening.former())
                : ReferenceModel.of(opening.reference(named.orElse(settings.model().model()), policy));
    }

    /** Opens the rewards and prepares the rollout collectors. */
    RolloutCollectors collectors(Run run, Decoder policy) {
        Judges judges = run.frozen(() -> Judges.open(settings, given,
                new Models.Resident(policy, opening.weights())));
        StoppingCriteria stop = text.modelText().stop(rollouts.stopStrings());
        episodes.ifPresent(each -> run.own(each.source()));
        return RolloutCollectors.of(run, rollouts, text.words(), stop, judges, settings.training().seed(), episodes);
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
     * @param completions number of completions per row
     * @param rows maximum number of rows per prompt
     * @param demonstrations additional training rows in each step
     */
    StepSize size(boolean shared, int completions, int rows, List<Example> demonstrations) {
        int prompt = longestPrompt();
        int completion = rollouts.maxCompletionLength();
        int demonstrationTokens = demonstrations.stream().mapToInt(row -> row.packed().tokens()).max().orElse(1);
        int longest = Math.max(demonstrationTokens,
                (shared ? prompt : completions * prompt) + completions * completion);
        OnlinePlan plan = OnlinePlan.of(settings);
        long steps = Math.ceilDiv(order().size(), plan.prompts()) * rollouts.steps()
                * settings.find(Selection.class).map(Selection::cycle).orElse(1);
        return new StepSize(longest, Math.max(demonstrationTokens, prompt + completion),
                (long) longest * rows * Math.ceilDiv(settings.training().rowsPerStep(), plan.samples()),
                Math.max(1, steps), content(demonstrations));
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

    PromptOrder order() { return text.order(settings.data().shuffleDataset(), settings.training().seed()); }

    /** @param copies of the policy for generations in the background */
    RolloutBatches batches(Decoder policy, PromptOrder prompts, RolloutCollector collector,
            List<RolloutBatches.BackgroundSampler> copies, ExperienceMaker maker, StepPlan plan, Run run) {
        Optional<Samplers> samplers = SamplerSettings.of(settings).isOn()
                ? Optional.of(run.own(new Samplers(settings, policy, text, rollouts.sampling(0), run.ranks())))
                : Optional.empty();
        boolean spread = settings.training().sharding() == Sharding.ZERO3 || run.placement().isApart();
        RolloutBatches.Elsewhere elsewhere = new RolloutBatches.Elsewhere(samplers,
                OnlinePlan.asynchronous(settings).maxStaleness(), copies, !(spread && Judges.readModels(settings)));
        return run.own(new RolloutBatches(prompts, collector, elsewhere, maker, OnlinePlan.of(settings), rollouts, plan,
                run.listener()));
    }

    /** The mean reward of one completion per held-out prompt; empty without held-out prompts. */
    Optional<ModelEvaluation> evaluation(RolloutCollector collector) {
        List<PromptRow> held = text.evaluation();
        return held.isEmpty() ? Optional.empty() : Optional.of(() -> evaluated(collector, held));
    }

    private static ModelEvaluation.Result evaluated(RolloutCollector collector, List<PromptRow> held) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        RolloutCollector.Result found = collector.collect(held, 1, -1, 0);
        double loss = -found.metrics().getOrDefault("reward", Double.NaN);
        metrics.put("eval_loss", loss);
        found.metrics().forEach((name, value) -> metrics.put("eval_" + name, value));
        return new ModelEvaluation.Result(loss, metrics);
    }

    /** An encoder without a length limit. */
    ExampleEncoder encoder() {
        return ExampleEncoder.of(text.tokenizer(), text.template(), EncodeOptions.of(Integer.MAX_VALUE));
    }

    /** The number of completions per prompt. */
    int samples() { return OnlinePlan.of(settings).samples(); }

    Training.Samples samples(Decoder policy) {
        return new SampleTexts(text.modelText())
                .fromPrompts(text.evaluation().isEmpty() ? text.training() : text.evaluation(),
                        settings.run().samples())
                .until(rollouts.maxCompletionLength(), rollouts.stopStrings()).by(policy);
    }
}
