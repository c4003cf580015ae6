package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import org.jspecify.annotations.Nullable;

/** Converts messages to the form that a template needs. */
final class MessageForm {
    private static final String CONTENT = "content";
    private static final String PROBE = "Words";
    /** Names of the reasoning before a reply. Templates use the first or the second one. */
    private static final List<String> REASONING = Message.REASONING_FIELDS;

    private final ChatTemplate template;
    /** By role, and for parts with reasoning. */
    private final Map<String, Boolean> readsParts = new ConcurrentHashMap<>();
    private final Map<String, Boolean> readsText = new ConcurrentHashMap<>();
    private final Map<String, Boolean> writesImages = new ConcurrentHashMap<>();

    MessageForm(ChatTemplate template) { this.template = template; }

    List<Map<String, Object>> of(List<? extends Map<String, ?>> messages) {
        return messages.stream().map(this::message).toList();
    }

    private Map<String, Object> message(Map<String, ?> given) {
        Map<String, Object> message = new LinkedHashMap<>();
        given.forEach((key, value) -> {
            if (value != null) { message.put(key, value); }
        });
        Optional<Object> reasoning = REASONING.stream().filter(message::containsKey).findFirst().map(message::get);
        reasoning.ifPresent(text -> {
            message.putIfAbsent(REASONING.get(1), text);
            message.put(REASONING.getFirst(), text);
        });
        if (message.get(CONTENT) instanceof List<?> parts) {
            String role = String.valueOf(message.get("role"));
            text(parts).filter(text -> !readsParts(role))
                    .ifPresent(text -> message.put(CONTENT, text));
        }
        if (reasoning.isPresent() && thinksInParts()) { ThinkingParts.move(message); }
        return message;
    }

    /** The text of all parts, each on its own line; empty if a part is not text, such as an image. */
    static Optional<String> text(List<?> parts) { return text(parts, "\n"); }

    /** Whether a message's text consists of these parts. A program may have joined them without line breaks. */
    static boolean spell(List<?> parts, String text) {
        return Stream.of("\n", "").anyMatch(separator -> text(parts, separator).filter(text::equals).isPresent());
    }

    private static Optional<String> text(List<?> parts, String separator) {
        StringJoiner text = new StringJoiner(separator);
        for (Object part : parts) {
            if (!(part instanceof Map<?, ?> map) || !(map.get("text") instanceof String words)) {
                return Optional.empty();
            }
            text.add(words);
        }
        return Optional.of(text.toString());
    }

    private boolean thinksInParts() {
        return readsParts.computeIfAbsent("thinking", any -> ThinkingParts.areNeeded(template));
    }

    private boolean readsParts(String role) {
        return readsParts.computeIfAbsent(role,
                any -> writes(role, List.of(Map.of("type", "text", "text", PROBE))));
    }

    /** Splits the text of a message into parts if the template supports only parts, like those for images. */
    Message inParts(Message message) {
        String role = message.role().text();
        if (message.content().isEmpty() || readsText.computeIfAbsent(role, any -> writes(role, PROBE))
                || !readsParts(role)) {
            return message;
        }
        Map<String, Object> extras = new LinkedHashMap<>(message.extras());
        extras.put(CONTENT, List.of(Map.of("type", "text", "text", message.content())));
        return new Message(message.role(), message.content(), extras);
    }

    /** Whether the template writes a marker for an image part in a message of this role. */
    boolean writesImages(String role, String marker) {
        return writesImages.computeIfAbsent(role,
                any -> written(role, List.of(ImageParts.IMAGE, Map.of("type", "text", "text", PROBE)))
                        .contains(marker));
    }

    /** Whether the template writes the text of a content. Others reject it, or print it as a list. */
    private boolean writes(String role, Object content) {
        String text = written(role, content);
        return text.contains(PROBE) && !text.contains("'text'") && !text.contains("\"text\"");
    }

    /** A short conversation with this content; empty if the template rejects it. */
    private String written(String role, Object content) {
        List<Map<String, Object>> turns = new ArrayList<>();
        if (!role.equals("user")) { turns.add(turn("user", PROBE.toLowerCase(Locale.ROOT))); }
        turns.add(role.equals("system") ? 0 : turns.size(), turn(role, content));
        Map<String, @Nullable Object> variables = new HashMap<>();
        variables.put("messages", turns);
        variables.put(TemplateDefaults.SYSTEM, "");
        variables.put("tools", null);
        variables.put("documents", null);
        variables.put("add_generation_prompt", false);
        try {
            return template.renderVariables(variables).text();
        } catch (TemplateException refused) {
            return "";
        }
    }

    private static Map<String, Object> turn(String role, Object content) {
        return Map.of("role", role, CONTENT, content);
    }
}
