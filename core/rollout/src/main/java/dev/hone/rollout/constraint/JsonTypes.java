package dev.hone.rollout.constraint;

import module java.base;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.PropertyWriter;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.util.NameTransformer;

/** Derives the {@link JsonType} of a class from Jackson's view of it, and collects all properties that have none. */
final class JsonTypes {
    private static final String SUPPORTED = "a record, a bean, a Kotlin data class, an enum, a sealed type, a String, a"
            + " number, a boolean, a date or time, a UUID, or an Optional, array, List, Set or Map of these";
    private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS = Map.of(OptionalInt.class, int.class,
            OptionalLong.class,
            long.class, OptionalDouble.class, double.class);
    private static final int MOST_PARTS = 5_000;
    private static final int DEEPEST = 50;

    private final JsonMapper mapper;
    private final SerializationContext context;
    private final SerializationConfig config;
    private final AnnotationIntrospector annotations;
    private final List<Problem> problems = new ArrayList<>();
    private final Set<JavaType> enclosing = new HashSet<>();
    private int parts;

    /**
     * The annotations of a property that apply to its value, or to the entries of its value.
     *
     * @param ignored names of properties of this value
     */
    private record Use(JsonFormat.Value format, Set<String> ignored) {
        static final Use PLAIN = new Use(JsonFormat.Value.empty(), Set.of());
    }

    private JsonTypes(JsonMapper mapper) {
        this.mapper = mapper;
        this.context = mapper._serializationContext();
        this.config = mapper.serializationConfig();
        this.annotations = config.getAnnotationIntrospector();
    }

    /**
     * @param mapper one of {@link JsonMappers}
     * @throws ConfigException with the name of each property that cannot be described
     */
    static JsonType of(JavaType type, String name, JsonMapper mapper) {
        JsonTypes types = new JsonTypes(mapper);
        JsonType derived = types.derive(type, name, Use.PLAIN);
        if (!types.problems.isEmpty()) { throw new ConfigException(types.problems); }
        return derived;
    }

    /** Whether annotations count. Without them, the types are those on which earlier versions trained models. */
    private boolean isAnnotated() { return !mapper.equals(JsonMappers.JAVA_NAMES); }

    private JsonType refuse(String name, String found, String expected, String advice) {
        problems.add(new Problem(name, found, expected, "the type of the answer", advice));
        return new JsonType.Variants(List.of());
    }

    private JsonType refuseAnnotation(String name, String annotation) {
        return refuse(name, annotation, "an annotation whose JSON Hone can describe",
                "Remove it, or use another type for the answer.");
    }

    private JsonType unsupported(JavaType type, String name) {
        return refuse(name, type.toCanonical(), SUPPORTED, type.isContainerType()
                ? "For a list as the whole answer, call answerList or use an array."
                : "Change its type, or exclude it with @JsonIgnore.");
    }

    private JsonType derive(JavaType type, String name, Use use) {
        if (++parts > MOST_PARTS || enclosing.size() > DEEPEST) {
            refuse(name, "too many nested properties", "at most " + MOST_PARTS + " in " + DEEPEST + " levels",
                    "Use a smaller type.");
            throw new ConfigException(problems);
        }
        try {
            Optional<JsonType> scalar = JsonScalars.of(type.getRawClass(), name, use.format);
            if (scalar.isPresent()) { return scalar.get(); }
        } catch (IllegalArgumentException format) {
            return refuseAnnotation(name, "@JsonFormat with " + format.getMessage());
        }
        if (type.isContainerType()) { return container(type, name, use); }
        if (type.isEnumType()) { return constants(type, name, use); }
        if (TypeConventions.isOfJdk(type.getRawClass())) { return unsupported(type, name); }
        if (!enclosing.add(type)) {
            return refuse(name, type.getRawClass().getSimpleName() + " inside itself", "a type without cycles",
                    "Use a flat list, or a separate record for each level.");
        }
        try {
            return ofClass(type, name, use);
        } catch (JacksonException | IllegalArgumentException | InaccessibleObjectException refused) {
            return refuse(name, String.valueOf(refused.getMessage()).lines().findFirst().orElse(""),
                    "a class that Jackson can read and write", type.getRawClass().getModule().isNamed()
                            ? "Add opens " + type.getRawClass().getPackageName() + " to module-info.java."
                            : "Correct the class or its annotations.");
        } finally {
            enclosing.remove(type);
        }
    }

