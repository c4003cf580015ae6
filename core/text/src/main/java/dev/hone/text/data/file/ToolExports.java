package dev.hone.text.data.file;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Converts the rows that Chatbot Arena, Open WebUI, Label Studio and Argilla export to ordinary columns. */
public final class ToolExports {
    /** The column that Label Studio's flat exports have. */
    public static final String ANNOTATION = "annotation_id";
    private static final String RESPONSES = ".responses";
    private static final List<Pattern> LIKE_ARENA = Stream
            .of("prompt|question|query", "(response|answer)[ _]?[a1]", "(response|answer)[ _]?[b2]")
            .map(name -> Pattern.compile(name, Pattern.CASE_INSENSITIVE)).toList();
    /** Open WebUI writes a model's reasoning into the text of its reply. */
    private static final Pattern REASONING = Pattern.compile("(?s)^\\s*<details type=\"reasoning\".*?</details>\\s*");
    private static final Pattern TEXTS = Pattern.compile("\\s*\\[\\s*[\"']");
    private static final List<String> WINNERS = List.of("winner_model_a", "winner_model_b", "winner_tie");

    private ToolExports() {}

    /**
     * The converted rows, at least one. Other rows do not change.
     *
     * @throws BadRowException if an exported row lacks a part of its conversation
     */
    public static List<Row> converted(Row row) {
        ObjectNode fields = row.fields();
        if (fields.has("meta") && unpacked(row, "data").has("rating") && unpacked(row, "meta").has("message_id")) {
            return List.of(openWebUi(row));
        }
        if (fields.path("data").isObject() && fields.path("annotations").isArray()
                && fields.path("annotations").valueStream().allMatch(each -> each.path("result").isArray())) {
            return labelStudio(row);
        }
        if (fields.propertyNames().stream().anyMatch(name -> name.endsWith(RESPONSES))) { return argilla(row); }
        // Most rows have no list of texts, and their cells need not be parsed here.
        if (fields.valueStream().noneMatch(cell -> cell.path(0).isString()
                || cell.isString() && TEXTS.matcher(cell.stringValue()).lookingAt())) {
            return List.of(row);
        }
        List<String> texts = arenaColumns(fields);
        boolean arena = texts.size() == LIKE_ARENA.size() && unpacked(row, texts.getFirst()).path(0).isString()
                && texts.stream().allMatch(name -> unpacked(row, name).path(0).isValueNode());
        return List.of(arena ? arena(row, texts) : row);
    }

    private static JsonNode unpacked(Row row, String column) { return JsonText.unpacked(row.fields().path(column)); }

    private static List<String> arenaColumns(ObjectNode fields) {
        return LIKE_ARENA.stream()
                .map(like -> fields.propertyNames().stream().filter(like.asMatchPredicate()).findFirst())
                .takeWhile(Optional::isPresent).flatMap(Optional::stream).toList();
    }

    /** A row for each annotation of a task, with a column for each of its results. A task without any stays one row. */
    private static List<Row> labelStudio(Row row) {
        ObjectNode task = (ObjectNode) row.fields().path("data");
        List<Row> rows = new ArrayList<>();
        for (JsonNode annotation : row.fields().path("annotations")) {
            if (annotation.path("was_cancelled").asBoolean(false)) { continue; }
            ObjectNode fields = task.deepCopy().put(ANNOTATION, annotation.path("id").asString(""));
            for (JsonNode result : annotation.path("result")) {
                JsonNode value = result.path("value");
                JsonNode plain = value.size() == 1 && !value.has("taxonomy") ? value.iterator().next() : value;
                fields.set(besides(task, result.path("from_name").asString("label")),
                        plain.isArray() && plain.size() == 1 ? plain.path(0) : plain);
            }
            rows.add(new Row(fields, row.origin()));
        }
        return rows.isEmpty() ? List.of(new Row(task, row.origin())) : rows;
    }

    /** The column for the answers to a question, which can have the name of a text that it judges. */
    private static String besides(ObjectNode texts, String question) {
        return texts.has(question) ? question + "_annotation" : question;
    }

