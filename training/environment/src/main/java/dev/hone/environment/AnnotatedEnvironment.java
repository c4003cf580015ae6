package dev.hone.environment;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import org.jspecify.annotations.Nullable;

/** An environment from an object whose methods have annotations. */
final class AnnotatedEnvironment implements Environment {
    private final Object target;
    private final Shape shape;
    private final Map<String, Double> parts = new LinkedHashMap<>();
    private String last = "";

    /** The annotated methods of a class. */
    private record Shape(Map<String, ToolMethod> tools, List<Method> rewards) {
        private static final ClassValue<Shape> KNOWN = new ClassValue<>() {
            @Override protected Shape computeValue(Class<?> type) { return of(type); }
        };

        private static Shape of(Class<?> type) {
            Map<String, ToolMethod> tools = new LinkedHashMap<>();
            ToolMethod.of(type).forEach(tool -> tools.put(tool.spec().name(), tool));
            List<Method> rewards = new ArrayList<>();
            for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
                Arrays.stream(owner.getDeclaredMethods()).filter(each -> each.isAnnotationPresent(Reward.class))
                        .sorted(Comparator.comparing(Method::getName)).forEach(rewards::add);
            }
            for (Method reward : rewards) {
                Class<?>[] given = reward.getParameterTypes();
                if (given.length > 1 || given.length == 1 && given[0] != String.class) {
                    throw new IllegalArgumentException(reward + " is a reward with parameters "
                            + Arrays.toString(given) + ": expected none, or a String for the last reply");
                }
                reward.setAccessible(true);
            }
            if (tools.isEmpty()) {
                throw new IllegalArgumentException(type.getName() + " has no method with @Tool: expected an"
                        + " implementation of dev.hone.environment.Environment, or a class with tools");
            }
            return new Shape(tools, List.copyOf(rewards));
        }
    }

    private AnnotatedEnvironment(Object target) {
        this.target = target;
        this.shape = Shape.KNOWN.get(target.getClass());
    }

    static Environment of(Object target) {
        return target instanceof Environment environment ? environment : new AnnotatedEnvironment(target);
    }

    static EnvironmentFactory factory(Class<?> type) {
        if (Modifier.isAbstract(type.getModifiers())) {
            throw new IllegalArgumentException(type.getName() + " is abstract: expected a class with a constructor");
        }
        if (!Environment.class.isAssignableFrom(type)) { Shape.KNOWN.get(type); } // report mistakes at once
        Constructor<?> constructor = constructor(type);
        constructor.setAccessible(true);
        return (task, seed) -> of(create(constructor, task));
    }

    /** The constructor with the row's columns if there is one. */
    private static Constructor<?> constructor(Class<?> type) {
        List<Constructor<?>> all = List.of(type.getDeclaredConstructors());
        return all.stream().filter(AnnotatedEnvironment::takesRow).findFirst()
                .or(() -> all.stream().filter(each -> each.getParameterCount() == 0).findFirst())
                .or(() -> all.stream().filter(each -> all.size() == 1).findFirst())
                .filter(each -> each.getDeclaringClass().getEnclosingClass() == null
                        || Modifier.isStatic(type.getModifiers()))
                .orElseThrow(() -> new IllegalArgumentException(type.getName() + " has "
                        + (all.size() == 1 ? "no static class" : all.size() + " constructors") + ": expected one"
                        + " without parameters, with a Map<String, String> for the row's columns, or with parameters"
                        + " that are named like columns"));
    }

    private static boolean takesRow(Constructor<?> constructor) {
        return constructor.getParameterCount() == 1 && constructor.getParameterTypes()[0] == Map.class;
    }

    private static Object create(Constructor<?> constructor, Task task) throws Exception {
        List<@Nullable Object> values = new ArrayList<>();
        if (takesRow(constructor)) {
            values.add(task.facts());
        } else {
            for (Parameter parameter : constructor.getParameters()) { values.add(column(parameter, task)); }
        }
        try {
            return constructor.newInstance(values.toArray());
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof Exception cause) { throw cause; }
            throw thrown;
        }
    }

    private static @Nullable Object column(Parameter parameter, Task task) {
        Arg mark = parameter.getAnnotation(Arg.class);
        String name = mark == null || mark.value().isEmpty() ? ToolMethod.named(parameter) : mark.value();
        String text = task.facts().get(name);
        if (text == null && !ArgType.optional(parameter.getType()) && (mark == null || !mark.optional())) {
            throw new IllegalArgumentException("the row has no column " + name + ", which "
                    + parameter.getDeclaringExecutable().getDeclaringClass().getSimpleName() + " needs: expected one"
                    + " of " + new TreeSet<>(task.facts().keySet()));
        }
        return ArgType.column(name, text == null ? "null" : text, parameter.getParameterizedType());
    }

    @Override
    public List<ToolSpec> tools() { return shape.tools.values().stream().map(ToolMethod::spec).toList(); }

    @Override public Observation call(ToolCall call) throws Exception {
        return Objects.requireNonNull(shape.tools.get(call.name()), call.name()).call(target, call);
    }

    @Override public Observation reply(String text) {
        last = text;
        return Observation.end();
    }

    @Override public Optional<Score> reward() throws Exception {
        if (shape.rewards.isEmpty()) { return Optional.empty(); }
        double sum = 0;
        for (Method method : shape.rewards) {
            Score score = score(method.getParameterCount() == 0
                    ? ToolMethod.invoke(method, target)
                    : ToolMethod.invoke(method, target, last), method);
            if (!score.usable()) { return Optional.of(score); }
            sum += score.total();
            if (shape.rewards.size() > 1) { parts.put("environment/" + method.getName(), score.total()); }
        }
        return Optional.of(Score.of(sum));
    }

    private static Score score(@Nullable Object result, Method method) {
        return switch (result) {
            case Score score -> score;
            case Boolean truth -> Score.of(truth);
            case Number number -> Score.of(number.doubleValue());
            case null, default -> throw new IllegalArgumentException(method + " returned " + result + ": expected a"
                    + " number, a boolean or a Score");
        };
    }

    @Override public Map<String, Double> metrics() { return parts; }

    @Override
    public void close() throws Exception { if (target instanceof AutoCloseable resource) { resource.close(); } }
}
