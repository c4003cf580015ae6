package dev.hone.text.template;

import module java.base;
import dev.hone.text.template.ReasoningMarks.Tags;

/**
 * Separates one reply into reasoning, text and tool calls while it is generated. It holds characters back if they could
 * start a mark or a stop string. The result does not depend on how the reply is divided into pieces. Not thread-safe.
 */
public final class ReplyParser {
    private static final Pattern RECIPIENT = Pattern.compile("to=([^\\s<]+)");
    private static final List<String> HEADER_STARTS = List.of("<|", "to=");
    /** Recipients that are not tools. */
    private static final Set<String> READERS = Set.of("user", "commentary", "all");

    private final ReasoningMarks marks;
    private final CallReader reader;
    private final List<String> stops;
    private final Set<String> hidden = new HashSet<>();
    /** Characters whose part is not known yet. */
    private final StringBuilder unread = new StringBuilder();
    /** Characters after the reasoning that can still become a call or a stop string. */
    private final StringBuilder held = new StringBuilder();
    private final StringBuilder reasoning = new StringBuilder();
    private final StringBuilder text = new StringBuilder();
    private CallReader.Result result = CallReader.Result.text("");
    private State state;
    /** The marks that end the current part. */
    private List<String> ends = List.of();
    /** Whether the prompt has opened the reasoning, and the reply is still at its start. */
    private Optional<Tags> opened;
    private boolean reasoned;
    private int stopLength;

    private enum State {
        /** Reasoning can begin here. */
        START,
        /** The header of a message, with channels. */
        HEADER,
        REASONING,
        TEXT
    }

    /** The characters that became final. */
    public record Delta(String reasoning, String text) {}

    /** @param json the text of the arguments so far; can be empty */
    public record Arguments(String tool, String json) {}

    ReplyParser(ReasoningMarks marks, CallReader reader, String prompt, List<String> stops) {
        this.marks = marks;
        this.reader = reader;
        this.stops = stops;
        this.opened = marks.openedBy(prompt);
        this.state = marks.hasChannels() ? State.HEADER : marks.tags().isEmpty() ? State.TEXT : State.START;
        int start = prompt.lastIndexOf(ReasoningMarks.HEADER_START);
        int end = prompt.lastIndexOf(ReasoningMarks.HEADER_END);
        if (marks.hasChannels() && end > start) { beginMessage(prompt.substring(Math.max(0, start), end)); }
    }

    /** Removes the name of a special token from reasoning and text. It can still be part of a mark. */
    public void hide(String specialToken) { hidden.add(specialToken); }

    /** Reads the next characters of the reply. */
    public Delta add(String piece) {
        if (stopLength > 0) {
            stopLength += piece.length();
            return new Delta("", "");
        }
        unread.append(piece);
        return advance(false);
    }

    /** Reads the characters that were held back, after the last piece. */
    public Delta finish() { return advance(true); }

    /** The whole reply, after {@link #finish}. */
    public ReplyParts parts() {
        Optional<String> problem = switch (state) {
            case REASONING -> Optional.of("the reply ends inside its reasoning: close the reasoning with "
                    + ends.getFirst() + " before an answer or a tool call");
            case HEADER -> Optional.of("the reply ends inside the header of a message")
                    .filter(any -> !unread.toString().isBlank());
            case START, TEXT -> Optional.empty();
        };
        return new ReplyParts(reasoning.toString().stripTrailing(), text.toString(),
                problem.isPresent() ? List.of() : result.calls(), problem.or(result::problem));
    }

    /** The text that ends the reasoning and opens the answer, if the reply is inside its reasoning. */
    Optional<String> reasoningEnd() {
        return state == State.REASONING ? Optional.of(marks.closing(ends.getFirst())) : Optional.empty();
    }

    /** The number of characters from the first stop string to the end of the reply; 0 if there is no stop string. */
    public int stopLength() { return stopLength; }

    /** Whether the characters so far may be the start of reasoning, and the chat template knows reasoning. */
    public boolean awaitsReasoning() { return marks.expected() && state == State.START && !reasoned; }

    /**
     * The arguments that the characters so far have just begun. It is empty inside a nested object, and if the model
     * does not write arguments as JSON.
     */
    public Optional<Arguments> begunArguments() {
        return state == State.TEXT ? reader.arguments(held.toString() + unread, text.isEmpty()) : Optional.empty();
    }

