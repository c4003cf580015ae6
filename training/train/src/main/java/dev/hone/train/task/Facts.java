package dev.hone.train.task;

import module java.base;
import dev.hone.reward.metric.Scripts;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import org.hipparchus.util.MathArrays;

/**
 * Guesses whether rows are facts. A fact is a short question whose answer cannot be derived from it, so a model can
 * know only the trained facts. The setting {@code task_kind} overrides the guess.
 */
public final class Facts {
    /** A longer prompt brings its own input, such as a text to translate or a problem to solve. */
    private static final int QUESTION_BYTES = 160;
    private static final int KEYWORDS = 6;
    /** Larger collections of questions teach a manner of answering. */
    private static final int MOST_ROWS = 5000;
    /** Answers whose length follows that of their prompts this closely are made from them. */
    private static final double CORRELATION = 0.6;
    private static final Pattern QUESTION = Pattern.compile("(?is).*[?？؟]\\W*(?:\\w+:\\s*)?|\\W*(?:who|what|when|where"
            + "|which|why|how|is|are|do|does|can|name|list|tell|explain|describe|define)[\\s'’].*|.*(?:吗|什么|怎么|哪|多少|如何).*");
    private static final Pattern ARITHMETIC = Pattern.compile("\\d\\s*(?:[+*×÷^]|\\s[-/x]\\s|plus|minus|times)\\s*\\d");

    private Facts() {}

    /** @param all number of rows in the data, of which {@code rows} are a sample */
    static boolean areLikely(List<Sample> rows, AnswerForm answers, int all) {
        // A service's replies show a manner of answering.
        Set<Path> recorded = rows.stream().map(row -> row.origin().file()).distinct().filter(Facts::isRecorded)
                .collect(Collectors.toSet());
        List<Sample> asked = rows.stream().filter(row -> isShortPrompt(row) && !recorded.contains(row.origin().file()))
                .toList();
        if (answers.isSpecialist() || all > MOST_ROWS || asked.isEmpty() || asked.size() < 0.8 * rows.size()) {
            return false;
        }
        long questions = asked.stream().filter(row -> QUESTION.matcher(prompt(row)).matches()).count();
        long keywords = asked.stream().filter(row -> words(prompt(row)) <= KEYWORDS).count();
        return (2 * questions >= asked.size() || keywords >= 0.8 * asked.size())
                && !(lengthCorrelation(asked) > CORRELATION && 2 * questions < asked.size());
    }

    private static boolean isRecorded(Path file) {
        return new AnnotationFolder(Objects.requireNonNullElse(file.getParent(), Path.of(""))).isRecorded();
    }

    private static boolean isShortPrompt(Sample row) {
        String prompt = prompt(row);
        return !prompt.isEmpty() && !row.answers().isEmpty()
                && prompt.getBytes(StandardCharsets.UTF_8).length <= QUESTION_BYTES
                && !ARITHMETIC.matcher(prompt).find();
    }

    private static String prompt(Sample row) { return question(row.prompt()).strip(); }

    /** A prompt without its system messages, which many rows share. */
    public static String question(Passage prompt) {
        return prompt.messages().isEmpty()
                ? prompt.text()
                : prompt.messages().stream().filter(turn -> turn.role() != Role.SYSTEM).map(Message::content)
                        .collect(Collectors.joining("\n"));
    }

    /** NaN if all prompts or all answers have the same length. */
    private static double lengthCorrelation(List<Sample> rows) {
        double[] prompts = centred(rows.stream().mapToDouble(row -> words(prompt(row))).toArray());
        double[] answers = centred(
                rows.stream().mapToDouble(row -> words(row.answers().getFirst().text())).toArray());
        return MathArrays.cosAngle(prompts, answers);
    }

    private static int words(String text) { return Scripts.words(text).size(); }

    private static double[] centred(double[] values) {
        double mean = Arrays.stream(values).average().orElse(0);
        return Arrays.stream(values).map(value -> value - mean).toArray();
    }
}
