package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.ModelException;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.tensor.Scope;
import dev.hone.tensor.pickle.TorchFile;

/**
 * SummaC-Conv (Laban et al. 2022, arXiv 2111.09525): the probability that a document supports its summary. As for
 * {@link SummaC}, a model for natural language inference reads all pairs of sentences. A trained layer scores the
 * histogram of each summary sentence's probabilities, and a second layer converts these scores to the result.
 *
 * <p>The limits are those of the package summac: only sentences of more than 10 characters count, of these the first
 * 100 of the document and the first 10 of the summary, and a pair has at most 500 tokens. If a text has no such
 * sentence, the result is that of a single pair with the probability 0 for all labels.
 */
public final class SummaCConv implements BatchReward, AutoCloseable {
    private static final int SHORTEST_SENTENCE = 11;
    private static final int DOCUMENT_SENTENCES = 100;
    private static final int SUMMARY_SENTENCES = 10;
    private static final int PAIR_TOKENS = 500;
    /** The edges of the bins with which the authors' weights were trained. */
    private static final double[] PERCENTILES = {0, 0.01, 0.02, 0.03, 0.04, 0.07, 0.13, 0.37, 0.9, 0.91, 0.92, 0.93,
            0.94, 0.95, 0.955, 0.96, 0.965, 0.97, 0.975, 0.98, 0.985, 0.99, 0.995, 1};

    private final Settings settings;
    private final double[] edges;
    private final double[] binWeights;
    private final double binBias;
    /** [2, 3], row by row. */
    private final double[] finalWeights;
    private final double[] finalBias;
    private final TextPairs model;
    /** The model's index of each label that has a histogram. */
    private final int[] labels;

    /** How the scores of a summary's sentences become the three inputs of the last layer. */
    public enum Aggregate {
        MEAN,
        MIN,
        MAX,
        /** The minimum, the mean and the maximum. */
        ALL;

        private double[] of(DoubleSummaryStatistics scores) {
            return switch (this) {
                case MEAN -> new double[]{scores.getAverage(), scores.getAverage(), scores.getAverage()};
                case MIN -> new double[]{scores.getMin(), scores.getMin(), scores.getMin()};
                case MAX -> new double[]{scores.getMax(), scores.getMax(), scores.getMax()};
                case ALL -> new double[]{scores.getMin(), scores.getAverage(), scores.getMax()};
            };
        }
    }

