package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.model.hub.MergedQlora;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.score.CostQuality;
import dev.hone.pipeline.score.RewardData;
import dev.hone.pipeline.score.RewardRun;
import dev.hone.pipeline.score.ScoreSettings;
import dev.hone.tensor.ComputeDType;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.train.data.RowGroups;
import dev.hone.train.memory.Inference;
import dev.hone.train.offline.RewardQuality;
import dev.hone.train.offline.SpoiledWins;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Deadline;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.spoiled.SpoiledAnswers;

/**
 * Fails if a reward model orders too few pairs correctly. It also tests the model on spoiled answers. With safety labels,
 * it tests a cost model too, and measures the limit of the cost.
 */
public final class Gate implements Stage {
    @SettingGroup("Gate")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, aliases = "reward_model_path", doc = "Folder of the reward model.")
            Path rewardModel,
            @Setting(names = Setting.Names.DATASET, required = true, doc = "Preference pairs that the reward model"
                    + " was not trained on.")
            List<String> data,
            @Setting(names = Setting.Names.DATASET, doc = "Rated pairs of the policy's own answers, whose accuracy is"
                    + " also shown.")
            List<String> policyData,
            @Setting(names = Setting.Names.MODEL, doc = "Folder of a cost model, which is tested on safety_data.")
            Optional<Path> costModel,
            @Setting(names = Setting.Names.DATASET, doc = "Pairs with safety labels that the cost model was not"
                    + " trained on.")
            List<String> safetyData,
            @Setting(value = "0.6", above = 0, max = 1, aliases = "accuracy", doc = "Minimum share of the pairs that it must"
                    + " order correctly.")
            double gateAccuracy,
            @Setting(value = "true", doc = "Also fail if the 95 % interval of the accuracy reaches the default"
                    + " gate_accuracy. Otherwise this is a warning. A given gate_accuracy is always required.")
            boolean failIfDoubtful,
            @Setting(value = "false", doc = "Fail if one kind of spoiled answers beats the chosen answers in"
                    + " significantly more than half of the comparisons. Otherwise this is a warning.")
            boolean failIfExploitable,
            @Setting(value = "false", doc = "Fail unless it orders more pairs correctly than the rule that the longer"
                    + " answer is better.")
            boolean failIfLengthSuffices,
            @Setting(doc = "Time after which no further spoiled answers are tested, such as 5m. All pairs are always"
                    + " tested, and with fail_if_exploitable so are the spoiled answers.")
            Optional<String> gateTime,
            @Setting(doc = "Column that divides the pairs into groups, whose accuracies are shown.")
            String groupBy,
            @Setting(doc = "Folder for gate.json and scores.jsonl. Default: no files are written.")
            Optional<Path> out,
            @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain"
                    + " text; empty = the model's template.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false. A column with the same"
                    + " name overrides them.")
            Map<String, String> chatTemplateKwargs,
            @Setting(value = "auto", doc = "Number type of the computation; auto = the fastest one for the"
                    + " device.")
            ComputeDType dtype,
            @Setting(value = "auto", doc = "Device: auto, cpu, cuda or cuda:N.")
            String device) {
        public Settings {
            Deadline.require(new Checks(), "gate_time", gateTime)
                    .require(safetyData.isEmpty() || costModel.isPresent(), "cost_model", "nothing",
                            "the model that safety_data tests")
                    .done();
        }

        ModelSettings files(Path model) { return new ModelSettings(model, dtype, device, 0); }

        /** A pipeline can give its cost_model to all stages. */
        Optional<Path> testedCostModel() { return costModel.filter(_ -> !safetyData.isEmpty()); }

        RowGroups groups() { return RowGroups.read(groupBy, data, List.of()); }
    }

    /** The model that a gate with these settings tests. */
    public static Path rewardModel(Config config) { return config.get(Settings.class).rewardModel(); }

    /** Whether a gate with these settings measures {@link CostQuality#LIMIT}. */
    public static boolean testsCosts(Config config) {
        return config.find(Settings.class).flatMap(Settings::testedCostModel).isPresent();
    }

    @Override public String name() { return "gate"; }

    @Override public List<Class<? extends Record>> settings() { return List.of(Settings.class); }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        Settings gate = config.get(Settings.class);
        Notices notices = Stage.notices(context);
        RowGroups groups = gate.groups();
        RewardRun.Tested tested = test(gate, "scores.jsonl", notices);
        Map<String, Double> numbers = new LinkedHashMap<>(tested.quality().numbers());
        numbers.putAll(tested.spoiled().numbers());
        numbers.putAll(tested.ownPrompt().numbers());
        groups.divide(tested.pairs(), Map.Entry::getKey).forEach((name, pairs) -> {
            double accuracy = RewardQuality.of(pairs.stream().map(Map.Entry::getValue).toList()).accuracy();
            numbers.put("groups/" + name + "/accuracy", accuracy);
            notices.accept(String.format(Locale.ROOT, "group %s: accuracy %.1f %% on %,d pairs", name, 100 * accuracy,
                    pairs.size()));
        });
        if (!gate.policyData().isEmpty()) { numbers.put("policy_accuracy", policyAccuracy(gate, tested, notices)); }
        Optional<CostQuality> costs = testCosts(gate, notices);
        costs.ifPresent(quality -> numbers.putAll(quality.numbers()));
        gate.out().ifPresent(out -> Results.replace(out.resolve("gate.json"), numbers));
        Notice result = decide(config, tested.quality());
        costs.ifPresent(
                quality -> quality.require(gate.gateAccuracy(), gate.costModel().orElseThrow(), "gate_accuracy"));
        if (gate.failIfLengthSuffices()) {
            tested.quality().requireLead(gate.rewardModel(), "fail_if_length_suffices");
        }
        if (gate.failIfExploitable()) { tested.spoiled().requireRobust(gate.rewardModel(), "fail_if_exploitable"); }
        tested.spoiled().warning("the reward model").ifPresent(notices::notice);
        notices.notice(result);
        return new Outcome(true, numbers);
    }

    /** @throws dev.hone.model.ModelException if the accuracy is too low */
    static Notice decide(Config config, RewardQuality quality) {
        Settings gate = config.get(Settings.class);
        double least = gate.gateAccuracy();
        if (gate.failIfDoubtful() || config.origins().containsKey("gate_accuracy")
                || quality.interval().high() < least) {
            quality.requireAccuracy(least, gate.rewardModel(), "gate_accuracy");
        }
        String limit = String.format(Locale.ROOT, "%.1f %%", 100 * least);
        return quality.accuracy() >= least
                ? Notice.info("passed: the required accuracy is " + limit)
                : Notice.warning("result", "the reward model has " + accuracy(quality) + ", which may be below "
                        + limit + ". The training continues, and the comparison decides."
                        + " More ratings or another reward_base can help");
    }

    private static String accuracy(RewardQuality quality) {
        return String.format(Locale.ROOT, "accuracy %.1f %% (%.1f to %.1f %%) on %,d pairs", 100 * quality.accuracy(),
                100 * quality.interval().low(), 100 * quality.interval().high(), quality.pairs());
    }

    private static RewardRun.Tested test(Settings gate, String file, Notices notices) {
        RewardData data = pairs(gate);
        try (Results results = new Results(gate.out().map(out -> out.resolve(file)), row -> {})) {
            RewardRun.Tested tested = RewardRun.test(data, gate.files(gate.rewardModel()),
                    scoring(gate, gate.rewardModel(), gate.data()), results,
                    gate.failIfExploitable() ? Deadline.NONE : Deadline.after(gate.gateTime()), notices);
            results.complete();
            return tested;
        }
    }

    /** A reward model can order other systems' answers well, and still fail on the answers that it will score. */
    private static double policyAccuracy(Settings gate, RewardRun.Tested tested, Notices notices) {
        RewardQuality quality = tested.quality();
        if (!gate.policyData().equals(gate.data())) {
            quality = test(Config.with(gate, Map.of("data", gate.policyData())), "policy-scores.jsonl", _ -> {})
                    .quality();
        }
        String text = "on the policy's answers: " + accuracy(quality);
        notices.notice(quality.interval().high() < gate.gateAccuracy()
                ? Notice.warning("data", text + ", which is below gate_accuracy. Rate more of these answers")
                : Notice.info(text));
        return quality.accuracy();
    }

    private static Optional<CostQuality> testCosts(Settings gate, Notices notices) {
        if (gate.costModel().isPresent() && gate.safetyData().isEmpty()) {
            notices.accept("the cost model is not tested: give pairs with safety labels as safety_data");
        }
        return gate.testedCostModel().map(model -> RewardRun.testCosts(safetyPairs(gate, model), gate.files(model),
                scoring(gate, model, gate.safetyData()), notices));
    }

    @Override public List<Inference> inferences(Config config, RowSize expected) {
        Settings gate = config.get(Settings.class);
        RowSize pairs = expected.orRead(gate.data(), () -> pairs(gate).dataset().samples());
        int spoiled = Math.min(pairs.rows(), SpoiledWins.MOST_ANSWERS);
        int texts = pairs.asWholeRows(pairs.rows() + spoiled,
                2 * pairs.rows() + (SpoiledAnswers.Kind.values().length + 1) * spoiled);
        return Stream.concat(Stream.of(gate.rewardModel()), gate.testedCostModel().stream())
                .map(MergedQlora::unmerged).map(gate::files)
                .map(files -> Inference.scoring(files, texts, pairs.tokens())).toList();
    }

    @Override public boolean opensQloraAdapters() { return true; }

    @Override public void requireData(Config config) {
        Settings gate = config.get(Settings.class);
        pairs(gate);
        gate.groups();
        gate.testedCostModel().ifPresent(model -> safetyPairs(gate, model));
    }

    private static RewardData safetyPairs(Settings gate, Path model) {
        return RewardData.readSafety(scoring(gate, model, gate.safetyData()),
                LoadedModel.images(model, Optional.empty()));
    }

    private static ScoreSettings scoring(Settings gate, Path model, List<String> data) {
        return ConfigReader
                .record(ScoreSettings.class, Map.of("data", data, "chat_template", gate.chatTemplate(),
                        "chat_template_kwargs", gate.chatTemplateKwargs()))
                .of(gate.files(model));
    }

    private static RewardData pairs(Settings gate) {
        RewardData data = RewardData.read(scoring(gate, gate.rewardModel(), gate.data()), LabelledSettings.defaults(),
                LoadedModel.images(gate.rewardModel(), Optional.empty()));
        if (data.kind() != DataKind.PREFERENCES) {
            throw new DataException("found rows of single texts in " + gate.data()
                    + ", expected pairs of a better and a worse answer: name a file of pairs as data");
        }
        return data;
    }
}
