package dev.hone.text.template.jinja;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * Python values without a corresponding Java type. The other types are CharSequence (String or {@link JinjaString}),
 * Boolean, Long, Double, List (immutable) and Map (a dict in insertion order, immutable). BigIntegers occur only in the
 * given variables; they can be printed but not used in calculations.
 */
public final class JinjaValue {
    private JinjaValue() {}

    /** Python's {@code None}. */
    public enum None {
        NONE
    }

    /**
     * An undefined name or attribute. It prints as an empty text, is false and empty, and throws an error for any other
     * use.
     *
     * @param why message of this error
     */
    record Undefined(String why) {}

    /** A sequence that is not a list: a tuple, or dict_keys, dict_values and dict_items. */
    static class Sequence extends AbstractList<Object> {
        private final String type;
        private final List<?> items;

        Sequence(String type, List<?> items) {
            this.type = type;
            this.items = items;
        }

        static Sequence tuple(Object... items) { return new Sequence("tuple", List.of(items)); }

        @Override public Object get(int index) { return items.get(index); }

        @Override public int size() { return items.size(); }
    }

    /** A tuple of the filter {@code groupby}, with named elements. */
    static final class Group extends Sequence {
        Group(Object grouper, List<Object> members) { super("tuple", List.of(grouper, members)); }

        @Nullable
        Object attribute(String name) {
            return switch (name) {
                case "grouper" -> getFirst();
                case "list" -> getLast();
                default -> null;
            };
        }
    }

    /** The numbers of {@code range}, which are not stored. */
    static final class Range extends AbstractList<Object> {
        private static final long MAX_SIZE = 100_000;

        private final long start;
        private final long stop;
        private final long step;
        private final int size;

        Range(long start, long stop, long step) {
            if (step == 0) { throw new JinjaError("range() arg 3 must not be zero"); }
            double length = Math.ceil(((double) stop - start) / step);
            if (length > MAX_SIZE) { throw new JinjaError("range() too big: more than " + MAX_SIZE + " numbers"); }
            this.start = start;
            this.stop = stop;
            this.step = step;
            this.size = (int) Math.max(0, length);
        }

        @Override public Object get(int index) { return start + index * step; }

        @Override public int size() { return size; }

        Range part(long from, long to, long by) { return new Range(start + from * step, start + to * step, step * by); }

        @Override
        public String toString() { return "range(" + start + ", " + stop + (step == 1 ? "" : ", " + step) + ")"; }
    }

    /** The result of map, select and similar filters: can be read once and has no length. */
    record Generator(Iterator<Object> items) {}

    /** {@code namespace(…)}: the only value whose attributes a template can set. */
    record Namespace(Map<Object, Object> attributes) {}

    /** A callable value. */
    interface Function {
        String name();

        Object call(JinjaRun run, List<Object> positional, Map<String, Object> named);
    }

    /** A method of a value, or a global function such as {@code range}. */
    record Bound(JinjaCall.Builtin function, Object it) implements Function {
        @Override public String name() { return function.name(); }

        @Override public Object call(JinjaRun run, List<Object> positional, Map<String, Object> named) {
            return function.call(run, it, positional, named);
        }
    }

    /** Python's name for the type of a value, for error messages. */
    static String type(Object value) {
        return switch (value) {
            case None none -> "NoneType";
            case Undefined undefined -> "Undefined";
            case CharSequence text -> JinjaString.isMarkup(text) ? "Markup" : "str";
            case Boolean truth -> "bool";
            case Double real -> "float";
            case Number integer -> "int";
            case Sequence sequence -> sequence.type;
            case Range range -> "range";
            case List<?> list -> "list";
            case Map<?, ?> dict -> "dict";
            case Generator generator -> "generator";
            case Namespace namespace -> "Namespace";
            case JinjaLoop loop -> "LoopContext";
            default -> "function";
        };
    }

    static boolean isTuple(Object value) { return value instanceof Sequence sequence && sequence.type.equals("tuple"); }

    /** Whether it has indexed elements: a list, tuple or range. */
    static boolean isIndexed(Object value) {
        return value instanceof List && (!(value instanceof Sequence) || isTuple(value));
    }

    /** Whether a value counts as true. */
    static boolean truth(Object value) {
        return switch (value) {
            case None none -> false;
            case Undefined undefined -> false;
            case Boolean truth -> truth;
            case CharSequence text -> !text.isEmpty();
            case Double real -> real != 0;
            case Long integer -> integer != 0;
            case List<?> list -> !list.isEmpty();
            case Map<?, ?> dict -> !dict.isEmpty();
            default -> true;
        };
    }
}
