package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.template.jinja.JinjaValue.Undefined;
import org.jspecify.annotations.Nullable;

/**
 * The variable {@code loop}. Elements are read one at a time, so that a filter sees the effects of the body. A
 * recursive loop can be called with other elements.
 */
final class JinjaLoop implements Iterator<Object>, JinjaValue.Function {
    private static final Undefined NO_ITEM = new Undefined("there is no such item of the loop");

    private final Iterator<Object> source;
    private final Deque<Object> ahead = new ArrayDeque<>();
    private long index0 = -1;
    private Object previous = NO_ITEM;
    private Object current = NO_ITEM;
    private List<Object> lastChecked = List.of();

    private final int depth;
    private final Optional<Function<Object, Object>> again;

    /**
     * @param depth nesting depth of the recursion
     * @param again runs the body for other elements and returns its text; empty if the loop is not recursive
     */
    JinjaLoop(Iterator<Object> source, int depth, Optional<Function<Object, Object>> again) {
        this.source = source;
        this.depth = depth;
        this.again = again;
    }

    @Override public String name() { return "loop"; }

    @Override public Object call(JinjaRun run, List<Object> positional, Map<String, Object> named) {
        if (positional.size() != 1 || !named.isEmpty()) { throw new JinjaError("loop() needs one argument"); }
        return again.orElseThrow(() -> new JinjaError("The loop must have the 'recursive' marker to be called"
                + " recursively.")).apply(positional.getFirst());
    }

    @Override public boolean hasNext() { return !ahead.isEmpty() || source.hasNext(); }

    @Override public Object next() {
        previous = current;
        current = ahead.isEmpty() ? source.next() : ahead.remove();
        index0++;
        return current;
    }

    @Nullable
    Object attribute(String name) {
        return switch (name) {
            case "index" -> index0 + 1;
            case "index0" -> index0;
            case "first" -> index0 == 0;
            case "last" -> !hasNext();
            case "length" -> length();
            case "revindex" -> length() - index0;
            case "revindex0" -> length() - index0 - 1;
            case "depth" -> depth + 1L;
            case "depth0" -> (long) depth;
            case "previtem" -> previous;
            case "nextitem" -> {
                if (ahead.isEmpty() && source.hasNext()) { ahead.add(source.next()); }
                yield ahead.isEmpty() ? NO_ITEM : ahead.element();
            }
            case "cycle" -> method(name, call -> call.positional().get((int) (index0 % call.positional().size())));
            case "changed" -> method(name, call -> {
                boolean changed = !JinjaOperators.same(call.run(), lastChecked, call.positional());
                lastChecked = call.positional();
                return changed;
            });
            default -> null;
        };
    }

    private Object method(String name, JinjaCall.Body body) {
        return new JinjaValue.Bound(new JinjaCall.Builtin(name, List.of("*"), false, call -> {
            if (call.positional().isEmpty()) { throw new JinjaError("loop." + name + "() needs a value"); }
            return body.result(call);
        }), this);
    }

    private long length() {
        source.forEachRemaining(ahead::add);
        return index0 + 1 + ahead.size();
    }
}
