package dev.hone.text.template;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import dev.hone.text.TemplateException;
import dev.hone.text.TextSources;
import dev.hone.text.TextSources.Piece;

/**
 * Finds the assistant's replies in a rendered conversation if the template has no generation marks.
 *
 * <p>The renderer records which characters come from which message. The text that the template writes around a reply is
 * found by comparison with two shorter conversations: one that ends before the reply with a generation prompt, which
 * shows its start, and one that ends with the reply, which shows its end. Only the text next to the same words is
 * compared, so templates may change, shorten or omit earlier messages.
 */
final class ReplyFinder {
    private static final Pattern NEXT_MARK = Pattern.compile("\\s*(?:" + ReplyFrame.MARK + ")");
    private static final Pattern LAST_MARK = Pattern.compile("(?:" + ReplyFrame.MARK + ")\\s*\\z");
    private static final Pattern OPENED = Pattern.compile("<(\\w+)>\\s*\\z");

    private final ConversationRenderer renderer;
    private final List<Message> messages;
    private final String text;
    private final TextSources sources;
    private final ReplyFrame frame;
    private final List<Piece> pieces;

    ReplyFinder(ConversationRenderer renderer, List<Message> messages, RenderedText rendered) {
        this.renderer = renderer;
        this.messages = messages;
        this.text = rendered.text();
        this.sources = rendered.sources();
        this.frame = renderer.replyFrame();
        this.pieces = pieces(rendered);
    }

    /** The texts of messages, without repeated ones such as a function's name before its result. */
    private static List<Piece> pieces(RenderedText rendered) {
        List<Piece> pieces = new ArrayList<>();
        Map<Integer, BitSet> seen = new HashMap<>();
        for (Piece piece : rendered.sources().pieces()) {
            BitSet known = seen.computeIfAbsent(piece.field(), any -> new BitSet());
            if (!known.get(piece.from())) { pieces.add(piece); }
            known.set(piece.from(), piece.from() + piece.span().length());
        }
        return pieces;
    }

    /** The replies of some messages in the order of the text; a reply can occur at several places. */
    List<Span> replies(IntPredicate wanted) {
        List<Span> found = new ArrayList<>();
        BitSet silent = new BitSet();
        IntStream.range(0, messages.size()).filter(wanted).filter(i -> messages.get(i).role() == Role.ASSISTANT)
                .forEach(silent::set);
        BitSet asked = (BitSet) silent.clone();
        for (int from = 0; from < pieces.size();) {
            int message = sources.message(pieces.get(from));
            int to = from + 1;
            while (to < pieces.size() && sources.message(pieces.get(to)) == message) { to++; }
            if (asked.get(message)) {
                silent.clear(message);
                int start = start(message, from, to);
                found.add(new Span(start, Math.max(start, end(message, to))));
            }
            from = to;
        }
        silent.stream().forEach(message -> silent(message).ifPresent(found::add));
        found.sort(Comparator.comparingInt(Span::start));
        return found;
    }

    /** The end of the words of all messages before a given one. */
    int wordsBefore(int message) {
        return pieces.stream().filter(piece -> sources.message(piece) < message).mapToInt(piece -> piece.span().end())
                .max().orElse(0);
    }

    // where a reply begins

