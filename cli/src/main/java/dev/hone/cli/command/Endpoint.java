package dev.hone.cli.command;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.ChatRequest;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.settings.ColumnSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A model behind an OpenAI-compatible endpoint, with the prompts that it answers. */
@SettingGroup("A model on a server")
record Endpoint(
        @Setting(required = true, doc = "Base URL of the server, such as http://127.0.0.1:8000/v1, or judge(url=…).")
        String url,
        @Setting(doc = "Name of the model on the server. Default: the server's only model.")
        Optional<String> model,
        @Setting(doc = "Name of the environment variable with the server's key, if it needs one.")
        Optional<String> apiKeyEnv,
        @Setting(doc = "One prompt.")
        Optional<String> prompt,
        @Setting(names = Setting.Names.DATASET, doc = "Files with prompts, instead of --prompt.")
        List<String> data,
        @Setting(textFile = true, aliases = "system", doc = GenerateCommand.SYSTEM)
        Optional<String> systemPrompt,
        @Setting(min = 1, aliases = "max_completion_length", doc = "Maximum length of a reply in tokens. Default: 512.")
        Optional<Integer> maxNewTokens,
        @Setting(min = 0, doc = "Sampling temperature. Default: 0, always the most probable token.")
        Optional<Double> temperature) {
    Endpoint { GenerateCommand.requirePrompts(prompt, data).done(); }

    static boolean isNamed(List<String> words) {
        return words.stream().anyMatch(word -> word.equals("--url") || word.startsWith("--url="));
    }

    JudgeReward.Settings service() {
        Map<String, Object> flags = new HashMap<>();
        Map.of("model", model, "token_env", apiKeyEnv, "max_tokens", maxNewTokens, "temperature", temperature)
                .forEach((key, value) -> value.ifPresent(given -> flags.put(key, given)));
        return Judges.parse(url, flags, JudgeReward.Mode.SCORE);
    }

    List<Sample> prompts(ColumnSettings columns) {
        return GenerateCommand.withSystem(systemPrompt, prompt.map(text -> List.of(Sample.dialogue(Message.user(text))))
                .orElseGet(() -> DatasetReader.read(data, columns.readOptions().withKind(DataKind.PROMPTS)).samples()));
    }

    /** The replies in the order of the prompts. A missing text gives a warning, or an error if all are missing. */
    List<ChatReply> answer(List<Sample> prompts, Judges judges) {
        try (JudgeReward server = judges.open(service(), "model")) {
            List<ChatRequest> requests = prompts.stream()
                    .map(each -> server.request(each.prompt().messages(), OptionalLong.empty())).toList();
            server.plan(requests.stream());
            List<ChatReply> replies = server.ask(requests);
            List<String> failures = replies.stream().filter(reply -> reply.text().isEmpty()).map(ChatReply::failure)
                    .toList();
            if (failures.isEmpty()) { return replies; }
            String fault = failures.size() + " of " + replies.size() + " prompts have no finished reply: "
                    + failures.getFirst().replace("max_tokens in judge(…)", "--max_new_tokens");
            if (failures.size() == replies.size()) { throw new DataException(fault); }
            Notice.warning("data", fault).sendTo(judges.notes());
            return replies;
        }
    }
}
