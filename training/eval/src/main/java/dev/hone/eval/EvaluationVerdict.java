package dev.hone.eval;

import module java.base;
import dev.hone.eval.Evaluation.Wins;
import dev.hone.eval.statistics.Sample;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.text.data.file.Origin;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.CheckResult;
import dev.hone.train.verdict.CheckResult.Effect;
import dev.hone.train.verdict.Findings;
import dev.hone.train.verdict.Measurement;
import dev.hone.train.verdict.VerdictRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The checks of an evaluation with two models. A judge decides, or else the checks, or else the first text metric. */
final class EvaluationVerdict {
    private EvaluationVerdict() {}

    /**
     * @param judge name of the judge's score
     * @param task the meaning of the checks' sum
     * @param ownReward whether the model's own reward is among the checks
     * @param lowerIsBetter for the first text metric
     */
    static Findings of(Evaluation.Result result, List<Question> questions, String judge, Metric task, boolean ownReward,
            boolean lowerIsBetter) {
        int[] paired = IntStream.range(0, questions.size()).filter(i -> result.others().get(i).isPresent()).toArray();
        if (paired.length == 0) {
            return Findings.of(
                    CheckResult.unmeasured(CheckName.TASK, "there are no answers of another model to compare with"));
        }
        List<Question> asked = IntStream.of(paired).mapToObj(questions::get).toList();
        List<Answer> now = IntStream.of(paired).mapToObj(result.answers()::get).toList();
        List<Answer> before = IntStream.of(paired).mapToObj(i -> result.others().get(i).orElseThrow()).toList();
        if (now.getFirst().scores().isEmpty()) { return Findings.of(result.total().decides(lowerIsBetter)); }
        if (now.getFirst().scores().containsKey(judge)) {
            return VerdictRules.ofEvaluation(measured(Metric.WINS, asked, before, _ -> Score.of(0.5)),
                    measured(Metric.WINS, asked, now, answer -> answer.score(judge)), false)
                    .and(Stream.of(CheckResult.of(CheckName.GAMING, Status.REMARK, result.score(judge).settings())));
        }
        Measurement after = measured(task, asked, now, Answer::total);
        return VerdictRules
                .ofEvaluation(measured(task, asked, before, Answer::total),
                        result.isOfClassifier() ? after.ofClassifier() : after, ownReward)
                .and(result.scores().stream().flatMap(score -> score.undirectedChange().stream())
                        .map(claim -> CheckResult.of(CheckName.ANSWERS, Status.REMARK, claim).with(Effect.MENTIONED)));
    }

    private static Measurement measured(Metric task, List<Question> questions, List<Answer> answers,
            Function<Answer, Score> score) {
        Map<PromptKey, Integer> rows = new HashMap<>();
        List<Measurement.Reply> replies = new ArrayList<>();
        for (Question question : questions) {
            Answer answer = answers.get(replies.size());
            replies.add(new Measurement.Reply(rows.computeIfAbsent(question.key().normalised(), _ -> replies.size()),
                    question.text(), String.join("\n", question.expected()), answer.cut(),
                    RewardInput.text(question.text(), answer.text(), Map.of()), question.expected(), Origin.NOWHERE));
        }
        return new Measurement(task,
                Map.of(task, values(answers, score), Metric.COST, values(answers, each -> each.score(Arena.COST))),
                replies);
    }

    private static double[] values(List<Answer> answers, Function<Answer, Score> score) {
        return answers.stream().map(score).mapToDouble(Score::totalOrNaN).toArray();
    }

    /** @param by the name of the deciding score */
    static Optional<Wins> wins(String by, List<Answer> answers, List<Optional<Answer>> others, Copies copies) {
        Copies both = copies.only(i -> answers.get(i).score(by).usable()
                && others.get(i).filter(other -> other.score(by).usable()).isPresent());
        int pairs = both.rows().size();
        if (pairs == 0) { return Optional.empty(); }
        ToDoubleFunction<Integer> sign = i -> Math
                .signum(answers.get(i).score(by).total() - others.get(i).orElseThrow().score(by).total());
        double rate = Sample.mean(both.means(i -> (1 + sign.applyAsDouble(i)) / 2));
        return Optional.of(new Wins(by.equals(Evaluation.TOTAL) ? by : "reward_model", rate, Sample.share(rate, pairs),
                Sample.mean(both.means(i -> sign.applyAsDouble(i) == 0 ? 1 : 0)), pairs));
    }
}
