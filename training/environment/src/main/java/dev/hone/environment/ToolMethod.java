package dev.hone.environment;

import module java.base;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.annotation.Annotation;
import dev.hone.rollout.constraint.ToolCall;
import org.jspecify.annotations.Nullable;

/**
 * A Java method as a tool. Annotations of other libraries are read by their names, so no dependency is needed.
 *
 * @param names of the parameters; empty for those that the model does not see
 * @param optional whether each parameter can be missing
 */
record ToolMethod(Method method, ToolSpec spec, List<String> names, List<Boolean> optional) {
    private static final Set<String> TOOLS = Set.of(Tool.class.getName(), "dev.langchain4j.agent.tool.Tool",
            "org.springframework.ai.tool.annotation.Tool");
    private static final Set<String> ARGS = Set.of(Arg.class.getName(), "dev.langchain4j.agent.tool.P",
            "org.springframework.ai.tool.annotation.ToolParam");
    /** Parameters with these annotations or types get their values from the library, not from the model. */
    private static final Set<String> MANAGED = Set.of("dev.langchain4j.agent.tool.ToolMemoryId",
            "dev.langchain4j.invocation.InvocationParameters", "dev.langchain4j.invocation.InvocationContext",
            "org.springframework.ai.chat.model.ToolContext");
    /** LangChain4j's {@code P.NO_DEFAULT} begins with it. */
    private static final String NO_DEFAULT = "\0";

    /** The tools of a class, its superclasses and its interfaces, ordered by name. */
    static List<ToolMethod> of(Class<?> type) {
        Map<String, ToolMethod> tools = new TreeMap<>();
        for (Class<?> owner : supertypes(type)) {
            for (Method method : owner.getDeclaredMethods()) {
                Optional<Annotation> mark = find(method.getAnnotations(), TOOLS);
                if (mark.isEmpty() || method.isBridge()) { continue; }
                if (tools.values().stream().anyMatch(known -> overrides(known.method, method))) { continue; }
                ToolMethod tool = of(method, mark.get());
                ToolMethod other = tools.putIfAbsent(tool.spec.name(), tool);
                if (other != null && other.method.getDeclaringClass() == owner) {
                    throw new IllegalArgumentException(type.getName() + " has two tools called " + tool.spec.name()
                            + ": give one of them another name in its annotation");
                }
            }
        }
        return List.copyOf(tools.values());
    }

    /** Classes come before interfaces, and each type comes before the one that it extends. */
    private static List<Class<?>> supertypes(Class<?> type) {
        List<Class<?>> all = new ArrayList<>();
        for (Class<?> owner = type; owner != null && owner != Object.class; owner = owner.getSuperclass()) {
            all.add(owner);
        }
        for (int i = 0; i < all.size(); i++) {
            Arrays.stream(all.get(i).getInterfaces()).filter(each -> !all.contains(each)).forEach(all::add);
        }
        return all;
    }

    private static boolean overrides(Method one, Method other) {
        return one.getName().equals(other.getName())
                && Arrays.equals(one.getParameterTypes(), other.getParameterTypes());
    }

    private static ToolMethod of(Method method, Annotation mark) {
        boolean isHoneTool = mark instanceof Tool;
        Map<String, Object> properties = new LinkedHashMap<>();
        List<String> names = new ArrayList<>();
        List<Boolean> optional = new ArrayList<>();
        for (Parameter parameter : method.getParameters()) {
            if (isManaged(parameter)) {
                names.add("");
                optional.add(true);
                continue;
            }
            Optional<Annotation> arg = find(parameter.getAnnotations(), ARGS);
            String name = arg.map(each -> text(each, each instanceof Arg ? "value" : "name"))
                    .filter(given -> !given.isEmpty()).orElseGet(() -> named(parameter));
            String description = arg.map(each -> text(each, "description").isEmpty() && !(each instanceof Arg)
                    ? text(each, "value")
                    : text(each, "description")).orElse("");
            Map<String, Object> schema = new LinkedHashMap<>(ArgType.schema(parameter.getParameterizedType()));
            if (!description.isEmpty()) { schema.put("description", description); }
            properties.put(name, schema);
            names.add(name);
            optional.add(ArgType.optional(parameter.getType()) || defaultValue(parameter).isPresent()
                    || marksOptional(List.of(parameter.getAnnotations()), parameter.getAnnotatedType()));
        }
        List<String> required = IntStream.range(0, names.size()).filter(i -> !optional.get(i)).mapToObj(names::get)
                .toList();
        String name = text(mark, "name");
        method.setAccessible(true);
        return new ToolMethod(method, new ToolSpec(name.isEmpty() ? method.getName() : name,
                isHoneTool || text(mark, "description").isEmpty() ? text(mark, "value") : text(mark, "description"),
                ArgType.object(properties, required)), names, optional);
    }

    /** Whether annotations allow a parameter or property to be missing. Every library has its own {@code Nullable}. */
    static boolean marksOptional(List<Annotation> marks, AnnotatedType type) {
        return Stream.concat(marks.stream(), Arrays.stream(type.getAnnotations()))
                .anyMatch(mark -> mark.annotationType().getSimpleName().equals("Nullable")
                        || ARGS.contains(mark.annotationType().getName())
                                && (value(mark, "optional").equals(true) || value(mark, "required").equals(false))
                        || mark instanceof JsonProperty property && !property.required());
    }

