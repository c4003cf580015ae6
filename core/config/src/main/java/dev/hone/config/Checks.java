package dev.hone.config;

import module java.base;

/**
 * Validates the components of a record in its compact constructor and reports all violated rules together. A {@link
 * ConfigReader} adds the source of each value:
 *
 * <pre>{@code
 * new Checks().require(!packing || maxLength > 0, "max_length", maxLength, "a row length when packing").done();
 * }</pre>
 */
public final class Checks {
    private final List<Problem> problems = new ArrayList<>();

    /**
     * Checks the ranges in the {@link Setting}s of a record that was created in code. A {@link ConfigReader} has
     * already checked them.
     *
     * @param values of all components, in their order
     */
    public static Checks ranges(Class<? extends Record> type, Object... values) {
        Checks checks = new Checks();
        RecordComponent[] components = type.getRecordComponents();
        if (values.length != components.length) {
            throw new IllegalArgumentException("found " + values.length + " values, expected one for each of the "
                    + components.length + " components of " + type.getSimpleName());
        }
        for (int i = 0; i < values.length; i++) {
            Range range = Range.of(Objects.requireNonNull(components[i].getAnnotation(Setting.class)));
            checks.require(numbers(values[i]).allMatch(range::contains), Show.snake(components[i].getName()),
                    values[i], ("a number " + range.words()).strip());
        }
        return checks;
    }

    /** The numbers in a value, an Optional or a list. */
    private static DoubleStream numbers(Object value) {
        return switch (value) {
            case Number number -> DoubleStream.of(number.doubleValue());
            case Optional<?> maybe -> maybe.stream().flatMapToDouble(Checks::numbers);
            case List<?> many -> many.stream().flatMapToDouble(Checks::numbers);
            default -> DoubleStream.empty();
        };
    }

    /**
     * Adds a rule.
     *
     * @param key in snake_case
     * @param expected completes "expected …"
     */
    public Checks require(boolean holds, String key, Object found, String expected) {
        return require(holds, key, found, expected, "");
    }

    /** Like the shorter form, with a sentence that tells the user how to fix the value. */
    public Checks require(boolean holds, String key, Object found, String expected, String advice) {
        if (!holds) { problems.add(new Problem(key, Show.value(found), expected, "", advice)); }
        return this;
    }

    /** Throws a {@link ConfigException} with all violated rules, if there are any. */
    public void done() {
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }
}
