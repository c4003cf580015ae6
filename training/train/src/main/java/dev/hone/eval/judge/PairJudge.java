package dev.hone.eval.judge;

import module java.base;
import dev.hone.eval.statistics.LengthControlled;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.AnswerPair;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.Criteria;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgePrompt;
import dev.hone.reward.judge.chat.PairVerdict;
import dev.hone.text.Message;

/**
 * Compares the answers of two models. Each pair is judged in both orders, since judges are biased towards a position. A
 * model wins if both verdicts favour it; all other cases are ties. Equal answers are a tie without a request.
 */
public final class PairJudge {
    private static final String WANTED = "helpfulness, correctness and depth";

    private PairJudge() {}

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
     *     0.5 indicates bias. NaN if the judge has compared no pair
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
        JudgePrompt prompt = new JudgePrompt(criteria(instruction), 0, 1);
        return compare(pairs, answers -> PairVerdict.ofAll(answers, orders -> judge
                .ask(orders.stream().map(pair -> prompt.compare(pair).stream().map(Message::content)
                        .collect(Collectors.joining("\n\n"))).toList())
                .stream().map(reply -> new ChatReply(reply.text(), reply.failure(), Map.of())).toList()));
    }

    static Result compare(List<Pair> pairs, Function<List<AnswerPair>, List<PairVerdict>> judge) {
        List<AnswerPair> answers = pairs.stream().map(pair -> new AnswerPair(pair.question(), pair.now(), pair.before(),
                Optional.of(pair.reference()).filter(text -> !text.isEmpty()))).toList();
        List<PairVerdict> verdicts = judge.apply(answers);
        List<Score> scores = verdicts.stream().map(PairVerdict::score).toList();
        JudgeException.requireScore(IntStream.range(0, scores.size()).filter(i -> !answers.get(i).isEqual())
                .mapToObj(scores::get).toList());
        double firstPlace = verdicts.stream().flatMap(verdict -> verdict.votes().stream())
                .mapToDouble(JudgePrompt.Winner::points).average().orElse(Double.NaN);
        return new Result(scores, firstPlace, controlled(pairs, scores));
    }

    private static double controlled(List<Pair> pairs, List<Score> scores) {
        int[] judged = IntStream.range(0, pairs.size()).filter(i -> scores.get(i).usable()).toArray();
        return judged.length < 2
                ? Double.NaN
                : LengthControlled.of(Arrays.stream(judged).mapToDouble(i -> scores.get(i).total()).toArray(),
                        Arrays.stream(judged).map(i -> pairs.get(i).now().length()).toArray(),
                        Arrays.stream(judged).map(i -> pairs.get(i).before().length()).toArray()).winRate();
    }

    static String criteria(String instruction) {
        return "Judge by " + (instruction.isBlank() ? WANTED : Criteria.named(instruction).orElse(instruction))
                + ". Ignore the order and the length of the answers.";
    }
}
