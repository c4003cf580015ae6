package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.Row;

/** Formats of dialogues in a single text, in which markers separate the turns. */
public enum DialogueFormat {
    /** Detected from the rows. */
    AUTO("", "", ""),
    /** Texts are not split. */
    NONE("", "", ""),
    /** Anthropic's HH-RLHF: turns begin with {@code \n\nHuman:} and {@code \n\nAssistant:}. */
    HH("\\r?\\n\\r?\\n", "Human:", "Assistant:"),
    /** Guanaco and LMFlow: turns begin with {@code ### Human:} and {@code ### Assistant:}, also without the blank. */
    HASHES("", "### ?Human:", "### ?Assistant:");

    private final String user;
    private final String assistant;
    private final Pattern marks;

    /** @param before text before each marker, which is often missing at the start */
    DialogueFormat(String before, String user, String assistant) {
        this.user = user;
        this.assistant = assistant;
        this.marks = Pattern.compile("(?:^\\s*|" + before + ")(?:(" + user + ")|" + assistant + ")");
    }

    /** The markers, for messages. */
    String marks() {
        String before = this == HH ? "\\n\\n" : "";
        return (before + user + " … " + before + assistant + " …").replace(" ?", "");
    }

    /**
     * The turns of a text without surrounding blanks; empty if the text does not begin with a marker. A last turn
     * without text is omitted, because it only opens a reply.
     */
    public Optional<List<Message>> split(String text) {
        Matcher mark = marks.matcher(text);
        if (user.isEmpty() || !mark.lookingAt()) { return Optional.empty(); }
        List<Message> messages = new ArrayList<>();
        for (boolean more = true; more;) {
            Role role = mark.group(1) == null ? Role.ASSISTANT : Role.USER;
            int start = mark.end();
            int next = text.indexOf(this == HH ? '\n' : '#', start); // much faster than the pattern's own search
            more = next >= 0 && mark.find(Math.max(start, next - 1));
            messages.add(new Message(role, text.substring(start, more ? mark.start() : text.length()).strip()));
        }
        if (messages.size() > 1 && messages.getLast().content().isEmpty()) { messages.removeLast(); }
        return Optional.of(messages);
    }

    /** The turns of a text with the markers of any format. */
    static Optional<List<Message>> turns(String text) { return HH.split(text).or(() -> HASHES.split(text)); }

    /** The index after the last marker of a reply, in a text with the markers of any format. */
    static OptionalInt lastReply(String text) {
        return Stream.of(HH, HASHES).filter(format -> format.begins(text)).limit(1)
                .flatMap(format -> format.marks.matcher(text).results()).filter(mark -> mark.group(1) == null)
                .mapToInt(MatchResult::end).max();
    }

    /**
     * The format that most rows of a column have, or {@link #NONE}.
     *
     * @param columns columns to train on
     */
    public static DialogueFormat in(Collection<Row> rows, Collection<String> columns) {
        return Stream.of(HH, HASHES).filter(format -> columns.stream().anyMatch(column -> {
            List<String> texts = texts(rows, column).toList();
            return !texts.isEmpty() && 2 * texts.stream().filter(format::begins).count() > texts.size();
        })).findFirst().orElse(NONE);
    }

    /** A warning for rows with markers in a column in which most rows have none. */
    public static Optional<String> warning(Collection<Row> rows, Collection<String> columns) {
        return Stream.of(HH, HASHES).flatMap(format -> columns.stream().flatMap(column -> {
            long found = texts(rows, column).filter(format::begins).count();
            return found == 0 || in(rows, columns) != NONE
                    ? Stream.<String>empty()
                    : Stream.of(String.format(Locale.ROOT,
                            "%,d of the first %,d rows have turns marked %s in the column %s. They are read as"
                                    + " plain text, because most rows have no markers. Put these rows into a separate file, or set"
                                    + " dialogue_format: %s",
                            found, rows.size(), format.marks(), column,
                            format.name().toLowerCase(Locale.ROOT)));
        })).findFirst();
    }

    private static Stream<String> texts(Collection<Row> rows, String column) {
        return rows.stream().map(row -> row.fields().path(column).asString("")).filter(text -> !text.isBlank());
    }

    private boolean begins(String text) {
        Matcher mark = marks.matcher(text);
        if (!mark.lookingAt() || mark.group(1) == null) { return false; }
        while (mark.find()) { if (mark.group(1) == null) { return true; } }
        return false;
    }
}
