package dev.hone.decision;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A classifier's result for a text.
 *
 * @param answer the most probable class, even if the text is declined
 * @param labels only the answer; with several labels, all whose probability is above a half
 * @param confidence the probability that the labels are exactly right
 * @param declined whether the confidence is below the threshold that the training has saved
 * @param truncated whether the text was too long and has lost its end
 * @param probabilities of all classes, the most probable one first
 */
public record Prediction(String answer, List<String> labels, double confidence, boolean declined, boolean truncated,
        Map<String, Double> probabilities) {
    /** The answer, unless the text is declined or has no label. */
    public Optional<String> confidentAnswer() {
        return declined || labels.isEmpty() ? Optional.empty() : Optional.of(answer);
    }
}
