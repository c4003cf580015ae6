package dev.hone.text.template.jinja;

import static dev.hone.text.template.jinja.JinjaFunctions.FILTER;

import module java.base;
import dev.hone.text.template.jinja.JinjaValue.Undefined;

/** Filters for texts and numbers. */
final class JinjaFilters {
    private static final Pattern WORD = Pattern.compile("\\w+", Pattern.UNICODE_CHARACTER_CLASS);
    private static final Pattern NO_ATTRIBUTE_NAME = Pattern.compile("[\\s/>=]");
    private static final String PREFIXES = "kMGTPEZY";

    private JinjaFilters() {}

    static void addTo(JinjaFunctions table) {
        table.add(FILTER, "tojson", "ensure_ascii indent separators sort_keys", JinjaWriter::json);
        table.add(FILTER, "default d", "default_value boolean", call -> call.it() instanceof Undefined
                || (call.isTrue("boolean") && !JinjaValue.truth(call.it()))
                        ? call.value("default_value", "")
                        : call.it());
        table.add(FILTER, "length count", "", call -> JinjaOperators.length(call.it()));
        table.add(FILTER, "attr", "name", call -> {
            Object found = JinjaOperators.builtInAttribute(call.it(), call.text("name"));
            return found != null
                    ? found
                    : new Undefined(
                            "'" + JinjaValue.type(call.it()) + "' object has no attribute '" + call.text("name") + "'");
        });
        texts(table);
        shapes(table);
        html(table);
        numbers(table);
    }

    private static void texts(JinjaFunctions table) {
        table.add(FILTER, "string", "", call -> call.it() instanceof CharSequence ? call.it() : call.string());
        change(table, "lower", JinjaText::lower);
        change(table, "upper", JinjaText::upper);
        change(table, "capitalize", JinjaText::capitalize);
        change(table, "title", text -> JinjaText.title(text, c -> JinjaText.isSpace(c) || "-({[<".indexOf(c) >= 0));
        table.add(FILTER, "trim", "chars", call -> call.marked(strip(call, true, true)));
        table.add(FILTER, "replace", "old new count", call -> call.marked(JinjaText.replace(call.run(), call.string(),
                call.print(call.value("old")).toString(), call.print(call.value("new")),
                call.given("count") ? call.integer("count", -1) : -1)));
        table.add(FILTER, "format", "*", call -> {
            if (!call.positional().isEmpty() && !call.named().isEmpty()) {
                throw new JinjaError("can't handle positional and keyword arguments at the same time");
            }
            return call.marked(JinjaFormat.printf(call.run(), call.string(), call.named().isEmpty()
                    ? JinjaValue.Sequence.tuple(call.positional().toArray())
                    : call.named()));
        });
        table.add(FILTER, "wordcount", "", call -> WORD.matcher(call.text()).results().count());
    }

    private static void change(JinjaFunctions table, String name, UnaryOperator<String> change) {
        table.add(FILTER, name, "",
                call -> call.marked(JinjaString.changed(call.string(), change.apply(call.text()))));
    }

    static CharSequence strip(JinjaCall call, boolean left, boolean right) {
        String characters = call.given("chars") ? call.text("chars") : "";
        return JinjaText.strip(call.string(),
                call.given("chars") ? c -> characters.indexOf(c) >= 0 : JinjaText::isSpace, left, right);
    }

