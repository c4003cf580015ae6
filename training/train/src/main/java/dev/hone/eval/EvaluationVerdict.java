package dev.hone.eval;

import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.text.data.file.Origin;
import dev.hone.train.report.Advice;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.CheckResult;
import dev.hone.train.verdict.Measurement;
import dev.hone.train.verdict.VerdictRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The verdict of an evaluation with two models. A judge decides, or else the checks, or else the first text metric.
 *
 * @param total gives the deciding score the verdict's estimate of the needed rows, so that there is only one
 */
record EvaluationVerdict(Verdict verdict, UnaryOperator<ScoreSummary> total) {
    /** A text metric is the same if its interval is within this share of its value. */
    private static final double MARGIN = 0.05;

    private EvaluationVerdict(Verdict verdict) { this(verdict, UnaryOperator.identity()); }

    /**
     * @param judge name of the judge's score
     * @param task the meaning of the checks' sum
     */
    static EvaluationVerdict of(Evaluation.Result result, List<Question> questions, String judge, Metric task) {
        int[] paired = IntStream.range(0, questions.size()).filter(i -> result.others().get(i).isPresent()).toArray();
        if (paired.length == 0) {
            return new EvaluationVerdict(Verdict.unchecked("there are no answers of another model to compare with"));
        }
        List<Question> asked = IntStream.of(paired).mapToObj(questions::get).toList();
        List<Answer> now = IntStream.of(paired).mapToObj(result.answers()::get).toList();
        List<Answer> before = IntStream.of(paired).mapToObj(i -> result.others().get(i).orElseThrow()).toList();
        if (now.getFirst().scores().isEmpty()) { return new EvaluationVerdict(ofTextMetric(result.total())); }
        if (now.getFirst().scores().containsKey(judge)) {
            return new EvaluationVerdict(
                    VerdictRules.ofEvaluation(measured(Metric.WINS, asked, before, _ -> Score.of(0.5)),
                            measured(Metric.WINS, asked, now, answer -> answer.score(judge)),
                            List.of(CheckResult.of(CheckName.GAMING, Status.REMARK, result.score(judge).settings()))));
        }
        Measurement old = measured(task, asked, before, Answer::total);
        Measurement answered = measured(task, asked, now, Answer::total);
        Measurement after = result.isOfClassifier() ? answered.ofClassifier() : answered;
        return new EvaluationVerdict(VerdictRules.ofEvaluation(old, after, List.of()),
                score -> score.needing(VerdictRules.rowsNeeded(old, after)));
    }

    private static Verdict ofTextMetric(ScoreSummary score) {
        if (score.other().filter(other -> other.questions() >= CheckBudget.LEAST_ROWS).isEmpty()) {
            return Verdict
                    .unchecked("too few questions: a judgement needs " + CheckBudget.LEAST_ROWS + " different ones");
        }
        ScoreSummary.Other other = score.other().orElseThrow();
        RunVerdict.Outcome outcome = switch (other.verdict()) {
            case BETTER -> RunVerdict.Outcome.BETTER;
            case WORSE -> RunVerdict.Outcome.WORSE;
            case NO_DIFFERENCE -> isSmall(other) ? RunVerdict.Outcome.SAME : RunVerdict.Outcome.UNCHECKED;
        };
        Status status = outcome == RunVerdict.Outcome.BETTER
                ? Status.PASSED
                : outcome == RunVerdict.Outcome.WORSE ? Status.FAILED : Status.DOUBTFUL;
        return Verdict.of(outcome,
                score.name() + " went from " + ScoreSummary.number(other.value()) + " (" + VerdictRules.OTHER_MODEL
                        + ") to "
                        + ScoreSummary.number(score.value())
                        + (outcome == RunVerdict.Outcome.UNCHECKED
                                ? "; " + other.questions() + " questions cannot tell whether that is chance"
                                : ""),
                List.of(Verdict.Check.of(CheckName.TASK.key(), status,
                        score.lines().stream().map(String::strip).collect(Collectors.joining("; ")))),
                Advice.NONE);
    }

    private static boolean isSmall(ScoreSummary.Other other) {
        return Math.max(-other.interval().low(), other.interval().high()) <= MARGIN * Math.abs(other.value());
    }

    private static Measurement measured(Metric task, List<Question> questions, List<Answer> answers,
            Function<Answer, Score> score) {
        Map<PromptKey, Integer> rows = new HashMap<>();
        List<Measurement.Reply> replies = new ArrayList<>();
        for (Question question : questions) {
            Answer answer = answers.get(replies.size());
            replies.add(new Measurement.Reply(rows.computeIfAbsent(question.key().normalised(), _ -> replies.size()),
                    question.text(), String.join("\n", question.expected()), answer.cut(),
                    RewardInput.text(question.text(), answer.text(), Map.of()), List.of(), Origin.NOWHERE));
        }
        return new Measurement(task,
                Map.of(task, values(answers, score), Metric.COST, values(answers, each -> each.score(Arena.COST))),
                replies);
    }

    private static double[] values(List<Answer> answers, Function<Answer, Score> score) {
        return answers.stream().map(score).mapToDouble(each -> each.usable() ? each.total() : Double.NaN).toArray();
    }
}
