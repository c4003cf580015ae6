package dev.hone.text.data;

import module java.base;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.FeedbackForm;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.text.data.file.ToolExports;
import dev.hone.text.data.rating.Meanings;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The rows of a file, in the same form for all formats. Rows that are single messages are combined: replies become
 * message trees, as published by Open-Assistant, and the turns of a conversation become a dialogue. Rows of a group must
 * follow each other. {@link ToolExports} gets the others.
 */
public final class GroupedRows implements AutoCloseable {
    private static final List<String> CONVERSATIONS = List.of("conversation_id", "dialogue_id", "dialog_id", "chat_id",
            "session_id", "thread_id");
    /** The names under which a turn has its parts, by the names in a log. */
    private static final Map<String, String> TURN = Map.of("role", "role", "speaker", "role", "sender", "role",
            "content", "content", "text", "content", "message", "content");
    private static final List<String> COLUMNS = List.of("message_id", "parent_id", "text", "role");

    private final RowReader rows;
    /** The further rows of an exported one. */
    private final Deque<Row> converted = new ArrayDeque<>();
    /** The columns of the last row, and the new names of a turn's columns. */
    private List<String> columns = List.of();
    private Map<String, String> names = Map.of();
    /** The first row of the next group. */
    private @Nullable Row next;

    private final ReadOptions options;
    private final Set<String> named;
    private final Meanings meanings;

    public GroupedRows(Path file, ReadOptions options, ReadMode mode) {
        DataKind kind = options.kind();
        FeedbackForm form = mode == ReadMode.ANY_KIND ? FeedbackForm.RECORDS : switch (kind) {
            case DEMONSTRATIONS -> mode.combines() ? FeedbackForm.JUDGEMENTS : FeedbackForm.DEMONSTRATIONS;
            case PREFERENCES, RANKED, JUDGED, SAFETY -> FeedbackForm.REPLY_JUDGEMENTS;
            default -> FeedbackForm.DEMONSTRATIONS;
        };
        this.options = options;
        this.named = new TreeSet<>(options.columns().names());
        named.addAll(options.images().columns());
        this.meanings = new Meanings(options.columns().meanings());
        this.rows = DataFiles.open(file, kind == DataKind.RANKED, form);
    }

