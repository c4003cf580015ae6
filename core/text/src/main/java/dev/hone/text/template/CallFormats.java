package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Derives a {@link CallFormat} from the text that a template writes for a probe call. A format is accepted only if it
 * reads the probe back.
 */
final class CallFormats {
    static final String NAME = "probe_7f3a";
    static final String ID = "call7f3a0";
    private static final String KEY = "key_a7f3";
    private static final String OTHER_KEY = "key_b7f3";
    private static final String VALUE_START = "value7f3a";
    /** The backslash shows whether the template escapes strings. */
    private static final String VALUE = VALUE_START + "\\nz";
    private static final int NUMBER = 735_197;
    static final Message.Call PROBE = probe();

    private static final Pattern TAG = Pattern.compile(Marks.TAG + "|<[^<>\\s]+");
    /** Tags that also occur in ordinary answers. */
    private static final Set<String> HTML = Set.of("<code>", "<pre>");
    private static final String ARGUMENTS = "{\"%s\": \"%s\\\\nz\", \"%s\": %d}".formatted(KEY, VALUE_START, OTHER_KEY,
            NUMBER);
    private static final String OBJECT = "{\"name\": \"" + NAME + "\", \"arguments\": " + ARGUMENTS + "}";
    private static final String KEYWORDS = "(%s='%s\\\\nz', %s=%d)".formatted(KEY, VALUE_START, OTHER_KEY, NUMBER);
    private static final String SEPARATED = "<｜tool▁call▁begin｜>%s<｜tool▁call▁end｜>";

    static final CallFormat BARE = known("", OBJECT, ";", "");
    /** Llama's models write these, too, although their templates write only bare JSON. */
    static final List<CallFormat> PYTHON_TAG = List.of(known("<|python_tag|>", OBJECT, ";", ""),
            known("<|python_tag|>", NAME + ".call" + KEYWORDS, "\n", ""));
    /** The formats for models whose template writes no calls. */
    static final List<CallFormat> KNOWN = Stream.concat(PYTHON_TAG.stream(), Stream.of(BARE,
            known("[", OBJECT, ",", "]"), known("<code>", NAME + KEYWORDS, "\n", "</code>"),
            known("", "<tool_call>" + OBJECT + "</tool_call>", "", ""),
            known("", keyed("<tool_call><function=%s>", "<parameter=%s>\n%s\n</parameter>", "</function></tool_call>"),
                    "", ""),
            known("", keyed("<tool_call>%s", "<arg_key>%s</arg_key><arg_value>%s</arg_value>", "</tool_call>"), "", ""),
            known("[TOOL_CALLS][", OBJECT, ",", "]"),
            known("", "[TOOL_CALLS]" + NAME + "[ARGS]" + ARGUMENTS, "", ""),
            known("", "[TOOL_CALLS]" + NAME + "[CALL_ID]" + ID + "[ARGS]" + ARGUMENTS, "", ""),
            known("", "[TOOL_CALLS]" + NAME + ARGUMENTS, "", ""),
            known("<|tool_call_start|>[", NAME + KEYWORDS, ",", "]<|tool_call_end|>"),
            known("", "<|tool_call>call:%s{%s:<|\"|>%s<|\"|>,%s:%d}<tool_call|>".formatted(NAME, KEY, VALUE, OTHER_KEY,
                    NUMBER), "", ""),
            known("<atem:function_calls>", keyed("<atem:invoke name=\"%s\">",
                    "<atem:parameter name=\"%s\">%s</atem:parameter>", "</atem:invoke>"), "", "</atem:function_calls>"),
            known("<｜tool▁calls▁begin｜>",
                    SEPARATED.formatted("function<｜tool▁sep｜>" + NAME + "\n```json\n" + ARGUMENTS + "\n```"), "",
                    "<｜tool▁calls▁end｜>"),
            known("<｜tool▁calls▁begin｜>", SEPARATED.formatted(NAME + "<｜tool▁sep｜>" + ARGUMENTS), "",
                    "<｜tool▁calls▁end｜>")))
            .toList();

    private CallFormats() {}

    /** A possible body, and its range in the text of the probe. */
    private record Candidate(CallBody body, int start, int end) {}

    private static Message.Call probe() {
        Map<String, Object> arguments = new LinkedHashMap<>();
        arguments.put(KEY, VALUE);
        arguments.put(OTHER_KEY, NUMBER);
        return new Message.Call(ID, NAME, new LinkedHashMap<>(arguments));
    }

    private static String keyed(String name, String argument, String end) {
        return name.replace("%s", NAME) + argument.replaceFirst("%s", KEY).replace("%s", VALUE)
                + argument.replaceFirst("%s", OTHER_KEY).replace("%s", String.valueOf(NUMBER)) + end;
    }

    private static CallFormat known(String before, String call, String between, String after) {
        return derive(before + call + after, before + call + between + call + after).orElseThrow();
    }

