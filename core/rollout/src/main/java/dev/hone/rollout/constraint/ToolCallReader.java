package dev.hone.rollout.constraint;

import module java.base;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Finds tool calls in a reply, in the formats of several model families. It needs the text with its special tokens. A
 * call that cannot be parsed remains in the text, so that the caller sees the model's output.
 */
public final class ToolCallReader {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();
    private static final Pattern FUNCTION = Pattern.compile("\\s*<function=([^>\\s]+)>(.*?)(?:</function>|$)\\s*",
            Pattern.DOTALL);
    private static final Pattern PARAMETER = Pattern.compile("<parameter=([^>]+)>\\n?(.*?)\\n?</parameter>",
            Pattern.DOTALL);
    private static final Pattern KEYED = Pattern.compile("<arg_key>(.*?)</arg_key>\\s*<arg_value>(.*?)</arg_value>",
            Pattern.DOTALL);
    private static final Pattern INVOKED = Pattern
            .compile("\\s*<[a-z]+:invoke name=\"([^\"]+)\">(.*?)</[a-z]+:invoke>\\s*", Pattern.DOTALL);
    private static final Pattern NAMED = Pattern.compile("<[a-z]+:parameter name=\"([^\"]+)\">(.*?)</[a-z]+:parameter>",
            Pattern.DOTALL);
    private static final Pattern ARGS = Pattern
            .compile("\\s*([^\\s\\[{]+)(?:\\[CALL_ID][^\\[]*)?(?:\\[ARGS])?\\s*(\\{.*)", Pattern.DOTALL);
    private static final Pattern SEPARATED = Pattern.compile(
            "(?:function<｜tool▁sep｜>(\\S+)\\s*```json\\s*(.*?)\\s*```|(\\S+?)<｜tool▁sep｜>(.*))\\s*", Pattern.DOTALL);

    /** The marks around a call; {@code end} can be missing at the end of a reply. */
    private enum Form {
        TAGGED("<tool_call>", "</tool_call>"),
        LISTED("[TOOL_CALLS]", "[TOOL_CALLS]"),
        CODE("<code>", "</code>"),
        BRACKETS("<|tool_call_start|>", "<|tool_call_end|>"),
        BRACES("<|tool_call>", "<tool_call|>"),
        PYTHON("<|python_tag|>", "<|python_tag|>"),
        INVOCATIONS("<atem:function_calls>", "</atem:function_calls>"),
        SEPARATORS("<｜tool▁call▁begin｜>", "<｜tool▁call▁end｜>");

        private final String begin;
        private final String end;

        Form(String begin, String end) {
            this.begin = begin;
            this.end = end;
        }
    }

    /** These marks around a list of calls are ignored. */
    private static final List<String> AROUND = List.of("<｜tool▁calls▁begin｜>", "<｜tool▁calls▁end｜>");

    private final Map<String, JsonNode> tools;

    /** @param tools parameter schemas by function name; the model can call only these functions */
    public ToolCallReader(Map<String, JsonNode> tools) { this.tools = Map.copyOf(tools); }

    /**
     * A reply, separated into text and calls.
     *
     * @param text the text before the first call
     */
    public record Reply(String text, List<ToolCall> calls) {}

    /** Parses a complete reply without its end token. */
    public Reply read(String reply) {
        String text = reply;
        for (String mark : AROUND) { text = text.replace(mark, ""); }
        Optional<Form> form = first(text);
        try {
            if (form.isEmpty()) {
                return bare(text).map(calls -> new Reply("", calls)).orElse(new Reply(reply, List.of()));
            }
            int at = text.indexOf(form.get().begin);
            List<ToolCall> calls = new ArrayList<>();
            for (int from = at; from >= 0; from = text.indexOf(form.get().begin, from)) {
                from += form.get().begin.length();
                int end = text.indexOf(form.get().end, from);
                calls.addAll(calls(form.get(), text.substring(from, end < 0 ? text.length() : end).strip()));
            }
            return calls.isEmpty()
                    ? new Reply(reply, List.of())
                    : new Reply(text.substring(0, at).stripTrailing(), calls);
        } catch (JacksonException | Literals.MistakeException malformed) {
            return new Reply(reply, List.of());
        }
    }

    private static Optional<Form> first(String text) {
        return Arrays.stream(Form.values()).filter(form -> text.contains(form.begin))
                .min(Comparator.comparingInt(form -> text.indexOf(form.begin)));
    }

    /**
     * The length of the text that is final. The rest could be the start of a call.
     *
     * @param unfinished the reply after the text that was final before
     * @param first whether no text was final before
     */
    public int certain(String unfinished, boolean first) {
        String start = unfinished.stripLeading();
        if (start.isEmpty() || first && (start.startsWith("{") || start.startsWith("["))) { return 0; } // may be a call
        List<String> marks = Stream.concat(Arrays.stream(Form.values()).map(form -> form.begin), AROUND.stream())
                .toList();
        int certain = marks.stream().mapToInt(unfinished::indexOf).filter(at -> at >= 0).min()
                .orElse(unfinished.length());
        for (String mark : marks) {
            for (int length = Math.min(mark.length() - 1, unfinished.length()); length > 0; length--) {
                if (mark.startsWith(unfinished.substring(unfinished.length() - length))) {
                    certain = Math.min(certain, unfinished.length() - length);
                    break;
                }
            }
        }
        while (certain > 0 && Character.isWhitespace(unfinished.charAt(certain - 1))) { certain--; } // part of the mark
        return certain;
    }

