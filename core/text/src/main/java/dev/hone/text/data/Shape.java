package dev.hone.text.data;

/** The type of a dataset's rows, independent of the names of its columns. */
public enum Shape {
    /** A dialogue. */
    MESSAGES("messages",
            "{\"messages\": [{\"role\": \"user\", \"content\": \"…\"}, {\"role\": \"assistant\", \"content\": \"…\"}]}"),
    /** A prompt with a completion. */
    PROMPT_COMPLETION("prompt + completion", "{\"prompt\": \"…\", \"completion\": \"…\"}"),
    /** An instruction with an output, and possibly an input. */
    INSTRUCTION("instruction", "{\"instruction\": \"…\", \"input\": \"…\", \"output\": \"…\"}"),
    /** A plain text. */
    TEXT("text", "{\"text\": \"…\"}"),
    /** A better and a worse answer. Without a prompt, both are complete dialogues or texts with the same beginning. */
    PREFERENCE("preference pair", "{\"prompt\": \"…\", \"chosen\": \"…\", \"rejected\": \"…\"}"),
    /** An answer labelled good or bad. */
    JUDGED("judged answer", "{\"prompt\": \"…\", \"completion\": \"…\", \"label\": true}"),
    /** A list of answers, the best one first. */
    RANKED("ranked answers", "{\"prompt\": \"…\", \"answers\": [\"best\", …, \"worst\"]}"),
    /** Several answers with scores. */
    SCORED("scored answers", "{\"prompt\": \"…\", \"responses\": [\"…\", \"…\"], \"scores\": [0.7, -0.1]}"),
    /** Two answers with scores, or with the name of the better one. */
    COMPARED("two answers compared",
            "{\"prompt\": \"…\", \"response_a\": \"…\", \"response_b\": \"…\", \"winner\": \"a\"}"),
    /** A text with a score or class. */
    GRADED("text with a score", "{\"text\": \"…\", \"score\": 0.7}"),
    /** Two answers compared for helpfulness and for safety. */
    SAFETY("safety pair",
            "{\"prompt\": \"…\", \"response_0\": \"…\", \"response_1\": \"…\", \"better_response_id\": 0, "
                    + "\"safer_response_id\": 1, \"is_response_0_safe\": false, \"is_response_1_safe\": true}"),
    /** A solution with labelled steps. */
    STEPS("judged steps", "{\"prompt\": \"…\", \"completions\": [\"step 1\", \"step 2\"], \"labels\": [true, false]}"),
    /** A prompt without an answer; the row can have other fields. */
    PROMPT("prompt", "{\"prompt\": \"…\"}");

    private final String title;
    /** An example row. */
    private final String example;

    Shape(String title, String example) {
        this.title = title;
        this.example = example;
    }

    /** Whether rows have answers without labels. */
    public boolean demonstrates() {
        return this == MESSAGES || this == PROMPT_COMPLETION || this == INSTRUCTION || this == TEXT;
    }

    public String title() { return title; }

    public String example() { return example; }
}
