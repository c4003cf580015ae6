package dev.hone;

import module java.base;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.rollout.constraint.JsonMappers;
import dev.hone.text.Message;
import org.jspecify.annotations.Nullable;

/** Checks the values in a program's rows and converts them to JSON values. */
final class Values {
    private static final int DEEPEST = 50;
    private static final ClassValue<Map<String, Method>> COLUMNS = new ClassValue<>() {
        @Override protected Map<String, Method> computeValue(Class<?> type) {
            Map<String, Method> accessors = new LinkedHashMap<>();
            for (RecordComponent component : JsonMappers.writtenComponents(type)) {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                accessors.put(component.getName().replaceAll("([a-z0-9])([A-Z])", "$1_$2").toLowerCase(Locale.ROOT),
                        accessor);
            }
            return accessors;
        }
    };

    private Values() {}

    /** @throws NullPointerException with the name, if the value is null */
    static <T> T present(String name, @Nullable T value) {
        if (value == null) { throw new NullPointerException(name + " is null"); }
        return value;
    }

    /** An immutable copy of a list without nulls. */
    static <T> List<T> list(String name, List<T> values) {
        present(name, values).forEach(value -> present("an entry of " + name, value));
        return List.copyOf(values);
    }

    /** The text of a row's input, which is a string or a value that becomes JSON. */
    static <T> Function<T, String> prompts(Function<? super T, ?> input) {
        return row -> AnswerType.promptOf(present("the prompt", input.apply(row)));
    }

    static <T> Collection<? extends T> collection(Iterable<? extends T> rows) {
        return rows instanceof Collection<? extends T> all
                ? all
                : StreamSupport.stream(rows.spliterator(), false).toList();
    }

    static List<Message> question(String prompt) { return List.of(Message.user(present("prompt", prompt))); }

    /** The components of a record, by their names in snake_case, except the ignored ones. */
    static Map<String, @Nullable Object> columns(Record row) { return columns(row, 0); }

    /** A value of a column, as a JSON value. An empty Optional becomes null. */
    static @Nullable Object json(String name, @Nullable Object value) { return json(name, value, 0); }

    private static Map<String, @Nullable Object> columns(Record row, int depth) {
        Map<String, @Nullable Object> columns = new LinkedHashMap<>();
        for (Map.Entry<String, Method> column : COLUMNS.get(row.getClass()).entrySet()) {
            try {
                columns.put(column.getKey(), json(column.getKey(), column.getValue().invoke(row), depth + 1));
            } catch (ReflectiveOperationException failure) {
                throw new IllegalStateException(column.getKey() + " cannot be read: " + failure.getCause(), failure);
            }
        }
        return columns;
    }

    private static @Nullable Object json(String name, @Nullable Object value, int depth) {
        if (depth > DEEPEST) { throw new IllegalArgumentException(name + " has more than " + DEEPEST + " levels"); }
        return switch (present(name, value)) {
            case String _,Boolean _,Number _ -> value;
            case Optional<?> optional -> optional.isEmpty() ? null : json(name, optional.get(), depth);
            case Message message -> {
                present("the content of a message in " + name, message.content());
                yield message.toMap();
            }
            case Record nested -> columns(nested, depth);
            case Object[] array -> json(name, Arrays.asList(array), depth);
            case Collection<?> entries -> {
                List<@Nullable Object> list = new ArrayList<>();
                entries.forEach(entry -> list.add(json("an entry of " + name, entry, depth + 1)));
                yield list;
            }
            case Map<?, ?> entries -> {
                // The order of Map.of differs between processes, but a resumed run needs the same rows.
                Map<String, @Nullable Object> map = entries instanceof SequencedMap
                        ? new LinkedHashMap<>()
                        : new TreeMap<>();
                entries.forEach((key, entry) -> map.put("" + key, json(name + "." + key, entry, depth + 1)));
                yield map;
            }
            case Object other -> other.getClass().isArray() ? other : other.toString();
        };
    }
}
