package dev.hone.rollout.constraint;

import module java.base;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.lang.annotation.Annotation;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Adds to Jackson's view of a type: the tags of sealed types, the properties of Kotlin's data classes, and
 * the annotations of Jackson 2 that Jackson 3 has in another package.
 */
final class TypeConventions extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1;
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.annotation.";
    private static final JsonTypeInfo.Value TAG = JsonTypeInfo.Value
            .from(Tagged.class.getAnnotation(JsonTypeInfo.class));
    /** Jackson's own classes for dates and times, which write the usual forms. */
    private static final Pattern TIME_CLASS = Pattern.compile(".*jackson\\..*\\.(jsr310|javatime)\\..*");

    private final boolean annotated;

    /** Its annotation is the one that a sealed type gets. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "@type")
    private interface Tagged {}

    /** @param annotated whether Jackson's annotations count */
    TypeConventions(boolean annotated) { this.annotated = annotated; }

    static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
    }

    /** The direct superclass and interfaces of a class that belong to the program. */
    static Stream<Class<?>> parents(Class<?> type) {
        return Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .filter(parent -> !isOfJdk(parent));
    }

    /** The classes of a sealed type's values, also through other sealed types. For other types, only the type. */
    static List<Class<?>> implementations(Class<?> type) {
        if (!type.isSealed() || type.isEnum()) { return List.of(type); }
        return Stream.concat(Stream.<Class<?>>of(type).filter(self -> !Modifier.isAbstract(self.getModifiers())),
                Stream.of(type.getPermittedSubclasses()).flatMap(each -> implementations(each).stream())).distinct()
                .toList();
    }

    static List<NamedType> subtypes(Class<?> type) {
        return implementations(type).stream().map(each -> new NamedType(each, each.getSimpleName())).toList();
    }

    /** Whether a class or one of its parents has {@code @JsonTypeInfo}. */
    static boolean isPolymorphic(Class<?> type) {
        return type.isAnnotationPresent(JsonTypeInfo.class) || parents(type).anyMatch(TypeConventions::isPolymorphic);
    }

    /** Whether Hone adds the name of the class to the JSON: for sealed types without {@code @JsonTypeInfo}. */
    static boolean hasTag(Annotated type, boolean annotated) {
        Class<?> raw = type.getRawType();
        return type instanceof AnnotatedClass && !isOfJdk(raw) && !Enum.class.isAssignableFrom(raw)
                && (raw.isSealed() || parents(raw).anyMatch(Class::isSealed))
                && !(annotated && isPolymorphic(raw));
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated type) {
        return hasTag(type, annotated) ? TAG : null;
    }

    @Override public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated type) {
        return hasTag(type, annotated) ? subtypes(type.getRawType()) : null;
    }

    @Override public @Nullable String findTypeName(MapperConfig<?> config, AnnotatedClass type) {
        return hasTag(type, annotated) ? type.getRawType().getSimpleName() : null;
    }

    /** Overrides {@code @JsonInclude}, because a model must write every property that the schema requires. */
    @Override public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated any) {
        return JsonInclude.Value.construct(JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS);
    }

    @Override public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
        return KotlinClass.of(member.getDeclaringClass()).flatMap(type -> switch (member) {
            case AnnotatedParameter parameter when type.constructor().equals(parameter.getOwner().getMember()) ->
                Optional.of(type.names().get(parameter.getIndex()));
            case AnnotatedMethod getter when getter.getParameterCount() == 0 -> type.property(getter.getName());
            default -> Optional.<String>empty();
        }).orElse(null);
    }

    @Override public JsonCreator.@Nullable Mode findCreatorAnnotation(MapperConfig<?> config, Annotated member) {
        if (!(member instanceof AnnotatedConstructor constructor)) { return null; }
        Class<?> owner = constructor.getDeclaringClass();
        boolean primary = KotlinClass.of(owner).filter(type -> type.constructor().equals(constructor.getMember()))
                .isPresent();
        return primary
                && Stream.concat(Stream.of(owner.getDeclaredConstructors()), Stream.of(owner.getDeclaredMethods()))
                        .noneMatch(each -> each.isAnnotationPresent(JsonCreator.class))
                                ? JsonCreator.Mode.PROPERTIES
                                : null;
    }

    @Override public @Nullable Object findNamingStrategy(MapperConfig<?> config, AnnotatedClass type) {
        return ofJackson2(type, "JsonNaming", "value").flatMap(TypeConventions::namingStrategy).orElse(null);
    }

    private static Optional<Class<?>> namingStrategy(Class<?> former) {
        return Stream.of(PropertyNamingStrategies.class.getClasses()).filter(each -> former.getName()
                .startsWith("com.fasterxml.") && each.getSimpleName().equals(former.getSimpleName())).findFirst();
    }

    @Override public @Nullable Object findSerializer(MapperConfig<?> config, Annotated member) {
        return ofJackson2(member, "JsonSerialize", "using").filter(TypeConventions::isToString)
                .map(_ -> ToStringSerializer.class).orElse(null);
    }

    private static boolean isToString(Class<?> type) {
        return type.getName().matches(".*jackson\\..*\\.ToStringSerializer");
    }

    private Optional<Class<?>> ofJackson2(Annotated member, String name, String attribute) {
        return member.annotations()
                .filter(each -> annotated && each.annotationType().getName().equals(JACKSON_2 + name))
                .findFirst().map(each -> classes(each).get(attribute));
    }

    /** The attributes of an annotation that name a class and differ from their default. */
    private static Map<String, Class<?>> classes(Annotation annotation) {
        Map<String, Class<?>> classes = new TreeMap<>();
        for (Method attribute : annotation.annotationType().getDeclaredMethods()) {
            try {
                if (attribute.invoke(annotation) instanceof Class<?> value
                        && !value.equals(attribute.getDefaultValue())) {
                    classes.put(attribute.getName(), value);
                }
            } catch (ReflectiveOperationException unreadable) {
                throw new IllegalArgumentException(annotation + " cannot be read", unreadable);
            }
        }
        return classes;
    }

    /** The first of Jackson's annotations on a class or a property whose JSON cannot be described. */
    static Optional<String> unknownAnnotation(Annotated member) {
        return member.annotations().filter(each -> each.annotationType().getName().contains(".jackson."))
                .filter(each -> !isKnown(each, member instanceof AnnotatedClass)).findFirst()
                .map(each -> "@" + each.annotationType().getSimpleName() + classes(each).values().stream()
                        .map(type -> " with " + type.getSimpleName()).findFirst().orElse(""));
    }

    private static boolean isKnown(Annotation annotation, boolean onClass) {
        boolean former = annotation.annotationType().getName().startsWith(JACKSON_2);
        Map<String, Class<?>> classes = classes(annotation);
        classes.values().removeIf(type -> TIME_CLASS.matcher(type.getName()).matches());
        return switch (annotation.annotationType().getSimpleName()) {
            case "JsonIdentityInfo", "JsonRawValue", "JsonFilter", "JsonAppend", "JsonTypeIdResolver",
                    "JsonTypeResolver" ->
                false;
            case "JsonTypeInfo" -> onClass;
            case "JsonNaming" ->
                !former || classes.values().stream().allMatch(type -> namingStrategy(type).isPresent());
            case "JsonSerialize" -> classes.entrySet().stream()
                    .allMatch(each -> !onClass && each.getKey().equals("using") && isToString(each.getValue()));
            case "JsonDeserialize", "EnumNaming" -> !former || classes.isEmpty();
            default -> true;
        };
    }
}
