package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Serializes records compactly and bit for bit. Supported components are {@code int}, {@code double}, {@code boolean},
 * strings, enum constants, arrays of {@code int} and {@code float}, token sets, and records, including those in sealed
 * hierarchies. Lists, optionals and maps of these types are also supported; map keys are strings or enum constants.
 */
public final class RecordBytes {
    private RecordBytes() {}

    public static byte[] of(List<?> records) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(bytes)))) {
            write(records, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen in memory
        }
        return bytes.toByteArray();
    }

    /** @throws CheckpointException if the bytes were not written by {@link #of} for records of this type */
    public static <R> List<R> read(byte[] bytes, Class<R> type) {
        try (DataInputStream in = new DataInputStream(
                new BufferedInputStream(new InflaterInputStream(new ByteArrayInputStream(bytes))))) {
            return list(type, in).stream().map(type::cast).toList();
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            throw new CheckpointException("Found rows that cannot be read (" + e + "), expected rows of the type "
                    + type.getSimpleName() + ", in the checkpoint. It is damaged: resume from another checkpoint.", e);
        }
    }

    private static void write(Object value, DataOutputStream out) throws IOException {
        switch (value) {
            case Integer number -> out.writeInt(number);
            case Double number -> out.writeDouble(number);
            case Boolean truth -> out.writeBoolean(truth);
            case Enum<?> constant -> out.writeInt(constant.ordinal());
            case String text -> {
                byte[] bytes = text.getBytes(StandardCharsets.UTF_8); // writeUTF is limited to 65,535 bytes
                out.writeInt(bytes.length);
                out.write(bytes);
            }
            case int[] numbers -> write(numbers, out);
            case float[] numbers -> {
                out.writeInt(numbers.length);
                for (float number : numbers) { out.writeInt(Float.floatToRawIntBits(number)); }
            }
            case TokenSet set -> write(set.isAll() ? List.of() : List.of(set.ids()), out);
            case Optional<?> optional -> write(optional.stream().toList(), out);
            case OptionalDouble optional -> write(optional.stream().boxed().toList(), out);
            case List<?> list -> {
                out.writeInt(list.size());
                for (Object each : list) { write(each, out); }
            }
            case Map<?, ?> map -> {
                out.writeInt(map.size());
                for (Map.Entry<?, ?> each : map.entrySet()) {
                    write(each.getKey(), out);
                    write(each.getValue(), out);
                }
            }
            case Record record -> {
                List<Class<?>> family = family(record.getClass());
                if (!family.isEmpty()) { out.writeInt(family.indexOf(record.getClass())); }
                for (RecordComponent component : record.getClass().getRecordComponents()) {
                    write(component(record, component.getAccessor()), out);
                }
            }
            default -> throw new IllegalArgumentException("a " + value.getClass() + " in a checkpoint's row");
        }
    }

    /**
     * Returns all records of the sealed interface that the type is or implements; empty if there is no such interface.
     */
    private static List<Class<?>> family(Class<?> type) {
        return Stream.concat(Stream.of(type), Arrays.stream(type.getInterfaces())).filter(Class::isSealed)
                .flatMap(sealed -> Arrays.stream(sealed.getPermittedSubclasses())).toList();
    }

    private static Object component(Record record, Method accessor) {
        try {
            accessor.setAccessible(true);
            return accessor.invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(accessor + " of a record cannot be read", e);
        }
    }

    /**
     * Writes the differences between neighbours with 7 bits per byte, because sorted ids and positions have small
     * differences.
     */
    private static void write(int[] numbers, DataOutputStream out) throws IOException {
        out.writeInt(numbers.length);
        int before = 0;
        for (int number : numbers) {
            int gap = number - before;
            int left = gap << 1 ^ gap >> 31;
            for (; (left & ~0x7F) != 0; left >>>= 7) { out.write(left & 0x7F | 0x80); }
            out.write(left);
            before = number;
        }
    }

    private static int[] ints(DataInputStream in) throws IOException {
        int[] numbers = new int[in.readInt()];
        int before = 0;
        for (int i = 0; i < numbers.length; i++) {
            int gap = 0;
            int next = 0x80;
            for (int shift = 0; next >= 0x80; shift += 7) {
                next = in.readUnsignedByte();
                gap |= (next & 0x7F) << shift;
            }
            before += gap >>> 1 ^ -(gap & 1);
            numbers[i] = before;
        }
        return numbers;
    }

    private static float[] floats(DataInputStream in) throws IOException {
        float[] numbers = new float[in.readInt()];
        for (int i = 0; i < numbers.length; i++) { numbers[i] = Float.intBitsToFloat(in.readInt()); }
        return numbers;
    }

    private static List<Object> list(Type of, DataInputStream in) throws IOException, ReflectiveOperationException {
        List<Object> list = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) { list.add(read(of, in)); }
        return list;
    }

    private static Object read(Type type, DataInputStream in) throws IOException, ReflectiveOperationException {
        if (type instanceof ParameterizedType map && map.getRawType() == Map.class) {
            Map<Object, Object> all = new LinkedHashMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                all.put(read(map.getActualTypeArguments()[0], in), read(map.getActualTypeArguments()[1], in));
            }
            return all;
        }
        if (type instanceof ParameterizedType generic) {
            List<Object> list = list(generic.getActualTypeArguments()[0], in);
            return generic.getRawType() == Optional.class ? list.stream().findFirst() : list;
        }
        if (type == int.class) {
            return in.readInt();
        } else if (type == double.class || type == Double.class) {
            return in.readDouble();
        } else if (type == boolean.class) {
            return in.readBoolean();
        } else if (type == String.class) {
            return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
        } else if (type instanceof Class<?> constants && constants.isEnum()) {
            return constants.getEnumConstants()[in.readInt()];
        } else if (type == int[].class) {
            return ints(in);
        } else if (type == float[].class) {
            return floats(in);
        } else if (type == TokenSet.class) {
            return list(int[].class, in).stream().findFirst().map(ids -> TokenSet.of((int[]) ids)).orElse(TokenSet.ALL);
        } else if (type == OptionalDouble.class) {
            return list(double.class, in).stream().mapToDouble(number -> (double) number).findFirst();
        }
        List<Class<?>> family = family((Class<?>) type);
        return record(family.isEmpty() ? (Class<?>) type : family.get(in.readInt()), in);
    }

    private static Object record(Class<?> type, DataInputStream in) throws IOException, ReflectiveOperationException {
        RecordComponent[] components = type.getRecordComponents();
        Object[] values = new Object[components.length];
        for (int i = 0; i < values.length; i++) { values[i] = read(components[i].getGenericType(), in); }
        Constructor<?> constructor = type.getDeclaredConstructor(
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        constructor.setAccessible(true);
        return constructor.newInstance(values);
    }
}