    private static void shapes(JinjaFunctions table) {
        table.add(FILTER, "indent", "width first blank", call -> {
            if (!(call.it() instanceof CharSequence)) {
                throw new JinjaError("indent() needs a str, found " + JinjaValue.type(call.it()));
            }
            return call.marked(JinjaText.indent(call.run(), call.string(), call.width("width", 4),
                    call.isTrue("first"), call.isTrue("blank")));
        });
        table.add(FILTER, "center", "width", call -> call
                .marked(JinjaText.fill(call.run(), call.string(), call.integer("width", 80), " ", true, true)));
        table.add(FILTER, "truncate", "length killwords end leeway", JinjaFilters::truncated);
        table.add(FILTER, "wordwrap", "width break_long_words wrapstring break_on_hyphens", call -> {
            if (!(call.it() instanceof CharSequence)) {
                throw new JinjaError("wordwrap() needs a str, found " + JinjaValue.type(call.it()));
            }
            long width = call.integer("width", 79);
            if (width <= 0) { throw new JinjaError("invalid width " + width + " (must be > 0)"); }
            CharSequence between = call.given("wrapstring") ? call.string("wrapstring") : "\n";
            JinjaString.Builder all = new JinjaString.Builder(call.run());
            List<CharSequence> lines = JinjaText.lines(call.run(), call.string(), false);
            for (int i = 0; i < lines.size(); i++) {
                List<CharSequence> wrapped = JinjaWrap.wrap(call.run(), lines.get(i), width,
                        JinjaValue.truth(call.value("break_long_words", true)),
                        JinjaValue.truth(call.value("break_on_hyphens", true)));
                all.append(i == 0 ? "" : between);
                for (int j = 0; j < wrapped.size(); j++) { all.append(j == 0 ? "" : between).append(wrapped.get(j)); }
            }
            return all.build();
        });
    }

    private static Object truncated(JinjaCall call) {
        if (!(call.it() instanceof CharSequence text)) {
            long size = JinjaOperators.length(call.it());
            if (size <= call.integer("length", 255)) { return call.it(); }
            throw new JinjaError("truncate() needs a str, found " + JinjaValue.type(call.it()));
        }
        CharSequence end = call.named().containsKey("end") ? call.string("end") : "...";
        long length = call.integer("length", 255);
        long leeway = call.given("leeway") ? call.integer("leeway", 5) : 5;
        long kept = length - JinjaText.length(end);
        if (kept < 0 || leeway < 0) {
            throw new JinjaError("truncate() needs a length of at least " + JinjaText.length(end)
                    + " and a leeway of at least 0, found " + length + " and " + leeway);
        }
        if (JinjaText.length(text) <= length + leeway) { return text; }
        CharSequence cut = JinjaString.part(text, 0, Character.offsetByCodePoints(text, 0, (int) kept));
        int blank = call.isTrue("killwords") ? -1 : cut.toString().lastIndexOf(' ');
        return new JinjaString.Builder(call.run()).append(blank < 0 ? cut : JinjaString.part(cut, 0, blank))
                .append(end).build();
    }

    private static void html(JinjaFunctions table) {
        table.add(FILTER, "safe", "", call -> JinjaString.markup(call.string()));
        table.add(FILTER, "escape e", "",
                call -> JinjaString.markup(JinjaOperators.escaped(call.run(), call.string())));
        table.add(FILTER, "forceescape", "",
                call -> JinjaString.markup(JinjaOperators.escapedAgain(call.run(), call.string())));
        table.add(FILTER, "urlencode", "", call -> {
            if (call.it() instanceof CharSequence || !JinjaOperators.isIterable(call.it())) {
                return quoted(call.text(), "/");
            }
            List<Object> pairs = call.it() instanceof Map<?, ?> dict ? JinjaItemFilters.pairs(dict) : call.items();
            return pairs.stream().map(pair -> JinjaOperators.list(call.run(), pair).stream()
                    .map(part -> quoted(call.print(part).toString(), "").replace("%20", "+"))
                    .collect(Collectors.joining("="))).collect(Collectors.joining("&"));
        });
        table.add(FILTER, "xmlattr", "autospace", call -> {
            if (!(call.it() instanceof Map<?, ?> dict)) {
                throw new JinjaError("xmlattr() needs a dict, found " + JinjaValue.type(call.it()));
            }
            JinjaString.Builder out = new JinjaString.Builder(call.run());
            dict.forEach((key, value) -> {
                if (value == JinjaValue.None.NONE || value instanceof Undefined) { return; }
                if (NO_ATTRIBUTE_NAME.matcher(key.toString()).find()) {
                    throw new JinjaError("Invalid character in attribute name: '" + key + "'");
                }
                out.append(out.length() > 0 || JinjaValue.truth(call.value("autospace", true)) ? " " : "")
                        .append(JinjaOperators.escaped(call.run(), call.print(key))).append("=\"")
                        .append(JinjaOperators.escaped(call.run(), call.print(value))).append("\"");
            });
            return out.build();
        });
    }

