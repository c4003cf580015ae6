package dev.hone.eval;

import module java.base;

import dev.hone.reward.judge.chat.JudgePrompt;
import dev.hone.text.Message;
import dev.hone.text.data.Columns;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.train.data.PromptRow;

/**
 * A question from a file.
 *
 * @param text last user message, or the plain prompt
 * @param expected correct answers; empty if the row has no answer
 * @param facts columns of the row; {@code answer} has the expected answer
 */
record Question(PromptRow prompt, String text, List<String> expected, Map<String, String> facts) {
    static Question of(PromptRow prompt) {
        Sample row = prompt.prompt();
        Map<String, String> facts = new LinkedHashMap<>(row.facts());
        if (row.expected().isEmpty()) { facts.remove(ExpectedAnswer.FACT); } // an empty cell is no answer
        return new Question(prompt, prompt.text(),
                row.expected().isEmpty() ? List.of() : ExpectedAnswer.texts(row.expected()), facts);
    }

    /** Returns file and line for messages. */
    String place() {
        Origin origin = prompt.prompt().origin();
        return origin.number() == 0 ? "question " + (prompt.index() + 1) : origin.unit() + " " + origin.number();
    }

    PromptKey key() { return PromptKey.of(prompt); }

    /** The prompt with all its turns, for a judge. */
    String dialogue() {
        List<Message> messages = prompt.prompt().messages();
        return messages.size() < 2 ? text : JudgePrompt.dialogue(messages);
    }

    /** The places of the questions, by their value in a column. */
    static Map<String, List<Integer>> groups(List<Question> questions, String column) {
        return IntStream.range(0, questions.size()).boxed()
                .collect(Collectors.groupingBy(i -> Columns.text(questions.get(i).facts(), column)
                        .map(group -> Normalizer.normalize(group, Normalizer.Form.NFKC).strip())
                        .filter(group -> !group.isEmpty())
                        .orElse("(no " + column + ")"), () -> new TreeMap<>(String.CASE_INSENSITIVE_ORDER),
                        Collectors.toList()));
    }
}
