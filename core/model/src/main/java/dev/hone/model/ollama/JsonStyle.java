package dev.hone.model.ollama;

import module java.base;

/**
 * A way in which chat templates write tools and arguments. Ollama's function {@code json} writes no spaces and escapes
 * HTML, which gives other tokens than in training. So each style defines Go templates that write the same text as Jinja.
 */
enum JsonStyle {
    SPACED(0), COMPACT(0), PYTHON(0), INDENTED_2(2), INDENTED_4(4);

    /** A Go template has one argument, so each depth of indentation has its own. Deeper values are not indented more. */
    private static final int DEEPEST = 8;

    private final int indent;

    JsonStyle(int indent) { this.indent = indent; }

    /** The text of nested maps, lists and plain words. */
    String text(Object value, int depth) {
        StringJoiner items = new StringJoiner(comma());
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, item) -> items.add(line(depth + 1) + key(key.toString()) + text(item, depth + 1)));
            return "{" + items + line(depth) + "}";
        }
        if (value instanceof List<?> list) {
            list.forEach(item -> items.add(line(depth + 1) + text(item, depth + 1)));
            return "[" + items + line(depth) + "]";
        }
        return this == PYTHON ? "'" + value + "'" : "\"" + value + "\"";
    }

    private String comma() { return this == COMPACT || indent > 0 ? "," : ", "; }

    private String colon() { return this == COMPACT ? ":" : ": "; }

    private String key(String name) { return text(name, 0) + colon(); }

    private String line(int depth) { return indent == 0 ? "" : "\n" + " ".repeat(indent * depth); }

    private String templateName(int depth) {
        return "\"" + name().toLowerCase(Locale.ROOT) + (indent == 0 ? "" : "_" + Math.min(depth, DEEPEST)) + "\"";
    }

    /** The action that writes a value. */
    String action(String value, int depth) {
        return "{{ template " + templateName(depth) + " " + value + " }}";
    }

    /** The definitions that a template's {@linkplain #action actions} need. */
    static String definitions(String template) {
        StringBuilder all = new StringBuilder();
        for (JsonStyle style : values()) {
            if (!template.contains("{{ template \"" + style.name().toLowerCase(Locale.ROOT))) { continue; }
            for (int depth = 0; depth <= (style.indent == 0 ? 0 : DEEPEST); depth++) {
                all.append(style.definition(depth));
            }
        }
        return all.toString();
    }

    /** Ollama passes a tool's properties as structs and all else as JSON values, whose first character tells the kind. */
    private String definition(int depth) {
        int inner = depth + 1;
        String string = this == PYTHON ? "'{{ . }}'" : "{{ printf \"%q\" . }}";
        String constants = this == PYTHON
                ? "{{ else if eq $json \"true\" }}True{{ else if eq $json \"false\" }}False"
                        + "{{ else if eq $json \"null\" }}None"
                : "";
        return "\n{{- define " + templateName(depth) + " }}{{ $json := json . }}{{ $type := printf \"%T\" . }}"
                + "{{ if eq $json \"{}\" \"[]\" }}{{ $json }}{{ else if eq $type \"api.ToolProperty\" }}"
                + object(depth, optional("type", ".Type", inner), optional("anyOf", ".AnyOf", inner),
                        optional("description", ".Description", inner), optional("enum", ".Enum", inner),
                        optional("items", ".Items", inner), optional("properties", ".Properties.ToMap", inner),
                        optional("required", ".Required", inner))
                + "{{ else if eq (slice $json 0 1) \"{\" }}" + Go.text("{")
                + Go.joined("$key, $value := .", comma(),
                        line(inner) + action("$key", inner) + colon() + action("$value", inner))
                + line(depth) + "}{{ else if eq (slice $json 0 1) \"[\" }}["
                + Go.joined(".", comma(), line(inner) + action(".", inner)) + line(depth)
                + "]{{ else if eq (slice $json 0 1) \"\\x22\" }}" + string + constants
                + "{{ else }}{{ $json }}{{ end }}{{ end }}";
    }

    private String object(int depth, String... fields) {
        return Go.text("{") + "{{ $more := false }}" + String.join("", fields) + line(depth) + "}";
    }

    private String field(String name, String value, int depth) {
        return Go.separator(comma()) + line(depth) + key(name) + value;
    }

    private String optional(String name, String value, int depth) {
        return "{{ with " + value + " }}" + field(name, action(".", depth), depth) + "{{ end }}";
    }

    /** The template for the object {@code function} of the current tool. */
    String function(int depth) {
        int inner = depth + 2;
        String properties = "{{ with .Properties }}" + action(".", inner) + "{{ else }}{}{{ end }}";
        String parameters = object(depth + 1, optional("type", ".Type", inner), optional("$defs", ".Defs", inner),
                field("properties", properties, inner), optional("required", ".Required", inner));
        return object(depth, optional("name", ".Function.Name", depth + 1),
                optional("description", ".Function.Description", depth + 1),
                field("parameters", "{{ with .Function.Parameters }}" + parameters + "{{ end }}", depth + 1));
    }
}
