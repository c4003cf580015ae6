package dev.hone.environment;

import module java.base;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.lang.annotation.Annotation;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/** Converts between Java types and JSON. A wrong type is an error, so that the model learns the right one. */
final class ArgType {
    /** Annotations that name a property in JSON, with the element that has the name. */
    private static final Map<String, String> NAMES = Map.of(Arg.class.getName(), "value",
            "com.fasterxml.jackson.annotation.JsonProperty", "value");
    private static final Map<String, String> DESCRIPTIONS = Map.of(Arg.class.getName(), "description",
            "dev.langchain4j.model.output.structured.Description", "value",
            "com.fasterxml.jackson.annotation.JsonPropertyDescription", "value",
            "org.springframework.ai.tool.annotation.ToolParam", "description");
    private static final JsonMapper JSON = JsonMapper.builder().annotationIntrospector(new ArgNames())
            .changeDefaultVisibility(rules -> rules.withFieldVisibility(Visibility.ANY))
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                    DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .build();
    private static final JsonMapper LENIENT = JsonMapper.builder().build();
    /** Results show the fields of classes without getters, as in LangChain4j. */
    private static final JsonMapper FIELDS = JsonMapper.builder()
            .changeDefaultVisibility(rules -> rules.withFieldVisibility(Visibility.ANY)).build();
    private static final Set<Class<?>> INTEGERS = Set.of(int.class, long.class, short.class, byte.class, Integer.class,
            Long.class, Short.class, Byte.class, BigInteger.class);
    private static final Set<Class<?>> NUMBERS = Set.of(double.class, float.class, Double.class, Float.class,
            BigDecimal.class, Number.class);

    private ArgType() {}

    /** Lets {@link Arg} name the components of records. */
    private static final class ArgNames extends JacksonAnnotationIntrospector {
        @Override public @Nullable PropertyName findNameForDeserialization(MapperConfig<?> config, Annotated part) {
            Arg mark = part.getAnnotation(Arg.class);
            return mark == null || mark.value().isEmpty()
                    ? super.findNameForDeserialization(config, part)
                    : PropertyName.construct(mark.value());
        }

