package dev.hone.text.template.jinja;

import static dev.hone.text.template.jinja.JinjaFunctions.TEST;

import module java.base;
import dev.hone.text.template.jinja.JinjaValue.Undefined;

/** Tests, which follow the word {@code is}. */
final class JinjaTests {
    private JinjaTests() {}

    static void addTo(JinjaFunctions table) {
        test(table, "defined", value -> !(value instanceof Undefined));
        test(table, "undefined", Undefined.class::isInstance);
        test(table, "none", JinjaValue.None.NONE::equals);
        test(table, "string", CharSequence.class::isInstance);
        test(table, "mapping", Map.class::isInstance);
        test(table, "iterable", JinjaOperators::isIterable);
        test(table, "sequence", value -> value instanceof CharSequence || JinjaValue.isIndexed(value)
                || value instanceof Map || value instanceof Undefined);
        test(table, "true", Boolean.TRUE::equals);
        test(table, "false", Boolean.FALSE::equals);
        test(table, "boolean", Boolean.class::isInstance);
        test(table, "number", JinjaNumbers::isNumber);
        test(table, "integer", value -> value instanceof Number && !(value instanceof Double));
        test(table, "float", Double.class::isInstance);
        test(table, "callable", value -> value instanceof JinjaValue.Function || value instanceof Undefined);
        test(table, "escaped", JinjaString::isMarkup);
        table.add(TEST, "lower", "", call -> JinjaMethods.isLower(call.text()));
        table.add(TEST, "upper", "", call -> JinjaMethods.isUpper(call.text()));
        table.add(TEST, "filter", "", call -> known(call, JinjaFunctions.FILTER));
        table.add(TEST, "test", "", call -> known(call, TEST));
        table.add(TEST, "odd", "", call -> isRest(call, 2L, 1L));
        table.add(TEST, "even", "", call -> isRest(call, 2L, 0L));
        table.add(TEST, "divisibleby", "num", call -> isRest(call, call.value("num"), 0L));
        table.add(TEST, "sameas", "other", call -> isSame(call.it(), call.value("other")));
        for (String names : List.of("== eq equalto", "!= ne", "< lt lessthan", "<= le", "> gt greaterthan", ">= ge",
                "in")) {
            table.add(TEST, names, "other", call -> JinjaOperators.compare(call.run(), names.split(" ")[0], call.it(),
                    call.value("other")));
        }
    }

    private static void test(JinjaFunctions table, String name, Predicate<Object> test) {
        table.add(TEST, name, "", call -> test.test(call.it()));
    }

    private static boolean known(JinjaCall call, String kind) {
        return JinjaOperators.key(call.it()) instanceof String name && JinjaFunctions.isKnown(kind, name.toString());
    }

    private static boolean isRest(JinjaCall call, Object divisor, Object rest) {
        return JinjaOperators.same(call.run(), JinjaOperators.binary(call.run(), "%", call.it(), divisor), rest);
    }

    /**
     * Whether two values are the same object. Python has a single object for true, false, none, small integers and
     * equal texts of a template; here, equal numbers and texts of the same type count as identical.
     */
    @SuppressWarnings("ReferenceEquality")
    private static boolean isSame(Object one, Object other) {
        return one == other || one instanceof Number && one.equals(other) || one instanceof Boolean && one.equals(other)
                || one instanceof CharSequence text && other instanceof CharSequence
                        && text.toString().equals(other.toString());
    }
}
