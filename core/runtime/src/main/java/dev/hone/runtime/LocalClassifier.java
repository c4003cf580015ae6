package dev.hone.runtime;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.decision.EnumClasses;
import dev.hone.model.ModelException;
import dev.hone.rollout.RequestEvents;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.rollout.constraint.TrainedAnswers;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.tensor.HelperThreads;
import dev.hone.text.data.Sample;

/**
 * A model with one output for each named class. It is thread-safe, and computes calls that wait at the same time
 * together. Close it after use.
 *
 * <p>A text that is longer than the training texts loses its end. {@link Prediction#truncated} reports that, and
 * {@link #requireFits} throws a {@link PromptTooLongException} for such a text. After {@link #close}, all methods that
 * take a text throw an {@link IllegalStateException}.
 */
public class LocalClassifier implements AutoCloseable {
    /** The constants of an enum by Jackson's names and by Java's. */
    private static final EnumClasses ENUMS = new EnumClasses(
            type -> AnswerType.of(type, new TrainedAnswers(Optional.empty(), TrainedAnswers.Names.UNKNOWN)).constants(),
            ModelException::new);

    /** Other threads get their turn after this many texts. */
    private static final int BATCH = 256;

    private final TextClassifier model;
    private final RequestEvents events = new RequestEvents();
    private final LongAdder declined = new LongAdder();
    private volatile boolean closed;

    @Internal
    protected LocalClassifier(TextClassifier model) { this.model = model; }

    /**
     * The result for a text.
     *
     * @param answer the most probable class, even if the text is declined
     * @param labels only the answer; with several labels, all whose probability is above a half
     * @param confidence the probability that the labels are exactly right
     * @param declined whether the confidence is below the threshold that the training has saved
     * @param truncated whether the text was too long and has lost its end
     * @param probabilities of all classes, the most probable one first
     */
    public record Prediction(String answer, List<String> labels, double confidence, boolean declined, boolean truncated,
            SequencedMap<String, Double> probabilities) {
        /** The answer, unless the text is declined or has no label. */
        public Optional<String> confidentAnswer() {
            return Optional.of(answer).filter(_ -> !declined && !labels.isEmpty());
        }
    }

    public List<String> classes() { return model.classes(); }

    /** The most probable class. It is also given for a text that the classifier declines. */
    public String answer(String text) { return predict(text).answer(); }

    /** The most probable class as a constant; see {@link #probabilities(String, Class)}. */
    public <E extends Enum<E>> E answer(String text, Class<E> type) {
        return probabilities(text, type).firstEntry().getKey();
    }

    /** The most probable class; empty if the text is declined. Train with {@code target_accuracy} or {@code decline_below}. */
    public Optional<String> confidentAnswer(String text) { return predict(text).confidentAnswer(); }

    /** {@link #confidentAnswer(String)} as a constant; see {@link #probabilities(String, Class)}. */
    public <E extends Enum<E>> Optional<E> confidentAnswer(String text, Class<E> type) {
        return confidentAnswer(text).map(name -> ENUMS.constant(name, type));
    }

    /** All labels of a text, if the classifier was trained with several. Otherwise its only class. */
    public List<String> labels(String text) { return predict(text).labels(); }

    /** The most probable class of each text, computed in batches. */
    public List<String> answers(List<String> texts) {
        return predict(texts).stream().map(Prediction::answer).toList();
    }

    /** {@link #answers(List)} as constants; see {@link #probabilities(String, Class)}. */
    public <E extends Enum<E>> List<E> answers(List<String> texts, Class<E> type) {
        return probabilities(texts).stream().map(each -> ENUMS.probabilities(each, type).firstEntry().getKey())
                .toList();
    }

    /** The {@link #confidentAnswer(String)} of each text, computed in batches. */
    public List<Optional<String>> confidentAnswers(List<String> texts) {
        return predict(texts).stream().map(Prediction::confidentAnswer).toList();
    }

