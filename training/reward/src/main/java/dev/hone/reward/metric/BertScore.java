package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.family.Families;
import dev.hone.model.family.StoredNames;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Quantisation;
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
 * BERTScore (Zhang et al. 2020, arXiv 1904.09675) as in the package bert-score: the similarity between the hidden
 * states of an answer's tokens and a reference's, from one layer of a text encoder such as BERT or RoBERTa. Most values
 * are above 0.8 unless a baseline rescales them.
 */
public final class BertScore implements BatchReward, AutoCloseable {
    private static final int TOKENS = 4096;

    private final Backbone encoder;
    private final Tokenizer tokenizer;
    private final Settings settings;
    private final boolean blankFirst;

    /** The similarity of a text to a reference. */
    public record Similarity(double precision, double recall, double f) {
        static final Similarity NONE = new Similarity(0, 0, 0);

        /** Returns the maximum of each value separately, as the package does for several references. */
        Similarity best(Similarity other) {
            return new Similarity(Math.max(precision, other.precision), Math.max(recall, other.recall),
                    Math.max(f, other.f));
        }

        private Similarity rescaled(List<Double> baseline) {
            return baseline.isEmpty()
                    ? this
                    : new Similarity(above(precision, baseline.get(0)), above(recall, baseline.get(1)),
                            above(f, baseline.get(2)));
        }

        private static double above(double value, double baseline) { return (value - baseline) / (1 - baseline); }
    }