    /** URL-encodes a text: UTF-8 bytes as {@code %XX}, except letters, digits and a few characters. */
    private static String quoted(String text, String safe) {
        StringBuilder out = new StringBuilder();
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            boolean plain = b > 0 && (Character.isLetterOrDigit(b) || ("_.-~" + safe).indexOf(b) >= 0);
            out.append(plain ? String.valueOf((char) b) : String.format("%%%02X", b));
        }
        return out.toString();
    }

    private static void numbers(JinjaFunctions table) {
        table.add(FILTER, "int", "default base", call -> number(call, true, 0L));
        table.add(FILTER, "float", "default", call -> number(call, false, 0.0));
        table.add(FILTER, "abs", "", call -> JinjaOperators.signed(
                JinjaOperators.compare(call.run(), "<", call.it(), 0L) ? "-" : "+", call.it()));
        table.add(FILTER, "round", "precision method", JinjaFilters::round);
        table.add(FILTER, "filesizeformat", "binary", call -> {
            double bytes = call.it() instanceof CharSequence text
                    ? (Double) JinjaNumbers.parse(text.toString(), false, Double.NaN)
                    : JinjaNumbers.real(call.it());
            if (!Double.isFinite(bytes)) {
                throw new JinjaError("filesizeformat() needs a number, found '" + call.text() + "'");
            }
            int base = call.isTrue("binary") ? 1024 : 1000;
            if (bytes == 1) { return "1 Byte"; }
            if (bytes < base) { return (long) bytes + " Bytes"; }
            int power = 0;
            double unit = (double) base * base;
            while (bytes >= unit && power < PREFIXES.length() - 1) {
                unit *= base;
                power++;
            }
            String prefix = PREFIXES.substring(power, power + 1);
            return new BigDecimal(base * bytes / unit).setScale(1, RoundingMode.HALF_EVEN) + " "
                    + (base == 1024 ? JinjaText.upper(prefix) + "i" : prefix) + "B";
        });
    }

    private static Object number(JinjaCall call, boolean whole, Object zero) {
        Object otherwise = call.value("default", zero);
        JinjaOperators.requireDefined(call.it());
        if (call.it() instanceof CharSequence text) {
            long base = call.integer("base", 10);
            Optional<Long> other = whole && base != 10
                    ? JinjaNumbers.parse(text.toString(), base)
                    : Optional.empty();
            return other.isPresent() ? other.get() : JinjaNumbers.parse(text.toString(), whole, otherwise);
        }
        if (!JinjaNumbers.isNumber(call.it())) { return otherwise; }
        return whole ? (Object) JinjaNumbers.truncate(call.it()) : (Object) JinjaNumbers.real(call.it());
    }

    private static Object round(JinjaCall call) {
        long precision = call.integer("precision", 0);
        double shift = Math.pow(10, precision);
        return switch (call.print(call.value("method", "common")).toString()) {
            case "common" -> JinjaNumbers.round(call.it(), precision);
            case "ceil" -> Math.ceil(JinjaNumbers.real(call.it()) * shift) / shift;
            case "floor" -> Math.floor(JinjaNumbers.real(call.it()) * shift) / shift;
            default -> throw new JinjaError("round() method must be common, ceil or floor");
        };
    }
}
