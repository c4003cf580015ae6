package dev.hone.text;

import module java.base;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A message of a conversation.
 *
 * @param role the speaker
 * @param content the text, without template markers; it can contain the tags of {@linkplain Image images}
 * @param extras other fields for chat templates (tool_calls, name, reasoning_content …), as JSON values (String,
 *         Number, Boolean, List, Map)
 */
public record Message(Role role, String content, Map<String, Object> extras) {
    private static final String CALLS = "tool_calls";
    private static final String FUNCTION = "function";
    private static final String ARGUMENTS = "arguments";
    /** Names of the reasoning in data files and APIs. Hone writes the first one. */
    public static final List<String> REASONING_FIELDS = List.of("reasoning_content", "thinking", "reasoning");

    /**
     * A call of a tool.
     *
     * @param id links the call to the message with its result; can be empty
     * @param arguments JSON values by parameter name. An empty {@link Optional} becomes null.
     */
    public record Call(String id, String name, Map<String, @Nullable Object> arguments) {
        public Call { arguments = object(arguments); }

        /** The identifier of the call with this index. Mistral's templates require nine letters or digits. */
        public static String id(int index) { return String.format(Locale.ROOT, "call%05d", index); }

        /** The call in the form of transformers: OpenAI's form, with the arguments as an object. */
        public Map<String, Object> toMap() {
            Map<String, Object> function = new LinkedHashMap<>();
            function.put("name", name);
            function.put(ARGUMENTS, arguments);
            Map<String, Object> call = new LinkedHashMap<>();
            if (!id.isEmpty()) { call.put("id", id); }
            call.put("type", FUNCTION);
            call.put(FUNCTION, function);
            return call;
        }

        /**
         * Reads a call in OpenAI's form, or an object with {@code name} and {@code arguments}.
         *
         * @throws DataException if the call has no name, or its arguments are not an object or the JSON text of one
         */
        public static Call of(@Nullable Object json) {
            if (!(json instanceof Map<?, ?> call) || !(function(call).get("name") instanceof String name)) {
                throw new DataException("found a call without name, expected an object with name and arguments");
            }
            Object given = Objects.requireNonNullElse(function(call).get(ARGUMENTS), "");
            try {
                if (given instanceof String text) {
                    given = text.isBlank() ? Map.of() : JsonMapper.shared().readValue(text, Object.class);
                }
            } catch (JacksonException notJson) {
                throw new DataException("the arguments of the call of " + name + " are not valid JSON", notJson);
            }
            if (!(given instanceof Map<?, ?> arguments)) {
                throw new DataException("the arguments of the call of " + name + " are not a JSON object");
            }
            return new Call(call.get("id") instanceof String id ? id : "", name, object(arguments));
        }

        private static Map<?, ?> function(Map<?, ?> call) {
            return call.get(FUNCTION) instanceof Map<?, ?> function ? function : call;
        }

        private static Map<String, @Nullable Object> object(Map<?, ?> map) {
            Map<String, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((name, value) -> copy.put(String.valueOf(name), value(value)));
            return Collections.unmodifiableMap(copy);
        }

        private static @Nullable Object value(@Nullable Object value) {
            return switch (value) {
                case Optional<?> optional -> value(optional.orElse(null));
                case Map<?, ?> map -> object(map);
                case List<?> list -> list.stream().map(Call::value).toList();
                case null, default -> value;
            };
        }
    }

    public Message { extras = Map.copyOf(extras); }

    public Message(Role role, String content) { this(role, content, Map.of()); }

    /** Whether to train on this reply; {@code "weight": 0} in the data marks a reply that is only context. */
    public boolean isTrained() {
        return !(extras.get("weight") instanceof Number weight) || weight.doubleValue() != 0;
    }

    /** The images whose tags are in the content. */
    public List<Image> images() { return Image.in(content); }

    public boolean hasToolCalls() { return !givenCalls().isEmpty(); }

    /**
     * The tool calls of a reply. Arguments that the extras contain as JSON text are parsed.
     *
     * @throws DataException if a call has no name, or its arguments are not an object
     */
    public List<Call> toolCalls() { return givenCalls().stream().map(Call::of).toList(); }

    private List<?> givenCalls() { return extras.get(CALLS) instanceof List<?> calls ? calls : List.of(); }

    /** The same message with other tool calls. */
    public Message withToolCalls(List<Call> calls) {
        return with(CALLS, calls.isEmpty() ? null : calls.stream().map(Call::toMap).toList());
    }

    /** The same message with the arguments of its calls as JSON text, which some chat templates require. */
    public Message withArgumentsAsText(Function<Object, String> json) {
        return hasToolCalls() ? with(CALLS, givenCalls().stream().map(call -> asText(call, json)).toList()) : this;
    }

    private static @Nullable Object asText(@Nullable Object given, Function<Object, String> json) {
        if (!(given instanceof Map<?, ?> call)) { return given; }
        Map<Object, @Nullable Object> copy = new LinkedHashMap<>(call);
        if (call.get(FUNCTION) instanceof Map<?, ?> function) { copy.put(FUNCTION, asText(function, json)); }
        if (call.get(ARGUMENTS) instanceof Map<?, ?> arguments) { copy.put(ARGUMENTS, json.apply(arguments)); }
        return copy;
    }

    /** The reasoning before a reply; empty if there is none. */
    public String reasoning() {
        return REASONING_FIELDS.stream().map(extras::get).filter(String.class::isInstance).map(String::valueOf)
                .findFirst().orElse("");
    }

    /** The same message with this reasoning. */
    public Message withReasoning(String text) {
        Map<String, Object> others = new HashMap<>(extras);
        REASONING_FIELDS.forEach(others::remove);
        return new Message(role, content, others).with(REASONING_FIELDS.getFirst(), text.isEmpty() ? null : text);
    }

    private Message with(String field, @Nullable Object value) {
        Map<String, Object> changed = new HashMap<>(extras);
        changed.compute(field, (any, former) -> value);
        return new Message(role, content, changed);
    }

    /** The message as a new JSON object: {@code role}, {@code content} and the extras in alphabetical order. */
    public Map<String, Object> toMap() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("role", role.text());
        json.put("content", content);
        json.putAll(new TreeMap<>(extras));
        return json;
    }

    /** As {@link #toMap}, for OpenAI's interface: a content with images is a list of parts with data URLs. */
    public Map<String, Object> toRequest() {
        Map<String, Object> json = toMap();
        List<Object> parts = new ArrayList<>();
        int from = 0;
        for (Span tag : Image.tags(content)) {
            Optional<Image> image = Image.find(content.substring(tag.start(), tag.end()));
            if (image.isEmpty()) { continue; }
            if (tag.start() > from) { parts.add(Map.of("type", "text", "text", content.substring(from, tag.start()))); }
            parts.add(Map.of("type", "image_url", "image_url", Map.of("url", image.get().dataUrl())));
            from = tag.end();
        }
        if (parts.isEmpty()) { return json; }
        if (from < content.length()) { parts.add(Map.of("type", "text", "text", content.substring(from))); }
        json.put("content", parts);
        return json;
    }

    public static Message system(String content) { return new Message(Role.SYSTEM, content); }

    public static Message user(String content) { return new Message(Role.USER, content); }

    /** A user message that begins with images. To place them elsewhere, write their tags into the text. */
    public static Message user(List<Image> images, String content) {
        return user(images.stream().map(Image::tag).collect(Collectors.joining()) + content);
    }

    public static Message assistant(String content) { return new Message(Role.ASSISTANT, content); }
}
