package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.template.jinja.JinjaValue.Undefined;
import org.jspecify.annotations.Nullable;

/** Python's operators for the values of a template, with the same type errors as in Python. */
final class JinjaOperators {
    private static final List<String> ESCAPES = List.of("&amp;", "&lt;", "&gt;", "&#39;", "&#34;");

    private JinjaOperators() {}

    /** {@code left operator right}, of the arithmetic operators and {@code ~}. */
    static Object binary(JinjaRun run, String operator, Object left, Object right) {
        if (operator.equals("~")) { return joined(run, JinjaWriter.print(run, left), JinjaWriter.print(run, right)); }
        if (operator.equals("%") && left instanceof CharSequence format) {
            return marked(left, JinjaFormat.printf(run, format, right));
        }
        requireDefined(left);
        requireDefined(right);
        if (JinjaNumbers.isNumber(left) && JinjaNumbers.isNumber(right)) {
            return JinjaNumbers.arithmetic(operator, left, right);
        }
        if (operator.equals("+") && left instanceof CharSequence a && right instanceof CharSequence b) {
            return JinjaString.isMarkup(a) || JinjaString.isMarkup(b)
                    ? JinjaString.markup(joined(run, escaped(run, a), escaped(run, b)))
                    : joined(run, a, b);
        }
        if (operator.equals("+") && left instanceof List<?> a && right instanceof List<?> b && sameType(a, b)) {
            run.steps((long) a.size() + b.size());
            return like(a, Stream.concat(a.stream(), b.stream()).toList());
        }
        if (operator.equals("*") && JinjaNumbers.isInteger(right)) {
            return repeat(run, left, JinjaNumbers.integer(right));
        }
        if (operator.equals("*") && JinjaNumbers.isInteger(left)) {
            return repeat(run, right, JinjaNumbers.integer(left));
        }
        throw new JinjaError(operator.equals("+") && left instanceof CharSequence
                ? "can only concatenate str (not \"" + JinjaValue.type(right) + "\") to str"
                : "unsupported operand types for " + operator + ": '" + JinjaValue.type(left) + "' and '"
                        + JinjaValue.type(right) + "'");
    }

    private static CharSequence joined(JinjaRun run, CharSequence left, CharSequence right) {
        return new JinjaString.Builder(run).append(left).append(right).build();
    }

    /** Escapes special characters of HTML; Markup does not change. */
    static CharSequence escaped(JinjaRun run, CharSequence text) {
        return JinjaString.isMarkup(text) ? text : escapedAgain(run, text);
    }

    static CharSequence escapedAgain(JinjaRun run, CharSequence text) {
        JinjaString.Builder escaped = new JinjaString.Builder(run);
        for (int i = 0; i < text.length(); i++) {
            int special = "&<>'\"".indexOf(text.charAt(i));
            escaped.appendFor(text, i, special < 0 ? text.subSequence(i, i + 1).toString() : ESCAPES.get(special));
        }
        return escaped.build();
    }

    private static boolean sameType(Object left, Object right) {
        return JinjaValue.type(left).equals(JinjaValue.type(right));
    }

    /** A tuple if the original value is a tuple, otherwise a list. */
    private static Object like(List<?> original, List<?> items) {
        return JinjaValue.isTuple(original) ? new JinjaValue.Sequence("tuple", items) : items;
    }

    private static Object repeat(JinjaRun run, Object value, long count) {
        if (value instanceof CharSequence text) { return marked(value, run.repeat(text, count)); }
        if (!(value instanceof List<?> list) || value instanceof JinjaValue.Range) {
            throw new JinjaError("unsupported operand types for *: '" + JinjaValue.type(value) + "' and 'int'");
        }
        List<Object> items = new ArrayList<>();
        for (long i = 0; i < count && !list.isEmpty(); i++) {
            run.steps(list.size());
            items.addAll(list);
        }
        return like(list, items);
    }

    /** Converts a text, or the texts in a list, to Markup if the original is Markup. */
    static Object marked(Object original, Object result) {
        if (!JinjaString.isMarkup(original)) { return result; }
        return switch (result) {
            case CharSequence text -> JinjaString.markup(text);
            case List<?> list -> like(list, list.stream().map(part -> marked(original, part)).toList());
            default -> result;
        };
    }

