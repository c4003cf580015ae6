package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import tools.jackson.databind.JsonNode;

/** Finds the tool calls in the part of a reply that follows the reasoning. */
final class CallReader {
    private static final String MALFORMED = "the tool call is malformed: write it in the format of the instructions";
    private static final String PROBE = "{\"" + CallFormats.NAME + "\": 0}";

    private final List<CallFormat> formats;
    private final Map<String, JsonNode> tools;
    private final Predicate<Message.Call> valid;
    private final List<String> begins;

    /** @param text without the calls; the whole text if there is a problem */
    record Result(String text, List<Message.Call> calls, Optional<String> problem) {
        static Result text(String text) { return new Result(text, List.of(), Optional.empty()); }
    }

    /**
     * @param tools parameter schemas by name; if it is empty, all names are accepted
     * @param valid whether a call has arguments that its tool accepts
     */
    CallReader(List<CallFormat> formats, Map<String, JsonNode> tools, Predicate<Message.Call> valid) {
        this.formats = formats;
        this.tools = tools;
        this.valid = valid;
        this.begins = formats.stream().filter(format -> !format.isBare()).map(CallFormat::begin).distinct().toList();
    }

    /**
     * The number of characters that cannot belong to a call or to the whitespace before it.
     *
     * @param first whether the text is the start of the answer
     */
    int certain(StringBuilder text, boolean first) {
        if (formats.isEmpty()) { return text.length(); }
        int start = Marks.afterSpaces(text, 0);
        if (first && start < text.length() && formats.stream()
                .anyMatch(format -> format.isBare() && format.mayBegin(text, start, tools.keySet()))) {
            return 0;
        }
        int begin = Marks.indexOfAny(text, begins, 0);
        int certain = begin >= 0 ? begin : Marks.beforePrefix(text, begins);
        while (certain > 0 && Character.isWhitespace(text.charAt(certain - 1))) { certain--; }
        return certain;
    }

    /** @param first whether the text is the start of the answer */
    Result read(String text, boolean first) {
        StringBuilder searched = new StringBuilder(text);
        List<String> pieces = new ArrayList<>();
        List<Message.Call> calls = new ArrayList<>();
        int from = 0;
        int at = first ? 0 : Marks.indexOfAny(searched, begins, 0);
        while (at >= 0) {
            List<CallFormat> candidates = candidates(text, at, first && at == 0);
            Optional<CallFormat.Found> found = longest(candidates, text, at);
            if (found.isPresent() && !isMention(candidates.getFirst(), text, found.get().end())) {
                pieces.add(text.substring(from, at));
                calls.addAll(found.get().calls());
                from = found.get().end();
            } else if (found.isEmpty() && isMeantAsCall(candidates, text, at)) {
                return new Result(text, List.of(), Optional.of(MALFORMED));
            }
            at = Marks.indexOfAny(searched, begins, Math.max(from, at + 1));
        }
        if (calls.isEmpty()) { return Result.text(text); }
        Optional<String> problem = calls.stream().map(Message.Call::name)
                .filter(name -> !tools.isEmpty() && !tools.containsKey(name))
                .findFirst().map(name -> "there is no tool " + name + ", expected one of " + tools.keySet())
                .or(() -> calls.stream().filter(valid.negate()).findFirst()
                        .map(call -> "the arguments of " + call.name() + " do not fit its schema"));
        if (problem.isPresent()) { return new Result(text, List.of(), problem); }
        pieces.add(text.substring(from));
        return new Result(joined(pieces, first), calls, Optional.empty());
    }

    /**
     * The JSON arguments that begin at the end of an unfinished text, or at its last opening brace. Arguments begin at
     * a position if an object there would complete a call.
     *
     * @param first whether the text is the start of the answer
     */
    Optional<ReplyParser.Arguments> arguments(String text, boolean first) {
        if (tools.keySet().stream().noneMatch(text::contains)) { return Optional.empty(); }
        CallReader json = new CallReader(formats.stream().filter(CallFormat::hasJson).toList(), tools, _ -> true);
        for (int at : new int[]{text.length(), Math.max(0, text.lastIndexOf('{'))}) {
            for (String closing : List.of("", "}")) {
                List<Message.Call> calls = json.read(text.substring(0, at) + PROBE + closing, first).calls();
                if (!calls.isEmpty() && calls.getLast().arguments().containsKey(CallFormats.NAME)
                        && !mayContinue(calls.getLast().name(), text)) {
                    return Optional.of(new ReplyParser.Arguments(calls.getLast().name(), text.substring(at)));
                }
            }
        }
        return Optional.empty();
    }

    /** Whether a text ends with a name that can still become the name of another tool. */
    private boolean mayContinue(String name, String text) {
        return text.endsWith(name) && tools.keySet().stream().filter(other -> other.startsWith(name)).count() > 1;
    }

    private List<CallFormat> candidates(String text, int at, boolean start) {
        return formats.stream().filter(format -> format.isBare() ? start : text.startsWith(format.begin(), at))
                .toList();
    }

    private Optional<CallFormat.Found> longest(List<CallFormat> candidates, String text, int at) {
        return candidates.stream().flatMap(format -> format.read(text, at, tools).stream())
                .max(Comparator.comparingInt(CallFormat.Found::end));
    }

    /** Ordinary text contains marks such as {@code <code>}. They are no call if the sentence goes on after them. */
    private static boolean isMention(CallFormat format, String text, int end) {
        int next = Marks.afterSpaces(text, end);
        return !format.reserved() && next < text.length() && text.indexOf('\n', end, next) < 0
                && !text.startsWith(format.begin(), next);
    }

    private boolean isMeantAsCall(List<CallFormat> candidates, String text, int at) {
        return candidates.stream().anyMatch(format -> format.isMeantAsCall(text, at, tools));
    }

    /** The text before, between and after the calls, each piece on its own line. */
    private static String joined(List<String> pieces, boolean first) {
        StringBuilder text = new StringBuilder(pieces.getFirst().stripTrailing());
        for (String piece : pieces.subList(1, pieces.size())) {
            if (!piece.isBlank()) { text.append(first && text.isEmpty() ? "" : "\n").append(piece.strip()); }
        }
        return text.toString();
    }
}
