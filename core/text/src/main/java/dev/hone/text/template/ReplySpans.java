package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import dev.hone.text.TextSources;

/**
 * Finds the assistant's replies in a rendered conversation, each with its end token: by the template's generation
 * marks, or by comparing renderings. Replies that are only context are excluded ({@link Message#isTrained}).
 */
public record ReplySpans(ConversationRenderer renderer, List<Message> messages, RenderedText rendered) {
    /**
     * All trained replies in order.
     *
     * @throws dev.hone.text.DataException if a reply cannot be located
     */
    public List<Span> all() { return from(0, 0); }

    /** The last reply, which can have several parts; empty if the last message is not a trained reply. */
    public List<Span> last() {
        int last = messages.size() - 1;
        if (!isTrained(last)) { return List.of(); }
        if (!renderer.marksGeneration()) { return found(message -> message == last); }
        List<Span> marked = rendered.generated();
        int before = rendered.sources().fields().isEmpty() ? lengthBefore(last) : finder().wordsBefore(last);
        List<Span> later = marked.stream().filter(span -> span.start() >= before).toList();
        return later.isEmpty() ? marked.subList(Math.max(0, marked.size() - 1), marked.size()) : later;
    }

    /** The length of the text before a message, for renderers that do not record sources. */
    private int lengthBefore(int message) {
        String before = message == 0 ? "" : renderer.render(messages.subList(0, message), false).text();
        return rendered.text().startsWith(before) ? before.length() : rendered.text().length();
    }

    /**
     * The replies from a message on.
     *
     * @param first index of the message
     * @param place start of its text
     */
    public List<Span> from(int first, int place) {
        List<Span> spans = renderer.marksGeneration()
                ? without(rendered.generated(), found(message -> message >= first && !isTrained(message)))
                : found(message -> message >= first && isTrained(message));
        return spans.stream().filter(span -> span.end() > place)
                .map(span -> new Span(Math.max(place, span.start()), span.end())).toList();
    }

    private boolean isTrained(int message) {
        return messages.get(message).role() == Role.ASSISTANT && messages.get(message).isTrained();
    }

    /** The parts of some spans that no other span covers. */
    private static List<Span> without(List<Span> spans, List<Span> others) {
        List<Span> left = spans;
        for (Span other : others) {
            left = left.stream()
                    .flatMap(span -> span.end() <= other.start() || other.end() <= span.start()
                            ? Stream.of(span)
                            : Stream.of(new Span(span.start(), Math.max(span.start(), other.start())),
                                    new Span(Math.min(span.end(), other.end()), span.end())))
                    .filter(span -> span.length() > 0).toList();
        }
        return left;
    }

    /** The text before the words of a reply, as far as it is the same for other replies. */
    public String opening(int index) {
        return rendered.text().substring(0, found(message -> message == index).stream().findFirst().map(Span::start)
                .orElse(rendered.text().length()));
    }

    /**
     * The common text before the replies of several conversations. It can be shorter than the generation prompt, which
     * may open a thinking block that a reply does not have.
     */
    public static String opening(List<ReplySpans> conversations, int index) {
        String shared = conversations.getFirst().opening(index);
        for (ReplySpans other : conversations.subList(1, conversations.size())) {
            shared = shared.substring(0, ReplyFrame.common(shared, other.opening(index)));
        }
        int words = conversations.getFirst().finder().wordsBefore(index);
        return shared.length() < words ? conversations.getFirst().opening(index) : shared;
    }

    /** The range of a reply, if the text before it has all earlier messages and no part of the reply. */
    Optional<Span> separate(int index) {
        TextSources sources = rendered.sources();
        int words = sources.pieces().stream().filter(piece -> sources.message(piece) == index)
                .mapToInt(piece -> piece.span().start()).min().orElse(rendered.text().length());
        return found(message -> message == index).stream().findFirst()
                .filter(reply -> wordsBefore(index) <= reply.start() && reply.start() <= words);
    }

    /** The end of the words of all messages before a given one. */
    int wordsBefore(int index) { return finder().wordsBefore(index); }

    private ReplyFinder finder() { return new ReplyFinder(renderer, messages, rendered); }

    /** The replies of some messages, found without generation marks. */
    private List<Span> found(IntPredicate wanted) {
        if (IntStream.range(0, messages.size()).noneMatch(wanted)) { return List.of(); }
        List<Span> spans = new ArrayList<>();
        for (Span reply : finder().replies(wanted)) {
            int from = spans.isEmpty() ? 0 : spans.getLast().end();
            if (reply.end() > from) { spans.add(new Span(Math.max(from, reply.start()), reply.end())); }
        }
        return spans;
    }
}
