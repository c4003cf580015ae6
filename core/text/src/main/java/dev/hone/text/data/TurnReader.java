package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.ToolJson;
import dev.hone.text.data.rating.BinaryLabel;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the turns of a dialogue in common formats: OpenAI, ShareGPT, pairs of question and answer, and alternating
 * texts. Other fields of a turn become extras.
 */
public final class TurnReader {
    private static final List<String> ROLE_KEYS = List.of("role", "from", "speaker");
    private static final List<String> CONTENT_KEYS = List.of("content", "value", "text");
    private static final List<String> USERS = List.of("user", "human");
    private static final List<String> ASSISTANTS = List.of("assistant", "gpt", "bot");
    private static final Set<String> CALLS = Set.of("function_call", "tool_call", "tool_calls");
    private static final Set<String> MODELS = Set.of("chatgpt", "bing", "bard", "claude", "llm", "ai", "chatbot");
    private static final Set<String> RESULTS = Set.of("function_response", "tool_response", "function_result",
            "tool_result");
    private static final Set<String> VALUE_TYPES = Set.of("text", "reasoning", "tool_call");
    private static final String CALL = "a call as {\"name\": \"…\", \"arguments\": {…}}";
    private static final String TURN = "{\"role\": \"user\", \"content\": \"…\"}";

    /** The beginning of turns in a text, also of damaged ones. */
    private static final Pattern WRITTEN = Pattern
            .compile("\\s*\\[\\s*\\{\\s*[\"'](role|from)[\"']\\s*:\\s*[\"'](system|user|human|assistant|gpt)[\"']");
    private static final Optional<Role> TOOL = Optional.of(Role.TOOL);

    private final Row row;
    /** Tool calls without a result so far: their ids and function names. */
    private final Deque<Map<String, Object>> open = new ArrayDeque<>();
    private int calls;

    TurnReader(Row row) { this.row = row; }

    /** Whether a value can be a list of turns, or an object that contains one. */
    public static boolean isDialogue(JsonNode value) {
        JsonNode first = list(value).path(0);
        return isTurn(value) || isTurn(first) || first.isArray() && first.size() == 2 && first.path(0).isString()
                || value.isString() && WRITTEN.matcher(value.stringValue()).lookingAt();
    }

    /** The turns of a list, or of an object that contains one, as the file has them. */
    public static Stream<JsonNode> written(JsonNode value) { return list(value).valueStream(); }

    private static JsonNode list(JsonNode value) {
        return value.path("messages").isArray() ? value.path("messages") : value;
    }

    /** Whether a value is a turn with a known role, a list of such turns, or an object with them as {@code messages}. */
    static boolean hasRoles(JsonNode value) {
        return isTurnRow(value) || (value.isArray() || value.path("messages").isArray())
                && written(value).anyMatch(TurnReader::isTurnRow);
    }

    /** Whether a row is a single turn: a text with a known role. */
    public static boolean isTurnRow(JsonNode row) {
        return ROLE_KEYS.stream().map(row::path)
                .anyMatch(name -> role(ColumnNames.normal(name.asString(""))).isPresent())
                && CONTENT_KEYS.stream().map(row::path).anyMatch(JsonNode::isString);
    }

    /** Whether the last turn is a reply of the assistant. */
    public static boolean endsWithReply(JsonNode value) {
        JsonNode turns = list(value);
        JsonNode last = turns.isArray() && !turns.isEmpty() ? turns.path(turns.size() - 1) : turns;
        return ROLE_KEYS.stream().filter(last::has).findFirst()
                .map(key -> role(ColumnNames.normal(last.path(key).asString(""))).equals(Optional.of(Role.ASSISTANT)))
                .orElse(last.isArray() || pair(last).isPresent() || last.isString() && turns.size() % 2 == 0);
    }

    private static boolean isTurn(JsonNode value) {
        return value.isObject() && (ROLE_KEYS.stream().anyMatch(value::has) || pair(value).isPresent());
    }