    /** @param from first of the reply's adjacent pieces; {@code to} is the index after the last one */
    private int start(int message, int from, int to) {
        int words = pieces.get(from).span().start();
        int before = from == 0 ? -1 : sources.message(pieces.get(from - 1));
        int turns = before > message ? before + 1 : message;
        Optional<RenderedText> prompt = rendered(messages.subList(0, turns), true);
        if (prompt.isEmpty()) { return words; }
        Place place = place(prompt.get(), words);
        String head = place.following();
        if (text.startsWith(head, place.here())) { return behindHeader(place.here() + head.length(), words); }
        String gap = text.substring(place.here(), words);
        int common = ReplyFrame.common(head, gap);
        String rest = head.substring(common).strip();
        for (int i = from; !rest.isEmpty() && i < to; i++) {
            int end = pieces.get(i).span().end();
            String after = text.substring(end,
                    i + 1 < pieces.size() ? pieces.get(i + 1).span().start() : text.length());
            if (after.stripLeading().startsWith(rest) && continues(prompt.get(), turns)) {
                return end + after.length()
                        - after.substring(after.indexOf(rest) + rest.length()).stripLeading().length();
            }
        }
        // the reply does not continue the prompt, so only the common beginning of all replies is excluded
        int header = frame.header().isBlank() ? -1 : lastHeader(gap, common);
        int start = header < 0 ? common : Math.min(common, header + frame.header().length());
        Matcher opened = OPENED.matcher(head);
        String close = opened.find() ? "</" + opened.group(1) + ">" : "";
        if (!close.isEmpty() && gap.startsWith(close, start) && endsQuestion(close)) {
            return place.here() + start + close.length();
        }
        return behindHeader(place.here() + withoutOpened(gap, start), words);
    }

    /** Whether the template writes a mark as the end of a question: a reply without a question does not get it. */
    private boolean endsQuestion(String mark) {
        return rendered(List.of(Message.assistant("Answer"), Message.user("Question")), false)
                .filter(whole -> !whole.text().contains(mark)).isPresent();
    }

    /** The header of a reply in the text before its words. Replies without words can stand before it. */
    private int lastHeader(String gap, int common) {
        return Math.max(gap.indexOf(frame.header()), gap.lastIndexOf(frame.header(), common - frame.header().length()));
    }

    /**
     * Whether a reply without reasoning continues the generation prompt. If the prompt then ends with an empty thinking
     * block, it replaces the block of the reply.
     */
    private boolean continues(RenderedText prompt, int turns) {
        List<Message> plain = new ArrayList<>(messages.subList(0, turns));
        plain.add(Message.assistant("Answer"));
        return rendered(plain, false).filter(whole -> whole.text().startsWith(prompt.text())).isPresent();
    }

    /** After a tool's result, the generation prompt can be empty, although the next reply has a header. */
    private int behindHeader(int start, int words) {
        return !frame.header().isBlank() && text.startsWith(frame.header(), start)
                && start + frame.header().length() <= words ? start + frame.header().length() : start;
    }

    /** The length of a common beginning, without the first half of an empty block such as {@code <think></think>}. */
    private static int withoutOpened(String gap, int common) {
        Matcher opened = OPENED.matcher(gap).region(0, common);
        return opened.find() && gap.substring(common).stripLeading().startsWith("</" + opened.group(1) + ">")
                ? opened.start()
                : common;
    }

    /** A part of the conversation; empty if the template cannot render it. */
    private Optional<RenderedText> rendered(List<Message> turns, boolean prompt) {
        try {
            return Optional.of(renderer.render(turns, prompt));
        } catch (TemplateException refused) {
            return Optional.empty();
        }
    }

    /**
     * The same place in two renderings, after the same words.
     *
     * @param here index in this text
     * @param following text after this place in the other rendering, up to the next words
     */
    private record Place(int here, String following) {}

    /** The place after the last words of a shorter conversation that this text also has, before an index. */
    private Place place(RenderedText shorter, int before) {
        List<Piece> others = pieces(shorter);
        for (int i = others.size() - 1; i >= 0; i--) {
            OptionalInt here = behind(pieces, others.get(i));
            if (here.isPresent() && here.getAsInt() <= before) {
                return new Place(here.getAsInt(), following(shorter, others, i, others.get(i).span().end()));
            }
        }
        return new Place(0, following(shorter, others, -1, 0));
    }

    /** The template's text between a piece and the next one. */
    private static String following(RenderedText rendered, List<Piece> all, int piece, int from) {
        return rendered.text().substring(from,
                piece + 1 < all.size() ? all.get(piece + 1).span().start() : rendered.text().length());
    }

    /** The index after the last character of another rendering's piece, in this text. */
    private static OptionalInt behind(List<Piece> pieces, Piece other) {
        int last = other.from() + other.span().length() - 1;
        return pieces.stream()
                .filter(piece -> piece.field() == other.field() && piece.from() <= last
                        && last < piece.from() + piece.span().length())
                .mapToInt(piece -> piece.span().start() + last + 1 - piece.from()).findFirst();
    }

