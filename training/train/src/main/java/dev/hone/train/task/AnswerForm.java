package dev.hone.train.task;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;

/** The form that nearly all answers of a task have. It decides how they are trained and graded. */
public enum AnswerForm {
    /** A few short answers, each of which occurs several times. */
    LABELS("labels"),
    /** JSON, XML, calls or code. */
    STRUCTURED("JSON, calls or code"),
    /** Up to about two sentences. */
    SHORT("short answers"),
    /** Longer answers, and texts without a prompt. */
    LONG("long texts");

    /** UTF-8 bytes make English and Chinese comparable. */
    private static final int SHORT_BYTES = 300;
    private static final int LABEL_BYTES = 48;
    private static final int PROMPTS_PER_LABEL = 4;
    private static final double NEARLY_ALL = 0.9;
    private static final Pattern STRUCTURE = Pattern.compile("(?s)\\{.*}|\\[.*]|<.*>|[\\w.]+\\(.*\\)|```.*```");
    /** Queries and definitions, by their first words. */
    private static final Pattern CODE = Pattern.compile("(?s)(?:SELECT|WITH|INSERT|UPDATE|DELETE|CREATE|MATCH)\\s"
            + "|select\\s.{0,500}?\\sfrom\\s.{0,500}?(?:[;=(]|\\swhere\\s)|select\\s[\\w.*(), ]{1,200}\\sfrom\\s\\w+$"
            + "|(?:def|function|func|fn)\\s+\\w+\\s*\\(|#include\\s|#!/|import\\s+[\\w.]+;?\\n"
            + "|(?:public|private|static|class|const)\\s[^\\n]{0,200}[{:;]\\s*\\n");

    private final String title;

    AnswerForm(String title) { this.title = title; }

    public String title() { return title; }

    /** Whether a model for such answers is meant to give up general answers. */
    public boolean isSpecialist() { return this == LABELS || this == STRUCTURED; }

    /** Reads the first answer of each row. Rows with the same prompt and answer count once. */
    public static AnswerForm of(List<Sample> rows) {
        List<List<Passage>> distinct = rows.stream()
                .map(row -> Stream.concat(Stream.of(row.prompt()), row.answers().stream().limit(1)).toList()).distinct()
                .toList();
        List<Passage> answers = distinct.stream().filter(row -> row.size() == 2 && !row.getFirst().isBlank())
                .map(List::getLast).toList();
        double needed = Math.max(1, NEARLY_ALL * distinct.size());
        if (answers.stream().filter(AnswerForm::isStructured).count() >= needed) { return STRUCTURED; }
        if (within(answers, LABEL_BYTES) >= needed
                && PROMPTS_PER_LABEL * Set.copyOf(answers).size() <= answers.size()) {
            return LABELS;
        }
        return within(answers, SHORT_BYTES) >= needed ? SHORT : LONG;
    }

    private static long within(List<Passage> answers, int bytes) {
        return answers.stream().filter(answer -> answer.text().getBytes(StandardCharsets.UTF_8).length <= bytes)
                .count();
    }

    private static boolean isStructured(Passage answer) {
        return isStructured(answer.text()) || answer.messages().stream().anyMatch(Message::hasToolCalls);
    }

    /** Whether a text is JSON, XML, code or a call such as {@code name(arguments)}. */
    public static boolean isStructured(String text) {
        String stripped = text.strip();
        return STRUCTURE.matcher(stripped).matches() || CODE.matcher(stripped).lookingAt();
    }
}