    /** SummaC-Conv as a reward. The defaults are the settings of the authors' weights. */
    @SettingGroup("summac_conv")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Text encoder for natural language inference,"
                    + " with the labels entailment and contradiction.")
            Path path,
            @Setting(required = true, doc = "File with the trained layers of the package summac, such as"
                    + " summac_conv_vitc_sent_perc_e.bin.")
            Path weights,
            @Setting(doc = "Column with the document; empty = the prompt.")
            String fact,
            @Setting(value = "percentile", doc = "Bins of the histograms: percentile, or evenN for N bins of equal"
                    + " width.")
            String bins,
            @Setting(value = "e", doc = "Labels that have a histogram: e (entailment), c (contradiction), n (neutral),"
                    + " or several in this order, such as ec.")
            String labels,
            @Setting(value = "mean", doc = "How the scores of the summary's sentences are combined: mean, min, max, or"
                    + " all three.")
            Aggregate aggregate,
            @Setting(value = "auto", doc = "auto, cpu, cuda or cuda:N.")
            String device) implements RewardSpec {
        public Settings {
            String advice = "Use the value with which the weights were trained.";
            new Checks()
                    .require(bins.matches("percentile|even[1-9]\\d{0,3}"), "bins", bins,
                            "percentile, or even with a number of bins, such as even50", advice)
                    .require(!labels.isEmpty() && labels.matches("e?c?n?"), "labels", labels,
                            "e, c, n, ec, en, cn or ecn", advice)
                    .done();
        }

        @Override public SummaCConv open() { return new SummaCConv(this); }
    }

    private SummaCConv(Settings settings) {
        this.settings = settings;
        this.edges = edges(settings.bins());
        List<String> names = Stream.of("entailment", "contradiction", "neutral")
                .filter(name -> settings.labels().indexOf(name.charAt(0)) >= 0).toList();
        try (TorchFile file = TorchFile.open(settings.weights())) {
            this.binWeights = values(file, settings, "mlp.weight", 1, (edges.length - 1L) * names.size());
            this.binBias = values(file, settings, "mlp.bias", 1)[0];
            this.finalWeights = values(file, settings, "layer_final.weight", 2, 3);
            this.finalBias = values(file, settings, "layer_final.bias", 2);
        }
        this.model = TextPairs.open(settings.path(), settings.device(), found -> found.containsAll(names),
                "a text encoder whose labels include " + String.join(", ", names),
                "Choose a model for natural language inference.");
        this.labels = names.stream().mapToInt(model.labels()::indexOf).toArray();
    }

    private static double[] edges(String bins) {
        if (bins.equals("percentile")) { return PERCENTILES; }
        int count = Integer.parseInt(bins.substring("even".length()));
        return IntStream.rangeClosed(0, count).mapToDouble(edge -> (double) edge / count).toArray();
    }

    private static double[] values(TorchFile file, Settings settings, String name, long... shape) {
        TorchFile.Entry entry = file.tensors().get(name);
        if (entry == null) {
            throw new ModelException("found no tensor " + name + " in " + settings.weights() + ", expected the layers"
                    + " of SummaC-Conv: give a weight file of the package summac");
        }
        if (!Arrays.equals(entry.shape(), shape)) {
            throw new ModelException(("found %s with the shape %s in %s, expected %s for bins=%s and labels=%s: use the"
                    + " settings with which the weights were trained, for a single inference model").formatted(name,
                            Arrays.toString(entry.shape()), settings.weights(), Arrays.toString(shape), settings.bins(),
                            settings.labels()));
        }
        try (Scope scope = Scope.open()) {
            return file.read(entry).toDoubles();
        }
    }

    /** Returns the score of a summary, from 0 to 1. */
    public double score(String document, String summary) {
        List<String> given = sentences(document, DOCUMENT_SENTENCES);
        List<String> written = sentences(summary, SUMMARY_SENTENCES);
        DoubleSummaryStatistics scores = new DoubleSummaryStatistics();
        if (given.isEmpty() || written.isEmpty()) {
            scores.accept(sentenceScore(List.of(new double[model.labels().size()])));
        } else {
            List<double[]> read = model.probabilities(written.stream()
                    .flatMap(sentence -> given.stream().map(premise -> List.of(premise, sentence))).toList(),
                    PAIR_TOKENS);
            for (int first = 0; first < read.size(); first += given.size()) {
                scores.accept(sentenceScore(read.subList(first, first + given.size())));
            }
        }
        double[] features = settings.aggregate().of(scores);
        double logOdds = finalBias[1] - finalBias[0];
        for (int i = 0; i < features.length; i++) {
            logOdds += (finalWeights[features.length + i] - finalWeights[i]) * features[i];
        }
        return 1 / (1 + Math.exp(-logOdds));
    }

    private static List<String> sentences(String text, int most) {
        return EnglishText.sentences(text).stream()
                .filter(sentence -> sentence.codePointCount(0, sentence.length()) >= SHORTEST_SENTENCE).limit(most)
                .toList();
    }

    /** @param probabilities of all labels, for each sentence of the document */
    private double sentenceScore(List<double[]> probabilities) {
        int bins = edges.length - 1;
        double score = binBias;
        for (double[] pair : probabilities) {
            for (int i = 0; i < labels.length; i++) { score += binWeights[i * bins + bin(edges, pair[labels[i]])]; }
        }
        return score;
    }

    /** A bin includes its lower edge; the last one also includes its upper edge. */
    static int bin(double[] edges, double probability) {
        int bin = 0;
        while (bin < edges.length - 2 && probability >= edges[bin + 1]) { bin++; }
        return bin;
    }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        String fact = settings.fact();
        return inputs.stream()
                .map(input -> (fact.isEmpty() ? Optional.of(input.prompt()) : References.text(input, fact))
                        .map(document -> Score.of(score(document, input.answer()))).orElse(References.missing(fact)))
                .toList();
    }

    @Override public void close() { model.close(); }
}
