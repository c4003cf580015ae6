package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.ToolJson;
import tools.jackson.databind.JsonNode;

/** Reads the prompts and answers of a row according to a schema. */
class PassageReader {
    private static final String TOOLS = "tools as [{\"type\": \"function\", \"function\": {\"name\": \"…\", …}}, …]";

    final Row row;
    final Schema schema;
    /** Whether texts have turn markers. */
    final boolean marked;

    PassageReader(Row row, Schema schema) {
        this.row = row;
        this.schema = schema;
        this.marked = schema.dialogues() != DialogueFormat.NONE;
    }

    /** Whether a value is a list of turns instead of a text. */
    static boolean isTurns(JsonNode value) { return value.isContainer() || TurnReader.isDialogue(value); }

    /** The column of a part. */
    String column(String part) {
        return schema.column(part).orElseThrow(() -> new IllegalStateException("the schema has no " + part));
    }

    /** The prompt; empty if the shape has no prompt. */
    Passage prompt() {
        requirePrompt();
        return withSystem(schema.prompt().isEmpty() ? List.of() : promptMessages());
    }

    /** Refuses a row without a prompt among rows that have one. */
    final void requirePrompt() {
        if (!lacksPrompt()) { return; }
        row.required(column("prompt"));
        throw row.bad(column("prompt"),
                "the cell is empty, expected a prompt. If the row above has it, repeat it here");
    }

    /** Whether the schema has columns for a prompt, and all are empty in this row. */
    final boolean lacksPrompt() {
        return !schema.prompt().isEmpty() && schema.prompt().stream().map(row.fields()::path)
                .allMatch(cell -> !cell.isContainer() && cell.asString("").isBlank());
    }

    /**
     * The turns of all prompt columns. Texts become one user message after the other turns. Its extras have instruction
     * and input separately, for chat templates that need them.
     */
    List<Message> promptMessages() {
        List<Message> turns = new ArrayList<>();
        List<String> texts = new ArrayList<>();
        List<String> input = new ArrayList<>();
        for (String field : schema.prompt()) {
            JsonNode value = row.fields().path(field);
            JsonNode text = AnswerText.written(AnswerText.of(value));
            if (value.isMissingNode() || value.isNull()) { continue; }
            boolean material = schema.prompt().size() > 1 && Part.MATERIAL.isNamed(field)
                    && !field.equals(column("prompt"));
            if (text.isString() && !marked && !isTurns(text)) {
                if (!text.stringValue().isBlank() || schema.prompt().size() == 1) { texts.add(text.stringValue()); }
                if (material && !text.stringValue().isBlank()) { input.add(text.stringValue()); }
            } else if (material && Cells.isTexts(value)) {
                value.forEach(passage -> texts.add(passage.stringValue()));
                value.forEach(passage -> input.add(passage.stringValue()));
            } else {
                turns.addAll(turns(field, Message::user));
            }
        }
        if (!texts.isEmpty()) {
            List<String> instruction = new ArrayList<>(texts);
            instruction.removeAll(input);
            turns.add(input.isEmpty() || instruction.isEmpty()
                    ? Message.user(String.join("\n\n", texts))
                    : new Message(Role.USER, String.join("\n\n", texts), Map.of("instruction",
                            String.join("\n\n", instruction), "input", String.join("\n\n", input))));
        }
        return schema.column("history").isEmpty() ? turns : Stream.concat(history(), turns.stream()).toList();
    }

    private Stream<Message> history() {
        String field = column("history");
        JsonNode turns = row.fields().path(field);
        return turns.isArray() && !turns.isEmpty() ? turns(field).stream() : Stream.empty();
    }

    /** The turns of a field: a list of turns, a text split at its markers, or a single message. */
    List<Message> turns(String field, Function<String, Message> speaker) {
        JsonNode value = AnswerText.of(row.required(field));
        if (isTurns(value)) { return turns(field); }
        return marked ? split(row.text(value, field), field) : List.of(speaker.apply(row.text(value, field)));
    }

    /** Splits a text with markers. */
    List<Message> split(String text, String field) {
        return schema.dialogues().split(text).orElseThrow(() -> row.bad(field,
                "found no turns in it, expected text that begins with " + schema.dialogues().marks()));
    }

    Passage answer(String part) {
        String field = column(part);
        return answer(row.fields().path(field), field);
    }

    /** An answer: a text, a list of turns, or an object with a text. */
    Passage answer(JsonNode value, String field) {
        if (value.isMissingNode()) { throw row.bad(field, "it is missing, expected an answer"); }
        if (value.isNull()) { throw row.unexpected(field, value, "an answer"); }
        JsonNode content = one(value, field);
        if (isTurns(content)) { return dialogue(turns(content, field), field); }
        String text = row.text(content, field);
        return dialogue(List.of(reply(marked ? text.strip() : text, field)), field);
    }

