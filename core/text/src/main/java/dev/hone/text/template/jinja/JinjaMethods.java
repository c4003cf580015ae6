package dev.hone.text.template.jinja;

import static dev.hone.text.template.jinja.JinjaFunctions.DICT;
import static dev.hone.text.template.jinja.JinjaFunctions.LIST;
import static dev.hone.text.template.jinja.JinjaFunctions.TEXT;

import module java.base;
import dev.hone.text.template.jinja.JinjaCall.Body;

/** Methods of str, dict, list and tuple that do not modify their object. */
final class JinjaMethods {
    private static final Pattern IDENTIFIER = Pattern.compile("[\\p{L}\\p{Nl}_][\\p{L}\\p{Nl}\\p{N}\\p{M}_]*");

    private final JinjaFunctions table;

    private JinjaMethods(JinjaFunctions table) { this.table = table; }

    static void addTo(JinjaFunctions table) {
        JinjaMethods methods = new JinjaMethods(table);
        methods.cases();
        methods.questions();
        methods.parts();
        methods.shapes();
        methods.places();
        methods.collections();
    }

    /** A method of str; for Markup it returns Markup instead of str. */
    private void method(String name, String parameters, Body body) {
        table.add(TEXT, name, parameters, call -> call.marked(body.result(call)));
    }

    private void cases() {
        Map<String, UnaryOperator<String>> changes = Map.of("lower", JinjaText::lower, "upper", JinjaText::upper,
                "capitalize", JinjaText::capitalize, "casefold", JinjaText::casefold, "swapcase", JinjaText::swapcase,
                "title", text -> JinjaText.title(text, c -> !JinjaText.isCased(c)));
        changes.forEach((name, change) -> method(name, "/",
                call -> JinjaString.changed(call.string(), change.apply(call.text()))));
    }

    private void all(String name, IntPredicate test) {
        table.add(TEXT, name, "/", call -> !call.text().isEmpty() && call.text().codePoints().allMatch(test));
    }

    static boolean isLower(String text) {
        return text.codePoints().anyMatch(JinjaText::isCased)
                && text.codePoints().noneMatch(c -> Character.isUpperCase(c) || Character.isTitleCase(c));
    }

    static boolean isUpper(String text) {
        return text.codePoints().anyMatch(JinjaText::isCased)
                && text.codePoints().noneMatch(c -> Character.isLowerCase(c) || Character.isTitleCase(c));
    }

    private void questions() {
        all("isspace", JinjaText::isSpace);
        all("isdecimal", Character::isDigit);
        all("isdigit", c -> Character.isDigit(c) || "²³¹⁰⁴⁵⁶⁷⁸⁹₀₁₂₃₄₅₆₇₈₉".indexOf(c) >= 0);
        all("isnumeric", c -> isNumeric(c));
        all("isalpha", Character::isLetter);
        all("isalnum", c -> Character.isLetter(c) || isNumeric(c));
        table.add(TEXT, "isascii", "/", call -> call.text().chars().allMatch(c -> c < 128));
        table.add(TEXT, "isprintable", "/", call -> call.text().codePoints().allMatch(JinjaText::isPrintable));
        table.add(TEXT, "isidentifier", "/", call -> IDENTIFIER.matcher(call.text()).matches());
        table.add(TEXT, "islower", "/", call -> isLower(call.text()));
        table.add(TEXT, "isupper", "/", call -> isUpper(call.text()));
        table.add(TEXT, "istitle", "/", call -> JinjaText.isTitle(call.text()));
        table.add(TEXT, "startswith", "/ part start end", call -> anyPart(call, String::startsWith));
        table.add(TEXT, "endswith", "/ part start end", call -> anyPart(call, String::endsWith));
    }

    private static boolean isNumeric(int c) {
        return switch (Character.getType(c)) {
            case Character.DECIMAL_DIGIT_NUMBER, Character.LETTER_NUMBER, Character.OTHER_NUMBER -> true;
            default -> false;
        };
    }

    private static boolean anyPart(JinjaCall call, BiPredicate<String, String> test) {
        Object part = call.value("part");
        Optional<String> text = Window.of(call).map(Window::text);
        for (Object choice : JinjaValue.isTuple(part) ? (List<?>) part : List.of(part)) {
            if (!(choice instanceof CharSequence)) {
                throw new JinjaError(call.callee() + " first arg must be str or a tuple of str, not "
                        + JinjaValue.type(choice));
            }
            if (text.isPresent() && test.test(text.get(), choice.toString())) { return true; }
        }
        return false;
    }

    private void parts() {
        method("strip", "/ chars", call -> JinjaFilters.strip(call, true, true));
        method("lstrip", "/ chars", call -> JinjaFilters.strip(call, true, false));
        method("rstrip", "/ chars", call -> JinjaFilters.strip(call, false, true));
        method("split", "sep maxsplit", call -> JinjaText.split(call.run(), call.string(),
                call.given("sep") ? call.text("sep") : null, call.integer("maxsplit", -1)));
        method("rsplit", "sep maxsplit", call -> JinjaText.splitFromRight(call.run(), call.string(),
                call.given("sep") ? call.text("sep") : null, call.integer("maxsplit", -1)));
        method("splitlines", "keepends",
                call -> List.<Object>copyOf(JinjaText.lines(call.run(), call.string(), call.isTrue("keepends"))));
        method("partition", "/ sep", call -> JinjaText.partition(call.string(), call.text("sep"), false));
        method("rpartition", "/ sep", call -> JinjaText.partition(call.string(), call.text("sep"), true));
        method("removeprefix", "/ part", call -> {
            String part = call.text("part");
            return JinjaString.part(call.string(), call.text().startsWith(part) ? part.length() : 0,
                    call.text().length());
        });
        method("removesuffix", "/ part", call -> {
            String part = call.text("part");
            int length = call.text().length();
            return JinjaString.part(call.string(), 0, call.text().endsWith(part) ? length - part.length() : length);
        });
    }

