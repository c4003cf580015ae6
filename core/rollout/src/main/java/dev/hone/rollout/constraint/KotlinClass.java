package dev.hone.rollout.constraint;

import module java.base;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.deser.std.StdValueInstantiator;

/**
 * A Kotlin data class, as its compiled form shows it. Jackson's Kotlin module is not used: it needs kotlin-reflect, and
 * applications on Jackson 2 have another version of it.
 *
 * @param names of the constructor's parameters, which are the first fields of the class
 */
record KotlinClass(Constructor<?> constructor, List<String> names) {
    private static final ClassValue<Optional<KotlinClass>> FOUND = new ClassValue<>() {
        @Override protected Optional<KotlinClass> computeValue(Class<?> type) {
            return isKotlin(type) ? find(type) : Optional.empty();
        }
    };

    /** Empty for other classes. Jackson knows the classes with {@code @JvmRecord} as records. */
    static Optional<KotlinClass> of(Class<?> type) { return FOUND.get(type); }

    private static boolean isKotlin(Class<?> type) {
        return !type.isRecord() && Stream.of(type.getAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
    }

    /** The method {@code copy} has the parameters of the primary constructor. */
    private static Optional<KotlinClass> find(Class<?> type) {
        List<Field> fields = Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()).toList();
        Set<List<Class<?>>> copies = Stream.of(type.getDeclaredMethods())
                .filter(method -> method.getName().matches("copy(\\$.*)?"))
                .map(method -> List.of(method.getParameterTypes())).collect(Collectors.toSet());
        return Stream.of(type.getDeclaredConstructors()).filter(each -> {
            List<Class<?>> parameters = List.of(each.getParameterTypes());
            return copies.contains(parameters)
                    && fields.stream().limit(parameters.size()).map(Field::getType).toList().equals(parameters);
        }).max(Comparator.comparingInt(Constructor::getParameterCount)).map(each -> new KotlinClass(each,
                fields.stream().limit(each.getParameterCount()).map(Field::getName).toList()));
    }

    /** The property of a getter. Kotlin names the getter of {@code isOpen} like the property. */
    Optional<String> property(String getter) {
        return names.stream().filter(name -> getter.equals(name)
                || getter.equals("get" + Character.toUpperCase(name.charAt(0)) + name.substring(1))).findFirst();
    }

    /** The constructor that applies default values. It has a bit for each missing argument, and a marker. */
    private Optional<Constructor<?>> withDefaults() {
        List<Class<?>> first = new ArrayList<>(List.of(constructor.getParameterTypes()));
        first.addAll(Collections.nCopies(Math.ceilDiv(names.size(), Integer.SIZE), int.class));
        return Stream.of(constructor.getDeclaringClass().getDeclaredConstructors())
                .filter(each -> each.getParameterCount() == first.size() + 1
                        && List.of(each.getParameterTypes()).subList(0, first.size()).equals(first)
                        && each.getParameterTypes()[first.size()].getSimpleName().equals("DefaultConstructorMarker"))
                .findFirst();
    }

    /** Gives ignored properties their default values, and reads an {@code object} as its only instance. */
    static final class Instantiators extends ValueInstantiators.Base {
        @Override public ValueInstantiator modifyValueInstantiator(DeserializationConfig config,
                BeanDescription.Supplier bean, ValueInstantiator usual) {
            return isKotlin(bean.getBeanClass()) && usual instanceof StdValueInstantiator standard
                    ? new Instantiator(standard)
                    : usual;
        }
    }

    private static final class Instantiator extends StdValueInstantiator {
        Instantiator(StdValueInstantiator standard) { super(standard); }

        @Override public Object createUsingDefault(DeserializationContext context) {
            Optional<Field> instance = Stream.of(getValueClass().getFields())
                    .filter(field -> field.getName().equals("INSTANCE") && field.getType() == getValueClass())
                    .findFirst();
            if (instance.isEmpty()) { return super.createUsingDefault(context); }
            try {
                instance.get().setAccessible(true);
                return instance.get().get(null);
            } catch (ReflectiveOperationException refused) {
                throw wrapAsDatabindException(context, refused);
            }
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, SettableBeanProperty[] properties,
                PropertyValueBuffer values) {
            Optional<Constructor<?>> found = of(getValueClass())
                    .filter(type -> type.constructor.equals(getWithArgsCreator().getMember()))
                    .flatMap(KotlinClass::withDefaults);
            if (found.isEmpty()) { return super.createFromObjectWith(context, properties, values); }
            BitSet missing = new BitSet();
            for (int i = 0; i < properties.length; i++) { missing.set(i, !values.hasParameter(properties[i])); }
            List<@Nullable Object> arguments = new ArrayList<>(
                    Arrays.asList(values.getParameters(context, properties)));
            for (int from = 0; from < properties.length; from += Integer.SIZE) {
                arguments.add(missing.get(from, from + Integer.SIZE).stream().map(bit -> 1 << bit).sum());
            }
            arguments.add(null);
            try {
                found.get().setAccessible(true);
                return found.get().newInstance(arguments.toArray());
            } catch (ReflectiveOperationException refused) {
                throw rewrapCtorProblem(context, refused);
            }
        }
    }
}
