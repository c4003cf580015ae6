package dev.hone.eval.judge;

import module java.base;

import dev.hone.config.Config;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.settings.ComparisonSettings;

/** Tries the judges of commands that run later, so that a wrong key shows before the first stage of a pipeline. */
public final class JudgeTrials {
    /** The settings that select rewards. */
    private static final List<String> REWARDS = List.of("reward", "cost", "eval_reward", "verdict_judge");

    private JudgeTrials() {}

    /** Sends one request to each different judge, and throws if one fails or another reward cannot work here. */
    public static void send(List<Config> commands) {
        commands.stream().flatMap(JudgeTrials::rewards).forEach(RewardRules.Chosen::requireAvailable);
        commands.stream().flatMap(config -> Stream.concat(judges(config), ofEvaluations(config))).distinct()
                .forEach(settings -> {
                    try (JudgeReward judge = settings.open()) {
                        judge.trial();
                    }
                });
    }

    private static Stream<JudgeReward.Settings> judges(Config config) {
        return rewards(config).flatMap(reward -> Judges.judge(reward).stream());
    }

    private static Stream<RewardRules.Chosen> rewards(Config config) {
        Map<String, Object> values = config.toMap();
        Stream<List<String>> lists = REWARDS.stream().map(
                key -> values.get(key) instanceof List<?> texts
                        ? texts.stream().map(String::valueOf).toList()
                        : List.of());
        Stream<List<String>> services = Stream.of("rater", "teacher_url")
                .map(key -> Judges.spelled(values.getOrDefault(key, "").toString()))
                .filter(text -> text.contains("judge("))
                .map(List::of);
        return Stream.concat(lists, services)
                .filter(texts -> !texts.isEmpty()).flatMap(texts -> RewardRules.parse(texts).stream());
    }

    private static Stream<JudgeReward.Settings> ofEvaluations(Config config) {
        return config.find(JudgeSettings.class)
                .or(() -> config.find(ComparisonSettings.Questions.class)
                        .map(each -> new JudgeSettings(each.evalJudge(),
                                each.evalJudgeUrl(), each.evalJudgeName(), each.evalJudgeTokenEnv(), "",
                                JudgeSettings.LENGTH)))
                .flatMap(JudgeSettings::service).stream();
    }
}
