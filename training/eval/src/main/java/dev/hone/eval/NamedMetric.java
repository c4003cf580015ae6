package dev.hone.eval;

import module java.base;
import dev.hone.reward.metric.MetricPlugin;
import dev.hone.reward.metric.SetMetric;

/**
 * A text metric that the settings select: a built-in one or a plug-in.
 *
 * @param key name in settings and results
 * @param maker creates the metric from the references of all rows
 */
record NamedMetric(String key, Function<List<List<String>>, SetMetric> maker, boolean lowerIsBetter) {
    static NamedMetric of(SetMetrics kind) { return new NamedMetric(kind.key(), kind::metric, kind.lowerIsBetter()); }

    static NamedMetric of(MetricPlugin plugin) {
        return new NamedMetric(plugin.name(), plugin::metric, plugin.lowerIsBetter());
    }

    /** Returns this metric with the ending {@code _metric} if a check has its name. */
    NamedMetric apartFrom(Set<String> checks) {
        return checks.contains(key) ? new NamedMetric(key + "_metric", maker, lowerIsBetter) : this;
    }

    /** The counts of each answer; empty without an answer or an expected one. */
    static List<Optional<double[]>> counts(SetMetric metric, List<Optional<Answer>> answers,
            List<List<String>> expected) {
        return IntStream.range(0, answers.size()).mapToObj(i -> answers.get(i)
                .filter(answer -> !expected.get(i).isEmpty())
                .map(answer -> metric.counts(answer.finalAnswer(), expected.get(i)))).toList();
    }
}
