package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/** Creates a prompt from a row: the turns before the last replies, the expected answer, and all other fields. */
final class PromptReader extends PassageReader {
    PromptReader(Row row, Schema schema) { super(row, schema); }

    Sample read() {
        String field = column("prompt");
        requirePrompt();
        List<Message> messages = new ArrayList<>(pairText(field).orElseGet(this::promptMessages));
        String reply = !messages.isEmpty() && messages.getLast().role() == Role.ASSISTANT
                ? messages.getLast().content()
                : "";
        while (!messages.isEmpty() && messages.getLast().role() == Role.ASSISTANT) { messages.removeLast(); }
        Passage.Dialogue prompt = withSystem(messages);
        if (prompt.messages().stream().allMatch(turn -> turn.content().isBlank())) {
            throw row.bad(field, "no message with text before the reply, expected a prompt");
        }
        Map<String, String> others = row
                .typedTexts(row.fields().propertyNames().stream().filter(name -> !name.equals(field)).toList());
        return new Sample(prompt, List.of(), Map.of(), others, row.origin(),
                new ExpectedAnswer(row, schema, prompt.messages().getLast().content()).find(reply));
    }

    /**
     * Prompt and answer of a pair whose texts include the prompt and are not split into turns. The prompt ends with the
     * last marker of a reply, or else with the common beginning of both texts.
     */
    private Optional<List<Message>> pairText(String field) {
        JsonNode whole = row.fields().path(field);
        Optional<JsonNode> other = row.fields().propertyNames().stream()
                .filter(column -> Part.arePair(field, column) || Part.arePair(column, field)).map(row.fields()::path)
                .findFirst().filter(JsonNode::isString);
        if (marked || !whole.isString() || other.isEmpty() || schema.prompt().size() > 1) { return Optional.empty(); }
        String text = whole.stringValue();
        int end = DialogueFormat.lastReply(text)
                .orElseGet(() -> PairReader.sharedText(text, other.get().stringValue()));
        if (text.substring(0, end).isBlank()) {
            throw row.bad(field, "the two answers have no common beginning, expected a prompt before both or in a"
                    + " column of its own; name that column with prompt_field");
        }
        return Optional
                .of(List.of(Message.user(text.substring(0, end)), Message.assistant(text.substring(end).strip())));
    }
}
