package dev.hone.tensor.pickle;

import module java.base;

/**
 * Parses Python's pickle format, protocols 2 to 5, as data. The names of classes and functions are never looked up, and
 * calls are only recorded, so a file cannot run code.
 *
 * <p>The values are {@link String}, {@link Long}, {@link Double}, {@link Boolean}, {@link List} for lists, tuples and
 * sets, and the types in this class. Values can contain themselves, so callers must not print, hash or compare
 * containers.
 */
final class Pickle {
    /** Limits the memory for values. A tensor takes about 30 opcodes. */
    private static final int MOST_OPCODES = 2_000_000;
    private static final int LONGEST_NAME = 200;

    private final ByteBuffer bytes;
    private final List<Object> stack = new ArrayList<>();
    private final Deque<Integer> marks = new ArrayDeque<>();
    private final Map<Integer, Object> memo = new HashMap<>();
    private final Set<String> names = new LinkedHashSet<>();
    private final List<Persistent> references = new ArrayList<>();

    /** Values without content. {@code SKIPPED} replaces bytes and integers above 64 bits. */
    enum Blank {
        NONE, SKIPPED
    }

    /** The qualified name of a class or function. */
    record Global(String name) {}

    /** A reference to data outside the pickle. */
    record Persistent(Object id) {}

    /**
     * A dictionary, or the result of a call.
     *
     * @param callable the qualified name; empty for a dictionary and for a callable without a name
     * @param items the entries with texts as keys
     */
    record Instance(String callable, List<?> arguments, Map<String, Object> items) {}