    /** A text as a reply. In a row with tools it can be a list of calls. */
    final Message reply(String text, String field) {
        return ToolJson.isCalls(text) && !tools().isEmpty()
                ? new TurnReader(row).calls(text, field)
                : Message.assistant(text);
    }

    /** A single answer without its other fields. */
    final JsonNode one(JsonNode value, String field) {
        JsonNode content = AnswerText.written(AnswerText.of(value));
        if (Cells.isTexts(content) && content.size() > 1) {
            throw row.bad(field,
                    "found a list of " + content.size() + " texts, expected one answer: select one, or rename the"
                            + " column to answers with the best one first");
        }
        return content;
    }

    /** Turns that end with a reply that is not empty. */
    Passage dialogue(List<Message> messages, String field) {
        Message last = messages.getLast();
        if (last.role() != Role.ASSISTANT) {
            throw row.bad(field, "it ends with a message of the " + last.role().text()
                    + ", expected a reply of the assistant");
        }
        if (last.content().isBlank() && last.extras().isEmpty()) { throw empty(field); }
        return new Passage.Dialogue(messages);
    }

    /** Plain text that is not empty. */
    Passage plain(String text, String field) {
        if (text.isBlank()) { throw empty(field); }
        return new Passage.Plain(text);
    }

    BadRowException empty(String field) { return row.bad(field, "the answer is empty, expected text"); }

    /** Turns with the tools and the system prompt of the row. */
    Passage.Dialogue withSystem(List<Message> messages) {
        return new Passage.Dialogue(withSystem(schema.column("system").map(row::optionalText).orElse(""), messages),
                tools());
    }

    /** Adds a system prompt, unless it is empty or there is one already. */
    private static List<Message> withSystem(String system, List<Message> turns) {
        return system.isEmpty() || !turns.isEmpty() && turns.getFirst().role() == Role.SYSTEM
                ? turns
                : Stream.concat(Stream.of(Message.system(system)), turns.stream()).toList();
    }

    /** The tools of the row: in a separate column, or next to the turns in OpenAI's preference files. */
    private List<Object> tools() {
        return schema.column("tools").map(field -> tools(row.fields().path(field), field))
                .or(() -> schema.column("prompt").map(field -> tools(row.fields().path(field).path("tools"), field)))
                .orElse(List.of());
    }

    /**
     * A list of JSON objects, as in TRL, or of texts, as in LMFlow. The list or a single object can also be JSON text
     * in a cell.
     */
    private List<Object> tools(JsonNode cell, String field) {
        if (cell.isMissingNode() || cell.isNull() || cell.isString() && cell.stringValue().isBlank()) {
            return List.of();
        }
        JsonNode list = cell.isString() ? row.json(cell.stringValue(), field, TOOLS) : cell;
        if (!list.isArray()) { throw row.unexpected(field, list, TOOLS); }
        return IntStream.range(0, list.size()).mapToObj(i -> tool(list.path(i), field, i)).toList();
    }

    private Object tool(JsonNode tool, String field, int place) {
        String at = field + "[" + place + "]";
        JsonNode value = tool.isString() && tool.stringValue().strip().startsWith("{")
                ? row.json(tool.stringValue(), at, TOOLS)
                : tool;
        if (!value.isObject() && !value.isString()) { throw row.unexpected(at, value, TOOLS); }
        return value.isObject() ? ToolJson.tool(value) : JsonText.plain(value);
    }

    final List<Message> turns(String field) { return turns(row.required(field), field); }

    /** If a column names the judged turn, a conversation ends with that reply. */
    final List<Message> turns(JsonNode value, String field) {
        List<Message> turns = new TurnReader(row).read(value, field);
        Optional<String> judged = schema.column("turn").filter(row.fields()::hasNonNull);
        if (judged.isEmpty() || schema.prompt().contains(field)
                || schema.column("history").equals(Optional.of(field))) {
            return turns;
        }
        int[] ends = IntStream.rangeClosed(1, turns.size()).filter(end -> turns.get(end - 1).role() == Role.ASSISTANT
                && (end == turns.size() || turns.get(end).role() == Role.USER)).toArray();
        double turn = row.number(row.required(judged.get()), judged.get());
        if (turn % 1 != 0 || turn < 1 || turn > ends.length) {
            throw row.unexpected(judged.get(), row.required(judged.get()),
                    "the number of the judged reply in " + field + ", 1 to " + ends.length + ". If the column means"
                            + " something else, set --ignore_columns " + ColumnNames.forShell(judged.get()));
        }
        return turns.subList(0, ends[(int) turn - 1]);
    }
}
