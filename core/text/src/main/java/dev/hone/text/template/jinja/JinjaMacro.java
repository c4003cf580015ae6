package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.template.jinja.JinjaNode.Flow;
import dev.hone.text.template.jinja.JinjaNode.Scope;
import org.jspecify.annotations.Nullable;

/**
 * A macro, or the body of a call block, with the variables of its scope.
 *
 * @param parameters with their defaults; those without a default come first and have an Undefined
 * @param extras which of the names varargs, kwargs and caller the body uses
 */
record JinjaMacro(String name, Map<String, JinjaNode<Object>> parameters, Set<String> extras,
        List<JinjaNode<Flow>> body, Scope home) implements JinjaValue.Function {
    /** The attributes of a macro. */
    @Nullable
    Object attribute(String asked) {
        return switch (asked) {
            case "name" -> name;
            case "arguments" -> new JinjaValue.Sequence("tuple", List.copyOf(parameters.keySet()));
            case "catch_varargs" -> extras.contains("varargs");
            case "catch_kwargs" -> extras.contains("kwargs");
            case "caller" -> extras.contains("caller");
            default -> null;
        };
    }

    @Override public Object call(JinjaRun run, List<Object> positional, Map<String, Object> named) {
        Scope scope = home.inner();
        Map<String, Object> rest = new LinkedHashMap<>(named);
        int place = 0;
        for (Map.Entry<String, JinjaNode<Object>> parameter : parameters.entrySet()) {
            Object given = place < positional.size() ? positional.get(place) : rest.remove(parameter.getKey());
            scope.set(parameter.getKey(), given != null ? given : parameter.getValue().run(scope));
            place++;
        }
        if (extras.contains("caller")) {
            Object block = rest.remove("caller");
            scope.set("caller", block != null ? block : new JinjaValue.Undefined("No caller defined"));
        }
        if (extras.contains("varargs")) {
            scope.set("varargs", new JinjaValue.Sequence("tuple",
                    positional.subList(Math.min(place, positional.size()), positional.size())));
        } else if (positional.size() > place) {
            throw new JinjaError("macro '" + name + "' takes not more than " + place + " argument(s)");
        }
        if (extras.contains("kwargs")) {
            scope.set("kwargs", rest);
        } else if (!rest.isEmpty()) {
            throw new JinjaError("macro '" + name + "' takes no keyword argument '" + rest.keySet().iterator().next()
                    + "'");
        }
        return run.capture(() -> JinjaNode.all(body, scope.inner()));
    }
}