    // where a reply ends

    /** @param to index after the last of the reply's adjacent pieces */
    private int end(int message, int to) {
        Piece last = pieces.get(to - 1);
        int words = last.span().end();
        boolean behind = to < pieces.size();
        String after = text.substring(words, behind ? pieces.get(to).span().start() : text.length());
        String usual = frame.end();
        if (!behind && message == messages.size() - 1) {
            int at = usual.isBlank() ? -1 : after.indexOf(usual);
            int end = at < 0 ? after.length() : at + usual.length();
            return after.substring(end).isBlank() ? text.length() : words + end;
        }
        if (!usual.isBlank() && after.startsWith(usual)) { return words + usual.length(); }
        String tail = tail(message, last);
        int end = words + ReplyFrame.common(tail, after);
        Matcher mark = NEXT_MARK.matcher(usual);
        boolean ended = mark.lookingAt() && text.substring(words, end).contains(mark.group().strip());
        // a tool call can have its own end token
        ended |= !usual.isBlank() && after.startsWith(tail) && LAST_MARK.matcher(tail).find()
                && pieces.stream().skip(to).noneMatch(piece -> sources.message(piece) == message);
        boolean goesOn = behind && messages.get(sources.message(pieces.get(to))).role() == Role.ASSISTANT
                && (frame.header().isBlank() || after.indexOf(frame.header()) <= end - words);
        Matcher next = NEXT_MARK.matcher(text).region(end, words + after.length());
        // without an end token, the model stops at the marker of the next message
        return !ended && !goesOn && next.lookingAt() ? next.end() : end;
    }

    /** The text after the last words of a reply at the end of a conversation. */
    private String tail(int message, Piece last) {
        RenderedText whole = rendered(messages.subList(0, message + 1), false).orElseThrow(() -> unclear(message));
        List<Piece> all = pieces(whole);
        for (int i = 0; i < all.size(); i++) {
            OptionalInt at = behind(all.subList(i, i + 1), last);
            if (at.isPresent()) { return following(whole, all, i, at.getAsInt()); }
        }
        throw unclear(message);
    }

    // replies without words

    /** A reply without words: only its end token, or an empty range. */
    private Optional<Span> silent(int message) {
        RenderedText prompt = rendered(messages.subList(0, message), true)
                .or(() -> Optional.of(new RenderedText("", List.of(), TextSources.NONE))
                        .filter(nothing -> message == 0))
                .orElseThrow(() -> unclear(message));
        RenderedText whole = rendered(messages.subList(0, message + 1), false).orElseThrow(() -> unclear(message));
        if (sources.fields().isEmpty() && !text.startsWith(whole.text())) { throw unclear(message); }
        int start = behindHeader(silentPlace(prompt), text.length());
        if (!frame.end().isBlank() && text.startsWith(frame.end(), start)) {
            return Optional.of(new Span(start, start + frame.end().length()));
        }
        int end = text.equals(whole.text()) ? text.length() : silentPlace(whole);
        if (end > start) { return Optional.of(new Span(start, end)); }
        // some templates end the last reply with another token than earlier ones
        Matcher mark = NEXT_MARK.matcher(text).region(start, text.length());
        return !frame.end().isBlank() && !frame.header().isBlank() && text.startsWith(frame.header(),
                start - frame.header().length()) && mark.lookingAt()
                        ? Optional.of(new Span(start, mark.end()))
                        : Optional.empty();
    }

    private int silentPlace(RenderedText shorter) {
        Place place = place(shorter, text.length());
        return place.here() + (text.startsWith(place.following(), place.here())
                ? place.following().length()
                : ReplyFrame.common(place.following(), text.substring(place.here())));
    }

    private static DataException unclear(int message) {
        return new DataException("the chat template writes message " + (message + 1)
                + " differently if other messages follow, so the reply cannot be separated from the rest; put {%"
                + " generation %} … {% endgeneration %} around the assistant's text and its end token, or train"
                + " only on the last reply (completion_only_loss)");
    }
}
