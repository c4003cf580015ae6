package dev.hone.eval;

import module java.base;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.VerdictRules;

/** The sentences about an evaluation, for the terminal and the report. */
final class EvaluationText {
    private EvaluationText() {}

    /** The name for the rows of the data. */
    static String rows(Evaluation.Result result) { return result.isOfClassifier() ? "rows" : "questions"; }

    static String headline(Evaluation.Result result) {
        if (result.scores().isEmpty()) { return "No scores"; }
        ScoreSummary score = result.total();
        String name = score.name().equals(Evaluation.REWARD_MODEL) ? "the reward model's score" : score.name();
        String value = ScoreSummary.number(score.value());
        return score.other().map(other -> {
            String before = ScoreSummary.number(other.value());
            String moved = name + (other.difference() > 0 ? " rose" : " fell") + " from " + before + " ("
                    + VerdictRules.OTHER_MODEL + ") to " + value;
            boolean tooFew = other.needed().isPresent() || other.questions() < CheckBudget.LEAST_ROWS;
            return switch (other.verdict()) {
                case BETTER -> "The model became better: " + moved;
                case WORSE -> "The model became worse: " + moved;
                case NO_DIFFERENCE -> other.isUndirected()
                        ? "Neither better nor worse: " + moved + ", but its weight is 0"
                        : (tooFew ? "Too few " + rows(result) + " to tell: " : "No difference found: ") + name + " is "
                                + value + " and was " + before;
            };
        }).orElse(score.judged() == 0 ? "No question has a score" : "Result: " + name + " is " + value);
    }

    static List<String> fieldLines(Evaluation.Result result) {
        if (!result.isOfClassifier()
                && result.scores().stream().noneMatch(score -> score.name().matches("accuracy|field_match"))) {
            return List.of();
        }
        List<String> lines = new ArrayList<>(result.fields().lines());
        for (String name : List.of("answered_accuracy", "answered_share", "micro_f1", "calibration_error")) {
            Optional.ofNullable(result.after().get(name))
                    .ifPresent(value -> lines.addFirst(name.replace('_', ' ') + " " + ScoreSummary.number(value)));
        }
        return lines;
    }

    /** For a classifier, only the verdict has the number of needed rows. */
    static List<String> lines(Evaluation.Result result) {
        return Stream.concat(
                result.scores().stream().flatMap(score -> score.lines(rows(result), !result.isOfClassifier()).stream()),
                fieldLines(result).stream()).toList();
    }
}