    /**
     * The turns of a value. They can be JSON text in a cell, or in a field {@code messages} next to a {@code system}
     * prompt.
     */
    List<Message> read(JsonNode value, String field) {
        if (value.isString()) {
            String text = value.stringValue().strip();
            if (!text.startsWith("[") && !text.startsWith("{")) {
                throw row.bad(field, "found text, expected turns as [" + TURN + ", …]");
            }
            return read(row.json(text, field, "turns as JSON"), field);
        }
        if (value.path("messages").isArray()) {
            String system = value.path("system").asString("");
            List<Message> turns = read(value.path("messages"), field);
            return system.isBlank() || turns.getFirst().role() == Role.SYSTEM
                    ? turns
                    : Stream.concat(Stream.of(Message.system(system)), turns.stream()).toList();
        }
        if (value.isObject()) { return turns(value, field + "[0]", 0).toList(); }
        if (!value.isArray() || value.isEmpty()) {
            throw row.bad(field, "found " + (value.isArray() ? "an empty list" : Row.describe(value))
                    + ", expected turns as [" + TURN + ", …]");
        }
        return IntStream.range(0, value.size()).boxed()
                .flatMap(i -> turns(value.path(i), field + "[" + i + "]", value.size() > 1 ? i : -1)).toList();
    }

    /** The keys of a question and its answer in one object. */
    private static Optional<List<String>> pair(JsonNode value) {
        Optional<String> user = key(value, USERS, Part.TASK.names(), List.of("input"), Part.QUESTION.names());
        Optional<String> assistant = key(value, ASSISTANTS, Part.COMPLETION.names());
        return user.flatMap(one -> assistant.map(other -> List.of(one, other)));
    }

    @SafeVarargs
    private static Optional<String> key(JsonNode value, List<String>... names) {
        return Arrays.stream(names).flatMap(List::stream).filter(name -> value.path(name).isString()).findFirst();
    }

    /**
     * @param place index among texts without role names, which alternate between user and assistant; -1 for a single
     *         text
     */
    private Stream<Message> turns(JsonNode turn, String at, int place) {
        if (turn.isString() && place >= 0) {
            return Stream.of(new Message(place % 2 == 0 ? Role.USER : Role.ASSISTANT, turn.stringValue()));
        }
        if (turn.isArray() && turn.size() == 2) {
            return Stream.of(Message.user(row.text(turn.path(0), at + "[0]")),
                    Message.assistant(row.text(turn.path(1), at + "[1]")));
        }
        if (!turn.isObject()) { throw row.unexpected(at, turn, "a turn as " + TURN); }
        if (ROLE_KEYS.stream().noneMatch(turn::has)) {
            Optional<List<String>> pair = pair(turn);
            if (pair.isPresent()) {
                return Stream.of(Message.user(turn.path(pair.get().get(0)).stringValue()),
                        Message.assistant(turn.path(pair.get().get(1)).stringValue()));
            }
        }
        return Stream.of(message(withUsualParts(turn, at), at));
    }

    /** Converts LLaMA-Factory's turns, which have a {@code loss_weight} and parts with a {@code value}. */
    private JsonNode withUsualParts(JsonNode turn, String at) {
        boolean values = turn.path("content").isArray() && turn.path("content").valueStream().anyMatch(
                part -> part.path("value").isString() && VALUE_TYPES.contains(part.path("type").asString("")));
        boolean context = turn.path("loss_weight").isNumber() && turn.path("loss_weight").doubleValue() == 0
                && endsWithReply(turn);
        if (!values && !context) { return turn; }
        ObjectNode usual = (ObjectNode) turn.deepCopy();
        usual.remove("loss_weight");
        if (context) { usual.put("weight", 0); }
        if (!values) { return usual; }
        ArrayNode parts = usual.putArray("content");
        for (JsonNode part : turn.path("content")) {
            JsonNode value = part.path("value");
            switch (value.isString() ? part.path("type").asString("") : "") {
                case "text" -> parts.addObject().put("type", "text").set("text", value);
                case "reasoning" -> parts.addObject().put("type", "thinking").set("thinking", value);
                case "tool_call" -> usual.withArrayProperty("tool_calls")
                        .add(JsonText.MAPPER.<JsonNode>valueToTree(call(row.json(value.stringValue(), at, CALL), at)));
                default -> parts.add(part);
            }
        }
        return usual;
    }

