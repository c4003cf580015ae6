package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;

/**
 * SummaC-ZS (Laban et al. 2022, arXiv 2111.09525): whether a document supports its summary. A model for natural language
 * inference reads each sentence of the summary with each sentence of the document. A sentence's score is its highest
 * probability of entailment, minus its highest probability of contradiction; the summary has the mean of its sentences.
 */
public final class SummaC implements BatchReward, AutoCloseable {
    private final TextPairs model;
    private final Settings settings;
    private final int entailment;
    private final int contradiction;

    /** SummaC as a reward. */
    @SettingGroup("summac")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Text encoder for natural language inference,"
                    + " with the labels entailment and contradiction, such as cross-encoder/nli-roberta-base.")
            Path path,
            @Setting(doc = "Column with the document; empty = the prompt.")
            String fact,
            @Setting(value = "true", doc = "Subtract the probability of contradiction.")
            boolean contradiction,
            @Setting(value = "auto", doc = "auto, cpu, cuda or cuda:N.")
            String device) implements RewardSpec {
        @Override public SummaC open() { return new SummaC(this); }
    }

    private SummaC(Settings settings) {
        this.settings = settings;
        this.model = TextPairs.open(settings.path(), settings.device(),
                labels -> labels.containsAll(List.of("entailment", "contradiction")),
                "a text encoder with the labels entailment and contradiction",
                "Choose a model for natural language inference.");
        this.entailment = model.labels().indexOf("entailment");
        this.contradiction = model.labels().indexOf("contradiction");
    }

    /**
     * Computes the score of a summary from the probabilities of its sentences.
     *
     * @param entailment [sentences of the document][sentences of the summary]
     * @param contradiction the same; empty to ignore contradictions
     */
    static double score(double[][] entailment, double[][] contradiction) {
        return IntStream.range(0, entailment[0].length)
                .mapToDouble(sentence -> most(entailment, sentence) - most(contradiction, sentence)).average()
                .orElseThrow();
    }

    private static double most(double[][] probabilities, int sentence) {
        return Arrays.stream(probabilities).mapToDouble(row -> row[sentence]).max().orElse(0);
    }

    /** Returns the score of a summary; an empty summary or document has the lowest value. */
    public double score(String document, String summary) {
        List<String> given = EnglishText.sentences(document);
        List<String> written = EnglishText.sentences(summary);
        if (given.isEmpty() || written.isEmpty()) { return settings.contradiction() ? -1 : 0; }
        List<double[]> read = probabilities(given.stream()
                .flatMap(premise -> written.stream().map(sentence -> List.of(premise, sentence))).toList());
        double[][] entailed = new double[given.size()][written.size()];
        double[][] contradicted = new double[settings.contradiction() ? given.size() : 0][written.size()];
        for (int i = 0; i < read.size(); i++) {
            entailed[i / written.size()][i % written.size()] = read.get(i)[entailment];
            if (settings.contradiction()) {
                contradicted[i / written.size()][i % written.size()] = read.get(i)[contradiction];
            }
        }
        return score(entailed, contradicted);
    }

    /** Returns the probability of each label for pairs of premise and hypothesis. */
    List<double[]> probabilities(List<List<String>> pairs) { return model.probabilities(pairs, Integer.MAX_VALUE); }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        return inputs.stream().map(input -> {
            Optional<String> document = settings.fact().isEmpty()
                    ? Optional.of(input.prompt())
                    : References.text(input, settings.fact());
            return document.map(text -> Score.of(score(text, input.answer())))
                    .orElse(References.missing(settings.fact()));
        }).toList();
    }

    @Override public void close() { model.close(); }
}
