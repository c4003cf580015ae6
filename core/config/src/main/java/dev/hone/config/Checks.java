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
    /** Reading annotations is slow, and a plan creates each record many times. */
    private static final ClassValue<List<Component>> COMPONENTS = new ClassValue<>() {
        @Override protected List<Component> computeValue(Class<?> type) {
            return Stream.of(type.getRecordComponents()).map(each -> new Component(Show.snake(each.getName()),
                    Range.of(Objects.requireNonNull(each.getAnnotation(Setting.class))))).toList();
        }
    };

    private final List<Problem> problems = new ArrayList<>();

    private record Component(String key, Range range) {}

    /**
     * Checks the ranges in the {@link Setting}s of a record that was created in code. A {@link ConfigReader} has
     * already checked them.
     *
     * @param values of all components, in their order
     */
    public static Checks ranges(Class<? extends Record> type, Object... values) {
        Checks checks = new Checks();
        List<Component> components = COMPONENTS.get(type);
        if (values.length != components.size()) {
            throw new IllegalArgumentException("found " + values.length + " values, expected one for each of the "
                    + components.size() + " components of " + type.getSimpleName());
        }
        for (int i = 0; i < values.length; i++) {
            Range range = components.get(i).range();
            if (!numbers(values[i]).allMatch(range::contains)) {
                checks.require(false, components.get(i).key(), values[i], ("a number " + range.words()).strip());
            }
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
