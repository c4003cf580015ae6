package dev.hone.train.report;

import module java.base;

/**
 * One thing to try after a verdict.
 *
 * @param action a sentence, or the words before the changes
 * @param changes the settings to change for it, by key
 */
public record Advice(String action, Map<String, Object> changes) {
    public static final Advice NONE = of("");

    public Advice { changes = Collections.unmodifiableMap(new LinkedHashMap<>(changes)); }

    public static Advice of(String action) { return new Advice(action, Map.of()); }

    public Advice with(String key, Object value) {
        Map<String, Object> all = new LinkedHashMap<>(changes);
        all.put(key, value);
        return new Advice(action, all);
    }

    /** The same advice for a run whose {@code time_budget} would cut further steps. */
    public Advice withinBudget(Optional<String> budget) {
        return budget.isPresent() && changes.containsKey("max_steps")
                ? new Advice(action + ", and raise time_budget", changes)
                : this;
    }

    public boolean isEmpty() { return action.isEmpty(); }

    /** The sentence for a terminal, with the changes as flags. */
    public String text() { return text((key, value) -> "--" + key + " " + format(value), " "); }

    /** @param setting writes a key with its value */
    public String text(BiFunction<String, Object, String> setting, String separator) {
        if (changes.isEmpty()) { return action; }
        return changes.entrySet().stream().map(change -> setting.apply(change.getKey(), change.getValue()))
                .collect(Collectors.joining(separator, action + ": ", ""));
    }

    public static String format(Object value) {
        if (!(value instanceof Double number)) { return value.toString(); }
        return number != 0 && Math.abs(number) < 0.01
                ? Numbers.scientific(number)
                : BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }
}
