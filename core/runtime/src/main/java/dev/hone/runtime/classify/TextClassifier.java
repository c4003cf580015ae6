package dev.hone.runtime.classify;

import module java.base;
import dev.hone.config.io.Threads;
import dev.hone.decision.KeptTexts;
import dev.hone.decision.Prediction;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.SharedBatches;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Predicts the classes of texts, for programs, commands and the server. It is thread-safe. Calls that wait at the same
 * time are computed together.
 */
public final class TextClassifier implements AutoCloseable {
    private static final int SCORED_TOGETHER = 1024;

    private final ModelText text;
    private final Path folder;
    private final RewardModel model;
    private final int window;
    private final ExampleEncoder encoder;
    private final List<String> classes;
    private final SharedBatches<Encoded, double[]> batches;

    /** @throws ModelException if the model has no named classes */
    public TextClassifier(Path folder, ComputeDType dtype, Device device) {
        this(folder, () -> ScorerArithmetic.of(dtype, folder, device).open(folder, WeightFormat.AUTO));
    }

    /** @param weights runs on this thread, while another one reads the tokenizer */
    public TextClassifier(Path folder, Supplier<RewardModel> weights) {
        if (classes(folder).isEmpty()) {
            ModelText.open(folder, ""); // explains a folder that has no model
            throw new ModelException(
                    "the model in " + folder + " has no named classes (id2label), expected a classifier:"
                            + " train it on rows with a text and a label");
        }
        CompletableFuture<ModelText> reading = CompletableFuture.supplyAsync(() -> ModelText.open(folder, ""),
                task -> Thread.ofPlatform().name("hone-tokenizer").daemon().start(task));
        RewardModel model = weights.get();
        ModelText text;
        try {
            text = Threads.await(reading);
        } catch (RuntimeException | Error failure) {
            model.close();
            throw failure;
        }
        this(model, text, Families.window(text.folder(), model.classifier().window(model.backbone().longest())),
                SCORED_TOGETHER, folder);
    }

    /** For an open model. A caller that closes the model itself ends with {@link #stop}. */
    public TextClassifier(RewardModel model, ModelText text, int window, int batchTokens) {
        this(model, text, window, batchTokens, text.folder());
    }

    private TextClassifier(RewardModel model, ModelText text, int window, int batchTokens, Path folder) {
        this.folder = folder;
        this.model = model;
        this.text = text;
        this.window = window;
        this.encoder = model.encoder(text.tokenizer(), text.template(), EncodeOptions.of(window));
        this.classes = model.labelNames();
        RewardScorer scorer = new RewardScorer(model, batchTokens);
        this.batches = new SharedBatches<>(scorer::score, Encoded::length, batchTokens, scorer.passes());
    }

    /** The classes of a model or an adapter; empty if the folder has no classifier. */
    public static List<String> classes(Path folder) {
        if (AdapterFolder.isAdapter(folder)) {
            return AdapterFolder.scores(folder)
                    ? ScoreConfig.meaning(AdapterFolder.scoring(folder, AdapterFolder.baseFolder(folder))).classes()
                    : List.of();
        }
        if (!Files.isRegularFile(folder.resolve("config.json"))) { return List.of(); }
        HubConfig config = HubConfig.read(folder);
        return ScoreConfig.scores(config) ? ScoreConfig.meaning(config).classes() : List.of();
    }

    /** How the classifier in a folder reads texts; {@link ClassifierSpec#NONE} for other folders. */
    public static ClassifierSpec spec(Path folder) {
        return classes(folder).isEmpty() ? ClassifierSpec.NONE : ClassifierSpec.read(HubConfig.read(folder));
    }

    /** The folder of the weights. That of an adapter's tokenizer can be another. */
    public Path folder() { return folder; }

    public ModelText text() { return text; }

    public List<String> classes() { return classes; }

    public ClassifierSpec spec() { return model.classifier(); }

    /** The row of a text or a pair. @param first empty for a single text */
    public static Sample row(String first, String text) {
        return Sample.document(text).withPrompt(new Passage.Plain(first));
    }

    /** @param tokens of the text as the model has read it */
    public record Scored(Prediction prediction, double[] scores, int tokens) {}

    /** Scores the first answer of each row, in batches. */
    public List<Scored> score(List<Sample> rows) {
        List<ClassifierSpec.Input> inputs = rows.stream().map(this::input).toList();
        List<Example> encoded = IntStream.range(0, rows.size())
                .mapToObj(i -> encoder.encode(inputs.get(i).sample().at(rows.get(i).origin()), DataKind.GRADED))
                .toList();
        List<double[]> scores = Threads.await(batches.submit(encoded.stream().map(row -> row.sequence(0)).toList()));
        return IntStream.range(0, rows.size())
                .mapToObj(i -> new Scored(predict(spec(), classes, scores.get(i), rows.get(i), inputs.get(i).cut()),
                        scores.get(i), encoded.get(i).answerLength(0)))
                .toList();
    }

    private ClassifierSpec.Input input(Sample row) {
        return input(spec(), row.prompt(), row.answers().getFirst(), text.tokenizer(), window);
    }

    /** The step before the model, for a caller with its own batches: cuts and joins the texts as the training did. */
    public static ClassifierSpec.Input input(ClassifierSpec spec, Passage first, Passage text, Tokenizer tokenizer,
            int window) {
        return spec.input(first, spec.isKnown() ? new Passage.Plain(KeptTexts.nonBlank(text.text())) : text, tokenizer,
                window);
    }

    /** The step after the model, for a caller with its own batches. */
    public static Prediction predict(ClassifierSpec spec, List<String> classes, double[] scores, Sample row,
            boolean cut) {
        return spec.rule().predict(classes, scores, row.answers().getFirst().text(), cut);
    }

    /** @throws PromptTooLongException if the model would not read the whole text */
    public void requireFits(String whole) {
        PromptTooLongException.refuseLong(text.tokenizer(), whole, window);
        if (!input(Sample.document(whole)).cut()) { return; }
        throw new PromptTooLongException(text.tokenizer().encode(whole).length + KeptTexts.SPECIAL_TOKENS, window);
    }

    /** Waits for the running calls. Later ones get a {@link CancellationException}. */
    public void stop() { batches.close(); }

    @Override public void close() {
        stop();
        model.close();
    }
}
