package dev.hone.reward.judge.grader;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.reward.metric.Bleu;
import dev.hone.reward.metric.NGrams;
import dev.hone.reward.metric.Rouge;
import dev.hone.reward.metric.Scripts;
import dev.hone.reward.metric.TextMetric;
import tools.jackson.databind.json.JsonMapper;

/** The similarity metrics of {@code text_similarity} graders, with values from 0 to 1. */
enum Similarity {
    FUZZY_MATCH, BLEU, GLEU, METEOR, ROUGE_1, ROUGE_2, ROUGE_3, ROUGE_4, ROUGE_5, ROUGE_L;

    private static final int ORDER = 4;

    static Optional<Similarity> named(String name) {
        return Arrays.stream(values()).filter(each -> each.key().equals(name)).findFirst();
    }

    String key() { return name().toLowerCase(Locale.ROOT); }

    double of(String text, String reference) {
        return switch (this) {
            case FUZZY_MATCH -> fuzzy(text, reference);
            case BLEU -> metric(TextMetric.Metric.BLEU, text, reference);
            case METEOR -> metric(TextMetric.Metric.METEOR, text, reference);
            case GLEU -> gleu(Bleu.words(Scripts.spaced(text)), Bleu.words(Scripts.spaced(reference)));
            case ROUGE_L -> Rouge.l(text, reference).f();
            default -> Rouge.n(name().charAt(name().length() - 1) - '0', text, reference).f();
        };
    }

    private static double metric(TextMetric.Metric metric, String text, String reference) {
        String only = new JsonMapper().writeValueAsString(List.of(reference)); // a text with [ would be a list
        return new TextMetric(metric, "answer").score(RewardInput.text("", text, Map.of("answer", only))).total();
    }

    /** RapidFuzz's {@code ratio}: twice the longest common subsequence of characters, divided by both lengths. */
    private static double fuzzy(String text, String reference) {
        int[] one = text.codePoints().toArray();
        int[] other = reference.codePoints().toArray();
        if (one.length + other.length == 0) { return 1; }
        int[] row = new int[other.length + 1];
        for (int each : one) {
            int diagonal = 0;
            for (int j = 1; j <= other.length; j++) {
                int above = row[j];
                row[j] = each == other[j - 1] ? diagonal + 1 : Math.max(above, row[j - 1]);
                diagonal = above;
            }
        }
        return 2.0 * row[other.length] / (one.length + other.length);
    }

    /** Google's BLEU for single sentences: the smaller of precision and recall of all 1- to 4-grams. */
    private static double gleu(List<String> text, List<String> reference) {
        int shared = 0;
        int candidates = 0;
        int others = 0;
        for (int order = 1; order <= ORDER; order++) {
            Map<List<String>, Integer> one = NGrams.count(text, order);
            Map<List<String>, Integer> other = NGrams.count(reference, order);
            shared += one.entrySet().stream().mapToInt(gram -> Math.min(gram.getValue(),
                    other.getOrDefault(gram.getKey(), 0))).sum();
            candidates += one.values().stream().mapToInt(Integer::intValue).sum();
            others += other.values().stream().mapToInt(Integer::intValue).sum();
        }
        return Math.max(candidates, others) == 0 ? 0 : (double) shared / Math.max(candidates, others);
    }
}
