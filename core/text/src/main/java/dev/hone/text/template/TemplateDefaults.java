package dev.hone.text.template;

import module java.base;
import dev.hone.text.template.jinja.JinjaValue;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * The lines at the top of a trained model's chat template that set the system prompt and the variables of its
 * training. They are plain Jinja, so transformers and llama.cpp build the same prompts as Hone.
 *
 * @param literals the default of each variable, as a Jinja expression
 * @param body the template below these lines
 */
record TemplateDefaults(Map<String, String> literals, String body) {
    /** The variable with the system message for conversations that have none. */
    static final String SYSTEM = "trained_system_prompt";
    private static final String BEGIN = "{#- Defaults of the training #}\n";
    private static final String END = "\n{#- End of the defaults #}\n";
    private static final String NAME = "[A-Za-z_]\\w*";
    private static final Pattern DEFAULT = Pattern.compile("\\{%- set (" + NAME + ") = (.*) %}\\{%- endif %}$",
            Pattern.DOTALL);

    static TemplateDefaults read(String source) {
        int end = source.startsWith(BEGIN) ? source.indexOf(END) : -1;
        if (end < 0) { return new TemplateDefaults(Map.of(), source); }
        Map<String, String> literals = new TreeMap<>();
        source.substring(0, end).lines().map(DEFAULT::matcher).filter(Matcher::find)
                .forEach(line -> literals.put(line.group(1), line.group(2)));
        return new TemplateDefaults(literals, source.substring(end + END.length()));
    }

    /** Adds or replaces defaults. Names that no template can read are left out. */
    TemplateDefaults with(Map<String, Object> variables) {
        Map<String, String> all = new TreeMap<>(literals);
        variables.forEach((name, value) -> { if (name.matches(NAME)) { all.put(name, literal(value)); } });
        return new TemplateDefaults(all, body);
    }

    private static String literal(@Nullable Object value) {
        return switch (value) {
            case null -> "none";
            case JinjaValue.None _ -> "none";
            case List<?> items ->
                items.stream().map(TemplateDefaults::literal).collect(Collectors.joining(", ", "[", "]"));
            case Map<?, ?> map ->
                map.entrySet().stream().map(each -> literal(each.getKey()) + ": " + literal(each.getValue()))
                        .collect(Collectors.joining(", ", "{ ", " }"));
            default -> JsonMapper.shared().writeValueAsString(value);
        };
    }

    /** @param inParts whether the template reads the content of a system message only as a list of parts */
    String source(boolean inParts) {
        if (literals.isEmpty()) { return body; }
        StringJoiner lines = new StringJoiner("\n", BEGIN, END + body);
        literals.forEach((name, value) -> lines
                .add("{%- if " + name + " is not defined %}{%- set " + name + " = " + value + " %}{%- endif %}"));
        if (literals.containsKey(SYSTEM)) {
            String content = inParts ? "[{'type': 'text', 'text': " + SYSTEM + "}]" : SYSTEM;
            lines.add("{%- if " + SYSTEM + " and not (messages | selectattr('role', 'equalto', 'system') | list) %}")
                    .add("    {%- set messages = [{'role': 'system', 'content': " + content + "}] + messages %}")
                    .add("{%- endif %}");
        }
        return lines.toString();
    }
}
