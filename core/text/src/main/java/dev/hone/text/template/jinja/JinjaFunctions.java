package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.template.jinja.JinjaCall.Body;
import dev.hone.text.template.jinja.JinjaCall.Builtin;
import dev.hone.text.template.jinja.JinjaValue.Undefined;
import org.jspecify.annotations.Nullable;

/** The table of all filters, tests, methods and functions that a template can use. */
final class JinjaFunctions {
    static final String FILTER = "filter";
    static final String TEST = "test";
    static final String GLOBAL = "function";
    static final String TEXT = "method of str";
    static final String DICT = "method of dict";
    static final String LIST = "method of list";

    /**
     * Unsupported features of Jinja and Python, with the reasons. Templates that use them are rejected before
     * rendering.
     */
    private static final Map<String, String> UNSUPPORTED = Map.of("random", "its result changes with each rendering",
            "lipsum", "its result changes with each rendering", "pprint", "use the filter tojson(indent=2)", "urlize",
            "it writes HTML", "striptags", "it reads HTML", "encode", "there are no bytes", "maketrans",
            "use the method replace", "translate", "use the method replace");

    /** Methods that modify their object, which sandboxed templates cannot access. */
    private static final Set<String> CHANGING = Set.of("append", "clear", "extend", "insert", "pop", "popitem",
            "remove", "reverse", "setdefault", "sort", "update");
    private static final JinjaFunctions ALL = new JinjaFunctions();

    private final Map<String, Map<String, Builtin>> table = new HashMap<>();
    private final Map<String, Object> globals = new HashMap<>();

    private JinjaFunctions() {
        JinjaFilters.addTo(this);
        JinjaItemFilters.addTo(this);
        JinjaTests.addTo(this);
        JinjaMethods.addTo(this);
        JinjaGlobals.addTo(this);
        of(GLOBAL).forEach((name, function) -> globals.put(name, new JinjaValue.Bound(function, JinjaValue.None.NONE)));
    }

    private Map<String, Builtin> of(String kind) { return table.computeIfAbsent(kind, any -> new TreeMap<>()); }

    /**
     * Adds a function under one or more names. A {@code /} before the parameters means that they cannot be passed by
     * name.
     */
    void add(String kind, String names, String parameters, Body body) {
        List<String> all = parameters.isEmpty() ? List.of() : List.of(parameters.split(" "));
        boolean keywords = !all.contains("/");
        for (String name : names.split(" ")) {
            of(kind).put(name, new Builtin(name, keywords ? all : all.subList(1, all.size()), keywords, body));
        }
    }

    /** The functions in {@link #GLOBAL} as variables. */
    static Map<String, Object> globals() { return ALL.globals; }

    static boolean isKnown(String kind, String name) { return ALL.of(kind).containsKey(name); }

    /** Finds a filter or test by its name. */
    static Builtin known(int line, String kind, String name) {
        if (!isKnown(kind, name)) { throw JinjaError.at(line, unsupported(kind, name)); }
        return find(kind, name);
    }

    static Builtin find(String kind, String name) {
        Builtin found = ALL.of(kind).get(name);
        if (found == null) { throw new JinjaError(unsupported(kind, name)); }
        return found;
    }

    private static String unsupported(String kind, String name) {
        String reason = UNSUPPORTED.get(name);
        return "the " + kind.replaceFirst("^\\w+", "$0 '" + name + "'") + " is not supported"
                + (reason == null ? "" : " (" + reason + ")") + "; supported are "
                + String.join(", ", ALL.of(kind).keySet());
    }

    /** Rejects calls of unsupported functions and methods. */
    static void refuse(int line, String kind, String name) {
        if (UNSUPPORTED.containsKey(name)) { throw JinjaError.at(line, unsupported(kind, name)); }
    }

    /** The method of a value, bound to it; null if its type has no such method. */
    static @Nullable Object method(Object receiver, String name) {
        boolean text = receiver instanceof CharSequence;
        if (!text && !(receiver instanceof Map) && !JinjaValue.isIndexed(receiver)) { return null; }
        if (text && UNSUPPORTED.containsKey(name)) { throw new JinjaError(unsupported(TEXT, name)); }
        if (!text && CHANGING.contains(name)) {
            return new Undefined("access to attribute '" + name + "' of '" + JinjaValue.type(receiver)
                    + "' object is unsafe");
        }
        Builtin method = ALL.of(text ? TEXT : receiver instanceof Map ? DICT : LIST).get(name);
        return method == null ? null : new JinjaValue.Bound(method, receiver);
    }
}