    /** BERTScore as a reward: the F score against the row's best reference. */
    @SettingGroup("bert_score")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Text encoder, such as FacebookAI/roberta-large for English.")
            Path path,
            @Setting(value = "answer", doc = "Column with the reference, or with a JSON list of"
                    + " references.")
            String fact,
            @Setting(value = "0", min = 0, doc = "Layer whose hidden states are compared; 0 = the one that suits the model best.")
            int layers,
            @Setting(doc = "Baselines of precision, recall and F, used to rescale the values to the range from 0 to 1;"
                    + " empty = none.")
            List<Double> baseline,
            @Setting(value = "auto", doc = "auto, cpu, cuda or cuda:N.")
            String device) implements RewardSpec {
        public Settings {
            new Checks()
                    .require(baseline.isEmpty() || baseline.size() == 3 && baseline.stream().allMatch(each -> each < 1),
                            "baseline", baseline, "three numbers below 1: of precision, recall and F")
                    .done();
        }

        @Override public BertScore open() { return new BertScore(this); }

        /**
         * Returns the layer to use. The defaults correlate best with human judgement according to the package's table.
         */
        private int layers(HubConfig config) {
            int all = config.count(config.named("num_hidden_layers", "n_layers"));
            new Checks().require(layers <= all, "layers", layers,
                    "at most " + all + ", the number of layers of " + path).done();
            int usual = switch (config.modelType()) {
                case "distilbert" -> 5;
                case "roberta" -> all == 24 ? 17 : 10;
                case "xlm-roberta" -> all == 24 ? 17 : 9;
                default -> all == 24 ? 18 : 9;
            };
            return layers > 0 ? layers : Math.min(all, usual);
        }
    }

    private BertScore(Settings settings) {
        HubConfig config = HubConfig.read(settings.path());
        if (!Families.isEncoder(config)) {
            throw new ModelException(
                    settings.path() + " is a " + config.modelType() + " model, expected a text encoder ("
                            + String.join(", ", Families.encoders()) + ") for BERTScore");
        }
        this.settings = settings;
        this.blankFirst = config.modelType().equals("roberta");
        this.tokenizer = Tokenizer.load(settings.path());
        this.encoder = encoder(config, settings);
    }

    /** Loads only the lower layers. */
    private static Backbone encoder(HubConfig config, Settings settings) {
        String count = config.named("num_hidden_layers", "n_layers");
        int layers = settings.layers(config);
        HubConfig shorter = HubConfig.parse(config.json().put(count, layers).toString());
        StoredNames names = Families.of(config).names().stored();
        String prefix = Families.of(config).names().layer().prefix();
        List<String> unread = new ArrayList<>(names.foreign());
        IntStream.range(layers, config.count(count)).mapToObj(prefix::formatted)
                .forEach(layer -> unread.addAll(List.of(layer, layer.substring(names.root().length()))));
        unread.addAll(List.of(names.root() + "pooler.", "pooler.", "classifier.", "pre_classifier."));
        Device place = Device.here(settings.device());
        try (CheckpointSource source = CheckpointSource.open(settings.path(),
                new StoredNames(names.root(), unread, names.ignored(), names.older()), DType.FLOAT32, place,
                Quantisation.NONE)) {
            Backbone encoder = Backbone.make(shorter, source, DType.FLOAT32, place);
            source.finish();
            return encoder;
        }
    }

    /** The similarity of each answer to its references; 0 for a row without references. */
    public List<Similarity> similarities(List<String> answers, List<List<String>> references) {
        List<Similarity> found = new ArrayList<>();
        List<int[]> rows = new ArrayList<>();
        for (int from = 0, to = 0; to < answers.size(); from = to) {
            rows.clear();
            int tokens = 0;
            while (to < answers.size() && (to == from || tokens < TOKENS)) {
                int before = rows.size();
                rows.add(ids(answers.get(to)));
                references.get(to).forEach(reference -> rows.add(ids(reference)));
                tokens += rows.subList(before, rows.size()).stream().mapToInt(row -> row.length).sum();
                to++;
            }
            found.addAll(compared(rows, references.subList(from, to)));
        }
        return List.copyOf(found);
    }

    /** Encodes a text with special tokens, truncated to the length that the model supports. */
    int[] ids(String text) {
        String bare = tokenizer.longTexts().start(text.strip(), encoder.longest());
        int[] ids = tokenizer.encodeWithSpecialTokens(blankFirst && !bare.isEmpty() ? " " + bare : bare);
        if (ids.length <= encoder.longest()) { return ids; }
        int[] cut = Arrays.copyOf(ids, encoder.longest());
        cut[cut.length - 1] = ids[ids.length - 1];
        return cut;
    }

    /** @param rows each answer, followed by its references */
    private List<Similarity> compared(List<int[]> rows, List<List<String>> references) {
        int[] starts = new int[rows.size() + 1];
        for (int i = 0; i < rows.size(); i++) { starts[i + 1] = starts[i] + rows.get(i).length; }
        int[] ids = rows.stream().flatMapToInt(Arrays::stream).toArray();
        try (Scope scope = Scope.open()) {
            Tensor states = encoder.hidden(Tape.inference(),
                    TokenBatch.of(new Packed(ids, starts, new float[ids.length]), encoder.vocabulary(),
                            encoder.device()),
                    ForwardOptions.PLAIN);
            Tensor unit = states.div(states.square().sum(1, true).sqrt());
            List<Similarity> found = new ArrayList<>();
            int row = 0;
            for (List<String> each : references) {
                Similarity best = Similarity.NONE;
                for (int i = 1; i <= each.size(); i++) {
                    Similarity next = similarity(unit, rows, starts, new int[]{row, row + i});
                    best = i == 1 ? next : best.best(next);
                }
                found.add(best.rescaled(settings.baseline()));
                row += each.size() + 1;
            }
            return found;
        }
    }

    private static Similarity similarity(Tensor unit, List<int[]> rows, int[] starts, int[] pair) {
        int[] answer = rows.get(pair[0]);
        int[] reference = rows.get(pair[1]);
        if (answer.length <= 2 || reference.length <= 2) { return Similarity.NONE; }
        try (Scope scope = Scope.open()) {
            Tensor cosines = unit.narrow(0, starts[pair[0]], answer.length)
                    .matmul(unit.narrow(0, starts[pair[1]], reference.length).t());
            double precision = mean(cosines.max(1, false).toDoubles());
            double recall = mean(cosines.max(0, false).toDoubles());
            double sum = precision + recall;
            return new Similarity(precision, recall, sum == 0 ? 0 : 2 * precision * recall / sum);
        }
    }

    /** Averages the similarities without the first and the last token, which are special tokens. */
    private static double mean(double[] best) {
        return Arrays.stream(best, 1, best.length - 1).average().orElse(0);
    }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        List<List<String>> references = inputs.stream().map(input -> References.of(input, settings.fact())).toList();
        List<Similarity> found = similarities(inputs.stream().map(RewardInput::completion).toList(), references);
        return IntStream.range(0, inputs.size())
                .mapToObj(i -> references.get(i).isEmpty()
                        ? References.missing(settings.fact())
                        : Score.of(found.get(i).f()))
                .toList();
    }

    @Override public void close() { encoder.close(); }
}
