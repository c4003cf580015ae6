package dev.hone.config;

import module java.base;

/** The allowed numbers of a setting; {@code above} and {@code below} are exclusive bounds. */
record Range(double min, double above, double max, double below) {
    static Range of(Setting setting) {
        Range range = new Range(setting.min(), setting.above(), setting.max(), setting.below());
        boolean twice = Double.isFinite(range.min) && Double.isFinite(range.above)
                || Double.isFinite(range.max) && Double.isFinite(range.below);
        if (twice || !(Math.max(range.min, range.above) <= Math.min(range.max, range.below))) {
            throw new IllegalArgumentException("a range with bounds that exclude each other");
        }
        return range;
    }

    boolean contains(double value) { return value >= min && value > above && value <= max && value < below; }

    /** "between 0 and 1", "of at least 1", "above 0 and at most 1" …; empty without bounds. */
    String words() {
        if (Double.isFinite(min) && Double.isFinite(max)) {
            return "between " + Show.number(min) + " and " + Show.number(max);
        }
        String lower = Double.isFinite(min)
                ? "of at least " + Show.number(min)
                : Double.isFinite(above) ? "above " + Show.number(above) : "";
        String upper = Double.isFinite(max)
                ? (lower.isEmpty() ? "of at most " : "at most ") + Show.number(max)
                : Double.isFinite(below) ? "below " + Show.number(below) : "";
        return lower + (lower.isEmpty() || upper.isEmpty() ? "" : " and ") + upper;
    }

    /** JSON schema keywords. */
    Map<String, Object> schema() {
        Map<String, Object> schema = new LinkedHashMap<>();
        Stream.of(Map.entry("minimum", min), Map.entry("exclusiveMinimum", above), Map.entry("maximum", max),
                Map.entry("exclusiveMaximum", below)).filter(bound -> Double.isFinite(bound.getValue()))
                .forEach(bound -> schema.put(bound.getKey(), whole(bound.getValue())));
        return schema;
    }

    private static Number whole(double bound) {
        return bound == Math.rint(bound) && Math.abs(bound) < 1e15 ? (Number) (long) bound : (Number) bound;
    }
}