    /** A row for each user's submitted responses. The suggestions of models do not count. */
    private static List<Row> argilla(Row row) {
        List<String> questions = row.fields().propertyNames().stream().filter(name -> name.endsWith(RESPONSES))
                .map(name -> name.substring(0, name.length() - RESPONSES.length())).toList();
        ObjectNode texts = JsonText.MAPPER.createObjectNode();
        row.fields().forEachEntry((name, cell) -> {
            if (!name.equals("status") && questions.stream().noneMatch(each -> name.startsWith(each + "."))) {
                texts.set(name, cell);
            }
        });
        ObjectNode unanswered = texts.deepCopy();
        questions.forEach(question -> unanswered.putNull(besides(texts, question)));
        Map<String, ObjectNode> byUser = new LinkedHashMap<>();
        for (String question : questions) {
            JsonNode responses = unpacked(row, question + RESPONSES);
            JsonNode status = unpacked(row, question + RESPONSES + ".status");
            JsonNode users = unpacked(row, question + RESPONSES + ".users");
            for (int i = 0; i < responses.size(); i++) {
                if (!status.path(i).asString("submitted").equals("submitted")) { continue; }
                byUser.computeIfAbsent(users.path(i).asString("" + i), _ -> unanswered.deepCopy())
                        .set(besides(texts, question), winner(responses.path(i)));
            }
        }
        return (byUser.isEmpty() ? List.of(unanswered) : byUser.values()).stream()
                .map(fields -> new Row(fields, row.origin())).toList();
    }

    /** The better of two ranked names; other responses do not change. */
    private static JsonNode winner(JsonNode response) {
        if (!response.isArray() || response.size() != 2) { return response; }
        if (response.path(0).isString()) { return response.path(0); }
        int order = Integer.compare(response.path(0).path("rank").asInt(1), response.path(1).path("rank").asInt(2));
        return order == 0 ? StringNode.valueOf("tie") : response.path(order < 0 ? 0 : 1).path("value");
    }

    /** Each cell has a text for each turn. The vote concerns the whole conversation after the first question. */
    private static Row arena(Row row, List<String> texts) {
        ObjectNode fields = row.fields().deepCopy();
        List<JsonNode> questions = row.list(texts.getFirst());
        fields.set(texts.getFirst(), questions.getFirst());
        for (String column : texts.subList(1, texts.size())) {
            List<JsonNode> replies = row.list(column);
            if (replies.size() != questions.size()) {
                throw row.bad(column,
                        "found " + replies.size() + " replies, expected " + questions.size() + ", one for each prompt");
            }
            ArrayNode turns = fields.putArray(column);
            for (int i = 0; i < replies.size(); i++) {
                if (i > 0) { turns.add(turn("user", row.text(questions.get(i), texts.getFirst() + "[" + i + "]"))); }
                turns.add(turn("assistant", row.text(replies.get(i), column + "[" + i + "]")));
            }
        }
        List<String> winners = fields.propertyNames().stream().filter(name -> WINNERS.contains(RatingCell.words(name)))
                .toList();
        if (winners.size() == WINNERS.size()) {
            winners.stream().filter(name -> !RatingCell.text(fields.path(name)).matches("(?i)[01](\\.0)?|true|false"))
                    .forEach(name -> {
                        throw row.unexpected(name, fields.path(name), "true or false");
                    });
            List<String> marked = winners.stream()
                    .filter(name -> RatingCell.text(fields.path(name)).matches("(?i)1.*|true")).toList();
            if (marked.size() != 1) {
                throw row.bad(String.join(", ", winners), "found " + marked.size() + " winners, expected one");
            }
            fields.remove(winners).put("winner", RatingCell.words(marked.getFirst()).substring("winner_".length()));
        }
        return new Row(fields, row.origin());
    }

    /** The snapshot has a tree of messages. The ancestors of the rated reply are its prompt. */
    private static Row openWebUi(Row row) {
        JsonNode chat = unpacked(row, "snapshot").at("/chat/chat");
        JsonNode messages = chat.at("/history/messages");
        List<JsonNode> turns = new ArrayList<>();
        String id = unpacked(row, "meta").path("message_id").asString("");
        do {
            JsonNode message = messages.path(id);
            if (!message.isObject() || turns.size() == messages.size()) {
                throw row.bad("snapshot", "found no conversation that leads to the message \"" + id
                        + "\", expected Open WebUI's export of feedback with the snapshots of its chats, or its export of chats");
            }
            String text = row.text(message.path("content"), "snapshot");
            turns.add(turn(message.path("role").asString(""), REASONING.matcher(text).replaceFirst("")));
            id = message.path("parentId").asString("");
        } while (!id.isEmpty());
        String system = chat.at("/params/system").asString("");
        if (!system.isBlank()) { turns.add(turn("system", system)); }
        ObjectNode fields = JsonText.MAPPER.createObjectNode();
        fields.putArray("prompt").addAll(turns.subList(1, turns.size()).reversed());
        fields.putArray("completion").add(turns.getFirst());
        fields.set("thumbs", unpacked(row, "data").path("rating"));
        return new Row(fields, row.origin());
    }

    private static ObjectNode turn(String role, String content) {
        return JsonText.MAPPER.createObjectNode().put("role", role).put("content", content);
    }
}
