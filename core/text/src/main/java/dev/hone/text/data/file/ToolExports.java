package dev.hone.text.data.file;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts the rows that Chatbot Arena and Open WebUI export to ordinary columns. */
public final class ToolExports {
    private static final List<String> RESPONSES = List.of("response_a", "response_b");
    private static final List<String> WINNERS = List.of("winner_model_a", "winner_model_b", "winner_tie");

    private ToolExports() {}

    /**
     * The converted row. Other rows do not change.
     *
     * @throws BadRowException if an exported row lacks a part of its conversation
     */
    public static Row converted(Row row) {
        ObjectNode fields = row.fields();
        if (fields.path("data").has("rating") && fields.path("meta").has("message_id")) { return openWebUi(row); }
        boolean arena = RESPONSES.stream().allMatch(name -> JsonText.unpacked(fields.path(name)).path(0).isValueNode())
                && JsonText.unpacked(fields.path("prompt")).path(0).isString();
        return arena ? arena(row) : row;
    }

    /** Each cell has a text for each turn. The vote concerns the whole conversation after the first question. */
    private static Row arena(Row row) {
        ObjectNode fields = row.fields().deepCopy();
        List<JsonNode> questions = row.list("prompt");
        fields.set("prompt", questions.getFirst());
        for (String column : RESPONSES) {
            List<JsonNode> replies = row.list(column);
            if (replies.size() != questions.size()) {
                throw row.bad(column,
                        "found " + replies.size() + " replies, expected " + questions.size() + ", one for each prompt");
            }
            ArrayNode turns = fields.putArray(column);
            for (int i = 0; i < replies.size(); i++) {
                if (i > 0) { turns.add(turn("user", row.text(questions.get(i), "prompt[" + i + "]"))); }
                turns.add(turn("assistant", row.text(replies.get(i), column + "[" + i + "]")));
            }
        }
        if (WINNERS.stream().allMatch(fields::has)) {
            List<String> marked = WINNERS.stream().filter(name -> row.truth(row.required(name), name)).toList();
            if (marked.size() != 1) {
                throw row.bad(String.join(", ", WINNERS), "found " + marked.size() + " winners, expected one");
            }
            fields.remove(WINNERS).put("winner", marked.getFirst().substring("winner_".length()));
        }
        return new Row(fields, row.origin());
    }

    /** The snapshot has a tree of messages. The ancestors of the rated reply are its prompt. */
    private static Row openWebUi(Row row) {
        JsonNode messages = row.fields().at("/snapshot/chat/chat/history/messages");
        List<JsonNode> turns = new ArrayList<>();
        String id = row.fields().at("/meta/message_id").asString("");
        do {
            JsonNode message = messages.path(id);
            if (!message.isObject() || turns.size() == messages.size()) {
                throw row.bad("snapshot", "found no conversation that leads to the message \"" + id
                        + "\", expected Open WebUI's export of feedback with the snapshots of its chats");
            }
            turns.add(turn(message.path("role").asString(""), row.text(message.path("content"), "snapshot")));
            id = message.path("parentId").asString("");
        } while (!id.isEmpty());
        String system = row.fields().at("/snapshot/chat/chat/params/system").asString("");
        if (!system.isBlank()) { turns.add(turn("system", system)); }
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        fields.putArray("prompt").addAll(turns.subList(1, turns.size()).reversed());
        fields.putArray("completion").add(turns.getFirst());
        fields.set("thumbs", row.fields().at("/data/rating"));
        return new Row(fields, row.origin());
    }

    private static ObjectNode turn(String role, String content) {
        return JsonText.MAPPER.createObjectNode().put("role", role).put("content", content);
    }
}
