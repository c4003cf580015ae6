package dev.hone.train.online.collect;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.config.io.RowList;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.hub.Models;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.judge.ModelReward;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.StopReason;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.FrozenModels;
import dev.hone.train.loop.Resources;
import dev.hone.train.offline.RewardQuality;
import dev.hone.train.offline.SpoiledWins;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.spoiled.SpoiledAnswers;

/**
 * The reward and cost functions of a run, from the settings and from the program.
 *
 * @param costs empty for methods without costs
 * @param backbones of the reward and cost models
 * @param models the rewards that are reward models
 * @param gateWarnings from the test with spoiled answers; empty unless {@code gate_data} or an earlier gate has it
 */
public record RewardFunctions(Rewards rewards, Optional<Rewards> costs, List<Backbone> backbones,
        List<NamedReward> models, Optional<List<Notice>> gateWarnings, Optional<RatingLog> ratings,
        Resources resources) implements FrozenModels {
    private static final int SCORED_TOGETHER = 2048;
    private static final ScopedValue<Set<Path>> GATED = ScopedValue.newInstance();

    /** Runs a stage of a pipeline whose gates have already tested these reward models on spoiled answers. */
    public static <T> T afterGates(Set<Path> models, Supplier<T> stage) {
        return ScopedValue.where(GATED, models).call(stage::get);
    }

    /** @param resident the policy, whose frozen weights a reward model can share */
    public static RewardFunctions open(RewardPlan plan, Models.Resident resident, Judges judges) {
        RewardSettings rewards = plan.settings();
        List<NamedReward> added = new ArrayList<>(plan.program().rewards());
        if (plan.hasEnvironment()) {
            added.add(Attempt.environmentReward(added.isEmpty() && plan.rewards().isEmpty()));
        }
        return Resources.opening(resources -> {
            List<NamedReward> named = open(plan.rewards(), resources, resident, judges);
            List<NamedReward> models = named.stream().filter(each -> each.function() instanceof ModelReward).toList();
            boolean gated = GATED.isBound() && GATED.get().containsAll(RewardPlan.models(plan.rewards()));
            Optional<List<Notice>> gate = rewards.gateData().isEmpty()
                    ? Optional.of(List.<Notice>of()).filter(_ -> gated)
                    : Optional.of(gate(rewards, models));
            List<NamedReward> costs = open(plan.costs(), resources, resident, judges);
            List<Backbone> backbones = Stream.concat(named.stream(), costs.stream()).map(NamedReward::function)
                    .filter(ModelReward.class::isInstance)
                    .map(each -> ((ModelReward) each).model().backbone()).toList();
            return new RewardFunctions(rewards.rewards(joined(named, added)),
                    plan.costSettings().map(each -> rewards.rewards(joined(costs, plan.program().costs()))),
                    backbones, models, gate, Optional.empty(), resources);
        });
    }

    private static List<NamedReward> open(List<RewardRules.Chosen> chosen, Resources resources,
            Models.Resident resident, Judges judges) {
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            return chosen.stream().map(each -> judges.open(each, opened, Optional.of(resident))).toList();
        } finally {
            opened.forEach(resources::add);
        }
    }

    private static List<NamedReward> joined(List<NamedReward> named, List<NamedReward> added) {
        return Stream.concat(named.stream(), added.stream()).toList();
    }

    /**
     * Requires a minimum accuracy of {@code reward_model} on {@code gate_data} before a policy learns from it.
     *
     * @return a warning for each model that prefers spoiled answers to the chosen ones
     */
    private static List<Notice> gate(RewardSettings settings, List<NamedReward> models) {
        List<String> data = settings.gateData();
        Path folder = settings.rewardModel().orElseThrow();
        DataSettings files = ConfigReader.of(DataSettings.class)
                .bind(Map.of("data", DataFolder.forEvaluation(data)), "").get(DataSettings.class);
        ModelReward reward = (ModelReward) models.getFirst().function();
        new Checks().require(reward.model().meaning().kind() != ScoreMeaning.Kind.STEPS, "gate_data", data,
                "no value for " + folder, "This reward model scores solution steps and cannot compare two"
                        + " completions.")
                .done();
        TrainingData pairs = TrainingData.forScores(DataKind.PREFERENCES, folder, files, LabelledSettings.defaults(),
                SampleOrder.Reads.ALL, reward.model().input());
        RewardQuality.of(new RewardScorer(reward.model(), SCORED_TOGETHER), pairs.training().examples())
                .requireAccuracy(settings.gateAccuracy(), folder, "gate_accuracy");
        return SpoiledWins.warnings(models, RowList.map(pairs.trainingSamples(), RewardFunctions::chosen),
                SpoiledWins.MOST_ANSWERS, "gate_data");
    }

    private static RewardInput chosen(Sample pair) {
        return new RewardInput(pair.prompt().messages(), pair.prompt().text(), SpoiledAnswers.Answer.of(pair).text(),
                new int[0], new float[0], StopReason.END_TOKEN, RewardInput.withTools(pair.fields(), pair.prompt()), 0);
    }

    /** The chat models among the rewards and costs. */
    public Stream<JudgeReward> judges() {
        return Stream.concat(Stream.of(rewards), costs.stream()).flatMap(each -> each.rewards().stream())
                .map(NamedReward::function).filter(JudgeReward.class::isInstance).map(JudgeReward.class::cast);
    }

    /** These functions with a further reward. Closing either closes the models of both. */
    public RewardFunctions with(NamedReward added) {
        return new RewardFunctions(
                new Rewards(joined(rewards.rewards(), List.of(added)), rewards.limits(), rewards.missing()),
                costs, backbones, models, gateWarnings, ratings, resources);
    }

    /** These functions without the {@link OutlierPenalty}, whose fall is no gain. */
    public RewardFunctions withoutPenalty() {
        return new RewardFunctions(
                new Rewards(
                        rewards.rewards().stream().filter(each -> !(each.function() instanceof OutlierPenalty))
                                .toList(),
                        rewards.limits(), rewards.missing()),
                costs, backbones, models, gateWarnings, ratings, resources);
    }

    /** These functions with a log, which closes together with them. */
    public RewardFunctions with(RatingLog log) {
        return new RewardFunctions(rewards, costs, backbones, models, gateWarnings, Optional.of(resources.add(log)),
                resources);
    }

    /** Calls the rewards, and logs their scores. */
    public RewardScores score(List<RewardInput> inputs) {
        RewardScores scores = rewards.score(inputs);
        ratings.ifPresent(log -> log.add(inputs, scores));
        return scores;
    }

    @Override public ModelRole role() { return ModelRole.REWARD; }

    @Override public void close() { resources.close(); }
}
