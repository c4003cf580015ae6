package dev.hone.text.data.rating;

import module java.base;

/** The lowest and the highest number of a scale. */
public record Range(double low, double high) {
    private static final List<Range> USUAL = List.of(new Range(1, 5), new Range(0, 1), new Range(0, 4), new Range(0, 5),
            new Range(0, 10), new Range(0, 100), new Range(-5, 5));
    /** Scales begin at 1 or below, unlike dates and versions. */
    private static final Pattern IN_NAME = Pattern
            .compile(
                    "(?i)(?<![\\d.])((?<!\\w)-\\d+|[01])[ _]?(?:-|–|to|\\.\\.|_(?=(?:5|7|100?)$))[ _]?\\+?([1-9]\\d*)");

    /** The first usual scale that has all numbers. Numbers that are all negative have no scale. */
    public static Optional<Range> usual(DoubleSummaryStatistics numbers) {
        return USUAL.stream().filter(
                range -> numbers.getMax() >= 0 && range.contains(numbers.getMin()) && range.contains(numbers.getMax()))
                .findFirst();
    }

    /** The range in a name such as {@code Rating (1-10)}. */
    static Optional<Range> inName(String column) {
        return IN_NAME.matcher(column).results()
                .map(found -> new Range(Double.parseDouble(found.group(1)), Double.parseDouble(found.group(2))))
                .filter(range -> range.low < range.high).findFirst();
    }

    boolean contains(double number) { return low <= number && number <= high; }

    public double middle() { return (low + high) / 2; }
}
