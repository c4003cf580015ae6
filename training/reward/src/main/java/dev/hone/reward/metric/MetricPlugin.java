package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Plugin;

/**
 * A text metric that the settings {@code metrics} and {@code eval_metrics} select by its name. List the class in {@code
 * META-INF/services/dev.hone.reward.metric.MetricPlugin}.
 */
public interface MetricPlugin extends Plugin {
    /**
     * Creates the metric. {@link SetMetric#mean} makes one from the score of a single answer.
     *
     * @param references expected answers of all rows; some metrics compute weights from them
     */
    SetMetric metric(List<List<String>> references);

    /** Whether smaller values are better. */
    default boolean lowerIsBetter() { return false; }
}