    /** The probability of each class, the most probable one first. */
    public SequencedMap<String, Double> probabilities(String text) { return predict(text).probabilities(); }

    /** The {@link #probabilities(String)} of each text, computed in batches. */
    public List<SequencedMap<String, Double>> probabilities(List<String> texts) {
        return predict(texts).stream().map(Prediction::probabilities).toList();
    }

    /**
     * The probability of each constant, the most probable one first. The class {@code card arrival} matches
     * {@code CARD_ARRIVAL}. A constant without a class gets 0.
     *
     * @throws ModelException if a class has no constant
     */
    public <E extends Enum<E>> SequencedMap<E, Double> probabilities(String text, Class<E> type) {
        return ENUMS.probabilities(probabilities(text), type);
    }

    /** @throws IllegalArgumentException if the classifier reads pairs */
    public Prediction predict(String text) { return predict(List.of(text)).getFirst(); }

    /** The result for each text, in their order and computed in batches. */
    public List<Prediction> predict(List<String> texts) {
        return compute(texts.stream().map(Sample::document).toList(), false);
    }

    /** @throws IllegalArgumentException unless the classifier was trained on pairs of texts */
    public Prediction predict(String first, String second) {
        return predict(List.of(first), List.of(second)).getFirst();
    }

    /** The result for each pair. Both lists have the same size. */
    public List<Prediction> predict(List<String> first, List<String> second) {
        if (first.size() != second.size()) {
            throw new IllegalArgumentException(
                    first.size() + " first texts and " + second.size() + " second ones: expected equally many");
        }
        return compute(IntStream.range(0, first.size())
                .mapToObj(i -> TextClassifier.row(first.get(i), second.get(i))).toList(), true);
    }

    /** @throws PromptTooLongException if the classifier would not read the whole text */
    public void requireFits(String text) {
        requireOpen();
        model.requireFits(text);
    }

    private List<Prediction> compute(List<Sample> texts, boolean pairs) {
        long start = System.nanoTime();
        try {
            requireOpen();
            if (pairs != model.spec().readsPairs()) {
                throw new IllegalArgumentException(pairs
                        ? "found a pair, but the classifier reads single texts: call predict(text)"
                        : "found a single text, but the classifier reads pairs: call predict(first, second)");
            }
            List<Prediction> predictions = new ArrayList<>();
            for (int from = 0; from < texts.size(); from += BATCH) {
                score(texts.subList(from, Math.min(texts.size(), from + BATCH)))
                        .forEach(scored -> predictions.add(published(scored.prediction())));
            }
            declined.add(predictions.stream().filter(Prediction::declined).count());
            texts.forEach(_ -> events.answered(start, 0, 0));
            return List.copyOf(predictions);
        } catch (RuntimeException failure) {
            events.failed(start, failure);
            throw failure;
        }
    }

    private List<TextClassifier.Scored> score(List<Sample> texts) {
        try {
            return model.score(texts);
        } catch (CancellationException closing) {
            requireOpen();
            throw closing;
        }
    }

    private void requireOpen() { if (closed) { throw new IllegalStateException("the classifier is closed"); } }

    private static Prediction published(dev.hone.decision.Prediction found) {
        return new Prediction(found.answer(), found.labels(), found.confidence(), found.declined(), found.truncated(),
                new LinkedHashMap<>(found.probabilities()));
    }

    /** Whether {@link #close} has not been called. It does not wait for a running batch. */
    public boolean isOpen() { return !closed; }

    /** The folder of the model or adapter, for {@link ModelVersion#of(String, Path)}. */
    public Path folder() { return model.folder(); }

    /** The number of texts so far whose confidence was below the threshold. */
    @Internal
    public long declined() { return declined.sum(); }

    /** Reports one request for each text. */
    @Internal
    public RequestEvents events() { return events; }

    @Override public synchronized void close() {
        if (closed) { return; }
        closed = true;
        model.close();
        HelperThreads.release();
    }
}