    private Delta advance(boolean last) {
        int reasoningBefore = reasoning.length();
        int textBefore = text.length();
        boolean changed = true;
        while (changed) {
            changed = switch (state) {
                case START -> start(last);
                case HEADER -> header(last);
                case REASONING, TEXT -> body(last);
            };
        }
        release(last);
        return new Delta(reasoning.substring(reasoningBefore), text.substring(textBefore));
    }

    /** Each of the three steps returns whether it has changed the state. */
    private boolean start(boolean last) {
        String start = unread.toString().stripLeading();
        if (reasoned) { unread.delete(0, unread.length() - start.length()); }
        Optional<Tags> found = marks.tags().stream().filter(pair -> start.startsWith(pair.open())).findFirst();
        if (found.isEmpty() && !last && marks.tags().stream().anyMatch(pair -> pair.open().startsWith(start))) {
            return false;
        }
        found.ifPresent(pair -> unread.delete(0, unread.length() - start.length() + pair.open().length()));
        Optional<Tags> tags = found.or(() -> opened);
        opened = Optional.empty();
        enter(tags.isPresent() ? State.REASONING : State.TEXT, tags.map(Tags::close).stream().toList());
        return true;
    }

    private boolean header(boolean last) {
        String start = unread.toString().stripLeading();
        if (HEADER_STARTS.stream().noneMatch(start::startsWith)) {
            if (start.isEmpty() || !last && HEADER_STARTS.stream().anyMatch(each -> each.startsWith(start))) {
                return false;
            }
            enter(State.TEXT, ReasoningMarks.MESSAGE_ENDS); // a model that has not learned the headers
            return true;
        }
        int end = unread.indexOf(ReasoningMarks.HEADER_END);
        if (end < 0) { return false; }
        beginMessage(unread.substring(0, end));
        unread.delete(0, end + ReasoningMarks.HEADER_END.length());
        return true;
    }

    private void beginMessage(String header) {
        Matcher to = RECIPIENT.matcher(header);
        String recipient = to.find() ? to.group(1) : "";
        boolean thinks = recipient.equals("self") || recipient.isEmpty() && header.contains("analysis");
        if (!thinks && !recipient.isEmpty() && !READERS.contains(recipient)) {
            // models order the words of a header in several ways, so call formats see one form
            held.append(ReasoningMarks.HEADER_START + "to=").append(recipient).append(ReasoningMarks.HEADER_END);
        }
        enter(thinks ? State.REASONING : State.TEXT, ReasoningMarks.MESSAGE_ENDS);
    }

    private void enter(State next, List<String> endMarks) {
        if (next == State.REASONING && !reasoning.isEmpty()) { reasoning.append('\n'); }
        state = next;
        ends = endMarks;
    }

    private boolean body(boolean last) {
        int end = Marks.indexOfAny(unread, ends, 0);
        int certain = end >= 0 ? end : last ? unread.length() : Marks.beforePrefix(unread, ends);
        String words = unread.substring(0, certain);
        unread.delete(0, certain);
        if (state == State.REASONING) {
            reasoning.append(visible(reasoning.isEmpty() ? words.stripLeading() : words));
            reasoned = true;
        } else {
            held.append(words);
        }
        if (end < 0) { return false; }
        String rest = unread.toString();
        unread.delete(0, ends.stream().filter(rest::startsWith).findFirst().orElseThrow().length());
        state = marks.hasChannels() ? State.HEADER : State.START;
        return true;
    }

    /** Moves the characters that are final to the text. */
    private void release(boolean last) {
        int stop = stopLength > 0 ? -1 : Marks.indexOfAny(held, stops, 0);
        if (stop >= 0) {
            stopLength = held.length() - stop + unread.length();
            held.setLength(stop);
            unread.setLength(0);
        }
        if (last) {
            result = reader.read(held.toString(), text.isEmpty());
            text.append(visible(result.text()));
            held.setLength(0);
        } else {
            int certain = Math.min(Marks.beforePrefix(held, stops), reader.certain(held, text.isEmpty()));
            text.append(visible(held.substring(0, certain)));
            held.delete(0, certain);
        }
    }

    private String visible(String words) {
        String left = words;
        for (String name : hidden) { left = left.replace(name, ""); }
        return left;
    }
}
