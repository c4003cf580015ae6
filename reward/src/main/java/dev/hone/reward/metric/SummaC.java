package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Encoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * SummaC-ZS (Laban et al. 2022, arXiv 2111.09525): whether a document supports its summary. A model for natural language
 * inference reads each sentence of the summary with each sentence of the document. A sentence's score is its highest
 * probability of entailment, minus its highest probability of contradiction; the summary has the mean of its sentences.
 */
public final class SummaC implements BatchReward, AutoCloseable {
    private static final int TOKENS = 4096;

    private final RewardModel model;
    private final Tokenizer tokenizer;
    private final Settings settings;
    private final int entailment;
    private final int contradiction;

    /** SummaC as a reward. */
    @SettingGroup("summac")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Text encoder for natural language inference,"
                    + " with the labels entailment and contradiction, such as cross-encoder/nli-roberta-base.") Path path,
            @Setting(doc = "Column with the document; empty = the prompt.") String fact,
            @Setting(value = "true", doc = "Subtract the probability of contradiction.") boolean contradiction,
            @Setting(value = "auto", doc = "auto, cpu, cuda or cuda:N.") String device) implements RewardSpec {
        @Override public SummaC open() { return new SummaC(this); }
    }

    private SummaC(Settings settings) {
        this.settings = settings;
        this.tokenizer = Tokenizer.load(settings.path());
        this.model = RewardModel.load(settings.path(), DType.FLOAT32,
                settings.device().equals("auto") ? Device.best() : Device.parse(settings.device()));
        List<String> labels = model.labelNames().stream().map(name -> name.toLowerCase(Locale.ROOT)).toList();
        this.entailment = labels.indexOf("entailment");
        this.contradiction = labels.indexOf("contradiction");
        try {
            new Checks().require(entailment >= 0 && contradiction >= 0 && model.backbone() instanceof Encoder, "path",
                    settings.path() + " with the labels " + String.join(", ", labels),
                    "a text encoder with the labels entailment and contradiction",
                    "Choose a model for natural language inference.").done();
        } catch (RuntimeException unfit) {
            model.close();
            throw unfit;
        }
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
    List<double[]> probabilities(List<List<String>> pairs) {
        List<double[]> found = new ArrayList<>();
        List<int[]> rows = new ArrayList<>();
        List<Integer> seconds = new ArrayList<>();
        int tokens = 0;
        for (List<String> pair : pairs) {
            int[] first = tokenizer.encodeWithSpecialTokens(pair.getFirst());
            int[] second = tokenizer.encodeWithSpecialTokens(pair.getLast());
            int[] row = joined(first, second);
            if (tokens + row.length > TOKENS && !rows.isEmpty()) {
                found.addAll(read(rows, seconds));
                rows.clear();
                seconds.clear();
                tokens = 0;
            }
            rows.add(row);
            seconds.add(row.length - second.length + 1);
            tokens += row.length;
        }
        found.addAll(read(rows, seconds));
        return found;
    }

    /**
     * Joins two texts with special tokens: {@code [CLS] a [SEP] b [SEP]}, and for RoBERTa {@code <s> a </s></s> b </s>}.
     * A premise that is too long loses its end.
     */
    private int[] joined(int[] first, int[] second) {
        int end = first[first.length - 1];
        boolean twice = model.backbone().config().modelType().contains("roberta");
        int room = Math.max(2, model.backbone().longest() - second.length - (twice ? 0 : -1));
        int[] kept = Arrays.copyOf(first, Math.min(first.length, room));
        kept[kept.length - 1] = end;
        return IntStream.concat(IntStream.concat(Arrays.stream(kept), twice ? IntStream.of(end) : IntStream.empty()),
                Arrays.stream(second).skip(1)).toArray();
    }

    /** @param seconds where the second text of each row begins */
    private List<double[]> read(List<int[]> rows, List<Integer> seconds) {
        int[] starts = new int[rows.size() + 1];
        for (int i = 0; i < rows.size(); i++) { starts[i + 1] = starts[i] + rows.get(i).length; }
        int[] types = new int[starts[rows.size()]];
        for (int i = 0; i < rows.size(); i++) { Arrays.fill(types, starts[i] + seconds.get(i), starts[i + 1], 1); }
        boolean typed = model.backbone().config().count("type_vocab_size", 1) > 1;
        try (Scope scope = Scope.open()) {
            TokenBatch batch = TokenBatch.of(
                    new Packed(rows.stream().flatMapToInt(Arrays::stream).toArray(), starts, new float[types.length]),
                    model.backbone().vocabulary(), model.backbone().device());
            Encoder encoder = (Encoder) model.backbone();
            Tensor hidden = typed
                    ? encoder.hidden(Tape.inference(), batch, ForwardOptions.PLAIN, types)
                    : encoder.hidden(Tape.inference(), batch, ForwardOptions.PLAIN);
            Tensor scores = model.head().scores(Tape.inference(),
                    model.pooling().pool(Tape.inference(), hidden, batch.starts()));
            double[] flat = scores.sub(scores.logSumExp(1, true)).exp().toDoubles();
            return IntStream.range(0, rows.size())
                    .mapToObj(row -> Arrays.copyOfRange(flat, row * model.labels(), (row + 1) * model.labels()))
                    .toList();
        }
    }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        return inputs.stream().map(input -> {
            Optional<String> document = settings.fact().isEmpty()
                    ? Optional.of(input.prompt())
                    : input.fact(settings.fact());
            return document.map(text -> Score.of(score(text, input.completion())))
                    .orElse(References.missing(settings.fact()));
        }).toList();
    }

    @Override public void close() { model.close(); }
}
