package dev.hone.eval;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.reward.NamedReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.reward.rule.FieldMatch;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.data.PromptText;
import dev.hone.train.report.Metric;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.verdict.AnswerMatch;

/**
 * The score of an evaluation whose settings name none. It grades the answers as the verdict of a run does.
 *
 * @param metric its meaning in the verdict
 */
record DefaultScore(NamedReward check, Metric metric) {
    /** Empty for other models. */
    static Optional<DefaultScore> ofClassifier(Path model) {
        return TextClassifier.classes(model).isEmpty()
                ? Optional.empty()
                : Optional.of(new DefaultScore(NamedReward.of("accuracy", new FieldMatch(ExpectedAnswer.FACT, true)),
                        Metric.ACCURACY));
    }

    /** Reads the questions, because the form of their expected answers decides. */
    static DefaultScore ofAnswers(Path model, DataSettings data) {
        PromptText.require(data);
        List<Sample> rows = PromptText.questions(model, data).training().stream().map(Question::of)
                .flatMap(question -> question.expected().stream().limit(1).map(answer -> Sample
                        .labelled(new Passage.Plain(question.dialogue()), new Passage.Plain(answer), Label.SCORE, 0)))
                .toList();
        new Checks().require(!rows.isEmpty(), "reward", "nothing",
                "a reward, reward_model or a judge, because no row has an expected answer",
                "If a column has the answers, name it with answer_field.").done();
        AnswerMatch match = AnswerMatch.of(rows);
        Metric metric = match.metric(rows);
        RewardFunction function = input -> {
            List<ReplyParts> accepted = References.of(input, ExpectedAnswer.FACT).stream()
                    .map(ReplyFormat.DEFAULT::read).toList();
            return accepted.isEmpty()
                    ? References.missing(ExpectedAnswer.FACT)
                    : Score.of(match.grade(metric, input.parts(), accepted));
        };
        return new DefaultScore(NamedReward.of(metric == Metric.EXACT ? "right_answers" : "word_overlap", function),
                metric);
    }
}
