package dev.hone.train.report;

import module java.base;

/**
 * The plain title of a curve, for the report and the board.
 *
 * @param meaning how to read the curve, in one sentence
 */
public record MetricTitle(String title, String meaning) {
    /** The titles by the name of the metric. Other curves have this name as their title. */
    public static final Map<String, MetricTitle> ALL = ReportPage.resource("metrics.tsv").lines()
            .map(line -> line.split("\t"))
            .collect(Collectors.toUnmodifiableMap(cells -> cells[0], cells -> new MetricTitle(cells[1], cells[2])));
}
