package dev.hone.config.io;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * Converts records, collections, texts and arrays to bytes and back. All other values, such as enum constants and paths,
 * stay in a table of the codec. So only the same codec can read the bytes, and they are never stored beyond the process.
 */
final class RowCodec {
    private static final Tag[] TAGS = Tag.values();
    private static final int LATIN_1 = 0xFF;
    private static final ClassValue<Shape> SHAPES = new ClassValue<>() {
        @Override protected Shape computeValue(Class<?> type) { return Shape.of(type); }
    };

    private final List<Object> table = new ArrayList<>();
    private final Map<Object, Integer> indices = new HashMap<>();
    private ByteBuffer out = ByteBuffer.allocate(1024);

    private enum Tag {
        NULL,
        NARROW_TEXT,
        WIDE_TEXT,
        INT,
        LONG,
        DOUBLE,
        INTS,
        FLOATS,
        OPTIONAL,
        LIST,
        MAP,
        RECORD,
        SHARED
    }

    /** How to take a record apart and put it together. */
    private record Shape(List<Method> accessors, Constructor<?> constructor) {
        static Shape of(Class<?> type) {
            try {
                List<Method> accessors = Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor)
                        .toList();
                Constructor<?> constructor = type
                        .getDeclaredConstructor(accessors.stream().map(Method::getReturnType).toArray(Class<?>[]::new));
                accessors.forEach(accessor -> accessor.setAccessible(true));
                constructor.setAccessible(true);
                return new Shape(accessors, constructor);
            } catch (NoSuchMethodException impossible) {
                throw new IllegalStateException(type + " has no canonical constructor", impossible);
            }
        }
    }

    byte[] encode(Object row) {
        out.clear();
        try {
            write(row);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("a " + row.getClass().getName() + " cannot be read", failure);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    @Nullable
    Object decode(byte[] bytes) {
        try {
            return read(ByteBuffer.wrap(bytes));
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("a row cannot be restored", failure);
        }
    }

    private void write(@Nullable Object value) throws ReflectiveOperationException {
        switch (value) {
            case null -> begin(Tag.NULL, 0, 0);
            case String text when text.chars().allMatch(c -> c <= LATIN_1) ->
                begin(Tag.NARROW_TEXT, text.length(), text.length()).put(text.getBytes(StandardCharsets.ISO_8859_1));
            case String text -> {
                begin(Tag.WIDE_TEXT, text.length(), 2 * text.length());
                text.chars().forEach(c -> out.putChar((char) c));
            }
            case Integer number -> begin(Tag.INT, number, 0);
            case Long number -> begin(Tag.LONG, 0, Long.BYTES).putLong(number);
            case Double number -> begin(Tag.DOUBLE, 0, Double.BYTES).putDouble(number);
            case int[] numbers -> {
                begin(Tag.INTS, numbers.length, Integer.BYTES * numbers.length);
                for (int number : numbers) { out.putInt(number); }
            }
            case float[] numbers -> {
                begin(Tag.FLOATS, numbers.length, Float.BYTES * numbers.length);
                for (float number : numbers) { out.putFloat(number); }
            }
            case Optional<?> optional -> {
                begin(Tag.OPTIONAL, 0, 0);
                write(optional.orElse(null));
            }
            case List<?> list -> {
                begin(Tag.LIST, list.size(), 0);
                for (Object entry : list) { write(entry); }
            }
            case Map<?, ?> map -> {
                begin(Tag.MAP, map.size(), 0);
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    write(entry.getKey());
                    write(entry.getValue());
                }
            }
            case Record record -> {
                begin(Tag.RECORD, index(record.getClass()), 0);
                for (Method accessor : SHAPES.get(record.getClass()).accessors()) { write(accessor.invoke(record)); }
            }
            default -> begin(Tag.SHARED, index(value), 0);
        }
    }

    /** Writes a tag with a number, and makes room for further bytes. */
    private ByteBuffer begin(Tag tag, int number, int bytes) {
        int needed = 1 + Integer.BYTES + bytes;
        if (out.remaining() < needed) { out = ByteBuffer.allocate(2 * out.capacity() + needed).put(out.flip()); }
        return out.put((byte) tag.ordinal()).putInt(number);
    }

    private int index(Object shared) {
        return indices.computeIfAbsent(shared, added -> {
            table.add(added);
            return table.size() - 1;
        });
    }

    private @Nullable Object read(ByteBuffer in) throws ReflectiveOperationException {
        Tag tag = TAGS[in.get()];
        int number = in.getInt();
        return switch (tag) {
            case NULL -> null;
            case NARROW_TEXT -> new String(in.array(), skip(in, number), number, StandardCharsets.ISO_8859_1);
            case WIDE_TEXT -> in.slice(skip(in, 2 * number), 2 * number).asCharBuffer().toString();
            case INT -> number;
            case LONG -> in.getLong();
            case DOUBLE -> in.getDouble();
            case INTS -> {
                int[] numbers = new int[number];
                for (int i = 0; i < number; i++) { numbers[i] = in.getInt(); }
                yield numbers;
            }
            case FLOATS -> {
                float[] numbers = new float[number];
                for (int i = 0; i < number; i++) { numbers[i] = in.getFloat(); }
                yield numbers;
            }
            case OPTIONAL -> Optional.ofNullable(read(in));
            case LIST -> number == 0 ? List.of() : Arrays.asList(read(in, number));
            case MAP -> {
                Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
                for (int i = 0; i < number; i++) { map.put(read(in), read(in)); }
                yield map;
            }
            case RECORD -> {
                Shape shape = SHAPES.get((Class<?>) table.get(number));
                yield shape.constructor().newInstance(read(in, shape.accessors().size()));
            }
            case SHARED -> table.get(number);
        };
    }

    private @Nullable Object[] read(ByteBuffer in, int count) throws ReflectiveOperationException {
        @Nullable
        Object[] values = new Object[count];
        for (int i = 0; i < count; i++) { values[i] = read(in); }
        return values;
    }

    /** Returns the position before the skipped bytes. */
    private static int skip(ByteBuffer in, int bytes) {
        return in.position(in.position() + bytes).position() - bytes;
    }
}
