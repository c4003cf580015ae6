package dev.hone;

import module java.base;
import dev.hone.eval.Evaluation;
import dev.hone.reward.answer.FieldAccuracy;

/**
 * The results of an evaluation. {@link #toString} has the scores, the fields and the most frequent confusions.
 *
 * @param details the answers, the intervals and the comparison
 */
public record Evaluated(Evaluation.Result details) {
    /** The mean of a score, such as {@code accuracy} for typed examples. */
    public double score(String name) { return details.score(name).value(); }

    /** The accuracy of each field, among the rows in which one of the two answers has it. */
    public Map<String, Double> fields() {
        Map<String, Double> fields = new LinkedHashMap<>();
        details.fields().fields().forEach(field -> fields.put(field.name(), field.accuracy()));
        return fields;
    }

    /** The wrong values, the most frequent one first. */
    public List<FieldAccuracy.Confusion> confusions() { return details.fields().confusions(); }

    @Override public String toString() {
        List<String> lines = new ArrayList<>(List.of(details.headline()));
        lines.addAll(details.lines());
        return String.join("\n", lines);
    }
}
