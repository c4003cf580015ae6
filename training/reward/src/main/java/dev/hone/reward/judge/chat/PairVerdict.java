package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgePrompt.Winner;

/**
 * A judge's verdict on two answers, from its replies to both orders.
 *
 * @param score of the first answer: 1 = win, 0.5 = tie, 0 = loss
 * @param written the score by the replies' texts alone; it differs only if probabilities decide
 * @param votes the winner in each order; empty if the judge has not compared the answers
 */
public record PairVerdict(Score score, Score written, List<Winner> votes) {
    /** A model that gives both letters less probability has not understood the task. */
    private static final double LEAST_PROBABILITY = 0.01;

    PairVerdict(Score score) { this(score, score, List.of()); }

    /**
     * Judges pairs in both orders.
     *
     * @param judge returns a reply for each pair that it gets
     */
    public static List<PairVerdict> ofAll(List<AnswerPair> pairs, Function<List<AnswerPair>, List<ChatReply>> judge) {
        return ofAll(pairs, judge, PairVerdict::of);
    }

    /** @param reader makes the verdict from the replies to both orders */
    static List<PairVerdict> ofAll(List<AnswerPair> pairs, Function<List<AnswerPair>, List<ChatReply>> judge,
            BiFunction<ChatReply, ChatReply, PairVerdict> reader) {
        Iterator<ChatReply> replies = judge.apply(pairs.stream().flatMap(pair -> pair.orders().stream()).toList())
                .iterator();
        return pairs.stream().map(pair -> pair.isEqual()
                ? new PairVerdict(Score.of(0.5))
                : reader.apply(replies.next(), replies.next())).toList();
    }

    /** Written verdicts must agree. Probabilities are averaged, which cancels a preference for one position. */
    static PairVerdict of(ChatReply one, ChatReply swapped) {
        List<Winner> votes = Stream.of(one, swapped)
                .flatMap(reply -> reply.text().flatMap(JudgePrompt::verdict).stream()).toList();
        Score written = Score.of(votes.size() == 2 ? votes.getFirst().with(votes.getLast()).points() : 0.5);
        double first = probabilityOfA(one);
        double second = probabilityOfA(swapped);
        if (!Double.isNaN(first + second)) {
            return new PairVerdict(Score.of(Winner.of(first, second).points()), written,
                    List.of(Winner.of(first, 0.5), Winner.of(second, 0.5)));
        }
        return votes.size() == 2
                ? new PairVerdict(written, written, votes)
                : new PairVerdict(Score.unusable(Stream.of(one.failure(), swapped.failure())
                        .filter(failure -> !failure.isEmpty()).findFirst().orElse("the judge gave no verdict")));
    }

    /** The answer with the higher score wins. */
    static PairVerdict of(Score first, Score second) {
        return new PairVerdict(Stream.of(first, second).filter(score -> !score.usable()).findFirst()
                .orElseGet(() -> Score.of(Winner.of(first.total(), second.total()).points())));
    }

    private static double probabilityOfA(ChatReply reply) {
        double a = reply.firstTokens().getOrDefault("A", 0.0);
        double both = a + reply.firstTokens().getOrDefault("B", 0.0);
        return both < LEAST_PROBABILITY ? Double.NaN : a / both;
    }

    /** Whether the two orders have different verdicts. */
    public boolean dependsOnOrder() {
        return !votes.isEmpty() && votes.getFirst().points() + votes.getLast().points() != 1;
    }
}
