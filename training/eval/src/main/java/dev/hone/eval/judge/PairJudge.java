package dev.hone.eval.judge;

import module java.base;
import dev.hone.eval.statistics.LengthControlled;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.Criteria;
import dev.hone.reward.judge.chat.JudgeException;

/**
 * Compares the answers of two models. Each pair is judged in both orders, since judges are biased towards a position. A
 * model wins if both verdicts favour it; all other cases are ties.
 */
public final class PairJudge {
    private static final String WANTED = "helpfulness, correctness and depth";
    private static final Pattern GRADE = Pattern.compile("\\[\\[(\\d+\\.?\\d*)]]");
    private static final Pattern PLAIN_GRADE = Pattern.compile("\\[(\\d+\\.?\\d*)]");

    private PairJudge() {}

    /** The better answer of a pair. */
    public enum Verdict {
        A, B, TIE;

        /** Parses the mark in a reply; {@code [[A]]} has priority, regardless of its position. */
        public static Optional<Verdict> of(String reply) {
            return reply.contains("[[A]]")
                    ? Optional.of(A)
                    : reply.contains("[[B]]")
                            ? Optional.of(B)
                            : reply.contains("[[C]]") ? Optional.of(TIE) : Optional.empty();
        }
    }

    /** Parses the grade in a reply, {@code [[7]]} or {@code [7]}. */
    public static OptionalDouble grade(String reply) {
        return Stream.of(GRADE, PLAIN_GRADE).map(form -> form.matcher(reply)).filter(Matcher::find)
                .mapToDouble(found -> Double.parseDouble(found.group(1))).findFirst();
    }

    /**
     * A question with both answers.
     *
     * @param reference expected answer to show to the judge; can be empty
     */
    public record Pair(String question, String now, String before, String reference) {}

    /**
     * The result of a comparison.
     *
     * @param scores for the new model: 1 = win, 0.5 = tie, 0 = loss; unusable without two verdicts
     * @param firstPlace share of the replies that prefer the answer shown first, with ties as half; a value far from
     *     0.5 indicates bias
     * @param lengthControlled estimated win rate if all answers had the same length
     */
    public record Result(List<Score> scores, double firstPlace, double lengthControlled) {}

    /**
     * Judges each pair in both orders. It fails with the judge's reasons if no pair gets a score.
     *
     * @param instruction criteria for the judge, or {@code helpfulness} or {@code harmlessness} for ready ones;
     *         empty = helpfulness, correctness and depth
     */
    public static Result compare(Judge judge, List<Pair> pairs, String instruction) {
        List<String> prompts = new ArrayList<>();
        for (Pair pair : pairs) {
            prompts.add(prompt(pair, pair.now(), pair.before(), instruction));
            prompts.add(prompt(pair, pair.before(), pair.now(), instruction));
        }
        List<Judge.Reply> replies = judge.ask(prompts);
        List<Score> scores = new ArrayList<>();
        double first = 0;
        int verdicts = 0;
        for (int i = 0; i < pairs.size(); i++) {
            Optional<Verdict> one = replies.get(2 * i).text().flatMap(Verdict::of);
            Optional<Verdict> other = replies.get(2 * i + 1).text().flatMap(Verdict::of);
            for (Verdict verdict : Stream.of(one, other).flatMap(Optional::stream).toList()) {
                first += verdict == Verdict.A ? 1 : verdict == Verdict.TIE ? 0.5 : 0;
                verdicts++;
            }
            scores.add(one.isPresent() && other.isPresent()
                    ? Score.of(score(one.get(), other.get()))
                    : Score.unusable(replies.subList(2 * i, 2 * i + 2).stream().map(Judge.Reply::failure)
                            .filter(failure -> !failure.isEmpty()).findFirst().orElse("the judge gave no verdict")));
        }
        JudgeException.requireScore(scores);
        return new Result(List.copyOf(scores), verdicts == 0 ? Double.NaN : first / verdicts,
                controlled(pairs, scores));
    }

    /** @param other the verdict for the swapped order */
    static double score(Verdict one, Verdict other) {
        return one == Verdict.A && other == Verdict.B ? 1 : one == Verdict.B && other == Verdict.A ? 0 : 0.5;
    }

    private static double controlled(List<Pair> pairs, List<Score> scores) {
        int[] judged = IntStream.range(0, pairs.size()).filter(i -> scores.get(i).usable()).toArray();
        return judged.length < 2
                ? Double.NaN
                : LengthControlled.of(Arrays.stream(judged).mapToDouble(i -> scores.get(i).total()).toArray(),
                        Arrays.stream(judged).map(i -> pairs.get(i).now().length()).toArray(),
                        Arrays.stream(judged).map(i -> pairs.get(i).before().length()).toArray()).winRate();
    }

    private static String prompt(Pair pair, String first, String second, String instruction) {
        return "Compare two answers to a question. Judge them by "
                + (instruction.isBlank() ? WANTED : Criteria.named(instruction).orElse(instruction))
                + ". Ignore their order and their length. Explain your choice in a few sentences, then end with exactly one of"
                + " these marks: [[A]] if answer A is better, [[B]] if answer B is better, [[C]] for a tie.\n\n<question>\n"
                + pair.question() + "\n</question>\n"
                + (pair.reference().isEmpty() ? "" : "<right answer>\n" + pair.reference() + "\n</right answer>\n")
                + "<answer A>\n" + first + "\n</answer A>\n<answer B>\n" + second + "\n</answer B>";
    }
}