    private static Optional<String> defaultValue(Parameter parameter) {
        return find(parameter.getAnnotations(), ARGS)
                .filter(mark -> Arrays.stream(mark.annotationType().getMethods())
                        .anyMatch(element -> element.getName().equals("defaultValue")))
                .map(mark -> text(mark, "defaultValue")).filter(text -> !text.startsWith(NO_DEFAULT));
    }

    private static boolean isManaged(Parameter parameter) {
        return MANAGED.contains(parameter.getType().getName())
                || find(parameter.getAnnotations(), MANAGED).isPresent();
    }

    /** An empty context, or 0 as the id of the conversation; null if the type has no such value. */
    private static @Nullable Object managed(Class<?> type) throws ReflectiveOperationException {
        if (type == UUID.class) { return new UUID(0, 0); }
        if (type.isPrimitive() || type == String.class || type == Object.class || Number.class.isAssignableFrom(type)) {
            return ArgType.column("id", "0", type);
        }
        for (Constructor<?> each : type.getConstructors()) {
            if (each.getParameterCount() == 0) { return each.newInstance(); }
            if (each.getParameterCount() == 1 && each.getParameterTypes()[0] == Map.class) {
                return each.newInstance(Map.of());
            }
        }
        return null;
    }

    static Optional<Annotation> find(Annotation[] all, Set<String> names) {
        return Arrays.stream(all).filter(each -> names.contains(each.annotationType().getName())).findFirst();
    }

    /** @throws IllegalArgumentException if the compiler did not keep the name */
    static String named(Parameter parameter) {
        if (parameter.isNamePresent()) { return parameter.getName(); }
        throw new IllegalArgumentException("a parameter of " + parameter.getDeclaringExecutable()
                + " has no name in the class file: annotate it with @Arg(\"name\"), or compile with -parameters");
    }

    /** The value of an annotation as text; empty if it has no such element. */
    static String text(Annotation mark, String element) {
        return value(mark, element) instanceof String[] lines
                ? String.join("\n", lines)
                : String.valueOf(value(mark, element));
    }

    private static Object value(Annotation mark, String element) {
        try {
            return mark.annotationType().getMethod(element).invoke(mark);
        } catch (ReflectiveOperationException missing) {
            return "";
        }
    }

    /** Calls the method. */
    Observation call(Object target, ToolCall call) throws Exception {
        List<String> seen = names.stream().filter(name -> !name.isEmpty()).toList();
        List<String> unknown = call.arguments().keySet().stream().filter(name -> !seen.contains(name)).toList();
        if (!unknown.isEmpty()) {
            throw new Mistake("unknown argument " + String.join(", ", unknown) + ": "
                    + spec.name() + " has " + (seen.isEmpty() ? "no arguments" : String.join(", ", seen)));
        }
        @Nullable
        Object[] values = new Object[names.size()];
        for (int i = 0; i < values.length; i++) {
            String name = names.get(i);
            if (name.isEmpty()) {
                values[i] = managed(method.getParameterTypes()[i]);
                continue;
            }
            if (!call.arguments().containsKey(name) && !optional.get(i)) {
                throw new Mistake("argument " + name + " of " + spec.name() + " is missing");
            }
            Object given = call.arguments().get(name);
            values[i] = argument(i, given instanceof Optional<?> none ? none.orElse(null) : given);
        }
        Object returned = invoke(method, target, values);
        Object result = awaited(returned);
        boolean nothing = method.getReturnType() == void.class || result == null && returned != null;
        return result instanceof Observation observation
                ? observation
                : Observation.of(nothing ? "done" : ArgType.text(result));
    }

    /** A missing argument gets its default. Without one it is null, empty, 0 or false. */
    private @Nullable Object argument(int index, @Nullable Object given) {
        Parameter parameter = method.getParameters()[index];
        Optional<String> preset = defaultValue(parameter);
        if (given == null && preset.isPresent()) {
            return ArgType.column(names.get(index), preset.get(), parameter.getParameterizedType());
        }
        return given == null && optional.get(index) && parameter.getType().isPrimitive()
                ? java.lang.reflect.Array.get(java.lang.reflect.Array.newInstance(parameter.getType(), 1), 0)
                : ArgType.value(names.get(index), given, parameter.getParameterizedType());
    }

    /** The result of an asynchronous tool. */
    private static @Nullable Object awaited(@Nullable Object result) throws Exception {
        Object pending = result instanceof CompletionStage<?> stage ? stage.toCompletableFuture() : result;
        if (!(pending instanceof Future<?> future)) { return result; }
        try {
            return future.get();
        } catch (ExecutionException thrown) {
            throw thrown.getCause() instanceof Exception cause ? cause : thrown;
        } finally {
            future.cancel(true);
        }
    }

    /** Calls a method and throws its own exception. */
    static @Nullable Object invoke(Method method, Object target, @Nullable Object... values) throws Exception {
        try {
            return method.invoke(target, values);
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof Exception cause) { throw cause; }
            throw thrown;
        }
    }

    /** A mistake of the model in a call, such as an unknown argument. Only the model reads it. */
    static final class Mistake extends IllegalArgumentException {
        Mistake(String message) { super(message); }

        Mistake(String message, Throwable cause) { super(message, cause); }
    }
}
