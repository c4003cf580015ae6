package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.score.RewardData;
import dev.hone.pipeline.score.RewardRun;
import dev.hone.pipeline.score.ScoreSettings;
import dev.hone.tensor.ComputeDType;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.train.data.RowGroups;
import dev.hone.train.offline.RewardQuality;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ModelSettings;

/** Fails if a reward model orders too few pairs correctly. It also tests the model on spoiled answers. */
public final class Gate implements Stage {
    @SettingGroup("Gate")
    record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, aliases = "reward_model_path", doc = "Folder of the reward model.")
            Path rewardModel,
            @Setting(names = Setting.Names.DATASET, required = true, doc = "Preference pairs that the reward model"
                    + " was not trained on.")
            List<String> data,
            @Setting(value = "0.6", above = 0, max = 1, aliases = "accuracy", doc = "Minimum share of the pairs that it must"
                    + " order correctly.")
            double gateAccuracy,
            @Setting(value = "false", doc = "Fail if one kind of spoiled answers beats the chosen answers in"
                    + " significantly more than half of the comparisons. Otherwise this is a warning.")
            boolean failIfExploitable,
            @Setting(value = "false", doc = "Fail unless it orders more pairs correctly than the rule that the longer"
                    + " answer is better.")
            boolean failIfLengthSuffices,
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
        ModelSettings files() { return new ModelSettings(rewardModel, dtype, device, 0); }

        RowGroups groups() { return RowGroups.read(groupBy, data, List.of()); }
    }

    /** The model that a gate with these settings tests. */
    public static Path rewardModel(Config config) { return config.get(Settings.class).rewardModel(); }

    @Override public String name() { return "gate"; }

    @Override public List<Class<? extends Record>> settings() { return List.of(Settings.class); }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        Settings gate = config.get(Settings.class);
        Notices notices = Stage.notices(context);
        RowGroups groups = gate.groups();
        RewardRun.Tested tested = test(gate, notices);
        Map<String, Double> numbers = new LinkedHashMap<>(tested.quality().numbers());
        numbers.putAll(tested.spoiled().numbers());
        groups.divide(tested.pairs(), Map.Entry::getKey).forEach((name, pairs) -> {
            double accuracy = RewardQuality.of(pairs.stream().map(Map.Entry::getValue).toList()).accuracy();
            numbers.put("groups/" + name + "/accuracy", accuracy);
            notices.accept(String.format(Locale.ROOT, "group %s: accuracy %.1f %% on %,d pairs", name, 100 * accuracy,
                    pairs.size()));
        });
        gate.out().ifPresent(out -> Results.replace(out.resolve("gate.json"), numbers));
        tested.quality().requireAccuracy(gate.gateAccuracy(), gate.rewardModel(), "gate_accuracy");
        if (gate.failIfLengthSuffices()) {
            tested.quality().requireLead(gate.rewardModel(), "fail_if_length_suffices");
        }
        if (gate.failIfExploitable()) { tested.spoiled().requireRobust(gate.rewardModel(), "fail_if_exploitable"); }
        tested.spoiled().warning("the reward model").ifPresent(notices::notice);
        notices.accept(String.format(Locale.ROOT, "passed: the required accuracy is %.1f %%",
                100 * gate.gateAccuracy()));
        return new Outcome(true, numbers);
    }

    private static RewardRun.Tested test(Settings gate, Notices notices) {
        RewardData data = pairs(gate);
        try (Results results = new Results(gate.out().map(out -> out.resolve("scores.jsonl")), row -> {})) {
            RewardRun.Tested tested = RewardRun.test(data, gate.files(), scoring(gate), results, notices);
            results.complete();
            return tested;
        }
    }

    @Override public void requireData(Config config) {
        pairs(config.get(Settings.class));
        config.get(Settings.class).groups();
    }

    private static ScoreSettings scoring(Settings gate) {
        return ConfigReader
                .record(ScoreSettings.class, Map.of("data", gate.data(), "chat_template", gate.chatTemplate(),
                        "chat_template_kwargs", gate.chatTemplateKwargs()))
                .of(gate.files());
    }

    private static RewardData pairs(Settings gate) {
        RewardData data = RewardData.read(scoring(gate), LabelledSettings.defaults(),
                LoadedModel.images(gate.rewardModel(), Optional.empty()));
        if (data.kind() != DataKind.PREFERENCES) {
            throw new DataException("found rows of single texts in " + gate.data()
                    + ", expected pairs of a better and a worse answer: name a file of pairs as data");
        }
        return data;
    }
}