    /** Reads bytes that begin with one or more pickles. */
    Pickle(byte[] bytes) { this.bytes = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN); }

    /** The classes and functions that the pickles so far have named, even in values that were discarded. */
    Set<String> names() { return names; }

    /** The references of the pickles so far. */
    List<Persistent> references() { return references; }

    /** The offset after the last pickle that was read. */
    int position() { return bytes.position(); }

    /** @throws IllegalArgumentException if no pickle follows; the message describes the defect */
    Object next() {
        stack.clear();
        marks.clear();
        memo.clear();
        try {
            int opcodes = 0;
            for (int code = unsigned(); code != '.'; code = unsigned()) {
                if (++opcodes > MOST_OPCODES) {
                    throw new IllegalArgumentException("a pickle with more than " + MOST_OPCODES + " opcodes");
                }
                step(code);
            }
            return stack.removeLast();
        } catch (BufferUnderflowException cut) {
            throw new IllegalArgumentException("a pickle that ends early", cut);
        } catch (NoSuchElementException | IndexOutOfBoundsException missing) {
            throw new IllegalArgumentException("a pickle that lacks a value at byte " + position(), missing);
        }
    }

    private void step(int code) {
        switch (code) {
            case 0x80 -> take(1); // PROTO
            case 0x95 -> take(Long.BYTES); // FRAME
            case '(' -> marks.push(stack.size()); // MARK
            case '0', 'b' -> stack.removeLast(); // POP; BUILD, whose attributes are not needed
            case '1' -> marked(); // POP_MARK
            case 'q' -> memo.put(unsigned(), stack.getLast()); // BINPUT
            case 'r' -> memo.put(bytes.getInt(), stack.getLast()); // LONG_BINPUT
            case 0x94 -> memo.put(memo.size(), stack.getLast()); // MEMOIZE
            case 'a' -> append(last(1)); // APPEND
            case 'e', 0x90 -> append(marked()); // APPENDS, ADDITEMS
            case 's' -> put(last(2)); // SETITEM
            case 'u' -> put(marked()); // SETITEMS
            default -> push(value(code));
        }
    }

    private void push(Object value) {
        if (value instanceof Global global) { names.add(global.name()); }
        if (value instanceof Persistent reference) { references.add(reference); }
        stack.add(value);
    }

    private Object value(int code) {
        return switch (code) {
            case 'N' -> Blank.NONE;
            case 0x88, 0x89 -> code == 0x88; // NEWTRUE, NEWFALSE
            case 'K' -> (long) unsigned(); // BININT1
            case 'M' -> (long) Short.toUnsignedInt(bytes.getShort()); // BININT2
            case 'J' -> (long) bytes.getInt(); // BININT
            case 0x8a -> integer(take(unsigned())); // LONG1
            case 'G' -> Double.longBitsToDouble(Long.reverseBytes(bytes.getLong())); // BINFLOAT
            case 'X', 'T' -> text(bytes.getInt()); // BINUNICODE, BINSTRING
            case 0x8c, 'U' -> text(unsigned()); // SHORT_BINUNICODE, SHORT_BINSTRING
            case 'B', 0x8b -> skipped(bytes.getInt()); // BINBYTES, LONG4
            case 'C' -> skipped(unsigned()); // SHORT_BINBYTES
            case 0x8e, 0x96 -> skipped(bytes.getLong()); // BINBYTES8, BYTEARRAY8
            case ']', ')', 0x8f -> new ArrayList<>(); // EMPTY_LIST, EMPTY_TUPLE, EMPTY_SET
            case 0x85, 0x86, 0x87 -> last(code - 0x84); // TUPLE1 to TUPLE3
            case 't', 0x91 -> marked(); // TUPLE, FROZENSET
            case '}' -> new Instance("", List.of(), new LinkedHashMap<>()); // EMPTY_DICT
            case 'h' -> remembered(unsigned()); // BINGET
            case 'j' -> remembered(bytes.getInt()); // LONG_BINGET
            case 'c' -> new Global(line() + "." + line()); // GLOBAL
            case 0x93 -> global(last(2)); // STACK_GLOBAL
            case 'R', 0x81 -> call(last(2)); // REDUCE, NEWOBJ
            case 0x92 -> call(last(3)); // NEWOBJ_EX
            case 'Q' -> new Persistent(stack.removeLast()); // BINPERSID
            default -> throw new IllegalArgumentException(
                    "the unknown pickle opcode 0x%02x at byte %d".formatted(code, bytes.position() - 1));
        };
    }

    private int unsigned() { return Byte.toUnsignedInt(bytes.get()); }

    private byte[] take(long count) {
        if (count < 0 || count > bytes.remaining()) { throw new BufferUnderflowException(); }
        byte[] taken = new byte[(int) count];
        bytes.get(taken);
        return taken;
    }

    private String text(int count) { return new String(take(count), StandardCharsets.UTF_8); }

    private Blank skipped(long count) {
        take(count);
        return Blank.SKIPPED;
    }

    private String line() {
        StringBuilder line = new StringBuilder();
        for (int next = unsigned(); next != '\n'; next = unsigned()) { line.append((char) next); }
        return line.toString();
    }

    /** Converts little-endian two's complement. */
    private static Object integer(byte[] digits) {
        if (digits.length > Long.BYTES) { return Blank.SKIPPED; }
        long value = 0;
        for (int i = digits.length - 1; i >= 0; i--) {
            value = (value << Byte.SIZE) | (i == digits.length - 1 ? digits[i] : Byte.toUnsignedInt(digits[i]));
        }
        return value;
    }

    private Object remembered(int index) { return Optional.ofNullable(memo.get(index)).orElseThrow(); }

    /** Removes the values above the last mark. */
    private List<Object> marked() { return last(stack.size() - marks.pop()); }

    private List<Object> last(int count) {
        if (count < 0) { throw new NoSuchElementException(); }
        List<Object> top = stack.subList(stack.size() - count, stack.size());
        List<Object> values = new ArrayList<>(top);
        top.clear();
        return values;
    }

    @SuppressWarnings("unchecked") // all lists on the stack are lists of objects
    private void append(List<Object> values) {
        if (stack.getLast() instanceof List<?> list) { ((List<Object>) list).addAll(values); }
    }

    private void put(List<Object> pairs) {
        if (!(stack.getLast() instanceof Instance target)) { return; }
        for (int i = 0; i < pairs.size(); i += 2) {
            if (pairs.get(i) instanceof String key) { target.items().put(key, pairs.get(i + 1)); }
        }
    }

    private static Global global(List<Object> parts) {
        if (parts.get(0) instanceof String module && parts.get(1) instanceof String name) {
            if (module.length() + name.length() > LONGEST_NAME) {
                throw new IllegalArgumentException("a name of more than " + LONGEST_NAME + " characters");
            }
            return new Global(module + "." + name);
        }
        throw new NoSuchElementException();
    }

    private static Instance call(List<Object> parts) {
        return new Instance(parts.get(0) instanceof Global global ? global.name() : "",
                parts.get(1) instanceof List<?> arguments ? arguments : List.of(), new LinkedHashMap<>());
    }
}