    private JsonType container(JavaType type, String name, Use use) {
        if (!type.hasGenericTypes() && type.getContentType().isJavaLangObject()) { return unsupported(type, name); }
        if (!type.isMapLikeType()) {
            return new JsonType.Items(name, derive(type.getContentType(), name, use),
                    type.isTypeOrSubTypeOf(Set.class));
        }
        JavaType key = type.getKeyType();
        if ((key.hasRawClass(String.class) || key.isEnumType())
                && derive(key, name, Use.PLAIN) instanceof JsonType.Scalar keys && keys.isText()) {
            return new JsonType.Entries(name, keys, derive(type.getContentType(), name, use));
        }
        return refuse(name, type.toCanonical(), "String or an enum as the key", "Use a list of records.");
    }

    private JsonType constants(JavaType type, String name, Use use) {
        List<JsonNode> values = Stream.of(type.getRawClass().getEnumConstants()).<JsonNode>map(mapper::valueToTree)
                .toList();
        if (values.isEmpty()) { return refuse(name, "an enum without constants", "at least one", "Add a constant."); }
        if (use.format.getShape().isNumeric()) { return refuseAnnotation(name, "@JsonFormat with a numeric shape"); }
        Optional<String> unknown = unknownAnnotation(context.introspectClassAnnotations(type));
        if (unknown.isPresent()) { return refuseAnnotation(name, unknown.get()); }
        boolean texts = values.stream().allMatch(JsonNode::isString);
        if (!texts && !values.stream().allMatch(JsonNode::isIntegralNumber)
                || Set.copyOf(values).size() < values.size()) {
            return refuse(name, "constants that Jackson writes as " + values, "different strings or whole numbers",
                    "Change the enum's @JsonValue, @JsonProperty or @JsonFormat.");
        }
        ObjectNode schema = JsonType.ofKind(texts ? "string" : "integer");
        schema.putArray("enum").addAll(values);
        return new JsonType.Scalar(name, schema);
    }

    private Optional<String> unknownAnnotation(Annotated annotated) {
        return isAnnotated() ? TypeConventions.unknownAnnotation(annotated) : Optional.empty();
    }

    private JsonType ofClass(JavaType type, String name, Use use) {
        BeanDescription bean = context.introspectBeanDescription(type);
        AnnotatedClass declared = bean.getClassInfo();
        Optional<String> unknown = unknownAnnotation(declared);
        if (unknown.isPresent()) { return refuseAnnotation(name, unknown.get()); }
        AnnotatedMember value = bean.findJsonValueAccessor();
        if (value != null) { return derive(value.getType(), name, use); }
        JsonTypeInfo.Value info = annotations.findPolymorphicTypeInfo(config, declared);
        if (info == null || info.getIdType() == JsonTypeInfo.Id.NONE) { return object(type, name, use); }
        Map<String, JsonType.Fields> variants = new LinkedHashMap<>();
        for (NamedType variant : subtypes(declared)) {
            JavaType subtype = context.constructSpecializedType(type, variant.getType());
            String inner = subtype.equals(type) ? name : name + "." + variant.getType().getSimpleName();
            String id = id(variant, info);
            if (object(subtype, inner, use) instanceof JsonType.Fields fields
                    && tagged(fields, id, info,
                            TypeConventions.hasTag(declared, isAnnotated())) instanceof JsonType.Fields tagged
                    && variants.put(id, tagged) != null) {
                refuse(inner, "two classes with the name " + id, "different names", "Rename one of them.");
            }
        }
        if (variants.isEmpty() && problems.isEmpty()) {
            return refuse(name, "no known subclass", "at least one", "Add @JsonSubTypes, or seal the type.");
        }
        return variants.size() == 1 && !type.isAbstract()
                ? variants.values().iterator().next()
                : new JsonType.Variants(List.copyOf(variants.values()));
    }

