package dev.hone.train.verdict;

import dev.hone.reward.RewardInput;
import dev.hone.reward.rule.AnswerRules;
import dev.hone.text.Message;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.task.AnswerForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Compares replies with the answers in the data. */
public final class AnswerMatch {
    private AnswerMatch() {}

    /** Whether a reply contains one of the answers as whole words. */
    public static boolean contains(String reply, List<String> answers) {
        List<String> words = answers.stream().map(answer -> withoutPeriod(answer.strip()))
                .filter(word -> !word.isBlank()).toList();
        return !words.isEmpty() && new AnswerRules.WordList(words, List.of(), "", true)
                .score(RewardInput.text("", reply, Map.of())).total() > 0;
    }

    /**
     * A value that is equal for equal answers. JSON and calls are compared by value. Other text is compared without
     * case, repeated blanks and a final full stop; signs and other punctuation count.
     */
    static List<Object> key(ReplyParts reply) {
        List<Object> key = new ArrayList<>();
        String text = reply.text().strip();
        key.add(json(text).<Object>map(tree -> tree)
                .orElseGet(() -> withoutPeriod(text).replaceAll("\\s+", " ").toLowerCase(Locale.ROOT)));
        for (Message.Call call : reply.calls()) {
            key.add(call.name());
            key.add(JsonText.MAPPER.readTree(JsonText.MAPPER.writeValueAsString(call.arguments())));
        }
        return key;
    }

    static boolean isStructured(ReplyParts reply) {
        return !reply.calls().isEmpty() || AnswerForm.isStructured(reply.text());
    }

    private static Optional<JsonNode> json(String text) {
        if (!text.startsWith("{") && !text.startsWith("[")) { return Optional.empty(); }
        try {
            return Optional.of(CheckpointJson.MAPPER.readTree(text));
        } catch (JacksonException plain) {
            return Optional.empty();
        }
    }

    private static String withoutPeriod(String text) { return text.replaceFirst("(?<=.)[.。]$", ""); }
}
