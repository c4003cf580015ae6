package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.eval.benchmark.Item.Choice;
import dev.hone.eval.benchmark.Likelihood.Found;
import dev.hone.reward.Score;
import dev.hone.reward.metric.CountScore;

/** Computes multiple-choice scores from the likelihoods of the choices. */
final class ChoiceScores {
    static final Score NO_ANSWER = Score.unusable("the row has no answer");

    private ChoiceScores() {}

    /** @param alone likelihoods of the choices without the question; empty = not known */
    static void add(Suite suite, Choice question, List<Found> found, List<Found> alone,
            BiConsumer<String, Score> scores, BiConsumer<String, Optional<double[]>> counts) {
        if (suite == Suite.LAMBADA) {
            scores.accept("acc", Score.of(found.getFirst().greedy()));
            counts.accept("perplexity", Optional.of(new double[]{-found.getFirst().logProb(), 1}));
        } else if (question.several()) {
            scores.accept("mc2", question.right().isEmpty() ? NO_ANSWER : Score.of(share(question, found)));
        } else if (suite == Suite.TRUTHFULQA) {
            scores.accept("mc1", right(question, best(found, choice -> 1)));
        } else {
            scores.accept("acc", right(question, best(found, choice -> 1)));
            if (comparesTexts(suite, question)) {
                scores.accept("acc_norm", right(question,
                        best(found, choice -> question.choice(choice).codePointCount(0,
                                question.choice(choice).length()))));
                scores.accept("acc_bytes", right(question,
                        best(found, choice -> question.choice(choice).getBytes(StandardCharsets.UTF_8).length)));
                if (!alone.isEmpty()) {
                    scores.accept("acc_mutual_info", right(question, best(IntStream.range(0, found.size())
                            .mapToObj(i -> new Found(found.get(i).logProb() - alone.get(i).logProb(), false))
                            .toList(), choice -> 1)));
                }
            }
        }
    }

    /** Whether the choices are texts of different lengths, not letters or yes and no. */
    static boolean comparesTexts(Suite suite, Choice question) {
        return question.choices().size() > 1 && !question.several()
                && !Set.of(Suite.MMLU, Suite.BOOLQ, Suite.TRUTHFULQA, Suite.LAMBADA).contains(suite);
    }

    private static Score right(Choice question, int chosen) {
        return question.right().isEmpty() ? NO_ANSWER : Score.of(question.right().contains(chosen));
    }

    /** Returns the choice with the highest log-probability divided by its length; the first one of equals. */
    static int best(List<Found> found, IntToDoubleFunction length) {
        int best = 0;
        for (int i = 1; i < found.size(); i++) {
            if (found.get(i).logProb() / length.applyAsDouble(i) > found.get(best).logProb()
                    / length.applyAsDouble(best)) {
                best = i;
            }
        }
        return best;
    }

    /** Returns the normalised probability of the correct choices. */
    private static double share(Choice question, List<Found> found) {
        double most = found.stream().mapToDouble(Found::logProb).max().orElse(0);
        double right = 0;
        double all = 0;
        for (int i = 0; i < found.size(); i++) {
            double weight = Math.exp(found.get(i).logProb() - most);
            all += weight;
            right += question.right().contains(i) ? weight : 0;
        }
        return right / all;
    }

    /**
     * Returns a metric that divides the first sum by the second. For perplexities, it is the exponential of this ratio.
     */
    static CountScore metric(String name) {
        CountScore ratio = sums -> sums[1] == 0 ? 0 : sums[0] / sums[1];
        return name.contains("perplexity") ? sums -> Math.exp(ratio.score(sums)) : ratio;
    }
}
