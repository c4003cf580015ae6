package dev.hone.eval;

import module java.base;
import dev.hone.config.Plugins;
import dev.hone.reward.metric.AnswerWords;
import dev.hone.reward.metric.Bleu;
import dev.hone.reward.metric.BleuTokens;
import dev.hone.reward.metric.Chrf;
import dev.hone.reward.metric.Cider;
import dev.hone.reward.metric.Meteor;
import dev.hone.reward.metric.MetricPlugin;
import dev.hone.reward.metric.Rouge;
import dev.hone.reward.metric.Scripts;
import dev.hone.reward.metric.SetMetric;
import dev.hone.reward.metric.Ter;
import dev.hone.reward.metric.TerWords;

/** Text metrics of a whole set of answers, by their names in the settings. */
public enum SetMetrics {
    BLEU(references -> Bleu.defaults()),
    BLEU_INTL(references -> bleu(BleuTokens.INTL)),
    BLEU_ZH(references -> bleu(BleuTokens.ZH)),
    BLEU_CHAR(references -> bleu(BleuTokens.CHAR)),
    BLEU_RL4LMS(references -> Bleu.withoutSmoothing()),
    CHRF(references -> new Chrf(0)),
    CHRF_PLUS_PLUS(references -> new Chrf(2)),
    TER(references -> Ter.metric()),
    TER_ASIAN(references -> Ter.metric(TerWords.ASIAN)),
    ROUGE_1(references -> Rouge.metric(Rouge.Kind.N1, true)),
    ROUGE_2(references -> Rouge.metric(Rouge.Kind.N2, true)),
    ROUGE_L(references -> Rouge.metric(Rouge.Kind.L, true)),
    ROUGE_LSUM(references -> Rouge.metric(Rouge.Kind.LSUM, true)),
    ROUGE_LSUM_SENTENCES(references -> Rouge.metric(Rouge.Kind.LSUM_SENTENCES, true)),
    ROUGE_L_MAX(references -> SetMetric.mean("py-rouge|stem:porter|refs:best|weight:1.2", Rouge::max)),
    METEOR(references -> new Meteor(Meteor.Words.TREEBANK, Optional.empty()).metric()),
    METEOR_WORDNET(references -> Meteor.withWordNet().metric()),
    CIDER(references -> Cider.of(references).metric()),
    EXACT_MATCH(references -> SetMetric.mean("squad", AnswerWords::exactWithNumbers)),
    F1(references -> SetMetric.mean("squad", (answer, given) -> AnswerWords.f1(answer, given)));

    private final Function<List<List<String>>, SetMetric> maker;

    SetMetrics(Function<List<List<String>>, SetMetric> maker) { this.maker = maker; }

    private static SetMetric bleu(BleuTokens tokens) { return new Bleu(tokens, Bleu.Smoothing.EXP); }

    /** @param references of all rows; some metrics compute weights from them */
    SetMetric metric(List<List<String>> references) {
        return switch (this) {
            case BLEU, BLEU_INTL, BLEU_RL4LMS, TER, METEOR, METEOR_WORDNET, CIDER -> Scripts.metric(maker, references);
            default -> maker.apply(references);
        };
    }

    /** Whether smaller values are better. */
    boolean lowerIsBetter() { return this == TER || this == TER_ASIAN; }

    /** The metric plug-ins on the class path, by name. */
    public static SortedMap<String, MetricPlugin> plugins() { return Plugins.load(MetricPlugin.class, keys()); }

    static List<String> keys() { return Arrays.stream(values()).map(SetMetrics::key).toList(); }

    /** The name in settings and results. */
    public String key() { return name().toLowerCase(Locale.ROOT); }
}
