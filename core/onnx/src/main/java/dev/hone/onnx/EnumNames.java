package dev.hone.onnx;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads the names of enum constants without a mapper, so that a program can have any version of Jackson. */
final class EnumNames {
    private EnumNames() {}

    /** The constants by the names of {@code @JsonValue} or {@code @JsonProperty}, then by Java's. */
    static Map<String, Object> of(Class<?> type) {
        Map<String, Object> names = new LinkedHashMap<>();
        try {
            for (Object constant : type.getEnumConstants()) {
                names.putIfAbsent(annotated((Enum<?>) constant), constant);
            }
        } catch (ReflectiveOperationException e) {
            throw new OnnxException("the @JsonValue of " + type.getName() + " cannot be read: " + e, e);
        }
        for (Object constant : type.getEnumConstants()) { names.putIfAbsent(((Enum<?>) constant).name(), constant); }
        return names;
    }

    private static String annotated(Enum<?> constant) throws ReflectiveOperationException {
        Class<?> type = constant.getDeclaringClass();
        for (Method method : type.getDeclaredMethods()) {
            if (isValue(method)) { return String.valueOf(method.invoke(constant)); }
        }
        for (Field field : type.getDeclaredFields()) {
            if (isValue(field)) { return String.valueOf(field.get(constant)); }
        }
        JsonProperty property = type.getField(constant.name()).getAnnotation(JsonProperty.class);
        return property == null || property.value().isEmpty() ? constant.name() : property.value();
    }

    private static boolean isValue(AccessibleObject member) {
        JsonValue value = member.getAnnotation(JsonValue.class);
        return value != null && value.value() && member.trySetAccessible();
    }
}
