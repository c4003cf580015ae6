package dev.hone.eval.judge;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.hub.Hub;
import dev.hone.reward.judge.HttpService;

/** Settings of a language model that compares the answers of two models. */
@SettingGroup("Judge")
public record JudgeSettings(
        @Setting(names = Setting.Names.MODEL, doc = "Folder of a chat model that compares each answer with that of the other model.")
        Optional<Path> judge,
        @Setting(doc = "Address of an OpenAI-compatible API to use instead of --judge, such as"
                + " http://localhost:8080/v1.")
        String judgeUrl,
        @Setting(doc = "Name of the model at judge_url.")
        String judgeName,
        @Setting(doc = "Environment variable with the token for judge_url; empty = none.")
        String judgeTokenEnv,
        @Setting(files = true, doc = "Criteria for the judge. Default: helpfulness, correctness and depth.")
        String judgeInstruction,
        @Setting(value = "512", min = 1, doc = "Maximum length of the judge's reply in tokens.")
        int judgeLength) {
    public JudgeSettings {
        Checks checks = new Checks().require(judge.isEmpty() || judgeUrl.isEmpty(), "judge_url", judgeUrl,
                "no value together with judge", "Give one of them.")
                .require(judgeUrl.isEmpty() || !judgeName.isEmpty(), "judge_name", "nothing", "the name of a model",
                        "The service needs to know which model to ask.");
        if (!judgeUrl.isEmpty()) { HttpService.require(checks, "judge_url", judgeUrl, !judgeTokenEnv.isEmpty()); }
        checks.done();
    }

    /** Opens the judge; empty if the settings name no judge. */
    public Optional<Judge> open() {
        if (judge.isPresent()) { return Optional.of(new LocalJudge(judge.get(), judgeLength)); }
        return judgeUrl.isEmpty() ? Optional.empty() : Optional.of(new ServedJudge(this));
    }

    /** The judge's name in the results. */
    public String label() { return judge.map(Path::toString).map(Hub::named).orElse(judgeName); }
}
