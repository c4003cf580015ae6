package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;

/**
 * The ratings of a prompt's answers. Of several raters, the majority decides.
 *
 * @param scores for each rater, a score for each answer; higher is better. Empty unless the state is {@code RANKED}
 * @param written the better answers that raters have written. They do not count in a {@link #lead}
 */
public record Ranking(AnswerSet set, State state, List<List<Double>> scores, List<String> written) {
    /** {@code EQUAL} and {@code ALL_BAD} are ties. {@code OPEN} and {@code SKIPPED} do not count. */
    public enum State {
        OPEN, SKIPPED, EQUAL, ALL_BAD, RANKED
    }

    public Ranking(AnswerSet set, State state, List<List<Double>> scores) { this(set, state, scores, List.of()); }

    /** @param other has the same texts */
    public Ranking withSet(AnswerSet other) { return new Ranking(other, state, scores, written); }

    /**
     * The rankings of a comparison that lacks ratings. Equal answers tie without a rating, so they would outweigh the others.
     * Only the rated share of them counts, and the rest becomes {@code OPEN}.
     */
    public static List<Ranking> inProportion(List<Ranking> all) {
        long equal = all.stream().filter(each -> each.state == State.EQUAL).count();
        long rated = all.stream().filter(each -> each.state == State.RANKED || each.state == State.ALL_BAD).count();
        long ties = equal == all.size() ? equal : Math.round((double) equal * rated / (all.size() - equal));
        List<Ranking> counted = new ArrayList<>();
        for (Ranking each : all) {
            boolean surplus = each.state == State.EQUAL && ties <= 0;
            if (each.state == State.EQUAL) { ties--; }
            counted.add(surplus ? new Ranking(each.set, State.OPEN, List.of()) : each);
        }
        return counted;
    }

    /** Whether enough people have rated or skipped a record. */
    public static boolean isSettled(List<Judgement> judgements, int wanted) {
        return judgements.stream().filter(each -> each.state() != Judgement.State.DRAFT).count() >= wanted;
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
        List<String> written = done.stream().map(each -> each.text().strip())
                .filter(text -> !text.isEmpty() && !texts.contains(text)).distinct().toList();
        if (Judgements.allBad(done)) { return new Ranking(set, State.ALL_BAD, List.of(), written); }
        List<List<Double>> scores = done.stream().map(each -> each.places(texts.size()))
                .filter(places -> !places.isEmpty()).map(places -> set.answers().stream()
                        .map(answer -> (double) -places.get(texts.indexOf(answer.text()))).toList())
                .toList();
        return new Ranking(set, scores.isEmpty() ? State.ALL_BAD : State.RANKED, scores, written);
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
        return Stream.concat(filled().filter(chosen -> keepTruncated || !answers.get(chosen).truncated())
                .flatMap(chosen -> filled().filter(rejected -> lead(chosen, rejected) > 0)
                        .map(rejected -> set.pair(chosen, rejected))),
                writtenPairs().stream())
                .distinct().toList();
    }

    /** The part of the {@link #pairs} in which a written answer wins against the best answers of the set. */
    public List<Map<String, Object>> writtenPairs() {
        List<AnswerSet.Answer> best = filled().filter(i -> filled().noneMatch(other -> lead(other, i) > 0))
                .map(set.answers()::get).toList();
        List<AnswerSet.Answer> losers = best.isEmpty() ? filled().map(set.answers()::get).toList() : best; // a cycle
        return written.stream().flatMap(text -> losers.stream().map(loser -> new AnswerSet(set.prompt(),
                List.of(new AnswerSet.Answer("", text, false), loser), set.columns()).pair(0, 1))).distinct().toList();
    }

    /** The indices of the answers that are not empty. */
    private Stream<Integer> filled() {
        return IntStream.range(0, set.answers().size()).filter(i -> !set.answers().get(i).text().isEmpty()).boxed();
    }
}
