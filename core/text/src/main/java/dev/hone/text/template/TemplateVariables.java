package dev.hone.text.template;

import module java.base;
import dev.hone.text.TemplateException;
import dev.hone.text.template.jinja.JinjaValue;
import org.jspecify.annotations.Nullable;

/** The variables that users give to a chat template with {@code chat_template_kwargs}. */
public final class TemplateVariables {
    /** The name of the setting and of the column. */
    public static final String NAME = "chat_template_kwargs";

    private static final System.Logger LOG = System.getLogger(TemplateVariables.class.getName());
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();
    private static final List<String> RESERVED = List.of("messages", "tools", "add_generation_prompt");

    private TemplateVariables() {}

    /**
     * Gives the variables of a setting to a template. Logs a warning for each variable that the template does not use.
     *
     * @throws TemplateException if there are variables but no template
     */
    public static Optional<ChatTemplate> apply(Map<String, String> setting, Optional<ChatTemplate> template) {
        if (setting.isEmpty()) { return template; }
        ChatTemplate chosen = template.orElseThrow(() -> new TemplateException("found " + NAME + " " + setting.keySet()
                + " without a chat template: choose one with chat_template, or remove " + NAME));
        for (String name : setting.keySet()) {
            if (!chosen.mentions(name) && WARNED.add(name)) {
                LOG.log(System.Logger.Level.WARNING,
                        NAME + " sets " + name + ", but the chat template does not use this"
                                + " variable: check its name in the template");
            }
        }
        return Optional.of(chosen.withVariables(of(setting)));
    }

    /** Converts the texts of a setting: truth values, null, numbers, lists and objects get their JSON types. */
    public static Map<String, @Nullable Object> of(Map<String, String> setting) {
        Map<String, @Nullable Object> variables = new LinkedHashMap<>();
        setting.forEach((name, text) -> variables.put(name, ArgumentTypes.untyped(text)));
        return variables;
    }

    /**
     * An unmodifiable copy, in which null is Jinja's none.
     *
     * @throws TemplateException if a variable would replace a part of the conversation
     */
    public static Map<String, Object> checked(Map<?, ?> variables) {
        Map<String, Object> copy = new LinkedHashMap<>();
        variables
                .forEach((name, value) -> copy.put(String.valueOf(name), value == null ? JinjaValue.None.NONE : value));
        for (String name : RESERVED) {
            if (copy.containsKey(name)) {
                throw new TemplateException(NAME + " contains " + name + ", which Hone sets from the conversation:"
                        + " remove it");
            }
        }
        return Collections.unmodifiableMap(copy);
    }
}