    private Message message(JsonNode turn, String at) {
        String roleKey = key(turn, ROLE_KEYS, at);
        JsonNode role = turn.path(roleKey);
        String name = ColumnNames.normal(role.asString(""));
        if (CALLS.contains(name)) { return calls(turn, at); }
        Role speaker = role(name).orElseThrow(() -> row.unexpected(at + "." + roleKey, role,
                "system, user, assistant or tool (or human, gpt, bot, function …)"));
        // Arrow gives all turns the same keys, and all calls the same arguments
        boolean filled = turn.properties().stream()
                .anyMatch(each -> each.getValue().isNull() && !CONTENT_KEYS.contains(each.getKey()));
        Map<String, Object> extras = new LinkedHashMap<>();
        turn.forEachEntry((key, value) -> {
            if (!key.equals(roleKey) && !CONTENT_KEYS.contains(key) && !value.isNull()) {
                extras.put(key, key.equals("tool_calls")
                        ? calls(filled ? ToolJson.withoutNulls(value) : value)
                        : JsonText.plain(value));
            }
        });
        if (speaker == Role.ASSISTANT && turn.path("function_call").isObject()) { // OpenAI's older format
            extras.remove("function_call");
            extras.putIfAbsent("tool_calls", List.of(call(turn.path("function_call"), at + ".function_call")));
        }
        String thinking = CONTENT_KEYS.stream().flatMap(key -> turn.path(key).valueStream())
                .filter(TurnReader::isThinking).map(part -> part.path("thinking").stringValue())
                .collect(Collectors.joining("\n"));
        if (!thinking.isEmpty()) { extras.putIfAbsent(Message.REASONING_FIELDS.getFirst(), thinking); }
        if (isContext(turn, at)) { extras.put("weight", 0); }
        if (speaker == Role.TOOL && !open.isEmpty()) { open.removeFirst().forEach(extras::putIfAbsent); }
        boolean onlyCalls = extras.containsKey("tool_calls") && CONTENT_KEYS.stream().noneMatch(turn::hasNonNull);
        return new Message(speaker, onlyCalls ? "" : content(turn, at), extras);
    }

    /** Whether a part of a turn's content is its reasoning, as in Mistral's format. */
    private static boolean isThinking(JsonNode part) {
        return part.path("type").asString("").equals("thinking") && part.path("thinking").isString();
    }

    private static Optional<Role> role(String name) {
        return MODELS.contains(name)
                ? Optional.of(Role.ASSISTANT)
                : RESULTS.contains(name) ? Optional.of(Role.TOOL) : Role.of(name);
    }

    /** Whether a reply is only context: OpenAI uses a weight of 0, other formats train or loss. */
    private boolean isContext(JsonNode turn, String at) {
        JsonNode weight = turn.path("weight");
        if (!weight.isMissingNode() && !weight.isNull() && BinaryLabel.of(weight).isEmpty()) {
            throw row.unexpected(at + ".weight", weight, "1 to train on the reply, or 0 to use it only as context");
        }
        return Stream.of("weight", "train", "loss").map(turn::path)
                .anyMatch(flag -> BinaryLabel.of(flag).equals(Optional.of(BinaryLabel.BAD)));
    }

    /** Tool calls in ShareGPT's format: JSON text with name and arguments, or a list of them. */
    private Message calls(JsonNode turn, String at) {
        String key = key(turn, CONTENT_KEYS, at);
        Message calls = turn.path(key).isString()
                ? calls(turn.path(key).stringValue(), at + "." + key)
                : reply(turn.path(key), at + "." + key);
        return isContext(turn, at) ? asContext(calls) : calls;
    }

