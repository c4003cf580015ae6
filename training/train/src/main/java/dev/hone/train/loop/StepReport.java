package dev.hone.train.loop;

import module java.base;

/**
 * The metrics of one optimizer step.
 *
 * @param step number of completed steps
 * @param epoch number of passes over the data so far
 * @param loss loss of the batch before the step
 * @param gradientNorm norm before clipping
 * @param more other metrics by name
 * @param tokens number of tokens in the batch
 */
public record StepReport(long step, double epoch, double loss, double gradientNorm, double learningRate,
        Map<String, Double> more, long tokens, double seconds) {
    /** Returns the metrics with TRL's names. */
    public Map<String, Double> metrics(long tokensSoFar) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("loss", loss);
        metrics.put("grad_norm", gradientNorm);
        metrics.put("learning_rate", learningRate);
        metrics.putAll(more);
        metrics.put("num_tokens", (double) tokensSoFar);
        metrics.put("epoch", epoch);
        metrics.put("tokens_per_second", tokens / seconds);
        metrics.put("step_seconds", seconds);
        return metrics;
    }
}
