package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;

/**
 * The ratings of a prompt's answers. Of several raters, the majority decides.
 *
 * @param scores for each rater, a score for each answer; higher is better. Empty unless the state is {@code RANKED}
 */
public record Ranking(AnswerSet set, State state, List<List<Double>> scores) {
    /** {@code EQUAL} and {@code ALL_BAD} are ties. {@code OPEN} and {@code SKIPPED} do not count. */
    public enum State {
        OPEN, SKIPPED, EQUAL, ALL_BAD, RANKED
    }

    /** The rating of an automatic rater. A score of NaN skips the prompt. */
    public static Ranking of(AnswerSet set, List<Double> scores) {
        if (set.isEqual()) { return new Ranking(set, State.EQUAL, List.of()); }
        return scores.contains(Double.NaN)
                ? new Ranking(set, State.SKIPPED, List.of())
                : new Ranking(set, State.RANKED, List.of(scores));
    }

    /** @param judgements of the record with the set's texts, one for each annotator */
    public static Ranking byPeople(AnswerSet set, Item record, List<Judgement> judgements) {
        if (set.isEqual()) { return new Ranking(set, State.EQUAL, List.of()); }
        List<Judgement> done = judgements.stream().filter(each -> each.state() == Judgement.State.DONE).toList();
        if (done.isEmpty()) {
            boolean skipped = judgements.stream().anyMatch(each -> each.state() == Judgement.State.SKIPPED);
            return new Ranking(set, skipped ? State.SKIPPED : State.OPEN, List.of());
        }
        List<String> texts = record.answers().stream().map(String::strip).toList();
        List<List<Double>> scores = done.stream().map(each -> each.places(texts.size()))
                .filter(places -> !places.isEmpty()).map(places -> set.answers().stream()
                        .map(answer -> (double) -places.get(texts.indexOf(answer.text()))).toList())
                .toList();
        return new Ranking(set, scores.isEmpty() ? State.ALL_BAD : State.RANKED, scores);
    }

    /** Like {@link #lead(int, int)} for the answers of two models; NaN if one of them has no answer here. */
    public double lead(String model, String other) {
        List<String> models = set.answers().stream().map(AnswerSet.Answer::model).toList();
        return models.contains(model) && models.contains(other)
                ? lead(models.indexOf(model), models.indexOf(other))
                : Double.NaN;
    }

    /** 1 if the first answer is better, 0 for a tie, -1 if it is worse, and NaN without a rating. */
    public double lead(int first, int second) {
        if (state == State.OPEN || state == State.SKIPPED) { return Double.NaN; }
        if (set.answers().get(first).text().equals(set.answers().get(second).text())) { return 0; }
        return Math.signum(scores.stream().mapToDouble(each -> Math.signum(each.get(first) - each.get(second))).sum());
    }

    /** The rows of preference data. Ties, empty answers and truncated winners give none. */
    public List<Map<String, Object>> pairs() { return pairs(false); }

    public List<Map<String, Object>> pairs(boolean keepTruncated) {
        List<AnswerSet.Answer> answers = set.answers();
        List<Integer> written = IntStream.range(0, answers.size()).filter(i -> !answers.get(i).text().isEmpty()).boxed()
                .toList();
        return written.stream().filter(chosen -> keepTruncated || !answers.get(chosen).truncated())
                .flatMap(chosen -> written.stream().filter(rejected -> lead(chosen, rejected) > 0)
                        .map(rejected -> set.pair(chosen, rejected)))
                .distinct().toList();
    }
}
