package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.References;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;

/**
 * CIDEr-D (Vedantam et al. 2015) as in the COCO caption evaluation, in [0, 10]: the similarity of n-grams for n = 1 to
 * 4, weighted by their rarity in the references. The weights depend on the set of references, so values of different
 * sets are not comparable, and a set of one row always scores 0.
 */
public final class Cider {
    private static final int ORDER = 4;
    private static final double SIGMA = 6;
    private static final Set<String> LEFT_OUT = Set.of("''", "'", "``", "`", "(", ")", "{", "}", ".", "?", "!", ",",
            ":",
            "-", "--", "...", ";");

    private final Map<List<String>, Integer> rows = new HashMap<>();
    private final double logRows;

    /** CIDEr-D as a reward. The weights come from a fixed set of references, not from the batch. */
    @SettingGroup("cider")
    public record Settings(
            @Setting(required = true, doc = "Data files whose references determine the n-gram weights, such as the"
                    + " training data.")
            List<String> data,
            @Setting(value = "answer", doc = "Column with the reference, or with a JSON list of"
                    + " references.")
            String fact) implements RewardSpec {
        @Override public RewardFunction open() {
            List<List<String>> references = new ArrayList<>();
            for (Path file : DataFiles.find(data)) {
                try (RowReader rows = DataFiles.open(file, false)) {
                    for (Optional<Row> row = rows.next(); row.isPresent(); row = rows.next()) {
                        String text = row.get().texts(List.of(fact)).get(fact);
                        if (text != null) { references.add(ExpectedAnswer.texts(text)); }
                    }
                }
            }
            new Checks().require(references.size() > 1, "data", data, "at least two rows with a column " + fact,
                    "CIDEr weights words by their inverse document frequency.").done();
            Cider cider = Cider.of(references);
            return input -> {
                List<String> rowReferences = References.of(input, fact);
                return rowReferences.isEmpty()
                        ? References.missing(fact)
                        : Score.of(cider.score(input.answer(), rowReferences));
            };
        }
    }

    private record Vector(List<Map<List<String>, Double>> weights, int pairs) {}

    /** @param references words of the references of each row */
    private Cider(List<List<List<String>>> references) {
        for (List<List<String>> row : references) {
            Set<List<String>> grams = new HashSet<>();
            for (List<String> reference : row) {
                for (int n = 1; n <= ORDER; n++) { grams.addAll(NGrams.count(reference, n).keySet()); }
            }
            grams.forEach(gram -> rows.merge(gram, 1, Integer::sum));
        }
        logRows = Math.log(references.size());
    }

    /** Computes the weights from the references of all rows. */
    public static Cider of(List<List<String>> references) {
        return ofWords(references.stream().map(row -> row.stream().map(Cider::words).toList()).toList());
    }

    static Cider ofWords(List<List<List<String>>> references) { return new Cider(references); }

    /** Splits a text as in the Penn Treebank, in lower case, without punctuation. */
    public static List<String> words(String text) {
        return EnglishText.words(text).stream().map(word -> word.toLowerCase(Locale.ROOT))
                .filter(word -> !LEFT_OUT.contains(word)).toList();
    }

    /** The mean similarity to the references. */
    public double score(String text, List<String> references) {
        return scoreWords(words(text), references.stream().map(Cider::words).toList());
    }

    double scoreWords(List<String> text, List<List<String>> references) {
        Vector candidate = vector(text);
        return references.stream().mapToDouble(reference -> similarity(candidate, vector(reference))).average()
                .orElse(0);
    }

    /** The metric for a set of answers: the mean of their scores. */
    public SetMetric metric() {
        return SetMetric.mean("cider-d|tok:treebank|version:" + Bleu.version(), this::score);
    }

    private Vector vector(List<String> words) {
        List<Map<List<String>, Double>> weights = new ArrayList<>();
        for (int n = 1; n <= ORDER; n++) {
            Map<List<String>, Double> found = new HashMap<>();
            NGrams.count(words, n).forEach((gram, count) -> found.put(gram,
                    count * (logRows - Math.log(Math.max(1, rows.getOrDefault(gram, 0))))));
            weights.add(found);
        }
        return new Vector(weights, Math.max(0, words.size() - 1));
    }

    private static double similarity(Vector candidate, Vector reference) {
        double difference = candidate.pairs() - reference.pairs();
        double sum = 0;
        for (int n = 0; n < ORDER; n++) {
            Map<List<String>, Double> other = reference.weights().get(n);
            double product = 0;
            for (Map.Entry<List<String>, Double> gram : candidate.weights().get(n).entrySet()) {
                double weight = other.getOrDefault(gram.getKey(), 0.0);
                product += Math.min(gram.getValue(), weight) * weight;
            }
            double norms = norm(candidate.weights().get(n)) * norm(other);
            sum += norms == 0 ? 0 : product / norms;
        }
        return 10 * sum / ORDER * Math.exp(-difference * difference / (2 * SIGMA * SIGMA));
    }

    private static double norm(Map<List<String>, Double> weights) {
        return Math.sqrt(weights.values().stream().mapToDouble(weight -> weight * weight).sum());
    }
}
