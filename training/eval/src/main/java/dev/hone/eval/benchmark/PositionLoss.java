package dev.hone.eval.benchmark;

import module java.base;

/** The mean loss of the i-th token of texts. It decreases while a model makes use of a longer context. */
final class PositionLoss {
    private final List<Double> sums = new ArrayList<>();
    private final List<Integer> texts = new ArrayList<>();

    /** Adds a text from its first token, with the log-probabilities of its tokens. */
    void add(double[] logProbs) {
        for (int i = 0; i < logProbs.length; i++) {
            if (i == sums.size()) {
                sums.add(0.0);
                texts.add(0);
            }
            sums.set(i, sums.get(i) - logProbs[i]);
            texts.set(i, texts.get(i) + 1);
        }
    }

    /** The mean loss at each position, in nats. */
    List<Double> means() {
        return IntStream.range(0, sums.size()).mapToObj(i -> sums.get(i) / texts.get(i)).toList();
    }

    /** The number of texts that reach each position. */
    List<Integer> texts() { return List.copyOf(texts); }
}
