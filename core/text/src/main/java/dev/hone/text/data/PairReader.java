package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/**
 * Creates preference pairs from rows. If both answers include the prompt, the prompt is their common beginning, as in
 * TRL's extract_prompt.
 */
final class PairReader extends PassageReader {
    private static final String ANSWER_MARK = "Assistant:";

    private final String chosenField;
    private final String rejectedField;

    PairReader(Row row, Schema schema, String chosenField, String rejectedField) {
        super(row, schema);
        this.chosenField = chosenField;
        this.rejectedField = rejectedField;
    }

    Sample read() {
        JsonNode chosen = AnswerText.of(row.required(chosenField));
        JsonNode rejected = AnswerText.of(row.required(rejectedField));
        if (Part.MESSAGES.isNamed(chosenField) && TurnReader.isDialogue(chosen)
                && (!TurnReader.isDialogue(rejected) || turns(rejectedField).getFirst().role() == Role.ASSISTANT)) {
            return lastReply(rejected);
        }
        if (isTurns(chosen) != isTurns(rejected)) {
            throw row.bad(rejectedField, "found " + Row.describe(rejected) + " while " + chosenField + " is "
                    + Row.describe(chosen) + ", expected the same type for both");
        }
        if (schema.notes().contains(Schema.Note.WHOLE) && !marked) {
            return pair(prompt(), cut(chosen, chosenField), cut(rejected, rejectedField), field -> answer("reference"));
        }
        if (hasPrompt(chosen)) {
            return pair(prompt(), answer(chosen, chosenField), answer(rejected, rejectedField),
                    field -> answer("reference"));
        }
        if (isTurns(chosen)) { return shared(turns(chosenField), turns(rejectedField)); }
        if (!marked && DialogueFormat.turns(chosen.asString("")).isEmpty()) { requirePrompt(); }
        String chosenText = whole(chosenField);
        String rejectedText = whole(rejectedField);
        return marked
                ? shared(split(chosenText, chosenField), split(rejectedText, rejectedField))
                : shared(chosenText, rejectedText);
    }

    /** The chosen answer follows the user's last turn in a dialogue, as in ms-swift. */
    private Sample lastReply(JsonNode rejected) {
        List<Message> turns = dialogue(turns(chosenField), chosenField).messages();
        int prompt = turns.stream().map(Message::role).toList().lastIndexOf(Role.USER) + 1;
        return pair(withSystem(turns.subList(0, prompt)), dialogue(turns.subList(prompt, turns.size()), chosenField),
                answer(rejected, rejectedField), field -> answer("reference"));
    }

    /** Removes the prompt from the beginning of an answer. */
    private Passage cut(JsonNode value, String field) {
        String text = row.text(value, field).strip();
        String prompt = row.text(column("prompt")).strip();
        return text.startsWith(prompt)
                ? dialogue(List.of(Message.assistant(text.substring(prompt.length()))), field)
                : answer(value, field);
    }

    /** Whether separate columns have the prompt; they are ignored if the answers are dialogues that include it. */
    private boolean hasPrompt(JsonNode chosen) {
        if (schema.prompt().isEmpty() || lacksPrompt() || schema.notes().contains(Schema.Note.WHOLE)) { return false; }
        if (!isTurns(chosen)) { return true; }
        List<Message> answer = turns(chosenField);
        if (answer.getFirst().role() == Role.ASSISTANT) { return true; }
        JsonNode prompt = row.fields().path(column("prompt"));
        if (!isTurns(prompt)) { return false; }
        List<Message> asked = turns(column("prompt"));
        return answer.size() <= asked.size() || !answer.subList(0, asked.size()).equals(asked);
    }

    /** Rejects a dialogue without a final reply, because a part of its prompt would otherwise become the answer. */
    private String whole(String field) {
        String text = row.text(field);
        if (text.isBlank() || text.stripTrailing().endsWith(ANSWER_MARK)) { throw empty(field); }
        return text;
    }

    private Sample shared(List<Message> chosen, List<Message> rejected) {
        int prompt = sharedTurns(chosen, rejected);
        return pair(withSystem(chosen.subList(0, prompt)), dialogue(chosen.subList(prompt, chosen.size()), chosenField),
                dialogue(rejected.subList(prompt, rejected.size()), rejectedField), field -> {
                    List<Message> turns = isTurns(row.required(field)) ? turns(field) : List.of();
                    return turns.size() > prompt && turns.subList(0, prompt).equals(chosen.subList(0, prompt))
                            ? dialogue(turns.subList(prompt, turns.size()), field)
                            : answer("reference");
                });
    }

    private Sample shared(String chosen, String rejected) {
        int at = sharedText(chosen, rejected);
        String prompt = chosen.substring(0, at);
        return pair(new Passage.Plain(prompt), plain(chosen.substring(at), chosenField),
                plain(rejected.substring(at), rejectedField), field -> {
                    String text = row.text(field);
                    return plain(text.startsWith(prompt) ? text.substring(at) : text, field);
                });
    }

    private Sample pair(Passage prompt, Passage chosen, Passage rejected, Function<String, Passage> reference) {
        OptionalDouble margin = schema.column("margin").map(row::optionalNumber).orElseGet(OptionalDouble::empty);
        return Sample.pair(prompt, chosen, rejected, margin, schema.column("reference").map(reference));
    }

    /**
     * The length of the common beginning of two texts. A blank at its end belongs to the answers. If one text is the
     * beginning of the other, its last character belongs to its answer, so that no answer is empty.
     */
    static int sharedText(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int at = 0;
        while (at < shorter && one.charAt(at) == other.charAt(at)) { at++; }
        boolean parted = at < shorter;
        at = parted ? at : Math.max(0, shorter - 1);
        if (at > 0 && at < one.length() && Character.isLowSurrogate(one.charAt(at))) {
            at--; // do not split a surrogate pair
        }
        return parted && at > 0 && one.charAt(at - 1) == ' ' ? at - 1 : at;
    }

    /** The number of common turns at the beginning of two dialogues; each keeps at least one turn. */
    static int sharedTurns(List<Message> one, List<Message> other) {
        int most = Math.max(0, Math.min(one.size(), other.size()) - 1);
        int at = 0;
        while (at < most && one.get(at).equals(other.get(at))) { at++; }
        return at;
    }
}
