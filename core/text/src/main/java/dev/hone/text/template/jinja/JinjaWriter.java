package dev.hone.text.template.jinja;

import module java.base;

/** Converts values to text: Python's {@code str}, {@code repr} and {@code json.dumps}. */
final class JinjaWriter {
    private final JinjaRun run;
    private final boolean json;
    private final JinjaCall options;
    private final List<Object> separators;
    private final JinjaString.Builder out;

    /** The options are those of {@code json.dumps}; {@code repr} has none. */
    private JinjaWriter(JinjaCall options, boolean json) {
        this.run = options.run();
        this.out = new JinjaString.Builder(run);
        this.json = json;
        this.options = options;
        this.separators = options.given("separators")
                ? JinjaOperators.list(run, options.value("separators"))
                : List.of(options.given("indent") ? "," : ", ", ": ");
        if (separators.size() != 2 || !separators.stream().allMatch(CharSequence.class::isInstance)) {
            throw new JinjaError("tojson() separators must be two texts: (item separator, key separator)");
        }
    }

    /** {@code str(value)}: the output of {@code {{ … }}}. */
    static CharSequence print(JinjaRun run, Object value) {
        return switch (value) {
            case CharSequence text -> text;
            case JinjaValue.Undefined undefined -> "";
            default -> repr(run, value, false);
        };
    }

    /** {@code repr(value)}, or {@code ascii(value)}. */
    static CharSequence repr(JinjaRun run, Object value, boolean ascii) {
        JinjaWriter writer = new JinjaWriter(
                new JinjaCall(run, "str", value, List.of(), Map.of("ensure_ascii", ascii)), false);
        writer.value(value, 0);
        return writer.out.build();
    }

    /** The filter {@code tojson} of transformers: no HTML escapes, {@code ensure_ascii} off. */
    static CharSequence json(JinjaCall call) {
        JinjaWriter writer = new JinjaWriter(call, true);
        writer.value(call.it(), 0);
        return writer.out.build();
    }

    private void append(Object text) { out.append(text instanceof CharSequence written ? written : text.toString()); }

    private void value(Object value, int depth) {
        run.steps(1);
        run.enter();
        switch (value) {
            case CharSequence text when !json && JinjaString.isMarkup(text) -> {
                append("Markup(");
                quote(text);
                append(")");
            }
            case CharSequence text -> quote(text);
            case JinjaValue.Namespace namespace when !json -> {
                append("<Namespace ");
                value(namespace.attributes(), depth);
                append(">");
            }
            case Map<?, ?> dict -> dict(dict, depth);
            case JinjaValue.Range range when !json -> append(range.toString());
            case List<?> list when !json || (JinjaValue.isIndexed(list) && !(list instanceof JinjaValue.Range)) ->
                list(list, depth);
            default -> append(scalar(value));
        }
        run.leave();
    }

    private String scalar(Object value) {
        return switch (value) {
            case JinjaValue.None none -> json ? "null" : "None";
            case Boolean truth -> json ? truth.toString() : truth ? "True" : "False";
            case Double real -> json && Double.isInfinite(real)
                    ? real > 0 ? "Infinity" : "-Infinity"
                    : json && Double.isNaN(real) ? "NaN" : JinjaNumbers.repr(real);
            case Number integer -> integer.toString();
            case JinjaValue.Undefined undefined when !json -> "Undefined";
            case JinjaMacro macro when !json -> "<Macro '" + macro.name() + "'>";
            default -> throw new JinjaError(json
                    ? "Object of type " + JinjaValue.type(value) + " is not JSON serializable"
                            + (value instanceof JinjaValue.Undefined undefined ? ": " + undefined.why() : "")
                    : value instanceof JinjaValue.Function function
                            ? "the function '" + function.name() + "' cannot be printed: call it"
                            : "a " + JinjaValue.type(value) + " cannot be printed: turn it into a list with the filter"
                                    + " 'list'");
        };
    }

    private void line(int depth) {
        if (options.given("indent")) {
            append("\n");
            append(run.repeat(options.width("indent", 0), depth));
        }
    }

    private void list(List<?> items, int depth) {
        boolean tuple = !json && JinjaValue.isTuple(items);
        boolean view = !json && !JinjaValue.isIndexed(items);
        append(view ? JinjaValue.type(items) + "([" : tuple ? "(" : "[");
        elements(items, depth, item -> value(item, depth + 1));
        append(view ? "])" : tuple ? items.size() == 1 ? ",)" : ")" : "]");
    }

    private void dict(Map<?, ?> dict, int depth) {
        List<Map.Entry<?, ?>> entries = new ArrayList<>(dict.entrySet());
        if (options.isTrue("sort_keys")) {
            entries.sort((a, b) -> JinjaOperators.order(run, a.getKey(), b.getKey(), "<"));
        }
        append("{");
        elements(entries, depth, entry -> {
            key(entry.getKey(), depth);
            append(separators.getLast());
            value(entry.getValue(), depth + 1);
        });
        append("}");
    }

    /** Elements with separators, each on a separate line if there is an indent. */
    private <T> void elements(List<T> elements, int depth, Consumer<T> write) {
        for (int i = 0; i < elements.size(); i++) {
            append(i == 0 ? "" : separators.getFirst());
            line(depth + 1);
            write.accept(elements.get(i));
        }
        if (!elements.isEmpty()) { line(depth); }
    }

    private void key(Object key, int depth) {
        if (!json || key instanceof CharSequence) {
            value(key, depth);
        } else if (key instanceof List) {
            throw new JinjaError("keys must be str, int, float, bool or None, not " + JinjaValue.type(key));
        } else {
            quote(scalar(key));
        }
    }

    private void quote(CharSequence text) {
        String whole = text.toString();
        char quote = json || (whole.indexOf('\'') >= 0 && whole.indexOf('"') < 0) ? '"' : '\'';
        boolean ascii = options.isTrue("ensure_ascii");
        append(String.valueOf(quote));
        int plain = 0; // append unescaped characters together
        for (int at = 0; at < whole.length();) {
            int c = whole.codePointAt(at);
            int end = at + Character.charCount(c);
            String escaped = escaped(c, quote, ascii);
            if (!escaped.isEmpty()) {
                out.append(text, plain, at);
                out.appendFor(text, at, escaped);
                plain = end;
            }
            at = end;
        }
        out.append(text, plain, text.length());
        append(String.valueOf(quote));
    }

    /** The escape sequence of a character; empty if it needs none. */
    private String escaped(int c, char quote, boolean ascii) {
        int simple = "\n\r\t\\\b\f".indexOf(c);
        if (c == quote) { return "\\" + quote; }
        if (simple >= 0 && (json || simple < 4)) { return "\\" + "nrt\\bf".charAt(simple); }
        if (json ? c >= 0x20 && (!ascii || c < 0x7f) : JinjaText.isPrintable(c) && (!ascii || c < 0x7f)) { return ""; }
        if (json) {
            return Character.toString(c).chars().mapToObj(unit -> String.format("\\u%04x", unit))
                    .collect(Collectors.joining());
        }
        return String.format(c < 0x100 ? "\\x%02x" : c < 0x10000 ? "\\u%04x" : "\\U%08x", c);
    }
}
