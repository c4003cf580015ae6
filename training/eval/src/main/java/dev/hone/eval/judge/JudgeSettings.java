package dev.hone.eval.judge;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.hub.Hub;
import dev.hone.reward.judge.chat.Criteria;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;

/** Settings of a language model that compares the answers of two models. */
@SettingGroup("Judge")
public record JudgeSettings(
        @Setting(names = Setting.Names.MODEL, others = "judge_url", doc = "Chat model that compares each answer with"
                + " that of the other model: judge(url=…), a URL, or a folder.")
        Optional<Path> judge,
        @Setting(doc = "Alias of url in judge(…).")
        String judgeUrl,
        @Setting(doc = "Alias of model in judge(…).")
        String judgeName,
        @Setting(doc = "Alias of token_env in judge(…).")
        String judgeTokenEnv,
        @Setting(files = true, doc = "Criteria for the judge, such as harmlessness; sets criteria in judge(…).")
        String judgeInstruction,
        @Setting(value = "" + JudgeSettings.LENGTH, min = 1, doc = "Maximum length of the judge's reply; sets"
                + " max_tokens in judge(…).")
        int judgeLength) {
    static final int LENGTH = 512;

    public JudgeSettings {
        new Checks().require(judge.isEmpty() || judgeUrl.isEmpty(), "judge_url", judgeUrl,
                "no value together with judge", "Give one of them.").done();
        service(judgeUrl, judgeName, judgeTokenEnv, judgeInstruction, judgeLength); // reports its mistakes
    }

    /** The settings of a judge behind an API; empty for a local model. */
    Optional<JudgeReward.Settings> service() {
        return service(judgeUrl, judgeName, judgeTokenEnv, judgeInstruction, judgeLength);
    }

    private static Optional<JudgeReward.Settings> service(String judge, String model, String tokenEnv,
            String instruction, int length) {
        if (judge.isEmpty()) { return Optional.empty(); }
        boolean ready = instruction.isEmpty() || Criteria.named(instruction).isPresent();
        Map<String, Object> aliases = new TreeMap<>(Map.of("model", model, "token_env", tokenEnv, "criteria",
                ready ? instruction : PairJudge.criteria(instruction), "max_tokens", length));
        aliases.values().removeAll(List.of("", LENGTH));
        return Optional.of(Judges.parse(judge, aliases, JudgeReward.Mode.PAIRS));
    }

    /** The judge's name in the results. */
    public String label() {
        return judge.map(Path::toString).map(Hub::named).or(() -> service().map(JudgeReward.Settings::label))
                .orElse("");
    }
}
