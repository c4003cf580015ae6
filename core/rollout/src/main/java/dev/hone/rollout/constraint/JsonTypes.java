package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import java.lang.reflect.Type;
import tools.jackson.databind.node.ObjectNode;

/** Derives the {@link JsonType} of a class, and collects all components that have none. */
final class JsonTypes {
    private static final String SUPPORTED = "a record, an enum, a sealed interface of records, a String, a number, a"
            + " boolean, a date or time, a UUID, or an Optional, List, Set or Map of these";
    private static final String TIME = "([01]\\d|2[0-3]):[0-5]\\d(:[0-5]\\d(\\.\\d{1,9})?)?";
    private static final String DATE = StringFormats.pattern("date").orElseThrow().replaceAll("^\\^|\\$$", "");
    private static final int MOST_PARTS = 5_000;

    private final List<Problem> problems = new ArrayList<>();
    private final Set<Class<?>> enclosing = new HashSet<>();
    private int parts;

    private JsonTypes() {}

    /** @throws ConfigException with the name of each component that cannot be described */
    static JsonType of(Class<?> type) {
        JsonTypes types = new JsonTypes();
        JsonType derived = types.derive(type, type.getSimpleName());
        if (!types.problems.isEmpty()) { throw new ConfigException(types.problems); }
        return derived;
    }

    /** The classes that implement a sealed interface, also through other sealed interfaces. */
    static List<Class<?>> implementations(Class<?> type) {
        if (!type.isInterface() || !type.isSealed()) { return List.of(type); }
        return Stream.of(type.getPermittedSubclasses()).flatMap(each -> implementations(each).stream()).distinct()
                .toList();
    }

    private JsonType refuse(String name, String found, String expected, String advice) {
        problems.add(new Problem(name, found, expected, "the type of the answer", advice));
        return new JsonType.Variants(List.of());
    }

    private JsonType derive(Type type, String name) {
        if (++parts > MOST_PARTS) {
            refuse(name, "too many nested components", "at most " + MOST_PARTS, "Use a smaller type.");
            throw new ConfigException(problems);
        }
        if (type instanceof ParameterizedType generic) { return collection(generic, name); }
        if (!(type instanceof Class<?> raw)) { return unsupported(type, name); }
        if (!raw.isRecord() && !(raw.isInterface() && raw.isSealed())) { return scalar(raw, name); }
        if (!enclosing.add(raw)) {
            return refuse(name, raw.getSimpleName() + " inside itself", "a type without cycles",
                    "Use a flat list, or a separate record for each level.");
        }
        JsonType derived = raw.isRecord() ? record(raw, name) : variants(raw, name);
        enclosing.remove(raw);
        return derived;
    }

    private JsonType unsupported(Type type, String name) {
        return refuse(name, type.getTypeName(), SUPPORTED, "Change its type, or use a record without it.");
    }

    private JsonType collection(ParameterizedType type, String name) {
        Type raw = type.getRawType();
        Type[] arguments = type.getActualTypeArguments();
        if (raw == List.class || raw == Collection.class || raw == Set.class) {
            return new JsonType.Items(name, derive(arguments[0], name), raw == Set.class);
        }
        if (raw != Map.class) { return unsupported(type, name); }
        return arguments[0] instanceof Class<?> key && (key == String.class || key.isEnum())
                ? new JsonType.Entries(name, scalar(key, name), derive(arguments[1], name))
                : refuse(name, type.getTypeName(), "String or an enum as the key", "Use a list of records.");
    }

    private JsonType variants(Class<?> type, String name) {
        Map<String, JsonType.Fields> records = new LinkedHashMap<>();
        for (Class<?> variant : implementations(type)) {
            String inner = name + "." + variant.getSimpleName();
            if (!variant.isRecord()) {
                refuse(inner, variant.getName(), "a record",
                        "Let only records implement " + type.getSimpleName() + ".");
            } else if (derive(variant, inner) instanceof JsonType.Fields record
                    && records.put(record.name(), record) != null) {
                refuse(inner, "two records with this name", "different names", "Rename one of them.");
            }
        }
        return new JsonType.Variants(List.copyOf(records.values()));
    }