    private void shapes() {
        method("replace", "old new count", call -> JinjaText.replace(call.run(), call.string(), call.text("old"),
                call.string("new"), call.integer("count", -1)));
        method("join", "/ iterable", call -> {
            List<Object> parts = JinjaOperators.list(call.run(), call.value("iterable"));
            for (Object part : parts) {
                if (!(part instanceof CharSequence)) {
                    throw new JinjaError("sequence item " + parts.indexOf(part) + ": expected str instance, "
                            + JinjaValue.type(part) + " found");
                }
            }
            return JinjaItemFilters.join(call, call.string(), parts);
        });
        method("format", "*", JinjaFormat::format);
        method("format_map", "/ mapping", call -> {
            if (!(call.value("mapping") instanceof Map<?, ?> dict)) {
                throw new JinjaError("format_map() needs a dict, found " + JinjaValue.type(call.value("mapping")));
            }
            Map<String, Object> named = new LinkedHashMap<>();
            dict.forEach((key, value) -> named.put(key.toString(), value));
            return JinjaFormat.format(new JinjaCall(call.run(), call.callee(), call.it(), List.of(), named));
        });
        method("center", "/ width fillchar", call -> fill(call, true, true));
        method("ljust", "/ width fillchar", call -> fill(call, false, true));
        method("rjust", "/ width fillchar", call -> fill(call, true, false));
        method("zfill", "/ width", call -> JinjaText.zeros(call.run(), call.string(),
                JinjaNumbers.integer(call.value("width"))));
        method("expandtabs", "tabsize", call -> JinjaText.tabs(call.run(), call.string(), call.integer("tabsize", 8)));
    }

    private static CharSequence fill(JinjaCall call, boolean left, boolean right) {
        return JinjaText.fill(call.run(), call.string(), JinjaNumbers.integer(call.value("width")),
                call.named().containsKey("fillchar") ? call.text("fillchar") : " ", left, right);
    }

    /**
     * The part of a text between a method's arguments start and end.
     *
     * @param first index of its first character
     */
    private record Window(String text, long first) {
        /** Empty if the start is after the end of the text, in which case even an empty text is not found. */
        static Optional<Window> of(JinjaCall call) {
            String text = call.text();
            long length = JinjaText.length(text);
            long start = bound(call, "start", 0, length);
            long end = Math.min(length, bound(call, "end", length, length));
            if (start > end) { return Optional.empty(); }
            int from = text.offsetByCodePoints(0, (int) start);
            return Optional.of(new Window(text.substring(from, text.offsetByCodePoints(from, (int) (end - start))),
                    start));
        }

        private static long bound(JinjaCall call, String name, long otherwise, long length) {
            long given = call.given(name) ? call.integer(name, 0) : otherwise;
            return given < 0 ? Math.max(0, given + length) : given;
        }

        long place(int index) { return index < 0 ? -1 : first + text.codePointCount(0, index); }
    }

    private void places() {
        table.add(TEXT, "find", "/ sub start end", call -> place(call, false));
        table.add(TEXT, "rfind", "/ sub start end", call -> place(call, true));
        for (String name : List.of("index", "rindex")) {
            table.add(TEXT, name, "/ sub start end", call -> {
                long place = place(call, name.equals("rindex"));
                if (place < 0) { throw new JinjaError("substring not found"); }
                return place;
            });
        }
        table.add(TEXT, "count", "/ sub start end", call -> Window.of(call).map(window -> call.text("sub").isEmpty()
                ? JinjaText.length(window.text()) + 1L
                : JinjaText.split(call.run(), window.text(), call.text("sub"), -1).size() - 1L).orElse(0L));
    }

    private static long place(JinjaCall call, boolean last) {
        String part = call.text("sub");
        return Window.of(call).map(
                window -> window.place(last ? window.text().lastIndexOf(part) : window.text().indexOf(part)))
                .orElse(-1L);
    }

    private void collections() {
        table.add(DICT, "get", "/ key default", call -> {
            Object found = JinjaOperators.get(call.run(), (Map<?, ?>) call.it(), JinjaOperators.key(call.value("key")));
            return found == null ? call.value("default", JinjaValue.None.NONE) : found;
        });
        view("items", JinjaItemFilters::pairs);
        view("keys", dict -> new ArrayList<>(dict.keySet()));
        view("values", dict -> new ArrayList<>(dict.values()));
        table.add(DICT, "copy", "/", JinjaCall::it);
        table.add(LIST, "copy", "/", JinjaCall::it);
        table.add(LIST, "count", "/ value", call -> call.items().stream()
                .filter(item -> JinjaOperators.same(call.run(), item, call.value("value"))).count());
        table.add(LIST, "index", "/ value start end", call -> {
            List<Object> items = call.items();
            long start = call.integer("start", 0);
            long end = call.integer("end", items.size());
            long last = Math.min(items.size(), end < 0 ? end + items.size() : end);
            for (long i = Math.max(0, start < 0 ? start + items.size() : start); i < last; i++) {
                if (JinjaOperators.same(call.run(), items.get((int) i), call.value("value"))) { return i; }
            }
            throw new JinjaError("the value is not in the " + JinjaValue.type(call.it()));
        });
    }

    private void view(String name, Function<Map<?, ?>, List<Object>> items) {
        table.add(DICT, name, "/", call -> {
            call.run().steps(JinjaOperators.length(call.it()));
            return new JinjaValue.Sequence("dict_" + name, items.apply((Map<?, ?>) call.it()));
        });
    }
}
