package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.judge.HttpService;
import dev.hone.reward.judge.chat.ChatService;
import dev.hone.reward.judge.grader.GraderModels;
import dev.hone.reward.judge.grader.Graders;

/**
 * Chat models that may act as judges in the graders of reinforcement jobs. Requests select one by name and cannot set
 * an address.
 */
@SettingGroup("Judges of fine-tuning jobs")
public record JudgeSettings(
        @Setting(doc = "Base URL of an OpenAI-compatible service, such as this server's own http://127.0.0.1:8000/v1; empty = graders of the types score_model and label_model are refused.")
        String judgeUrl,
        @Setting(doc = "Name of the environment variable with that service's key; empty = none.")
        String judgeKeyEnv,
        @Setting(doc = "Maps the model names that graders use to models of that service, such as gpt-4o*: ORG/MODEL. A"
                + " * matches any characters.")
        Map<String, String> judgeModels,
        @Setting(value = "0", min = 0, doc = "Maximum number of input and output tokens that the judges of one job may"
                + " use. The job fails before it would exceed this budget, and can be resumed. 0 = no"
                + " limit.")
        long judgeTokenBudget) {
    private static final double TIMEOUT = 120;
    private static final int RETRIES = 5;
    private static final int LARGEST = 1 << 24;

    public JudgeSettings {
        judgeModels = Map.copyOf(judgeModels);
        if (!judgeUrl.isEmpty()) {
            HttpService.require(new Checks(), "judge_url", judgeUrl, !judgeKeyEnv.isEmpty())
                    .require(!judgeModels.isEmpty(), "judge_models", "nothing", "at least one model with judge_url")
                    .done();
        }
    }

    /** @param cache file of the judges' replies */
    Opened open(Optional<Path> cache) {
        if (judgeUrl.isEmpty()) { return new Opened(new Graders(Optional.empty()), Optional.empty()); }
        ChatService service = new ChatService(judgeUrl, HttpService.token("judge_key_env", judgeKeyEnv),
                new HttpService.Limits(TIMEOUT, RETRIES, 1, LARGEST), cache, judgeTokenBudget);
        return new Opened(new Graders(Optional.of(new GraderModels(service,
                name -> FineTuningSettings.named(judgeModels, name)))), Optional.of(service));
    }

    /** Graders with the service of their judges. */
    record Opened(Graders graders, Optional<ChatService> service) implements AutoCloseable {
        @Override public void close() { service.ifPresent(ChatService::close); }
    }
}
