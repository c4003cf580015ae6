package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;

/**
 * The columns that the user has named; all others are detected.
 *
 * @param demonstrations columns of data without labels, by part: text, messages, or prompt and completion
 * @param parts columns of labelled data, by part: {@code chosen → better_answer}. In both maps, a prompt can have
 *         several columns, which are joined: {@code prompt → context+question}
 * @param system column with the system prompt of each row; can be empty
 */
public record Columns(Map<String, String> demonstrations, Map<String, String> parts, String system) {
    /** Parts of labelled rows whose columns can be named. */
    public static final List<String> PARTS = List.of("prompt", "system", "tools", "history", "chosen", "rejected",
            "margin", "reference", "completion", "label", "answers", "scores", "ranks", "best", "score", "prefix",
            "steps", "labels", "first", "second", "better", "safer", "first_better", "first_safer", "first_safe",
            "second_safe");

    /**
     * Columns of demonstrations; an empty name means that the column is detected. The shape follows from the names that
     * are given: {@code text}, {@code messages}, or {@code prompt} and {@code completion}.
     */
    public Columns(String text, String messages, String prompt, String completion, String system) {
        this(demonstrations(text, messages, prompt, completion), Map.of(), system);
    }

    private static Map<String, String> demonstrations(String text, String messages, String prompt, String completion) {
        if (prompt.isEmpty() != completion.isEmpty()) {
            throw new DataException("only the " + (prompt.isEmpty() ? "completion" : "prompt")
                    + " column is named: expected both prompt and completion");
        }
        if (Stream.of(text, messages, prompt).filter(name -> !name.isEmpty()).count() > 1) {
            throw new DataException("columns for several shapes are named (text: " + text + ", messages: " + messages
                    + ", prompt: " + prompt + "): name those of one shape");
        }
        Map<String, String> named = new HashMap<>(
                Map.of("text", text, "messages", messages, "prompt", prompt, "completion", completion));
        named.values().removeIf(String::isEmpty);
        return named;
    }

    /** All columns are detected. */
    public static Columns detected() { return ofParts(Map.of()); }

    /**
     * Columns of labelled data, by part: prompt, chosen, rejected, margin, completion, label, answers, scores, score, …
     */
    public static Columns ofParts(Map<String, String> parts) { return new Columns(Map.of(), parts, ""); }

    public Columns withSystem(String column) { return new Columns(demonstrations, parts, column); }
}
