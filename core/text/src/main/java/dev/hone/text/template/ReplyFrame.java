package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Span;
import dev.hone.text.TemplateException;
import dev.hone.text.TextSources;

/**
 * The template's text around a plain reply at the end of a conversation.
 *
 * @param header common beginning of a generation prompt and a plain reply; empty if the template ignores the request
 *         for a prompt
 * @param end text after the reply: usually an end token; empty if the marker of the next message ends a reply
 */
public record ReplyFrame(String header, String end) {
    /** A special token in a template: {@code <|im_end|>}, {@code </s>}, {@code [/INST]}. */
    static final String MARK = "<[^<>\\s]{1,64}>|\\[/?[A-Z_]{2,32}]";
    private static final Pattern UNIT = Pattern.compile(MARK + "|\\s|[\\p{L}\\p{N}]+|.", Pattern.DOTALL);
    private static final Pattern FIRST = Pattern.compile(MARK);
    private static final ReplyFrame UNKNOWN = new ReplyFrame("", "");
    private static final String QUESTION = "Question";
    private static final String ANSWER = "Answer";

    /** Both parts are empty if the template rejects a question with its answer, or does not write them. */
    static ReplyFrame of(ConversationRenderer renderer) {
        List<Message> turns = List.of(Message.user(QUESTION), Message.assistant(ANSWER));
        try {
            String question = renderer.render(turns.subList(0, 1), false).text();
            String prompt = renderer.render(turns.subList(0, 1), true).text();
            RenderedText rendered = renderer.render(turns, false);
            String whole = rendered.text();
            Optional<Span> asked = words(rendered, 0, QUESTION);
            Optional<Span> answered = words(rendered, 1, ANSWER);
            if (asked.isEmpty() || answered.isEmpty() || asked.get().end() > answered.get().start()) { return UNKNOWN; }
            String added = prompt.startsWith(question) ? prompt.substring(question.length()) : "";
            String header = whole.startsWith(question)
                    ? added.substring(0, common(added, whole.substring(question.length())))
                    : added;
            String end = whole.substring(answered.get().end());
            return new ReplyFrame(header, added.isEmpty()
                    ? withoutHeader(whole.substring(asked.get().end(), answered.get().start()), end)
                    : end);
        } catch (TemplateException refused) {
            return UNKNOWN;
        }
    }

    /** The place of a message's words. A renderer that does not record sources must have copied them. */
    private static Optional<Span> words(RenderedText rendered, int message, String words) {
        List<Span> pieces = rendered.sources().pieces().stream()
                .filter(piece -> rendered.sources().message(piece) == message).map(TextSources.Piece::span).toList();
        if (!pieces.isEmpty()) { return Optional.of(new Span(pieces.getFirst().start(), pieces.getLast().end())); }
        int at = rendered.sources().fields().isEmpty() ? rendered.text().lastIndexOf(words) : -1;
        return at < 0 ? Optional.empty() : Optional.of(new Span(at, at + words.length()));
    }

    /** Some templates begin another reply at the end of every conversation, which is not part of the previous one. */
    private static String withoutHeader(String before, String end) {
        List<String> endUnits = units(end.stripTrailing());
        List<String> others = units(before.stripTrailing());
        int same = 0;
        while (same < Math.min(endUnits.size(), others.size())
                && endUnits.get(endUnits.size() - 1 - same).equals(others.get(others.size() - 1 - same))) {
            same++;
        }
        String header = String.join("", endUnits.subList(endUnits.size() - same, endUnits.size()));
        if (header.isBlank()) { return end; }
        String rest = end.substring(0, end.stripTrailing().length() - header.length());
        Matcher first = FIRST.matcher(end);
        return rest.isBlank() && first.find() ? end.substring(0, first.end()) : rest;
    }

    /** White space, words, special tokens and other characters, each by itself. */
    private static List<String> units(String text) {
        return UNIT.matcher(text).results().map(MatchResult::group).toList();
    }

    /** The length of the common beginning of two texts, in complete words and special tokens. */
    static int common(String one, String other) {
        Matcher a = UNIT.matcher(one);
        Matcher b = UNIT.matcher(other);
        int length = 0;
        while (a.find() && b.find() && a.group().equals(b.group())) { length = a.end(); }
        return length;
    }
}
