package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.Numbers;

/**
 * One thing to try after a verdict.
 *
 * @param action a sentence, or the words before the changes
 * @param changes the settings to change for it, by key
 */
record Advice(String action, Map<String, Object> changes) {
    Advice { changes = Collections.unmodifiableMap(new LinkedHashMap<>(changes)); }

    static Advice of(String action) { return new Advice(action, Map.of()); }

    Advice with(String key, Object value) {
        Map<String, Object> all = new LinkedHashMap<>(changes);
        all.put(key, value);
        return new Advice(action, all);
    }

    /** The sentence for the user, with the changes as flags. */
    String text() {
        if (changes.isEmpty()) { return action; }
        return changes.entrySet().stream().map(change -> "--" + change.getKey() + " " + flag(change.getValue()))
                .collect(Collectors.joining(" ", action + ": ", ""));
    }

    private static String flag(Object value) {
        if (!(value instanceof Double number)) { return value.toString(); }
        return number != 0 && Math.abs(number) < 0.01
                ? Numbers.scientific(number)
                : BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }
}
