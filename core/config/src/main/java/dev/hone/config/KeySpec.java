package dev.hone.config;

import module java.base;

/**
 * A key in snake_case: a record component with its {@link Setting}.
 *
 * @param usual the default in the form of the command line; empty if there is none
 * @param aliases of the setting, which reads them slowly
 */
record KeySpec(String name, ValueType type, boolean optional, Setting setting, String usual,
        List<String> aliases, RecordComponent component) {
    static KeySpec of(RecordComponent component) {
        String place = component.getDeclaringRecord().getSimpleName() + "." + component.getName();
        Setting setting = component.getAnnotation(Setting.class);
        if (setting == null || setting.doc().isBlank()) {
            throw new IllegalArgumentException(place + " has no @Setting with a doc: expected one on every component");
        }
        try {
            Type type = component.getGenericType();
            boolean optional = type instanceof ParameterizedType generic && generic.getRawType() == Optional.class;
            Type inner = optional ? ((ParameterizedType) type).getActualTypeArguments()[0] : type;
            KeySpec key = new KeySpec(Show.snake(component.getName()), ValueType.of(inner, setting), optional, setting,
                    setting.value(), List.of(setting.aliases()), component);
            key.checkDefault();
            return key;
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException(place + " has " + wrong.getMessage(), wrong);
        }
    }

    /** The same key with another default. */
    KeySpec withDefault(String text) {
        return new KeySpec(name, type, optional, setting, text, aliases, component);
    }

    private void checkDefault() {
        if (((optional || required()) && !setting.value().isEmpty()) || (optional && required())) {
            throw new IllegalArgumentException(
                    "contradictory attributes: expected only one of a default, required, or an Optional type");
        }
        try {
            fallback();
        } catch (ConfigException wrong) {
            throw new IllegalArgumentException("the default " + Show.quoted(setting.value()) + ": expected "
                    + wrong.problems().getFirst().expected(), wrong);
        }
    }

    boolean required() { return setting.required(); }

    /** Whether the value is a time in seconds; see {@link Setting}. */
    private boolean isSeconds() { return name.endsWith("timeout") || name.endsWith("seconds"); }

    /** The default value; empty for a required key. */
    Optional<Object> fallback() {
        if (required()) { return Optional.empty(); }
        if (optional && usual.isEmpty()) { return Optional.of(Optional.empty()); }
        Object value = type.reader().apply(Value.loose(usual));
        return Optional.of(optional ? Optional.of(value) : value);
    }

    /**
     * Reads a value.
     *
     * @throws ConfigException if it is invalid, with advice
     */
    Object read(Raw raw) {
        try {
            Value value = raw.value() instanceof Value.Items(List<Value> only) && only.size() == 1 && !type.many()
                    ? only.getFirst()
                    : raw.value();
            if (value instanceof Value.Time time && isSeconds()) { value = time.seconds(); }
            if (required() && value instanceof Value.Scalar scalar && scalar.text().isBlank()) {
                throw ValueType.refuse("an empty text", type.expected() + " that is not empty", "");
            }
            Object read = type.reader().apply(value);
            return optional ? Optional.of(read) : read;
        } catch (ConfigException refused) {
            Problem wrong = refused.problems().getFirst();
            throw new ConfigException(new Problem(name, wrong.found(), wrong.expected(), raw.where(),
                    wrong.advice().isEmpty() ? advice(wrong.expected()) : wrong.advice()));
        }
    }

    private String advice(String expected) {
        return "Give " + expected + (required()
                ? "."
                : ", or leave it out"
                        + (optional && usual.isEmpty() ? "." : " for the default, " + defaultText() + "."));
    }

    /** The default as a user would write it; empty for required and Optional settings. */
    String defaultText() { return usual.isEmpty() && !required() && !optional ? "empty" : usual; }

    /** The value of this key in a record, as a plain value; empty for an empty Optional. */
    Optional<Object> plain(Record record) {
        Object value = value(record);
        return (value instanceof Optional<?> maybe ? maybe : Optional.of(value)).map(type.writer()::apply);
    }

    /** The value of this key in a record, with the names of models and data sets replaced. */
    Object renamed(Record record, BiFunction<Setting.Names, String, List<String>> names) {
        Object value = value(record);
        Function<Object, List<String>> renamed = each -> renamed(each.toString(),
                name -> names.apply(setting.names(), name));
        UnaryOperator<Object> one = each -> each instanceof Path
                ? Path.of(renamed.apply(each).getFirst())
                : renamed.apply(each).getFirst();
        return setting.names() == Setting.Names.OTHER ? value : switch (value) {
            case Optional<?> maybe -> maybe.map(one::apply);
            case List<?> many -> many.stream().flatMap(each -> renamed.apply(each).stream()).toList();
            default -> one.apply(value);
        };
    }

    /** Options of a name apply to all of its replacements together: several files become one glob. */
    private static List<String> renamed(String text, Function<String, List<String>> names) {
        Described given = Described.of(text);
        List<String> found = names.apply(given.name());
        if (given.options().isEmpty()) { return found; }
        if (found.size() == 1) { return List.of(given.with(found.getFirst()).toString()); }
        String first = found.getFirst();
        int shared = 1 + IntStream.range(0, first.length()).filter(at -> first.charAt(at) == '/'
                && found.stream().allMatch(each -> each.startsWith(first.substring(0, at + 1)))).max().orElse(-1);
        return List.of(given.with(found.stream().map(each -> each.substring(shared))
                .collect(Collectors.joining(",", first.substring(0, shared) + "{", "}"))).toString());
    }

    private Object value(Record record) {
        try {
            component.getAccessor().setAccessible(true);
            return Objects.requireNonNull(component.getAccessor().invoke(record), () -> component + " is null");
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(component + " cannot be read", impossible);
        }
    }

    /** The description as a sentence. */
    String meaning() {
        String doc = setting.doc().strip();
        return doc + (doc.endsWith(".") || doc.endsWith("?") || doc.endsWith(")") ? "" : ".");
    }

    /** The description as a sentence, with the accepted values. */
    String sentence() {
        return meaning() + (type.accepted().isEmpty() ? "" : " " + type.accepted() + ".")
                + (setting.names() == Setting.Names.OTHER ? "" : " Also accepts a hub name (org/name).");
    }
}