        /** An optional component of a primitive type is 0 or false if it is missing. */
        @Override public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated part) {
            return part.getRawType().isPrimitive() && part instanceof AnnotatedParameter component
                    && component.getDeclaringClass().isRecord()
                    && Property.of(component.getDeclaringClass()).get(component.getIndex()).isOptional()
                            ? JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY)
                            : super.findSetterInfo(config, part);
        }
    }

    /** The JSON schema of a type. */
    static Map<String, Object> schema(Type type) { return schema(type, Set.of()); }

    private static Map<String, Object> schema(Type type, Set<Class<?>> outer) {
        Class<?> raw = raw(type);
        if (INTEGERS.contains(raw) || raw == OptionalInt.class || raw == OptionalLong.class) {
            return Map.of("type", "integer");
        }
        if (NUMBERS.contains(raw) || raw == OptionalDouble.class) { return Map.of("type", "number"); }
        if (raw == boolean.class || raw == Boolean.class) { return Map.of("type", "boolean"); }
        if (raw == Optional.class) { return schema(argument(type, 0), outer); }
        if (raw.isEnum()) {
            return ordered("type", "string", "enum",
                    Arrays.stream(raw.getEnumConstants()).map(each -> ((Enum<?>) each).name()).toList());
        }
        if (raw.isArray()) { return ordered("type", "array", "items", schema(raw.getComponentType(), outer)); }
        if (Collection.class.isAssignableFrom(raw)) {
            return ordered("type", "array", "items", schema(argument(type, 0), outer));
        }
        if (Map.class.isAssignableFrom(raw)) {
            return ordered("type", "object", "additionalProperties", schema(argument(type, 1), outer));
        }
        if (raw == Object.class) { return Map.of(); }
        if (simple(raw)) { return Map.of("type", "string"); }
        return outer.contains(raw) ? Map.of("type", "object") : properties(raw, outer);
    }

    private static boolean simple(Class<?> type) { return type == char.class || type.getName().startsWith("java."); }

    /** A record's component or a field of another class, with the annotations of both. */
    private record Property(String name, AnnotatedType type, List<Annotation> marks) {
        static List<Property> of(Class<?> type) {
            if (type.isRecord()) {
                return Arrays.stream(type.getRecordComponents())
                        .map(part -> new Property(part.getName(), part.getAnnotatedType(),
                                Stream.concat(Arrays.stream(part.getAnnotations()), field(type, part.getName()))
                                        .toList()))
                        .toList();
            }
            List<Property> all = new ArrayList<>();
            for (Class<?> owner = type; owner != null && !simple(owner); owner = owner.getSuperclass()) {
                Arrays.stream(owner.getDeclaredFields())
                        .filter(each -> (each.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                        .map(each -> new Property(each.getName(), each.getAnnotatedType(),
                                List.of(each.getAnnotations())))
                        .forEach(all::add);
            }
            return all;
        }

        private static Stream<Annotation> field(Class<?> type, String name) {
            return Arrays.stream(type.getDeclaredFields()).filter(each -> each.getName().equals(name))
                    .flatMap(each -> Arrays.stream(each.getAnnotations()));
        }

        boolean isOptional() { return optional(raw(type.getType())) || ToolMethod.marksOptional(marks, type); }

        /** The first element that one of the annotations has. */
        private Optional<String> element(Map<String, String> elements) {
            return marks.stream()
                    .flatMap(mark -> Optional.ofNullable(elements.get(mark.annotationType().getName()))
                            .map(element -> ToolMethod.text(mark, element)).stream())
                    .filter(text -> !text.isEmpty()).findFirst();
        }
    }

    private static Map<String, Object> properties(Class<?> type, Set<Class<?>> outer) {
        Set<Class<?>> inner = new HashSet<>(outer);
        inner.add(type);
        Map<String, Object> properties = new LinkedHashMap<>();
        List<String> required = new ArrayList<>();
        for (Property part : Property.of(type)) {
            Map<String, Object> schema = new LinkedHashMap<>(schema(part.type.getType(), inner));
            part.element(DESCRIPTIONS).ifPresent(text -> schema.put("description", text));
            String name = part.element(NAMES).orElse(part.name);
            properties.put(name, schema);
            if (type.isRecord() && !part.isOptional()) { required.add(name); }
        }
        return object(properties, required);
    }

    /** The schema of an object. */
    static Map<String, Object> object(Map<String, Object> properties, List<String> required) {
        Map<String, Object> schema = ordered("type", "object", "properties", properties);
        if (!required.isEmpty()) { schema.put("required", required); }
        return schema;
    }

    static boolean optional(Class<?> type) {
        return Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class).contains(type);
    }

    private static Map<String, Object> ordered(String first, Object one, String second, Object other) {
        Map<String, Object> map = new LinkedHashMap<>();
        map.put(first, one);
        map.put(second, other);
        return map;
    }

    private static Type argument(Type type, int index) {
        return type instanceof ParameterizedType generic ? generic.getActualTypeArguments()[index] : Object.class;
    }

    private static Class<?> raw(Type type) {
        return switch (type) {
            case Class<?> known -> known;
            case ParameterizedType generic -> (Class<?>) generic.getRawType();
            default -> Object.class;
        };
    }

    /**
     * Converts an argument.
     *
     * @throws ToolMethod.Mistake if its type is wrong
     */
    static @Nullable Object value(String name, @Nullable Object json, Type type) {
        try {
            return JSON.convertValue(json, JSON.constructType(type));
        } catch (JacksonException | IllegalArgumentException wrong) {
            throw new ToolMethod.Mistake("argument " + name + " is " + text(json) + ", expected "
                    + text(schema(type)), wrong);
        }
    }

    /** Converts a column of the data, which is text. */
    static @Nullable Object column(String name, String text, Type type) {
        if (type == String.class) { return text; }
        try {
            return LENIENT.readValue(text, LENIENT.constructType(type));
        } catch (JacksonException wrong) {
            try {
                return LENIENT.convertValue(text, LENIENT.constructType(type));
            } catch (JacksonException | IllegalArgumentException again) {
                throw new IllegalArgumentException("column " + name + " is '" + text + "', expected " + type, again);
            }
        }
    }

    /** A result as text: strings as they are, other values as JSON. */
    static String text(@Nullable Object value) {
        return switch (value) {
            case String words -> words;
            case Optional<?> some -> text(some.orElse(null));
            case null, default -> {
                String json = LENIENT.writeValueAsString(value);
                yield json.equals("{}") ? FIELDS.writeValueAsString(value) : json;
            }
        };
    }
}
