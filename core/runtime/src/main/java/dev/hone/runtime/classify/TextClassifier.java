package dev.hone.runtime.classify;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.SharedBatches;
import dev.hone.model.hub.Models;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.data.ClassNames;
import dev.hone.text.data.DataKind;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.ExampleEncoder;

/** A model that scores named classes for a text. Any thread can use it; calls that wait at the same time are computed together. */
public final class TextClassifier implements AutoCloseable {
    private static final int SCORED_TOGETHER = 1024;

    private final ModelText text;
    private final RewardModel model;
    private final int window;
    private final ExampleEncoder encoder;
    private final List<String> classes;
    private final SharedBatches<Encoded, double[]> batches;

    /** @throws ModelException if the model has no named classes */
    public TextClassifier(Path folder, DType dtype, Device device) {
        this(folder, () -> Models.reward(folder, dtype, device));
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
        this.model = weights.get();
        try {
            this.text = await(reading);
        } catch (RuntimeException | Error failure) {
            model.close();
            throw failure;
        }
        this.window = Families.window(text.folder(), model.classifier().window(model.backbone().longest()));
        this.encoder = model.encoder(text.tokenizer(), text.template(), EncodeOptions.of(window));
        this.classes = model.labelNames();
        this.batches = new SharedBatches<>(new RewardScorer(model, SCORED_TOGETHER)::score, Encoded::length,
                SCORED_TOGETHER);
    }

    /** Waits for a result, or throws the exception of the other thread. */
    private static <T> T await(CompletableFuture<T> result) {
        try {
            return result.join();
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof Error fatal) { throw fatal; }
            throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
        }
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

    /** The index of a class, or -1. If no name is equal, case and blanks do not matter. */
    public static int index(List<String> classes, String name) {
        if (classes.contains(name)) { return classes.indexOf(name); }
        String key = ClassNames.key(name);
        return IntStream.range(0, classes.size()).filter(k -> ClassNames.key(classes.get(k)).equals(key)).findFirst()
                .orElse(-1);
    }

    /** How the classifier in a folder reads texts; {@link ClassifierSpec#NONE} for other folders. */
    public static ClassifierSpec spec(Path folder) {
        return classes(folder).isEmpty() ? ClassifierSpec.NONE : ClassifierSpec.read(HubConfig.read(folder));
    }

    public ModelText text() { return text; }

    public List<String> classes() { return classes; }

    public ClassifierSpec spec() { return model.classifier(); }

    /** A text, or two of them. @param first empty for a single text */
    public record Texts(String first, String text) {}

    /** @param cut whether the text has lost its end */
    public record Scored(double[] scores, boolean cut) {}

    /** Scores texts in batches. */
    public List<Scored> score(List<Texts> texts) {
        List<ClassifierSpec.Input> inputs = texts.stream().map(this::input).toList();
        List<double[]> scores = await(
                batches.submit(inputs.stream().map(input -> encoder.encode(input.sample(), DataKind.GRADED).sequence(0))
                        .toList()));
        return IntStream.range(0, inputs.size()).mapToObj(i -> new Scored(scores.get(i), inputs.get(i).cut())).toList();
    }

    private ClassifierSpec.Input input(Texts texts) {
        // A decoder cannot score a row without tokens.
        String read = texts.text().isBlank() && spec().isKnown() ? "." : texts.text();
        return spec().input(texts.first(), read, text.tokenizer(), window);
    }

    /** @throws PromptTooLongException if the model would not read the whole text */
    public void requireFits(Texts texts) {
        if (!input(texts).cut()) { return; }
        int tokens = text.tokenizer().encode(texts.first() + texts.text()).length;
        throw new PromptTooLongException(tokens + ClassifierSpec.SPECIAL_TOKENS, window);
    }

    /** Waits for the running calls. Later ones get a {@link CancellationException}. */
    @Override public void close() {
        batches.close();
        model.close();
    }
}