    /** At most this many rows from the beginning. */
    public List<Row> first(int count, Consumer<BadRowException> skip) {
        List<Row> first = Stream.generate(() -> next(skip)).limit(count).takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow).toList();
        if (first.size() == count) { options.columns().expectRatings(first.getLast()); }
        return first;
    }

    /** The next readable row, with the names and the meanings that the user has given. */
    public Optional<Row> next(Consumer<BadRowException> skip) {
        while (true) {
            try {
                return grouped().map(row -> meanings.apply(unpacked(Columns.resolved(row, named))));
            } catch (BadRowException problem) {
                skip.accept(problem);
            }
        }
    }

    /** Parses the cells that have turns as JSON or Python, and those with other lists in a column for lists. */
    private Row unpacked(Row row) {
        for (Map.Entry<String, JsonNode> cell : row.fields().properties()) {
            JsonNode value = JsonText.unpacked(cell.getValue());
            if (value != cell.getValue() && (TurnReader.hasRoles(value) || takesLists(cell.getKey(), value))) {
                cell.setValue(value);
            }
        }
        return row;
    }

    private boolean takesLists(String column, JsonNode value) {
        return Part.HISTORY.isNamed(column)
                || Part.english(column).matches("instances|contexts|passages|documents|prefix")
                || Part.MESSAGES.isNamed(column) && Cells.isDialogue(value)
                || options.kind() != DataKind.PROMPTS && Part.ANSWERS.isNamed(column)
                        && !Part.english(column).equals("output")
                        && (value.isArray() ? value.valueStream() : Stream.of(value))
                                .allMatch(each -> !each.isObject() || Cells.isSpeech(each));
    }

    @Override public void close() { rows.close(); }

    private Optional<Row> grouped() {
        if (!converted.isEmpty()) { return Optional.of(converted.removeFirst()); }
        Row first = next;
        next = null;
        if (first == null) {
            Optional<Row> read = read();
            if (read.isEmpty()) { return read; }
            first = read.get();
        }
        if (conversation(first).isPresent()) { return Optional.of(dialogue(first)); }
        if (isMessage(first)) { return Optional.of(tree(first)); }
        converted.addAll(ToolExports.converted(first));
        return Optional.of(converted.removeFirst());
    }

    /** The next row. A turn with columns such as {@code Conversation ID, Sender, Message} gets the usual names. */
    private Optional<Row> read() {
        return rows.next().map(row -> {
            if (conversation(row).isPresent() || isMessage(row)) { return row; }
            List<String> present = List.copyOf(row.fields().propertyNames());
            if (!present.equals(columns)) {
                columns = present;
                names = turnNames(present);
            }
            if (names.isEmpty()) { return row; }
            ObjectNode turn = JsonText.MAPPER.createObjectNode();
            row.fields().forEachEntry((name, cell) -> turn.set(names.getOrDefault(name, name), cell));
            return TurnReader.isTurnRow(turn) ? new Row(turn, row.origin()) : row;
        });
    }

    /** Empty unless there is exactly one column each for the conversation, the role and the text. */
    private static Map<String, String> turnNames(List<String> columns) {
        Map<String, String> names = new HashMap<>();
        for (String column : columns) {
            String name = RatingCell.words(column);
            if (CONVERSATIONS.contains(name)) { names.put(column, CONVERSATIONS.getFirst()); }
            if (TURN.containsKey(name)) { names.put(column, TURN.get(name)); }
        }
        return names.size() == 3 && Set.copyOf(names.values()).size() == 3 ? names : Map.of();
    }

    /** The conversation of a row that is a single turn; otherwise empty. */
    private static Optional<JsonNode> conversation(Row row) {
        return !TurnReader.isTurnRow(row.fields())
                ? Optional.empty()
                : CONVERSATIONS.stream().map(row.fields()::path).filter(id -> !id.isMissingNode() && !id.isNull())
                        .findFirst();
    }

    private Row dialogue(Row first) {
        ObjectNode dialogue = JsonText.MAPPER.createObjectNode();
        ArrayNode turns = dialogue.putArray("messages").add(first.fields());
        for (Optional<Row> row = read(); row.isPresent(); row = read()) {
            if (!conversation(row.get()).equals(conversation(first))) {
                next = row.get();
                break;
            }
            turns.add(row.get().fields());
        }
        return new Row(dialogue, first.origin());
    }

    private Row tree(Row first) {
        Map<String, ObjectNode> messages = new HashMap<>();
        ObjectNode root = message(first.fields());
        index(root, messages);
        for (Optional<Row> row = rows.next(); row.isPresent(); row = rows.next()) {
            ObjectNode message = message(row.get().fields());
            if (!isMessage(row.get()) || message.path("parent_id").asString("").isEmpty()) {
                next = row.get();
                break;
            }
            ObjectNode parent = messages.get(message.path("parent_id").asString(""));
            if (parent == null) {
                throw row.get().bad("parent_id", "found " + message.path("parent_id")
                        + ", which is not an earlier message of the same tree: expected all messages of a tree in"
                        + " successive rows, each before its replies");
            }
            if (messages.containsKey(message.path("message_id").asString(""))) { continue; }
            ((ArrayNode) parent.path("replies")).add(message);
            index(message, messages);
        }
        ObjectNode tree = JsonText.MAPPER.createObjectNode();
        tree.set("message_tree_id", root.path("message_id"));
        tree.set("prompt", root);
        return new Row(tree, first.origin());
    }

    private static void index(ObjectNode message, Map<String, ObjectNode> messages) {
        messages.put(message.path("message_id").asString(""), message);
        message.path("replies").forEach(reply -> index((ObjectNode) reply, messages));
    }

    private static boolean isMessage(Row row) { return COLUMNS.stream().allMatch(row.fields()::has); }

    /** A message with a list for its replies, and with labels in the format of trees. */
    private ObjectNode message(ObjectNode fields) {
        ObjectNode message = JsonText.MAPPER.createObjectNode().setAll(fields);
        ArrayNode replies = message.putArray("replies");
        for (JsonNode reply : fields.path("replies")) {
            if (reply instanceof ObjectNode nested) { replies.add(message(nested)); }
        }
        JsonNode names = message.path("labels").path("name");
        if (names.isArray()) {
            ObjectNode labels = JsonText.MAPPER.createObjectNode();
            for (int i = 0; i < names.size(); i++) {
                labels.putObject(names.path(i).asString("")).set("value",
                        message.path("labels").path("value").path(i));
            }
            message.set("labels", labels);
        }
        return message;
    }
}
