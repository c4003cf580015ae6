package dev.hone.text.template.jinja;

import module java.base;

/**
 * A call of one of the {@link JinjaFunctions}.
 *
 * @param it the value that is filtered or tested, or whose method is called
 * @param positional arguments without a name; empty if the function has named parameters
 */
record JinjaCall(JinjaRun run, String callee, Object it, List<Object> positional, Map<String, Object> named) {
    interface Body {
        Object result(JinjaCall call);
    }

    /**
     * A filter, test, method or function.
     *
     * @param parameters names of the parameters; {@code *} for any arguments
     * @param keywords whether arguments can be passed by name
     */
    record Builtin(String name, List<String> parameters, boolean keywords, Body body) {
        /**
         * Binds the arguments with Python's rules and calls the function. Unknown, duplicate and surplus arguments are
         * errors.
         */
        Object call(JinjaRun run, Object it, List<Object> positional, Map<String, Object> named) {
            run.read(it);
            if (parameters.contains("*")) { return body.result(new JinjaCall(run, name, it, positional, named)); }
            if (!keywords && !named.isEmpty()) { throw new JinjaError(name + "() takes no keyword arguments"); }
            if (positional.size() > parameters.size()) {
                throw new JinjaError(name + "() takes at most " + parameters.size() + " arguments ("
                        + positional.size() + " given)");
            }
            Map<String, Object> bound = new LinkedHashMap<>(named);
            for (int i = 0; i < positional.size(); i++) {
                if (bound.put(parameters.get(i), positional.get(i)) != null) {
                    throw new JinjaError(name + "() got multiple values for argument '" + parameters.get(i) + "'");
                }
            }
            named.keySet().stream().filter(given -> !parameters.contains(given)).findFirst().ifPresent(unknown -> {
                throw new JinjaError(name + "() got an unexpected keyword argument '" + unknown + "'");
            });
            return body.result(new JinjaCall(run, name, it, List.of(), bound));
        }
    }

    Object value(String name, Object otherwise) { return named.getOrDefault(name, otherwise); }

    Object value(String name) {
        Object value = named.get(name);
        if (value == null) { throw new JinjaError(callee + "() missing required argument: '" + name + "'"); }
        return value;
    }

    /** Whether an argument is present and not None. */
    boolean given(String name) { return value(name, JinjaValue.None.NONE) != JinjaValue.None.NONE; }

    boolean isTrue(String name) { return JinjaValue.truth(value(name, false)); }

    long integer(String name, long otherwise) { return JinjaNumbers.integer(value(name, otherwise)); }

    /** An argument that is a text, or a number of spaces. */
    CharSequence width(String name, long otherwise) {
        return value(name, otherwise) instanceof CharSequence text
                ? text
                : run.repeat(" ", integer(name, otherwise));
    }

    /** An argument that must be a str. */
    String text(String name) { return string(name).toString(); }

    /** Like {@link #text(String)}, with the sources of its characters. */
    CharSequence string(String name) {
        if (value(name) instanceof CharSequence text) { return text; }
        throw new JinjaError(callee + "() argument '" + name + "' must be str, not " + JinjaValue.type(value(name)));
    }

    /** The text of the value. */
    String text() { return string().toString(); }

    /** Like {@link #text()}, with the sources of its characters. */
    CharSequence string() { return print(it); }

    CharSequence print(Object value) { return JinjaWriter.print(run, value); }

    /** Converts a result to Markup if the value is Markup. */
    Object marked(Object result) { return JinjaOperators.marked(it, result); }

    /** The elements of the value. */
    List<Object> items() { return JinjaOperators.list(run, it); }
}