    /**
     * @param one the answer with the probe call, without an end token
     * @param two the answer with this call twice; empty if the template rejects it
     */
    static Optional<CallFormat> derive(String one, String two) {
        int key = one.indexOf(KEY);
        int value = one.indexOf(VALUE_START);
        if (key < 0 || value < key || !one.contains(NAME)) { return Optional.empty(); }
        String quote = one.substring(key + KEY.length(), value).replaceFirst("^[\\s:=]*", "");
        List<Candidate> candidates = new ArrayList<>();
        for (Literals syntax : List.of(Literals.JSON, Literals.PYTHON, new Literals(false, "", true),
                new Literals(false, quote, false))) {
            candidates.addAll(bracketed(one, key, syntax));
        }
        keyed(one, key).ifPresent(candidates::add);
        Map<String, JsonNode> tools = Map.of(NAME, MissingNode.getInstance());
        List<Message.Call> expected = List.of(new Message.Call("", NAME, new LinkedHashMap<>(PROBE.arguments())));
        return candidates.stream().map(candidate -> format(candidate, one, two))
                .filter(format -> format.read(one, 0, tools).filter(found -> found.calls().equals(expected))
                        .isPresent())
                .findFirst();
    }

    private static List<Candidate> bracketed(String one, int key, Literals syntax) {
        List<Candidate> candidates = new ArrayList<>();
        for (int at = one.indexOf('{'); at >= 0 && at < key; at = one.indexOf('{', at + 1)) {
            Optional<Literals.Value> object = syntax.read(one, at);
            if (object.isPresent()) {
                candidates.add(new Candidate(new CallBody.Wrapped(syntax), at, object.get().end()));
            }
        }
        int name = one.lastIndexOf(NAME, key);
        int bracket = Math.max(one.lastIndexOf('{', key), one.lastIndexOf('(', key));
        if (name >= 0 && bracket > name) {
            Marks afterName = Marks.of(one.substring(name + NAME.length(), bracket));
            syntax.arguments(one, bracket).ifPresent(
                    arguments -> candidates
                            .add(new Candidate(new CallBody.Named(afterName, syntax), name, arguments.end())));
        }
        return candidates;
    }

    /** The marks after a value are those that follow both values. Those after the first one also begin a key. */
    private static Optional<Candidate> keyed(String one, int key) {
        Matcher pieces = Pattern.compile("(.*?)" + KEY + "(.*?)" + Pattern.quote(VALUE) + "(.*?)" + OTHER_KEY + "(.*?)"
                + NUMBER + "(.*)", Pattern.DOTALL).matcher(one);
        int name = one.lastIndexOf(NAME, key);
        if (name < 0 || !pieces.region(name + NAME.length(), one.length()).matches()) { return Optional.empty(); }
        Marks afterName = Marks.of(pieces.group(1));
        Marks middle = Marks.of(pieces.group(3));
        Marks end = Marks.of(pieces.group(5));
        int common = Arrays.mismatch(middle.tokens().toArray(), end.tokens().toArray());
        int nameEnd = afterName.tokens().size() - (middle.tokens().size() - common);
        if (common < 1 || common == middle.tokens().size() || nameEnd < 0 || pieces.group(2).isBlank()) {
            return Optional.empty();
        }
        Marks afterValue = middle.slice(0, common);
        List<String> padding = List.of(pieces.group(2).substring(pieces.group(2).stripTrailing().length()),
                pieces.group(3).substring(0, Marks.afterSpaces(pieces.group(3), 0)));
        CallBody body = new CallBody.Keyed(afterName.slice(0, nameEnd), middle.slice(common, middle.tokens().size()),
                Marks.of(pieces.group(2)), Marks.of(pieces.group(4)), afterValue, padding,
                end.slice(common, Math.min(common + 1, end.tokens().size())));
        return Optional.of(new Candidate(body, name, afterValue.skip(one, pieces.start(5))));
    }

    private static CallFormat format(Candidate candidate, String one, String two) {
        String before = one.substring(0, candidate.start).strip();
        int second = two.length() - (one.length() - candidate.start);
        Optional<Marks> between = second >= candidate.end && two.startsWith(one.substring(0, candidate.end))
                && two.endsWith(one.substring(candidate.start))
                        ? Optional.of(Marks.of(two.substring(candidate.end, second)))
                        : Optional.empty();
        String fixed = before.split(NAME + "|" + ID, -1)[0];
        Matcher tag = TAG.matcher(fixed);
        boolean tagged = tag.lookingAt();
        String words = fixed.codePoints().anyMatch(Character::isLetter) ? fixed.lines().findFirst().orElseThrow() : "";
        return new CallFormat(tagged ? tag.group() : words, tagged && !HTML.contains(tag.group()), Marks.of(before),
                candidate.body, between, Marks.of(one.substring(candidate.end)));
    }
}
