package dev.hone.decision;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Finds the enum constants of a classifier's classes. The class {@code card arrival} matches {@code CARD_ARRIVAL}. It is
 * thread-safe.
 */
public final class EnumClasses {
    private record Constants(List<String> names, List<?> values, Map<String, Integer> indexOfClass) {}

    private final ClassValue<Constants> constants;
    private final Function<String, RuntimeException> error;

    /**
     * @param names gives the constants of an enum by all their names, the preferred names first
     * @param error makes the exception for a class without a constant
     */
    public EnumClasses(Function<Class<?>, Map<String, ?>> names, Function<String, RuntimeException> error) {
        this.error = error;
        this.constants = new ClassValue<>() {
            @Override protected Constants computeValue(Class<?> type) {
                Map<String, ?> named = names.apply(type);
                return new Constants(List.copyOf(named.keySet()), List.copyOf(named.values()),
                        new ConcurrentHashMap<>());
            }
        };
    }

    public <E extends Enum<E>> E constant(String name, Class<E> type) {
        Constants known = constants.get(type);
        int index = known.indexOfClass.computeIfAbsent(name, key -> index(known.names, key));
        if (index < 0) {
            throw error.apply(type.getSimpleName() + " has no constant for the model's class " + name + ": add one");
        }
        return type.cast(known.values.get(index));
    }

    private static int index(List<String> names, String name) {
        int index = ClassSpelling.index(names, name);
        return index >= 0
                ? index
                : ClassSpelling.index(names, name.replaceAll("(?U)\\W+", " ").strip().replace(' ', '_'));
    }

    /** The probability of each constant, in the order of the classes. A constant without a class gets 0. */
    public <E extends Enum<E>> LinkedHashMap<E, Double> probabilities(Map<String, Double> ofClasses, Class<E> type) {
        LinkedHashMap<E, Double> sorted = new LinkedHashMap<>();
        ofClasses.forEach((name, probability) -> sorted.merge(constant(name, type), probability, Double::sum));
        for (E constant : type.getEnumConstants()) { sorted.putIfAbsent(constant, 0.0); }
        return sorted;
    }
}
