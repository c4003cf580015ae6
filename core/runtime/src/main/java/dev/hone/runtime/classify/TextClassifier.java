package dev.hone.runtime.classify;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.hub.Models;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.tokenizer.Tokenizer;

/** A model that gives the probabilities of named classes for a text. It is not thread-safe. */
public final class TextClassifier implements AutoCloseable {
    private static final int SCORED_TOGETHER = 1024;
    private static final int SPECIAL_TOKENS = 4;

    private final ModelText text;
    private final RewardModel model;
    private final int window;

    /** @throws ModelException if the model has no named classes */
    public TextClassifier(Path folder, DType dtype, Device device) {
        this.text = ModelText.open(folder, "");
        if (classes(folder).isEmpty()) {
            throw new ModelException(
                    "the model in " + folder + " has no named classes (id2label), expected a classifier:"
                            + " train it on rows with a text and a label");
        }
        this.model = Models.reward(folder, dtype, device);
        this.window = Families.window(text.folder(), model.backbone().longest());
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

    /** The index of a class, or -1. If no name is equal, case does not matter. */
    public static int index(List<String> classes, String name) {
        return classes.contains(name)
                ? classes.indexOf(name)
                : IntStream.range(0, classes.size()).filter(k -> classes.get(k).equalsIgnoreCase(name)).findFirst()
                        .orElse(-1);
    }

    /** A text with the index of its class. A text that exceeds the window loses its end. */
    public static Sample sample(String text, int index, Tokenizer tokenizer, int window) {
        int room = Math.max(1, window - SPECIAL_TOKENS);
        String kept = text;
        while (kept.getBytes(StandardCharsets.UTF_8).length > room) {
            int tokens = tokenizer.encode(kept).length;
            if (tokens <= room) { break; }
            long characters = kept.codePointCount(0, kept.length());
            kept = kept.substring(0, kept.offsetByCodePoints(0, (int) (characters * room / tokens)));
        }
        return Sample.labelled(new Passage.Plain(""), new Passage.Plain(kept), Label.SCORE, index);
    }

    public ModelText text() { return text; }

    public List<String> classes() { return model.labelNames(); }

    /** One array [classes] for each text. */
    public List<double[]> probabilities(List<String> texts) {
        ExampleEncoder encoder = ExampleEncoder.forScores(text.tokenizer(), text.template(), EncodeOptions.of(window));
        List<Encoded> rows = texts.stream()
                .map(each -> encoder.encode(sample(each, 0, text.tokenizer(), window), DataKind.GRADED).sequence(0))
                .toList();
        return new RewardScorer(model, SCORED_TOGETHER).score(rows).stream()
                .map(scores -> Calibration.probabilities(scores, 1)).toList();
    }

    @Override public void close() { model.close(); }
}