    /** {@code -value} and {@code +value}. */
    static Object signed(String sign, Object value) {
        requireDefined(value);
        if (!JinjaNumbers.isNumber(value)) {
            throw new JinjaError("bad operand type for unary " + sign + ": '" + JinjaValue.type(value) + "'");
        }
        return JinjaNumbers.arithmetic("*", value, sign.equals("-") ? -1L : 1L);
    }

    /** Throws an error for an undefined value. */
    static void requireDefined(Object value) {
        if (value instanceof Undefined undefined) { throw new JinjaError(undefined.why()); }
    }

    /** One comparison: {@code == != < <= > >= in} or {@code not in}. */
    static boolean compare(JinjaRun run, String operator, Object left, Object right) {
        return switch (operator) {
            case "==" -> same(run, left, right);
            case "!=" -> !same(run, left, right);
            case "in" -> contains(run, right, left);
            case "not in" -> !contains(run, right, left);
            default -> {
                if (left.equals(Double.NaN) || right.equals(Double.NaN)) { yield false; }
                int order = order(run, left, right, operator);
                yield order == 0 ? operator.endsWith("=") : order < 0 == operator.startsWith("<");
            }
        };
    }

    /** {@code left == right}; functions, namespaces and generators equal only themselves. */
    @SuppressWarnings("ReferenceEquality")
    static boolean same(JinjaRun run, Object left, Object right) {
        run.read(left);
        if (JinjaNumbers.isNumber(left) && JinjaNumbers.isNumber(right)) {
            return !left.equals(Double.NaN) && !right.equals(Double.NaN) && JinjaNumbers.compare(left, right) == 0;
        }
        run.enter();
        boolean same = switch (left) {
            case CharSequence a when right instanceof CharSequence b -> a.toString().equals(b.toString());
            case List<?> a when right instanceof List<?> b -> sameType(a, b) && a.size() == b.size()
                    && IntStream.range(0, a.size()).allMatch(i -> same(run, a.get(i), b.get(i)));
            case Map<?, ?> a when right instanceof Map<?, ?> b ->
                a.size() == b.size() && a.entrySet().stream().allMatch(entry -> {
                    Object other = get(run, b, entry.getKey());
                    return other != null && same(run, entry.getValue(), other);
                });
            case Undefined undefined -> right instanceof Undefined;
            default -> left == right;
        };
        run.leave();
        return same;
    }

    /** Compares two values; negative, zero or positive. */
    static int order(JinjaRun run, Object left, Object right, String operator) {
        run.read(left);
        if (JinjaNumbers.isNumber(left) && JinjaNumbers.isNumber(right)) { return JinjaNumbers.compare(left, right); }
        if (left instanceof CharSequence a && right instanceof CharSequence b) { return JinjaText.compare(a, b); }
        if (left instanceof List<?> a && right instanceof List<?> b && sameType(a, b)) {
            run.enter();
            int shorter = Math.min(a.size(), b.size());
            int place = 0;
            while (place < shorter && same(run, a.get(place), b.get(place))) { place++; }
            int order = place == shorter
                    ? Integer.compare(a.size(), b.size())
                    : order(run, a.get(place), b.get(place), operator);
            run.leave();
            return order;
        }
        requireDefined(left);
        requireDefined(right);
        throw new JinjaError("'" + operator + "' not supported between instances of '" + JinjaValue.type(left)
                + "' and '" + JinjaValue.type(right) + "'");
    }

    private static boolean contains(JinjaRun run, Object container, Object item) {
        if (container instanceof CharSequence text) {
            if (!(item instanceof CharSequence)) {
                throw new JinjaError("'in <string>' requires string as left operand, not " + JinjaValue.type(item));
            }
            return text.toString().contains(item.toString());
        }
        if (container instanceof Map<?, ?> dict) { return get(run, dict, key(item)) != null; }
        Iterator<Object> items = iterate(run, container, "argument of type '%s' is not iterable");
        while (items.hasNext()) { if (same(run, items.next(), item)) { return true; } }
        return false;
    }

