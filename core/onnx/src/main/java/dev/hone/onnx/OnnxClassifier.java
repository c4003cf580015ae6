package dev.hone.onnx;

import dev.hone.decision.EnumClasses;
import dev.hone.decision.Prediction;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * An exported classifier, with the calibration and the threshold of its training. It is thread-safe. Close it after use.
 *
 * <p>A text that is longer than the training texts loses its end, which {@link Prediction#truncated} reports.
 */
public final class OnnxClassifier implements AutoCloseable {
    private static final EnumClasses ENUMS = new EnumClasses(EnumNames::of, OnnxException::new);

    private final Description description;
    private final EncoderSession session;

    private OnnxClassifier(Path folder, int threads) {
        this.description = Description.read(folder);
        if (!description.classifier()) {
            throw new OnnxException("the model in " + folder + " has no named classes: open it with OnnxScorer");
        }
        this.session = new EncoderSession(folder, description, threads);
    }

    /** @throws OnnxException unless the folder has a classifier from {@code hone export --type onnx} */
    public static OnnxClassifier open(Path folder) { return open(folder, 0); }

    /** @param threads that compute one call, at most the JVM's processors; 0 for all of these */
    public static OnnxClassifier open(Path folder, int threads) { return new OnnxClassifier(folder, threads); }

    public List<String> classes() { return description.outputs(); }

    /** The most probable class. It is also given for a text that the classifier declines. */
    public String answer(String text) { return predict(text).answer(); }

    /** The most probable class as a constant; see {@link #probabilities(String, Class)}. */
    public <E extends Enum<E>> E answer(String text, Class<E> type) { return answers(List.of(text), type).get(0); }

    /** The most probable class of each text, computed in batches. */
    public List<String> answers(List<String> texts) {
        return predict(texts).stream().map(Prediction::answer).toList();
    }

    /** {@link #answers(List)} as constants. */
    public <E extends Enum<E>> List<E> answers(List<String> texts, Class<E> type) {
        return predict(texts).stream()
                .map(each -> ENUMS.probabilities(each.probabilities(), type).keySet().iterator().next()).toList();
    }

    /** The most probable class; empty if the text is declined. */
    public Optional<String> confidentAnswer(String text) { return predict(text).confidentAnswer(); }

    /** {@link #confidentAnswer(String)} as a constant. */
    public <E extends Enum<E>> Optional<E> confidentAnswer(String text, Class<E> type) {
        return confidentAnswer(text).map(name -> ENUMS.constant(name, type));
    }

    /** All labels of a text, if the classifier was trained with several. Otherwise its only class. */
    public List<String> labels(String text) { return predict(text).labels(); }

    /** The probability of each class, the most probable one first. */
    public Map<String, Double> probabilities(String text) { return predict(text).probabilities(); }

    /**
     * The probability of each constant, the most probable one first. The class {@code card arrival} matches
     * {@code CARD_ARRIVAL}, or a constant with this name in {@code @JsonProperty} or {@code @JsonValue}.
     *
     * @throws OnnxException if a class has no constant
     */
    public <E extends Enum<E>> Map<E, Double> probabilities(String text, Class<E> type) {
        return ENUMS.probabilities(probabilities(text), type);
    }

    /** @throws IllegalArgumentException if the classifier was trained on pairs */
    public Prediction predict(String text) { return predict(List.of(text)).get(0); }

    /** The result for each text, in their order and computed in batches. */
    public List<Prediction> predict(List<String> texts) {
        if (description.pairs()) {
            throw new IllegalArgumentException(
                    "found a single text, but the classifier reads pairs: call predict(first, second)");
        }
        return compute(Collections.nCopies(texts.size(), ""), texts);
    }

    /** @throws IllegalArgumentException unless the classifier reads pairs of texts */
    public Prediction predict(String first, String second) {
        return predict(List.of(first), List.of(second)).get(0);
    }

    /** The result for each pair. Both lists have the same size. */
    public List<Prediction> predict(List<String> first, List<String> second) {
        if (!description.pairs() && description.layout().marks().middle().length == 0) {
            throw new IllegalArgumentException(
                    "found a pair, but the classifier reads single texts: call predict(text)");
        }
        return compute(first, second);
    }

    private List<Prediction> compute(List<String> first, List<String> second) {
        List<EncoderSession.Scored> all = session.score(first, second);
        return IntStream.range(0, all.size())
                .mapToObj(i -> description.rule().predict(classes(), all.get(i).scores(), second.get(i),
                        all.get(i).cut()))
                .toList();
    }

    /** Waits for the running calls. Later ones get an {@link IllegalStateException}. */
    @Override public void close() { session.close(); }
}
