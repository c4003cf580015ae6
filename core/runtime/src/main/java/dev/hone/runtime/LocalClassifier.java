package dev.hone.runtime;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.ModelException;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.tensor.HelperThreads;

/** A model with one output for each named class. It is thread-safe and computes one text at a time; close it after use. */
public class LocalClassifier implements AutoCloseable {
    private final TextClassifier model;
    private boolean closed;

    @Internal
    protected LocalClassifier(TextClassifier model) { this.model = model; }

    public List<String> classes() { return model.classes(); }

    /** The most probable class. */
    public String answer(String text) { return probabilities(text).firstEntry().getKey(); }

    /** The most probable class as a constant; see {@link #probabilities(String, Class)}. */
    public <E extends Enum<E>> E answer(String text, Class<E> type) {
        return probabilities(text, type).firstEntry().getKey();
    }

    /** The probability of each class, the most probable one first. */
    public synchronized SequencedMap<String, Double> probabilities(String text) {
        if (closed) { throw new IllegalStateException("the classifier is closed"); }
        double[] found = model.probabilities(List.of(text)).getFirst();
        SequencedMap<String, Double> sorted = new LinkedHashMap<>();
        IntStream.range(0, found.length).boxed().sorted(Comparator.comparingDouble(k -> -found[k]))
                .forEach(k -> sorted.put(classes().get(k), found[k]));
        return sorted;
    }

    /**
     * The probability of each constant, the most probable one first. The class {@code card arrival} matches
     * {@code CARD_ARRIVAL}. A constant without a class gets 0.
     *
     * @throws ModelException if a class has no constant
     */
    public <E extends Enum<E>> SequencedMap<E, Double> probabilities(String text, Class<E> type) {
        List<E> constants = List.of(type.getEnumConstants());
        List<String> names = constants.stream().map(Enum::name).toList();
        SequencedMap<E, Double> sorted = new LinkedHashMap<>();
        probabilities(text).forEach((name, probability) -> {
            int index = TextClassifier.index(names, name.replaceAll("(?U)\\W+", " ").strip().replace(' ', '_'));
            if (index < 0) {
                throw new ModelException(
                        type.getSimpleName() + " has no constant for the model's class " + name + ": add one");
            }
            sorted.merge(constants.get(index), probability, Double::sum);
        });
        constants.forEach(constant -> sorted.putIfAbsent(constant, 0.0));
        return sorted;
    }

    @Override public synchronized void close() {
        if (closed) { return; }
        closed = true;
        model.close();
        HelperThreads.release();
    }
}