    /** Whether {@code for} can iterate over a value. */
    static boolean isIterable(Object value) {
        return value instanceof CharSequence || value instanceof List || value instanceof Map
                || value instanceof JinjaValue.Generator || value instanceof JinjaLoop
                || value instanceof JinjaValue.Undefined;
    }

    /** The elements for {@code for}. */
    static Iterator<Object> iterate(JinjaRun run, Object value) {
        return iterate(run, value, "'%s' object is not iterable");
    }

    private static Iterator<Object> iterate(JinjaRun run, Object value, String otherwise) {
        return switch (value) {
            case List<?> list -> Collections.<Object>unmodifiableList(list).iterator();
            case Map<?, ?> dict -> Collections.<Object>unmodifiableSet(dict.keySet()).iterator();
            case CharSequence text -> IntStream.iterate(0, i -> i < text.length(), i -> JinjaText.after(text, i))
                    .<Object>mapToObj(i -> {
                        run.steps(8);
                        return JinjaString.unmarked(JinjaString.part(text, i, JinjaText.after(text, i)));
                    }).iterator();
            case JinjaValue.Generator generator -> generator.items();
            case JinjaLoop loop -> loop;
            case Undefined undefined -> Collections.emptyIterator();
            default -> throw new JinjaError(otherwise.formatted(JinjaValue.type(value)));
        };
    }

    /** {@code list(value)}. */
    static List<Object> list(JinjaRun run, Object value) {
        List<Object> list = new ArrayList<>();
        iterate(run, value).forEachRemaining(item -> {
            run.steps(1);
            list.add(item);
        });
        return list;
    }

    /** {@code len(value)}. */
    static long length(Object value) {
        return switch (value) {
            case CharSequence text -> JinjaText.length(text);
            case List<?> list -> list.size();
            case Map<?, ?> dict -> dict.size();
            case Undefined undefined -> 0;
            default -> throw new JinjaError("object of type '" + JinjaValue.type(value) + "' has no len()");
        };
    }

    /** The value of a key, or null; {@code 1}, {@code 1.0} and {@code true} are the same key. */
    static @Nullable Object get(JinjaRun run, Map<?, ?> dict, Object key) {
        Object found = dict.get(key instanceof CharSequence ? key.toString() : key);
        if (found == null && JinjaNumbers.isNumber(key)) {
            for (Map.Entry<?, ?> entry : dict.entrySet()) {
                found = same(run, entry.getKey(), key) ? entry.getValue() : found;
            }
        }
        return found;
    }

    /** Checks that a value can be a dict's key. */
    static Object key(Object value) {
        if (JinjaValue.isTuple(value)) {
            for (Object item : (List<?>) value) {
                if (key(item) instanceof List) {
                    throw new JinjaError("a tuple that holds tuples is not supported as a dict's key");
                }
            }
        } else if (value instanceof List || value instanceof Map) {
            throw new JinjaError("unhashable type: '" + JinjaValue.type(value) + "'");
        }
        return value instanceof CharSequence ? value.toString() : value;
    }

    /**
     * {@code target.name}: a method or attribute of the value, otherwise its item with that name; {@code target[key]}
     * in the opposite order.
     */
    static Object lookup(JinjaRun run, Object target, Object key, boolean dotted) {
        requireDefined(target);
        Object found = dotted ? builtInAttribute(target, key.toString()) : null;
        if (found == null && target instanceof Map<?, ?> dict) {
            found = key instanceof List || key instanceof Map ? null : get(run, dict, key);
        } else if (JinjaNumbers.isInteger(key) && (target instanceof CharSequence || JinjaValue.isIndexed(target))) {
            long index = JinjaNumbers.integer(key);
            long length = length(target);
            long place = index < 0 ? index + length : index;
            found = place < 0 || place >= length ? null : at(target, (int) place);
        }
        if (found == null && !dotted && key instanceof CharSequence name) {
            found = builtInAttribute(target, name.toString());
        }
        return found == null ? missing(target, key) : found;
    }