    /** A reply that consists of the calls in a JSON text. */
    Message calls(String text, String at) { return reply(row.json(text, at, CALL), at); }

    private Message reply(JsonNode calls, String at) {
        return new Message(Role.ASSISTANT, "", Map.of("tool_calls", calls.isArray()
                ? calls.valueStream().map(call -> call(call, at)).toList()
                : List.of(call(calls, at))));
    }

    /** A tool call in the format of {@code tool_calls}; the next result belongs to it. */
    private Object call(JsonNode call, String at) {
        if (!call.path("name").isString()) { throw row.unexpected(at, call, CALL); }
        String name = call.path("name").stringValue();
        String id = String.format(Locale.ROOT, "call%05d", ++calls); // Mistral's templates require nine characters
        open.add(Map.of("tool_call_id", id, "name", name));
        Map<String, Object> function = new LinkedHashMap<>();
        function.put("name", name);
        function.put("arguments", JsonText.plain(arguments(call.path("arguments"))));
        Map<String, Object> whole = new LinkedHashMap<>();
        whole.put("id", id);
        whole.put("type", "function");
        whole.put("function", function);
        return whole;
    }

    /** Converts the arguments of calls from JSON text, which OpenAI uses, to objects, which chat templates expect. */
    private static Object calls(JsonNode value) {
        JsonNode calls = value.deepCopy();
        for (JsonNode call : calls) {
            for (JsonNode part : List.of(call, call.path("function"))) {
                if (part instanceof ObjectNode function && function.path("arguments").isString()) {
                    function.set("arguments", arguments(function.path("arguments")));
                }
            }
        }
        return JsonText.plain(calls);
    }

    private static JsonNode arguments(JsonNode value) {
        if (value.isMissingNode() || value.isNull() || value.isString() && value.stringValue().isBlank()) {
            return JsonText.MAPPER.createObjectNode();
        }
        if (!value.isString()) { return value; }
        return TryParse.json(JsonText.MAPPER, value.stringValue()).filter(JsonNode::isObject).orElse(value);
    }

    private String content(JsonNode turn, String at) {
        String key = key(turn, CONTENT_KEYS, at);
        JsonNode value = turn.path(key);
        if (value.isContainer()
                && TOOL.equals(role(ColumnNames.normal(turn.path(key(turn, ROLE_KEYS, at)).asString(""))))
                && !value.path(0).has("text")) {
            return value.toString(); // result of a function
        }
        if (!value.isArray()) { return row.text(AnswerText.written(value), at + "." + key); }
        return value.valueStream().filter(part -> !isThinking(part)).map(part -> {
            if (RowImages.isPart(part)) {
                throw row.bad(at + "." + key, "found an image, expected parts of type text only: images need a model"
                        + " that sees (docs/data.md#images)");
            }
            if (!part.path("text").isString()) {
                throw row.unexpected(at + "." + key, part, part.path("type").asString("text").equals("text")
                        ? "a part with its text in the field text or value"
                        : "parts of type text only, and not " + part.path("type"));
            }
            return part.path("text").stringValue();
        }).collect(Collectors.joining("\n"));
    }

    private String key(JsonNode turn, List<String> keys, String at) {
        return keys.stream().filter(turn::hasNonNull).findFirst()
                .or(() -> keys.stream().filter(turn::has).findFirst())
                .orElseThrow(() -> row.bad(at + "." + keys.getFirst(),
                        "it is missing; the turn has " + String.join(", ", turn.propertyNames())));
    }

    /** A reply that is not trained on. */
    static Message asContext(Message turn) {
        if (turn.role() != Role.ASSISTANT) { return turn; }
        Map<String, Object> extras = new LinkedHashMap<>(turn.extras());
        extras.put("weight", 0);
        return new Message(turn.role(), turn.content(), extras);
    }
}
