package dev.hone.eval;

import module java.base;
import dev.hone.reward.References;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.train.data.PromptRow;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A question from a file.
 *
 * @param text last user message, or the plain prompt
 * @param expected correct answers; empty if the row has no answer
 * @param facts columns of the row; {@code answer} is filled from the column with the expected answer
 */
record Question(PromptRow prompt, String text, List<String> expected, Map<String, String> facts) {
    private static final JsonMapper JSON = new JsonMapper();
    /** Columns that may contain the expected answer. */
    private static final List<String> ANSWERS = List.of("answer", "answers", "expected", "reference", "completion",
            "references", "response", "output", "solution", "target", "chosen");

    /** @param column with the expected answer */
    static Question of(PromptRow prompt, String column) {
        Sample row = prompt.prompt();
        Map<String, String> facts = new LinkedHashMap<>(row.fields());
        Optional<String> expected = Stream
                .concat(Stream.of(column), column.equals("answer") ? ANSWERS.stream() : Stream.empty())
                .map(facts::get).filter(Objects::nonNull).filter(text -> !text.isBlank()).findFirst()
                .or(() -> reply(facts));
        expected.ifPresent(text -> facts.putIfAbsent(column, text));
        return new Question(prompt, prompt.text(), expected.map(Question::texts).orElse(List.of()), facts);
    }

    /** Reads the expected answers. They can also be objects with a text, as in SQuAD and ToTTo. */
    private static List<String> texts(String value) {
        if (value.startsWith("{") || value.startsWith("[")) {
            try {
                JsonNode node = JSON.readTree(value);
                JsonNode list = node.isObject() ? node.path("text") : node;
                List<String> texts = list.valueStream().map(each -> each.isObject()
                        ? each.path(each.has("final_sentence") ? "final_sentence" : "text").asString("")
                        : each.asString("")).filter(text -> !text.isBlank()).toList();
                if (list.isArray() && texts.size() == list.size()) { return texts; }
            } catch (JacksonException plain) { // a plain answer that begins with a bracket
                return References.texts(value);
            }
        }
        return References.texts(value);
    }

    /** Returns the last turn of a conversation if it is the assistant's. */
    private static Optional<String> reply(Map<String, String> facts) {
        return Stream.of("messages", "conversations").map(facts::get).filter(Objects::nonNull).flatMap(turns -> {
            try {
                JsonNode all = JSON.readTree(turns);
                JsonNode last = all.path(all.size() - 1);
                boolean assistant = Set.of("assistant", "gpt")
                        .contains(last.path("role").asString(last.path("from").asString("")));
                String text = last.path("content").asString(last.path("value").asString(""));
                return assistant && !text.isBlank() ? Stream.of(text) : Stream.empty();
            } catch (JacksonException notJson) {
                return Stream.empty();
            }
        }).findFirst();
    }

    /** Returns file and line for messages. */
    String place() {
        Origin origin = prompt.prompt().origin();
        return origin.number() == 0 ? "question " + (prompt.index() + 1) : origin.unit() + " " + origin.number();
    }
}