    /** The classes that a value of a type can have, in the same order in all processes. */
    private List<NamedType> subtypes(AnnotatedClass type) {
        if (TypeConventions.hasTag(type, isAnnotated())) { return TypeConventions.subtypes(type.getRawType()); }
        Class<?> raw = type.getRawType();
        return config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, type).stream()
                .filter(each -> raw.isAssignableFrom(each.getType())
                        && !Modifier.isAbstract(each.getType().getModifiers()))
                .sorted(Comparator.comparing(each -> each.getType().getName())).toList();
    }

    private static String id(NamedType variant, JsonTypeInfo.Value info) {
        Class<?> type = variant.getType();
        if (info.getIdType() == JsonTypeInfo.Id.CLASS) { return type.getName(); }
        if (variant.hasName()) { return variant.getName(); }
        return info.getIdType() == JsonTypeInfo.Id.SIMPLE_NAME
                ? type.getSimpleName()
                : type.getName().substring(type.getName().lastIndexOf('.') + 1);
    }

    /** @param sealed whether the tag is Hone's, for a sealed type without annotations */
    private JsonType tagged(JsonType.Fields fields, String id, JsonTypeInfo.Value info, boolean sealed) {
        JsonTypeInfo.Id kind = info.getIdType();
        JsonTypeInfo.As place = info.getInclusionType();
        if (kind == JsonTypeInfo.Id.DEDUCTION) { return fields; }
        if (kind == JsonTypeInfo.Id.MINIMAL_CLASS || kind == JsonTypeInfo.Id.CUSTOM
                || place == JsonTypeInfo.As.WRAPPER_ARRAY) {
            return refuseAnnotation(fields.name(), "@JsonTypeInfo with " + kind + " and " + place);
        }
        if (place == JsonTypeInfo.As.WRAPPER_OBJECT) {
            return new JsonType.Fields(fields.name(), Optional.empty(),
                    List.of(new JsonType.Property(id, fields, JsonType.Presence.ALWAYS)));
        }
        String given = info.getPropertyName();
        String jacksonKey = given == null || given.isEmpty() ? kind.getDefaultPropertyName() : given;
        String key = sealed && fields.properties().stream().noneMatch(each -> each.name().equals("type"))
                ? "type"
                : jacksonKey;
        return new JsonType.Fields(fields.name(), Optional.of(new JsonType.Tag(key, jacksonKey, id)),
                fields.properties().stream().filter(each -> !each.name().equals(key)).toList());
    }

    /** A class with the properties that Jackson both writes and reads. */
    private JsonType object(JavaType type, String name, Use use) {
        if (type.isEnumType() || type.isAbstract() || !isAnnotated() && !type.isRecordType()) {
            return refuse(name, type.toCanonical(), "a record, a bean or a Kotlin data class",
                    "Use a sealed type of such classes, or add @JsonTypeInfo.");
        }
        ValueSerializer<?> serializer = context.findValueSerializer(type);
        BeanDescription bean = context.introspectBeanDescription(type);
        if (bean.findAnyGetter() != null) { return refuseAnnotation(name, "@JsonAnyGetter"); }
        JsonFormat.Value format = annotations.findFormat(config, bean.getClassInfo());
        if (format != null && format.getShape() == JsonFormat.Shape.ARRAY) {
            return refuseAnnotation(name, "@JsonFormat with the shape ARRAY");
        }
        ValueDeserializer<?> deserializer = mapper._deserializationContext().findNonContextualValueDeserializer(type);
        List<JsonType.Property> properties = new ArrayList<>();
        for (Iterator<PropertyWriter> all = serializer.properties(); all.hasNext();) {
            if (all.next() instanceof BeanPropertyWriter writer && !use.ignored.contains(writer.getName())
                    && (writer.isUnwrapping() || reads(deserializer, writer.getName()))) {
                add(writer, name + "." + writer.getName(), properties);
            }
        }
        boolean empty = properties.isEmpty() && !type.isRecordType()
                && (serializer.properties().hasNext() || hasState(type.getRawClass()));
        if (!canCreate(deserializer) || empty
                || !(serializer instanceof BeanSerializerBase) && hasState(type.getRawClass())) {
            return refuse(name, type.toCanonical() + ", which Jackson cannot both write and read", SUPPORTED,
                    "Give it getters, setters and a constructor without parameters, or a @JsonCreator. An inner class must"
                            + " be static.");
        }
        return new JsonType.Fields(type.getRawClass().getSimpleName(), Optional.empty(), properties);
    }

    private static boolean hasState(Class<?> type) {
        return Stream.of(type.getDeclaredFields()).anyMatch(field -> !Modifier.isStatic(field.getModifiers()));
    }

    /** A deserializer of the program is trusted to read Jackson's output. */
    private static boolean reads(ValueDeserializer<?> deserializer, String property) {
        return !(deserializer instanceof BeanDeserializerBase bean) || bean.getKnownPropertyNames().contains(property);
    }

    private static boolean canCreate(ValueDeserializer<?> deserializer) {
        if (!(deserializer instanceof BeanDeserializerBase bean)) { return true; }
        ValueInstantiator creator = bean.getValueInstantiator();
        return creator.canCreateUsingDefault() || creator.canCreateFromObjectWith();
    }

    private void add(BeanPropertyWriter writer, String name, List<JsonType.Property> properties) {
        AnnotatedMember member = writer.getMember();
        Optional<String> unknown = unknownAnnotation(member);
        JavaType declared = writer.getType();
        JavaType type = declared.hasRawClass(Optional.class)
                ? declared.containedTypeOrUnknown(0)
                : OPTIONAL_NUMBERS.containsKey(declared.getRawClass())
                        ? mapper.constructType(OPTIONAL_NUMBERS.get(declared.getRawClass()))
                        : declared;
        JsonFormat.Value format = writer.findPropertyFormat(config, type.getRawClass());
        if (ToStringSerializer.class.equals(annotations.findSerializer(config, member))) {
            format = JsonFormat.Value.forShape(JsonFormat.Shape.STRING);
        }
        JsonType value = unknown.isPresent()
                ? refuseAnnotation(name, unknown.get())
                : derive(type, name,
                        new Use(format, Optional.ofNullable(annotations.findPropertyIgnoralByName(config, member))
                                .map(ignoral -> ignoral.getIgnored()).orElse(Set.of())));
        NameTransformer unwrapper = annotations.findUnwrappingNameTransformer(config, member);
        if (unwrapper != null && value instanceof JsonType.Fields inner && inner.tag().isEmpty()) {
            inner.properties().forEach(each -> properties
                    .add(new JsonType.Property(unwrapper.transform(each.name()), each.type(), each.presence())));
        } else if (unwrapper != null) {
            refuseAnnotation(name, "@JsonUnwrapped on a type that is no plain record or bean");
        } else {
            properties.add(new JsonType.Property(writer.getName(), value,
                    type.equals(declared) ? presence(member) : JsonType.Presence.OPTIONAL));
        }
    }

    private JsonType.Presence presence(AnnotatedMember member) {
        if (member.getRawType().isPrimitive() || !isAnnotated()) { return JsonType.Presence.ALWAYS; }
        return Nullability.isDeclared(member) ? JsonType.Presence.NULLABLE : JsonType.Presence.USUALLY;
    }
}
