package dev.hone.decision;

import java.util.List;
import java.util.Optional;

/**
 * Removes the reasoning from an answer, or gives it one form. A reward model and its export share this rule.
 *
 * @param tags the opening and the closing tag of each way to mark reasoning
 * @param keeps whether the reasoning stays, between {@code <think>} tags
 */
public record ReasoningFilter(List<List<String>> tags, boolean keeps) {
    /** Leaves all texts as they are. */
    public static final ReasoningFilter NONE = new ReasoningFilter(List.of(), false);
    /** After one of these characters, a tag in the middle of a line is a word of the answer. */
    private static final String BEFORE_MENTION = " `\"'(“‘「";

    /** Each block costs a search of the whole text, so further ones count as the answer. */
    private static final int MOST_BLOCKS = 100;

    /** @param answer empty if the text ends inside its reasoning */
    public record Split(String reasoning, String answer) {}

    public ReasoningFilter {
        if (tags.stream().anyMatch(pair -> pair.size() != 2 || pair.contains(""))) {
            throw new IllegalStateException("found the reasoning tags " + tags + ", expected pairs of two tags");
        }
    }

    /** The text that the model reads. */
    public String apply(String text) { return write(split(text)); }

    public String write(Split parts) {
        return keeps && !parts.reasoning.isBlank()
                ? "<think>\n" + parts.reasoning.strip() + "\n</think>\n\n" + parts.answer.stripLeading()
                : parts.answer;
    }

    /** Separates the blocks of reasoning at the start of a text. The prompt may have opened the first one. */
    public Split split(String text) {
        StringBuilder reasoning = new StringBuilder();
        String answer = text;
        for (int block = 0; block < MOST_BLOCKS; block++) {
            Optional<Split> next = first(answer);
            if (next.isEmpty()) { break; }
            reasoning.append(next.get().reasoning).append('\n');
            answer = next.get().answer.stripLeading();
        }
        return new Split(reasoning.toString().strip(), answer);
    }

    private Optional<Split> first(String given) {
        String text = given.stripLeading();
        return tags.stream().filter(pair -> text.startsWith(pair.get(0))).findFirst()
                .map(pair -> at(pair.get(1), text.substring(pair.get(0).length()).stripLeading()))
                .or(() -> tags.stream().filter(pair -> onlyCloses(text, pair.get(0), pair.get(1))).findFirst()
                        .map(pair -> at(pair.get(1), text)));
    }

    private static Split at(String close, String text) {
        int end = text.indexOf(close);
        return end < 0 ? new Split(text, "") : new Split(text.substring(0, end), text.substring(end + close.length()));
    }

    private static boolean onlyCloses(String text, String open, String close) {
        int end = text.indexOf(close);
        if (end < 0 || text.lastIndexOf(open, end) >= 0) { return false; }
        return end == 0 || BEFORE_MENTION.indexOf(text.charAt(end - 1)) < 0
                || text.startsWith("\n", end + close.length());
    }
}