    private List<ToolCall> calls(Form form, String body) {
        return switch (form) {
            case TAGGED -> body.startsWith("{") ? List.of(call(JSON.readTree(body))) : tagged(body);
            case LISTED ->
                body.startsWith("[") ? listed(body) : matches(ARGS, body).map(call -> call(call, 1, 2)).toList();
            case CODE, BRACKETS, BRACES -> new Literals(body).calls();
            case PYTHON -> body.startsWith("{") ? listed("[" + body.replace("; ", ",") + "]") : builtIn(body);
            case INVOCATIONS -> matches(INVOKED, body)
                    .map(call -> new ToolCall(call.group(1), arguments(call.group(1), NAMED, call.group(2)))).toList();
            case SEPARATORS -> matches(SEPARATED, body)
                    .map(call -> call.group(1) != null ? call(call, 1, 2) : call(call, 3, 4)).toList();
        };
    }

    /** Splits a text into matches. They must cover the whole text. */
    private static Stream<MatchResult> matches(Pattern pattern, String text) {
        List<MatchResult> found = pattern.matcher(text).results().toList();
        int covered = found.stream().mapToInt(each -> each.end() - each.start()).sum();
        if (covered != text.length()) { throw new Literals.MistakeException("not a call: " + text); }
        return found.stream();
    }

    private static ToolCall call(MatchResult match, int name, int arguments) {
        return new ToolCall(match.group(name), object(JSON.readTree(match.group(arguments))));
    }

    private List<ToolCall> tagged(String body) {
        if (body.startsWith("<function=")) {
            return matches(FUNCTION, body)
                    .map(call -> new ToolCall(call.group(1), arguments(call.group(1), PARAMETER, call.group(2))))
                    .toList();
        }
        int end = body.indexOf('<');
        String name = (end < 0 ? body : body.substring(0, end)).strip();
        if (!tools.containsKey(name)) { throw new Literals.MistakeException("not a tool: " + name); }
        return List.of(new ToolCall(name, arguments(name, KEYED, body)));
    }

    /**
     * Reads arguments without quotes. If the schema of an argument does not require a string, its value is parsed as
     * JSON.
     */
    private Map<String, Object> arguments(String tool, Pattern pattern, String body) {
        Map<String, Object> arguments = new LinkedHashMap<>();
        JsonNode properties = tools.containsKey(tool) ? tools.get(tool).path("properties") : JSON.createObjectNode();
        pattern.matcher(body).results().forEach(match -> {
            String name = match.group(1).strip();
            String value = match.group(2);
            JsonNode type = properties.path(name).path("type");
            boolean text = type.isString() && type.stringValue().equals("string");
            arguments.put(name, text ? value : json(value));
        });
        return arguments;
    }

    private static Object json(String value) {
        try {
            return plain(JSON.readTree(value));
        } catch (JacksonException text) {
            return value;
        }
    }

    private static List<ToolCall> listed(String body) {
        return JSON.readTree(body).valueStream().map(ToolCallReader::call).toList();
    }

    /** Reads a call of a built-in tool, {@code web_search.call(query="…")}. Other code is left to the caller. */
    private static List<ToolCall> builtIn(String body) {
        return new Literals(body).calls().stream()
                .map(call -> new ToolCall(call.name().replaceFirst("\\.call$", ""), call.arguments())).toList();
    }

    /** The calls in a reply that contains only JSON calls of known tools. */
    private Optional<List<ToolCall>> bare(String text) {
        String body = text.strip();
        if (!body.startsWith("{") && !body.startsWith("[")) { return Optional.empty(); }
        List<ToolCall> calls = body.startsWith("[") ? listed(body) : List.of(call(JSON.readTree(body)));
        return Optional.of(calls)
                .filter(all -> !all.isEmpty() && all.stream().allMatch(call -> tools.containsKey(call.name())));
    }

    private static ToolCall call(JsonNode call) {
        JsonNode function = call.has("function") && call.get("function").isObject() ? call.get("function") : call;
        JsonNode arguments = function.has("arguments") ? function.get("arguments") : function.path("parameters");
        if (!function.path("name").isString()) { throw new Literals.MistakeException("a call without name"); }
        return new ToolCall(function.get("name").stringValue(), arguments.isMissingNode() || arguments.isNull()
                ? Map.of()
                : object(arguments.isString() ? JSON.readTree(arguments.stringValue()) : arguments));
    }

    private static Map<String, Object> object(JsonNode arguments) {
        if (!arguments.isObject()) { throw new Literals.MistakeException("arguments that are no object"); }
        Map<String, Object> object = new LinkedHashMap<>();
        arguments.properties().forEach(entry -> object.put(entry.getKey(), plain(entry.getValue())));
        return object;
    }

    private static Object plain(JsonNode value) {
        return value.isNull() ? Optional.empty() : JSON.convertValue(value, new TypeReference<Object>() {
        });
    }
}