    private static Object at(Object target, int place) {
        if (target instanceof List<?> list) { return list.get(place); }
        CharSequence text = (CharSequence) target;
        int start = Character.offsetByCodePoints(text, 0, place);
        return JinjaString.part(text, start, JinjaText.after(text, start));
    }

    /** A method or attribute of a value; null if there is none. */
    static @Nullable Object builtInAttribute(Object target, String name) {
        return switch (target) {
            case JinjaValue.Group group when group.attribute(name) != null -> group.attribute(name);
            case JinjaGlobals.Cycler cycler -> switch (name) {
                case "current" -> cycler.current();
                case "next" -> JinjaGlobals.function(name, cycler::next);
                case "reset" -> JinjaGlobals.function(name, cycler::reset);
                default -> null;
            };
            case JinjaMacro macro -> macro.attribute(name);
            case Number number when name.equals("real") -> number;
            case Number number when name.equals("imag") -> number instanceof Double ? (Object) 0.0 : (Object) 0L;
            case Double real when name.equals("is_integer") ->
                JinjaGlobals.function(name, () -> Double.isFinite(real) && real == Math.rint(real));
            case JinjaValue.Namespace namespace -> namespace.attributes().get(name);
            case JinjaLoop loop -> loop.attribute(name);
            default -> JinjaFunctions.method(target, name);
        };
    }

    private static Undefined missing(Object target, Object key) {
        String type = switch (target) {
            case JinjaValue.None none -> "None";
            case JinjaValue.Namespace namespace -> "'namespace object'";
            default -> "'" + JinjaValue.type(target) + " object'";
        };
        return new Undefined(key instanceof CharSequence name
                ? type + " has no attribute '" + name + "'"
                : type + " has no element " + (JinjaNumbers.isInteger(key) ? key : "of type " + JinjaValue.type(key)));
    }

    /** {@code target[start:stop:step]}; a missing bound is None. */
    static Object slice(JinjaRun run, Object target, Object start, Object stop, Object step) {
        requireDefined(target);
        if (!(target instanceof CharSequence) && !JinjaValue.isIndexed(target)) {
            throw new JinjaError("'" + JinjaValue.type(target) + "' object cannot be sliced");
        }
        long length = length(target);
        long by = Math.clamp(bound(step, 1), -1L << 40, 1L << 40);
        if (by == 0) { throw new JinjaError("slice step cannot be zero"); }
        long low = by > 0 ? 0 : -1;
        long high = by > 0 ? length : length - 1;
        long from = inside(bound(start, by > 0 ? 0 : Long.MAX_VALUE), length, low, high);
        long to = inside(bound(stop, by > 0 ? Long.MAX_VALUE : Long.MIN_VALUE), length, low, high);
        if (target instanceof JinjaValue.Range range) { return range.part(from, to, by); }
        LongStream places = LongStream.iterate(from, i -> by > 0 ? i < to : i > to, i -> i + by);
        if (target instanceof CharSequence text) {
            int[] starts = IntStream.iterate(0, i -> i < text.length(), i -> JinjaText.after(text, i)).toArray();
            if (by == 1) {
                int first = from >= length ? text.length() : starts[(int) from];
                return JinjaString.part(text, first,
                        Math.max(first, to >= length ? text.length() : starts[(int) to]));
            }
            JinjaString.Builder slice = new JinjaString.Builder(run);
            places.map(i -> starts[(int) i]).forEach(i -> slice.append(text, (int) i, JinjaText.after(text, (int) i)));
            return marked(target, slice.build());
        }
        run.steps(length);
        List<?> list = (List<?>) target;
        return like(list, places.mapToObj(i -> list.get((int) i)).toList());
    }

    private static long bound(Object value, long otherwise) {
        if (value == JinjaValue.None.NONE) { return otherwise; }
        if (!JinjaNumbers.isInteger(value)) {
            throw new JinjaError("slice indices must be integers or None, found " + JinjaValue.type(value));
        }
        return JinjaNumbers.integer(value);
    }

    private static long inside(long index, long length, long low, long high) {
        return index < 0 ? Math.max(index + length, low) : Math.min(index, high);
    }
}
