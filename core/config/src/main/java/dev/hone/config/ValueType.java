package dev.hone.config;

import module java.base;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The type of a setting: how it is read, written and described.
 *
 * @param label one word for help and tables
 * @param expected completes "expected …"
 * @param accepted accepted values as a sentence without the full stop; empty if the label is sufficient
 * @param many whether a flag accepts several words
 * @param schema JSON schema keywords
 * @param reader converts a value to this type; throws {@link #refuse}
 * @param writer converts back to a plain value: Boolean, Integer, Long, Double, String, List or Map
 */
record ValueType(String label, String expected, String accepted, boolean many, Map<String, Object> schema,
        Function<Value, Object> reader, UnaryOperator<Object> writer) {
    private static final ValueType TRUTH = word("true/false", "true or false", schema("boolean"), ValueType::truth);
    private static final ValueType TEXTS_BY_NAME = new ValueType("name=text,…", "a section of names with a text each",
            "", true, schema("object", "additionalProperties", Map.of("type", List.of("string", "number", "boolean"))),
            ValueType::textsByName, value -> value);
    /** A data set, or a section with its options: {@code {path: a.jsonl, share: 0.2}}. */
    private static final ValueType DATASET = word("text", "a text", Map.of("anyOf", List.of(schema("string"),
            schema("object", "properties", Map.of("path", schema("string")), "required", List.of("path")))),
            ValueType::dataset);
    /** Infinities, NaN, octal and hexadecimal numbers are not accepted. */
    private static final Pattern NUMBER = Pattern
            .compile("[-+]?(?:(?:0|[1-9]\\d*)(?:\\.\\d*)?|\\.\\d+)(?:[eE][-+]?\\d{1,4})?");

    private static final int LONGEST_NUMBER = 400;
    private static final Pattern SHORT_NUMBER = Pattern.compile("-?[0-9]{1,9}");
    /** A comma outside parentheses: {@code a.jsonl(share=0.2, size=10)} is one entry. */
    private static final Pattern OUTER_COMMA = Pattern.compile(",(?![^()]*\\))");
    /** The limit of commas in one path of a list. */
    private static final int MOST_COMMAS = 8;

    /**
     * The type of a record component, or of the value in its Optional.
     *
     * @throws IllegalArgumentException if a setting cannot have this type
     */
    static ValueType of(Type type, Setting setting) {
        if (!(type instanceof ParameterizedType generic)) { return scalar(type, setting); }
        List<Type> inner = List.of(generic.getActualTypeArguments());
        if (generic.getRawType() == List.class) {
            return list(scalar(inner.getFirst(), setting), setting.files() || setting.names() == Setting.Names.DATASET);
        }
        return inner.equals(List.of(String.class, String.class)) ? TEXTS_BY_NAME : scalar(type, setting);
    }

    private static ValueType scalar(Type type, Setting setting) {
        if (type == String.class && setting.names() == Setting.Names.DATASET) { return DATASET; }
        if (setting.textFile()) {
            return word("text", "a text", schema("string"), value -> TextFile.read(text(value, "a text")));
        }
        Range range = Range.of(setting);
        if (type == int.class || type == Integer.class) { return number(Integer.class, range); }
        if (type == long.class || type == Long.class) { return number(Long.class, range); }
        if (type == double.class || type == Double.class) { return number(Double.class, range); }
        ValueType other = notANumber(type, setting.files());
        if (!range.words().isEmpty() || setting.files() && type != String.class && type != Path.class) {
            throw new IllegalArgumentException((range.words().isEmpty() ? "files" : "a range") + " on " + other.expected
                    + ": expected files only on texts and paths, and a range only on numbers");
        }
        return other;
    }

    private static ValueType notANumber(Type type, boolean files) {
        if (type == boolean.class || type == Boolean.class) { return TRUTH; }
        if (type instanceof Class<?> choice && choice.isEnum()) { return choice(choice); }
        if (type == String.class) {
            return word("text", "a text", schema("string"),
                    value -> files ? fromHome(text(value, "a text")) : text(value, "a text"));
        } else if (type == Path.class) {
            return new ValueType("path", "a path", "", false, schema("string", "minLength", 1), ValueType::path,
                    Object::toString);
        }
        throw new IllegalArgumentException(
                "the type " + type.getTypeName() + ": expected int, long, double, boolean, String, "
                        + "Path, an enum, a List of these, Map<String, String>, or Optional of one of these");
    }

    private static ValueType word(String label, String expected, Map<String, Object> schema,
            Function<Value, Object> reader) {
        return new ValueType(label, expected, "", false, schema, reader, value -> value);
    }

    private static Map<String, Object> schema(String type, Object... more) {
        Map<String, Object> schema = new LinkedHashMap<>(Map.of("type", type));
        for (int i = 0; i < more.length; i += 2) { schema.put((String) more[i], more[i + 1]); }
        return schema;
    }

    /** Whether a value is valid for this type. */
    boolean accepts(Value value) {
        try {
            var _ = reader.apply(value);
            return true;
        } catch (ConfigException refused) {
            return false;
        }
    }

    /** Whether the flag needs no value, which then means true. */
    boolean isTruth() { return equals(TRUTH); }

    /** An exception for an invalid value; the caller adds key and source. */
    static ConfigException refuse(String found, String expected, String advice) {
        return new ConfigException(new Problem("", found, expected, "", advice));
    }

    private static Object truth(Value value) {
        if (value instanceof Value.Scalar(Value.Kind kind, String text)
                && (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))) {
            if (kind != Value.Kind.TEXT) { return Boolean.valueOf(text); }
            throw refuse(value.display(), "true or false", "Write it without quotes: " + text + ".");
        }
        throw refuse(value.display(), "true or false", "");
    }

    private static String text(Value value, String expected) {
        if (!(value instanceof Value.Scalar(Value.Kind kind, String text))) {
            throw refuse(value.display(), expected, "");
        }
        if (kind == Value.Kind.NUMBER || kind == Value.Kind.TRUTH) {
            throw refuse(value.display(), expected, "Write it in quotes: " + Show.quoted(text) + ".");
        }
        return text;
    }

    private static Object dataset(Value value) {
        if (!(value instanceof Value.Entries(Map<String, Value> entries, Map<String, String> _))) {
            return fromHome(text(value, "a text"));
        }
        Map<String, String> options = new LinkedHashMap<>();
        entries.forEach(
                (key, each) -> options.put(key, each instanceof Value.Scalar scalar ? scalar.text() : each.display()));
        String path = options.remove("path");
        if (path == null) { throw refuse(value.display(), "a section with a path", "Add path: with the file name."); }
        return new Described(fromHome(path), options).toString();
    }

    private static Object path(Value value) {
        String text = text(value, "a path");
        if (text.isEmpty()) { throw refuse("an empty text", "a path", ""); }
        try {
            return Path.of(fromHome(text));
        } catch (InvalidPathException notAPath) {
            throw refuse(value.display(), "a valid path for this system", "");
        }
    }

    /** Expands {@code ~} at the start of a path, as a shell does. */
    static String fromHome(String path) {
        return path.equals("~") || path.startsWith("~/") ? System.getProperty("user.home") + path.substring(1) : path;
    }

    private static ValueType choice(Class<?> type) {
        Map<String, Object> constants = new LinkedHashMap<>();
        Stream.of(type.getEnumConstants()).forEach(each -> constants.put(Show.choice((Enum<?>) each), each));
        List<String> names = List.copyOf(constants.keySet());
        String expected = names.size() == 1
                ? names.getFirst()
                : String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.getLast();
        return new ValueType("name", expected, "One of " + expected, false, schema("string", "enum", names), value -> {
            String text = value instanceof Value.Scalar(Value.Kind kind, String word) && kind == Value.Kind.TRUTH
                    && constants.containsKey(word) ? word : text(value, expected);
            return Optional.ofNullable(constants.get(text.toLowerCase(Locale.ROOT).replace('-', '_')))
                    .orElseThrow(() -> refuse(value.display(), expected,
                            Nearest.of(text, names).map(near -> "Did you mean " + near + "?").orElse("")));
        }, constant -> Show.choice((Enum<?>) constant));
    }

    /** int, long or double; whole numbers can be written as 1e3. */
    private static ValueType number(Class<? extends Number> type, Range range) {
        boolean whole = type != Double.class;
        String expected = ((whole ? "a whole number " : "a number ") + range.words()).strip();
        Map<String, Object> schema = schema(whole ? "integer" : "number");
        schema.putAll(range.schema());
        return new ValueType(whole ? "int" : "number", expected, range.words().isEmpty() ? "" : Show.capital(expected),
                false, schema, value -> {
                    String text = digits(value, expected);
                    Number number = whole ? whole(value, text, type, expected) : (Number) Double.valueOf(text);
                    if (Double.isFinite(number.doubleValue())
                            && range.contains(number.doubleValue())) { return number; }
                    throw refuse(value.display(), expected, "");
                }, value -> value);
    }

    private static String digits(Value value, String expected) {
        if (!(value instanceof Value.Scalar(Value.Kind kind, String text)) || kind == Value.Kind.TRUTH
                || text.length() > LONGEST_NUMBER || !NUMBER.matcher(text).matches()) {
            throw refuse(value.display(), expected, "");
        }
        if (kind == Value.Kind.TEXT) {
            throw refuse(value.display(), expected, "Write it without quotes: " + Show.shorten(text) + ".");
        }
        return text;
    }

    private static Number whole(Value value, String text, Class<? extends Number> type, String expected) {
        if (SHORT_NUMBER.matcher(text).matches()) { // BigDecimal needs about 30 ms to initialise
            int small = Integer.parseInt(text);
            return type == Integer.class ? (Number) small : (Number) (long) small;
        }
        BigDecimal number = new BigDecimal(text);
        try {
            long exact = number.longValueExact();
            return type == Integer.class ? (Number) Math.toIntExact(exact) : (Number) exact;
        } catch (ArithmeticException fractionOrOverflow) {
            throw refuse(value.display(), number.stripTrailingZeros().scale() > 0
                    ? expected
                    : "a whole number that fits into " + (type == Integer.class ? "32" : "64") + " bits", "");
        }
    }

    /** A YAML list, a single value, or a text with commas from the command line. */
    private static ValueType list(ValueType element, boolean files) {
        String expected = "a list, each entry " + element.expected;
        return new ValueType(element.label + ",…", expected, element.accepted, true,
                Map.of("anyOf", List.of(element.schema, schema("array", "items", element.schema))), value -> {
                    List<Object> read = new ArrayList<>();
                    for (Value each : files ? files(value, expected) : entries(value, expected)) {
                        try {
                            read.add(element.reader.apply(each));
                        } catch (ConfigException wrong) {
                            Problem problem = wrong.problems().getFirst();
                            throw refuse("a list whose entry " + (read.size() + 1) + " is " + problem.found(), expected,
                                    problem.advice());
                        }
                    }
                    return List.copyOf(read);
                }, value -> ((List<?>) value).stream().map(each -> element.writer.apply(each)).toList());
    }

    static List<Value> entries(Value value, String expected) {
        return switch (value) {
            case Value.Items(List<Value> values) -> values;
            case Value.Scalar(Value.Kind kind, String text) when kind == Value.Kind.LOOSE ->
                text.startsWith("[\"") ? entries(json(text), expected) : split(text).map(Value::loose).toList();
            case Value.Scalar scalar -> List.of(scalar);
            default -> throw refuse(value.display(), expected, "");
        };
    }

    /** As {@link #entries}, but a comma in the name of an existing file does not separate entries. */
    private static List<Value> files(Value value, String expected) {
        if (!(value instanceof Value.Scalar(Value.Kind kind, String text)) || kind != Value.Kind.LOOSE
                || text.isBlank()) {
            return entries(value, expected);
        }
        List<String> parts = List.of(OUTER_COMMA.split(text, -1));
        List<Value> files = new ArrayList<>();
        while (!parts.isEmpty()) {
            int count = Math.min(parts.size(), MOST_COMMAS + 1);
            while (count > 1 && !new File(String.join(",", parts.subList(0, count)).strip()).exists()) { count--; }
            files.add(Value.loose(String.join(",", parts.subList(0, count)).strip()));
            parts = parts.subList(count, parts.size());
        }
        return files;
    }

    private static Stream<String> split(String text) {
        return text.isBlank() ? Stream.of() : Arrays.stream(OUTER_COMMA.split(text, -1)).map(String::strip);
    }

    /** Parses JSON, which other tools accept on the command line. */
    private static Value json(String text) {
        try {
            return Value.of(new JsonMapper().readValue(text, Object.class));
        } catch (JacksonException noJson) {
            throw refuse(Show.quoted(text), "name=value pairs, or JSON", "");
        }
    }

    /** A map of texts; numbers and true or false become texts as written. */
    private static Object textsByName(Value value) {
        Map<String, String> read = new LinkedHashMap<>();
        switch (value) {
            case Value.Scalar(Value.Kind kind, String text) when kind == Value.Kind.LOOSE && text.startsWith("{") -> {
                return textsByName(json(text));
            }
            case Value.Entries(Map<String, Value> values, Map<String, String> _) -> values.forEach((name, each) -> {
                if (!(each instanceof Value.Scalar scalar)) {
                    throw refuse("a section whose entry " + Show.shorten(name) + " is " + each.display(),
                            TEXTS_BY_NAME.expected, "");
                }
                read.put(name, scalar.text());
            });
            case Value.Scalar(Value.Kind kind, String text) when kind == Value.Kind.LOOSE ->
                split(text).forEach(pair -> {
                    int equals = pair.indexOf('=');
                    if (equals < 1 || read.put(pair.substring(0, equals), pair.substring(equals + 1)) != null) {
                        throw refuse(value.display(), "name=value pairs separated by commas, each name once", "");
                    }
                });
            default -> throw refuse(value.display(), TEXTS_BY_NAME.expected, "");
        }
        return Collections.unmodifiableMap(read);
    }
}
