package dev.hone.train.report;

import module java.base;

/** @deprecated Implement {@link RunListener}. */
@Deprecated
public interface MetricSink extends AutoCloseable {
    void record(long step, Map<String, Double> values);

    @Override void close();
}