    private JsonType record(Class<?> type, String name) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    Stream.of(type.getRecordComponents()).map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            List<JsonType.Component> components = new ArrayList<>();
            for (RecordComponent component : type.getRecordComponents()) {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                boolean optional = component.getType() == Optional.class;
                Type value = optional && component.getGenericType() instanceof ParameterizedType generic
                        ? generic.getActualTypeArguments()[0]
                        : component.getGenericType();
                components.add(
                        new JsonType.Component(accessor, derive(value, name + "." + component.getName()), optional));
            }
            String tag = components.stream().anyMatch(each -> each.name().equals("type")) ? "@type" : "type";
            boolean tagged = Stream.of(type.getInterfaces()).anyMatch(Class::isSealed);
            return new JsonType.Fields(constructor, tagged ? Optional.of(tag) : Optional.empty(), components);
        } catch (NoSuchMethodException | InaccessibleObjectException closed) {
            return refuse(name, "a record in a closed package", "an accessible record",
                    "Add opens " + type.getPackageName() + " to module-info.java.");
        }
    }

    private JsonType scalar(Class<?> type, String name) {
        if (type.isEnum()) { return constants(type, name); }
        return switch (MethodType.methodType(type).unwrap().returnType().getName()) {
            case "java.lang.String" -> new JsonType.Scalar(name, kind("string"), text -> text);
            case "boolean" -> new JsonType.Scalar(name, kind("boolean"), Boolean::valueOf);
            case "byte" -> new JsonType.Scalar(name, integer(Byte.MAX_VALUE), Byte::valueOf);
            case "short" -> new JsonType.Scalar(name, integer(Short.MAX_VALUE), Short::valueOf);
            case "int" -> new JsonType.Scalar(name, integer(Integer.MAX_VALUE), Integer::valueOf);
            case "long" -> new JsonType.Scalar(name, kind("integer"), Long::valueOf); // the grammar allows 18 digits
            case "float" -> new JsonType.Scalar(name, kind("number"), Float::valueOf);
            case "double" -> new JsonType.Scalar(name, kind("number"), Double::valueOf);
            case "java.math.BigInteger" -> new JsonType.Scalar(name, kind("integer"), BigInteger::new);
            case "java.math.BigDecimal" -> new JsonType.Scalar(name, kind("number"), BigDecimal::new);
            case "java.util.UUID" -> new JsonType.Scalar(name, kind("string").put("format", "uuid"), UUID::fromString);
            case "java.time.LocalDate" ->
                new JsonType.Scalar(name, kind("string").put("format", "date"), LocalDate::parse);
            case "java.time.LocalTime" -> new JsonType.Scalar(name, pattern(TIME), LocalTime::parse);
            case "java.time.LocalDateTime" ->
                new JsonType.Scalar(name, pattern(DATE + "T" + TIME), LocalDateTime::parse);
            case "java.time.Instant" -> new JsonType.Scalar(name, pattern(DATE + "T" + TIME + "Z"),
                    text -> OffsetDateTime.parse(text).toInstant());
            default -> unsupported(type, name);
        };
    }

    private JsonType constants(Class<?> type, String name) {
        Map<String, Object> constants = new LinkedHashMap<>();
        for (Object constant : type.getEnumConstants()) { constants.put(((Enum<?>) constant).name(), constant); }
        if (constants.isEmpty()) {
            return refuse(name, "an enum without constants", "at least one", "Add a constant.");
        }
        ObjectNode schema = kind("string");
        constants.keySet().forEach(schema.putArray("enum")::add);
        return new JsonType.Scalar(name, schema, text -> Optional.ofNullable(constants.get(text))
                .orElseThrow(() -> new IllegalArgumentException(name + " has no constant " + text)));
    }

    private static ObjectNode kind(String kind) { return JsonType.JSON.createObjectNode().put("type", kind); }

    private static ObjectNode integer(int most) {
        return kind("integer").put("minimum", -most - 1).put("maximum", most);
    }

    private static ObjectNode pattern(String pattern) { return kind("string").put("pattern", "^" + pattern + "$"); }
}
