package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The syntax of the name and the arguments of one tool call. */
sealed interface CallBody {
    Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_/-]++(?:\\.(?!call\\()[\\p{L}\\p{N}_/-]++)*+");

    /** @param end the position after the call */
    record Read(Message.Call call, int end) {}

    /**
     * The call at a position; empty if there is none.
     *
     * @param announced whether a mark says that this is a call; otherwise it must be recognisable as one
     */
    Optional<Read> read(String text, int from, Map<String, JsonNode> tools, boolean announced);

    /** Whether the text at a position begins like a call, even without a mark. */
    boolean looksLikeCall(String text, int from, Set<String> tools);

    /** Whether an unfinished text can become a call. */
    default boolean mayBegin(String text, Set<String> tools) {
        return tools.stream().anyMatch(name -> name.startsWith(text) || text.startsWith(name));
    }

    /** Whether the end of the arguments is visible without the marks after the call. */
    default boolean endsItself() { return true; }

    /** The name at a position; empty if there is none. Offered names can contain any characters. */
    private static String name(String text, int at, Set<String> tools) {
        Matcher word = NAME.matcher(text).region(at, text.length());
        return Stream.concat(tools.stream().filter(name -> text.startsWith(name, at)),
                Stream.of(word.lookingAt() ? word.group() : "")).max(Comparator.comparingInt(String::length))
                .orElseThrow();
    }

    private static Message.Call call(String name, Map<?, ?> arguments) {
        Map<String, @Nullable Object> named = new LinkedHashMap<>();
        arguments.forEach((key, value) -> named.put(String.valueOf(key), value));
        return new Message.Call("", name, named);
    }

    /** An object with name and arguments: {@code {"name": "f", "arguments": {"a": 1}}}. */
    record Wrapped(Literals syntax) implements CallBody {
        private static final List<String> NAMES = List.of("name", "tool_name");
        private static final List<String> ARGUMENTS = List.of("arguments", "parameters", "args");
        private static final Pattern START = Pattern
                .compile("\\s*+\\{\\s*+(?:\"type\"\\s*+:\\s*+\"function\"\\s*+,\\s*+)?"
                        + "\"name\"\\s*+:\\s*+\"([^\"]*+)\"?+(?:\\s*+,\\s*+\"(arguments|parameters)\"|([\\s,\"a-z]*+$))");

        @Override public Optional<Read> read(String text, int from, Map<String, JsonNode> tools, boolean announced) {
            Optional<Literals.Value> value = syntax.read(text, from);
            if (value.isEmpty() || !(value.get().value() instanceof Map<?, ?> outer)) { return Optional.empty(); }
            Map<?, ?> function = outer.get("function") instanceof Map<?, ?> inner ? inner : outer;
            Object arguments = field(function, ARGUMENTS);
            boolean hasNone = announced && function.size() == 1 || ARGUMENTS.stream().anyMatch(function::containsKey);
            if (arguments == null && hasNone) {
                arguments = Map.of();
            } else if (arguments instanceof String json) { arguments = Literals.JSON.whole(json).orElse(null); }
            return field(function, NAMES) instanceof String name && arguments instanceof Map<?, ?> map
                    ? Optional.of(new Read(call(name, map), value.get().end()))
                    : Optional.empty();
        }

        private static @Nullable Object field(Map<?, ?> object, List<String> names) {
            return object.get(names.stream().filter(object::containsKey).findFirst().orElse(names.getFirst()));
        }

        @Override public boolean looksLikeCall(String text, int from, Set<String> tools) {
            Matcher start = START.matcher(text).region(from, text.length());
            return start.lookingAt()
                    && (start.group(2) != null || tools.stream().anyMatch(name -> name.startsWith(start.group(1))));
        }

        @Override public boolean mayBegin(String text, Set<String> tools) { return text.startsWith("{"); }
    }

    /** A name, then the arguments in brackets: {@code f[ARGS]{"a": 1}} or {@code f(a=1)}. */
    record Named(Marks afterName, Literals syntax) implements CallBody {
        @Override public Optional<Read> read(String text, int from, Map<String, JsonNode> tools, boolean announced) {
            int start = Marks.afterSpaces(text, from);
            String name = name(text, start, tools.keySet());
            int at = afterName.skip(text, start + name.length());
            if (name.isEmpty() || at < 0 || !announced && !tools.containsKey(name)) { return Optional.empty(); }
            return syntax.arguments(text, at).flatMap(value -> value.value() instanceof Map<?, ?> arguments
                    ? Optional.of(new Read(call(name, arguments), value.end()))
                    : Optional.empty());
        }

        @Override public boolean looksLikeCall(String text, int from, Set<String> tools) {
            int start = Marks.afterSpaces(text, from);
            String name = name(text, start, tools);
            int at = tools.contains(name) ? afterName.skip(text, start + name.length()) : -1;
            return at >= 0 && (!afterName.isEmpty() || text.startsWith("(", at) || text.startsWith("{", at));
        }
    }

    /**
     * A name, then each argument between marks: {@code f><parameter=a>1</parameter>}. Strings have no quotes, so the
     * schema of the tool determines the types.
     *
     * @param beforeString the marks between a key and a string
     * @param beforeOther the marks between a key and another value; equal to the former if the marks show no type
     * @param padding the whitespace that the template writes before and after a value
     * @param closing the marks after the call, up to the first one
     */
    record Keyed(Marks afterName, Marks beforeKey, Marks beforeString, Marks beforeOther, Marks afterValue,
            List<String> padding, Marks closing) implements CallBody {
        @Override public Optional<Read> read(String text, int from, Map<String, JsonNode> tools, boolean announced) {
            int start = Marks.afterSpaces(text, from);
            String name = name(text, start, tools.keySet());
            int at = afterName.skip(text, start + name.length());
            if (name.isEmpty() || at < 0 || !announced && !tools.containsKey(name)) { return Optional.empty(); }
            JsonNode schema = tools.getOrDefault(name, MissingNode.getInstance());
            Map<String, @Nullable Object> arguments = new LinkedHashMap<>();
            for (int key = beforeKey.skip(text, at); key >= 0; key = beforeKey.skip(text, at)) {
                at = argument(text, key, schema, arguments);
                if (at < 0) { return Optional.empty(); }
            }
            return Optional.of(new Read(new Message.Call("", name, arguments), at));
        }

        /** Adds an argument and returns the position after it, or -1. */
        private int argument(String text, int from, JsonNode schema, Map<String, @Nullable Object> arguments) {
            int keyEnd = text.indexOf(beforeString.tokens().getFirst(), from);
            if (keyEnd < 0) { return -1; }
            int string = beforeString.skip(text, keyEnd);
            int start = string >= 0 ? string : beforeOther.skip(text, keyEnd);
            int end = start < 0 ? -1 : valueEnd(text, start);
            String key = text.substring(from, keyEnd).strip();
            if (end < 0 || key.isEmpty() || key.contains("\n")) { return -1; }
            String value = unpadded(text.substring(start, end));
            if (beforeString.tokens().equals(beforeOther.tokens())) {
                arguments.put(key, ArgumentTypes.typed(value, schema, key));
            } else {
                arguments.put(key, string >= 0 ? value : ArgumentTypes.untyped(value));
            }
            return afterValue.skip(text, end);
        }

        /** A value can contain its end mark, so the mark counts only before the next key or the end of the call. */
        private int valueEnd(String text, int start) {
            String mark = afterValue.tokens().getFirst();
            for (int end = text.indexOf(mark, start); end >= 0; end = text.indexOf(mark, end + 1)) {
                int after = afterValue.skip(text, end);
                if (after >= 0 && (beforeKey.skip(text, after) >= 0 || closing.skip(text, after) >= 0)) { return end; }
            }
            return -1;
        }

        private String unpadded(String value) {
            String rest = value.startsWith(padding.getFirst()) ? value.substring(padding.getFirst().length()) : value;
            return rest.endsWith(padding.getLast())
                    ? rest.substring(0, rest.length() - padding.getLast().length())
                    : rest;
        }

        @Override public boolean looksLikeCall(String text, int from, Set<String> tools) {
            return tools.contains(name(text, Marks.afterSpaces(text, from), tools));
        }

        @Override public boolean endsItself() { return false; }
    }
}
