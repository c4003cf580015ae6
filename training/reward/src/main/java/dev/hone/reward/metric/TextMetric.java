package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.References;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;

/**
 * Compares the completion with the row's references by a text metric, scaled to 1. The best of several references
 * counts; BLEU uses all of them together.
 */
@SettingGroup("text_metric")
public record TextMetric(
        @Setting(required = true, doc = "The metric. For TER, where lower values are better, the reward is"
                + " negative.")
        Metric metric,
        @Setting(value = "answer", doc = "Column with the reference, or with a JSON list of references.")
        String fact) implements RewardFunction {
    private static final double PERCENT = 100;

    /** The available metrics. */
    public enum Metric {
        BLEU,
        CHRF,
        CHRF_PLUS_PLUS,
        ROUGE_1,
        ROUGE_2,
        ROUGE_L,
        METEOR,
        TER,
        ROUGE_LSUM,
        EXACT_MATCH,
        F1,
        METEOR_WORDNET,
        ROUGE_L_MAX
    }

    @Override public Score score(RewardInput input) {
        List<String> references = References.of(input, fact);
        if (references.isEmpty()) { return References.missing(fact); }
        boolean splits = metric != Metric.CHRF_PLUS_PLUS && references.stream().anyMatch(Scripts::occurIn);
        return splits
                ? score(Scripts.spaced(input.answer()), Scripts.allSpaced(references))
                : score(input.answer(), references);
    }

    private Score score(String text, List<String> references) {
        return Score.of(switch (metric) {
            case BLEU -> Bleu.defaults().score(text, references) / PERCENT;
            case CHRF -> new Chrf(0).score(text, references) / PERCENT;
            case CHRF_PLUS_PLUS -> new Chrf(2).score(text, references) / PERCENT;
            case ROUGE_1 -> best(references, reference -> Rouge.n(1, text, reference).f());
            case ROUGE_2 -> best(references, reference -> Rouge.n(2, text, reference).f());
            case ROUGE_L -> best(references, reference -> Rouge.l(text, reference).f());
            case METEOR -> best(references, reference -> Meteor.score(text, reference));
            case METEOR_WORDNET -> Meteor.withWordNet().score(text, references);
            case ROUGE_L_MAX -> Rouge.max(text, references);
            case ROUGE_LSUM -> Rouge.best(Rouge.Kind.LSUM, text, references, false).f();
            case EXACT_MATCH -> AnswerWords.exactWithNumbers(text, references);
            case F1 -> AnswerWords.f1(text, references);
            case TER -> -Ter.score(text, references) / PERCENT;
        });
    }

    private static double best(List<String> references, ToDoubleFunction<String> score) {
        return references.stream().mapToDouble(score).max().orElse(0);
    }
}
