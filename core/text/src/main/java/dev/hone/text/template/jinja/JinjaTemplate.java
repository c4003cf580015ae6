package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.RenderedText;
import dev.hone.text.TemplateException;
import dev.hone.text.template.jinja.JinjaNode.Flow;
import dev.hone.text.template.jinja.JinjaNode.Scope;
import org.jspecify.annotations.Nullable;

/**
 * A parsed template. Immutable and thread-safe.
 *
 * @param generates whether it has a {@code {% generation %}} block
 */
public record JinjaTemplate(List<JinjaNode<Flow>> body, boolean generates) {
    private static final int MAX_DEPTH = 200;
    /** The variable whose texts are located in the rendered text. */
    private static final String MESSAGES = "messages";

    /** @throws TemplateException with the line, if the template is invalid or uses unsupported features */
    public static JinjaTemplate parse(String source) { return JinjaParser.parse(source); }

    /**
     * Renders with JSON values as variables; null is None.
     *
     * @param clock for {@code strftime_now}
     * @throws TemplateException with the line
     */
    public RenderedText render(Map<String, ?> variables, Clock clock) {
        JinjaRun run = new JinjaRun(clock);
        Scope scope = new Scope(run, new Scope(run, null, JinjaFunctions.globals()), new HashMap<>());
        JinjaSources sources = new JinjaSources();
        variables.forEach((name, value) -> {
            Object converted = value(name, value, 0);
            scope.set(name, name.equals(MESSAGES) && converted instanceof List<?> list
                    ? sources.messages(list)
                    : converted);
        });
        JinjaNode.all(body, scope.inner());
        return run.rendered(sources);
    }

    private static Object value(String where, @Nullable Object value, int depth) {
        if (depth > MAX_DEPTH) {
            throw new TemplateException(
                    "the variable '" + where + "' is nested more than " + MAX_DEPTH + " levels deep");
        }
        return switch (value) {
            case null -> JinjaValue.None.NONE;
            case JinjaValue.None none -> none;
            case String text -> text;
            case Boolean truth -> truth;
            case BigInteger integer when integer.bitLength() >= Long.SIZE -> integer;
            case Double real -> real;
            case Float real -> (double) real;
            case BigDecimal real -> real.doubleValue();
            case Number integer -> integer.longValue();
            case Map<?, ?> dict -> {
                Map<Object, Object> converted = new LinkedHashMap<>();
                dict.forEach((key, item) -> converted.put(String.valueOf(key), value(where, item, depth + 1)));
                yield converted;
            }
            case Collection<?> list -> list.stream().map(item -> value(where, item, depth + 1)).toList();
            default -> throw new TemplateException("the variable '" + where + "' holds a " + value.getClass().getName()
                    + ": expected a JSON value (text, number, true, false, null, list, map)");
        };
    }
}
