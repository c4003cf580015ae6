package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.template.jinja.JinjaLexer.Kind;
import dev.hone.text.template.jinja.JinjaLexer.Token;
import dev.hone.text.template.jinja.JinjaNode.Flow;
import dev.hone.text.template.jinja.JinjaNode.Scope;

/**
 * Parses a template and converts each statement to a function that executes it. Unsupported features are rejected
 * before rendering.
 */
final class JinjaParser extends JinjaExpressions {
    private static final Set<String> MACRO_EXTRAS = Set.of("varargs", "kwargs", "caller");
    /** The value to which the filters of a set block apply. */
    private static final String BLOCK = "(block)";

    /** Assignment targets. */
    private interface Target {
        void assign(Scope scope, Object value);
    }

    private final Set<String> blocks = new HashSet<>();
    private int loops;
    private boolean generates;

    private JinjaParser(List<Token> tokens) { super(tokens); }

    static JinjaTemplate parse(String source) {
        JinjaParser parser = new JinjaParser(JinjaLexer.tokens(source));
        List<JinjaNode<Flow>> body = parser.statements(Set.of());
        return new JinjaTemplate(body, parser.generates);
    }

    /**
     * Parses statements up to a tag with one of the names, which becomes the current token; without names, up to the
     * end.
     */
    private List<JinjaNode<Flow>> statements(Set<String> ends) {
        return nested(() -> {
            List<JinjaNode<Flow>> body = new ArrayList<>();
            while (current().kind() != Kind.END) {
                Token token = next();
                if (token.kind() == Kind.TEXT) {
                    body.add(statement(token.line(), scope -> scope.run().print(token.text())));
                } else if (token.is("{{")) {
                    int line = current().line();
                    JinjaNode<Object> value = tuple();
                    body.add(statement(line, scope -> print(scope, value.run(scope))));
                    expect("}}");
                } else if (current().kind() == Kind.NAME && ends.contains(current().text())) {
                    return List.copyOf(body);
                } else {
                    body.add(tag());
                    expect("%}");
                }
            }
            if (!ends.isEmpty()) {
                throw error("the template ends where a tag is still open: expected "
                        + String.join(", ", new TreeSet<>(ends)));
            }
            return List.copyOf(body);
        });
    }

    private static JinjaNode<Flow> statement(int line, Consumer<Scope> work) {
        return new JinjaNode<>(line, scope -> {
            work.accept(scope);
            return Flow.ON;
        });
    }

    private static void print(Scope scope, Object value) { scope.run().print(JinjaWriter.print(scope.run(), value)); }

    /** Parses the end of an opening tag, the statements inside, and the name of the closing tag. */
    private List<JinjaNode<Flow>> body(String... ends) {
        skip(":");
        expect("%}");
        return statements(Set.of(ends));
    }

    /** Like {@link #body} with its closing tag; {@code break} can leave this number of loops. */
    private List<JinjaNode<Flow>> closed(String end, int leavable) { return closed(end, leavable, ""); }

    /** @param name optional name after the closing tag's */
    private List<JinjaNode<Flow>> closed(String end, int leavable, String name) {
        int outer = loops;
        loops = leavable;
        List<JinjaNode<Flow>> body = body(end);
        next();
        skip(name);
        loops = outer;
        return body;
    }

    private JinjaNode<Flow> tag() {
        int line = current().line();
        String tag = name("the name of a tag");
        return switch (tag) {
            case "if" -> ifs(line);
            case "for" -> loop(line);
            case "set" -> set(line);
            case "macro" -> {
                String name = name("the name of the macro");
                Function<Scope, JinjaMacro> macro = macro(name, this::parameters, "endmacro");
                yield statement(line, scope -> scope.set(name, macro.apply(scope)));
            }
            case "call" -> callBlock(line);
            case "generation" -> {
                generates = true;
                List<JinjaNode<Flow>> body = closed("endgeneration", 0);
                yield statement(line, scope -> scope.run().generation(() -> JinjaNode.all(body, scope.inner())));
            }
            case "with" -> with(line);
            case "filter" -> filter(line);
            case "block" -> block(line);
            case "autoescape" -> {
                if (!(choiceless().work() instanceof JinjaNode.Constant(Boolean on)) || on) {
                    throw JinjaError.at(line, "only {% autoescape false %} is supported: chat templates write no HTML");
                }
                List<JinjaNode<Flow>> body = closed("endautoescape", loops);
                yield new JinjaNode<>(line, scope -> JinjaNode.all(body, scope.inner()));
            }
            case "break", "continue" -> {
                if (loops == 0) { throw JinjaError.at(line, "'" + tag + "' is outside of a loop"); }
                yield new JinjaNode<>(line, scope -> tag.equals("break") ? Flow.BREAK : Flow.CONTINUE);
            }
            case "extends", "import", "from", "include" -> throw JinjaError.at(line, "the tag '" + tag + "' needs"
                    + " another template, but a chat template must be self-contained: copy the other template's text"
                    + " into it");
            default -> throw JinjaError.at(line, tag.startsWith("end") || tag.equals("else") || tag.equals("elif")
                    ? "the tag '" + tag + "' has no matching opening tag"
                    : "the tag '" + tag + "' is not supported; supported are autoescape, block, break, call, continue, "
                            + "filter, for, generation, if, macro, raw, set, with");
        };
    }

    private JinjaNode<Flow> ifs(int line) {
        List<JinjaNode<Object>> tests = new ArrayList<>();
        List<List<JinjaNode<Flow>>> bodies = new ArrayList<>();
        Token end;
        do {
            tests.add(choiceless());
            bodies.add(body("elif", "else", "endif"));
            end = next();
        } while (end.is("elif"));
        if (end.is("else")) {
            tests.add(constant(end.line(), true));
            bodies.add(body("endif"));
            next();
        }
        return new JinjaNode<>(line, scope -> {
            int first = 0;
            while (first < tests.size() && !tests.get(first).isTrue(scope)) { first++; }
            return first == tests.size() ? Flow.ON : JinjaNode.all(bodies.get(first), scope);
        });
    }

    private JinjaNode<Flow> loop(int line) {
        Target target = target();
        expect("in");
        JinjaNode<Object> items = choiceless();
        // otherwise "recursive" would be a variable
        JinjaNode<Object> filter = skip("if") ? expression() : constant(line, true);
        boolean recursive = skip("recursive");
        int outer = loops;
        loops = recursive ? 1 : loops + 1;
        List<JinjaNode<Flow>> body = body("else", "endfor");
        loops = outer;
        List<JinjaNode<Flow>> otherwise = next().is("else") ? body("endfor") : List.of();
        skip("endfor");
        Loop loop = new Loop(target, filter, body, otherwise, recursive);
        return new JinjaNode<>(line, scope -> loop.run(scope, items.run(scope), 0));
    }

    /** A {@code for} loop. */
    private record Loop(Target target, JinjaNode<Object> filter, List<JinjaNode<Flow>> body,
            List<JinjaNode<Flow>> otherwise, boolean recursive) {
        Flow run(Scope scope, Object items, int depth) {
            Iterator<Object> all = JinjaOperators.iterate(scope.run(), items);
            // one at a time, because the body can change the values in the condition
            Iterator<Object> chosen = StreamSupport.stream(Spliterators.spliteratorUnknownSize(all, 0), false)
                    .filter(item -> {
                        Scope inner = scope.inner();
                        target.assign(inner, item);
                        return filter.isTrue(inner);
                    }).iterator();
            JinjaLoop loop = new JinjaLoop(chosen, depth, recursive
                    ? Optional.of(more -> scope.run().capture(() -> run(scope, more, depth + 1)))
                    : Optional.empty());
            // as in Jinja, "else" also runs if no iteration of the body has finished
            boolean ranThrough = false;
            Flow flow = Flow.ON;
            while (flow != Flow.BREAK && loop.hasNext()) {
                scope.run().steps(1);
                Scope inner = scope.inner();
                inner.set("loop", loop);
                target.assign(inner, loop.next());
                flow = JinjaNode.all(body, inner);
                ranThrough |= flow == Flow.ON;
            }
            return ranThrough ? Flow.ON : JinjaNode.all(otherwise, scope.inner());
        }
    }

    /** Variables for the inner statements. Their values cannot refer to earlier ones of the same tag. */
    private JinjaNode<Flow> with(int line) {
        List<Target> targets = new ArrayList<>();
        List<JinjaNode<Object>> values = new ArrayList<>();
        while (!current().is("%}") && !current().is(":")) {
            if (!targets.isEmpty()) { expect(","); }
            targets.add(singleTarget());
            expect("=");
            values.add(expression());
        }
        List<JinjaNode<Flow>> body = closed("endwith", loops);
        return new JinjaNode<>(line, scope -> {
            Scope inner = scope.inner();
            for (int i = 0; i < targets.size(); i++) { targets.get(i).assign(inner, values.get(i).run(scope)); }
            return JinjaNode.all(body, inner);
        });
    }

    /** Applies filters to the text of the inner statements. */
    private JinjaNode<Flow> filter(int line) {
        JinjaNode<Object> value = apply(new JinjaNode<>(line, scope -> scope.get(BLOCK)), JinjaFunctions.FILTER);
        while (skip("|")) { value = apply(value, JinjaFunctions.FILTER); }
        JinjaNode<Object> filtered = value;
        List<JinjaNode<Flow>> body = closed("endfilter", 0);
        return statement(line, scope -> {
            Scope inner = scope.inner();
            inner.set(BLOCK, scope.run().capture(() -> JinjaNode.all(body, scope.inner())));
            print(scope, filtered.run(inner));
        });
    }

    /**
     * A block, which other templates can override; here it is only printed. It sees loop variables only if it is
     * scoped.
     */
    private JinjaNode<Flow> block(int line) {
        String name = name("the name of the block");
        if (!blocks.add(name)) { throw JinjaError.at(line, "the block '" + name + "' is defined twice"); }
        boolean scoped = skip("scoped");
        if (skip("required")) { throw JinjaError.at(line, "the required block '" + name + "' is never filled"); }
        List<JinjaNode<Flow>> body = closed("endblock", 0, name);
        return statement(line, scope -> JinjaNode.all(body, scoped ? scope.scoped() : scope.ofBlocks().inner()));
    }

    private JinjaNode<Flow> set(int line) {
        Target target = target();
        if (skip("=")) {
            JinjaNode<Object> value = tuple();
            return statement(line, scope -> target.assign(scope, value.run(scope)));
        }
        JinjaNode<Object> filtered = new JinjaNode<>(line, scope -> scope.get(BLOCK));
        while (skip("|")) { filtered = apply(filtered, JinjaFunctions.FILTER); }
        JinjaNode<Object> value = filtered;
        List<JinjaNode<Flow>> body = closed("endset", loops);
        return statement(line, scope -> {
            Scope inner = scope.inner();
            inner.set(BLOCK, scope.run().capture(() -> JinjaNode.all(body, scope.inner())));
            target.assign(scope, value.run(inner));
        });
    }

    /** One target, or several with commas, which unpack a value. */
    private Target target() {
        List<Target> parts = new ArrayList<>(List.of(singleTarget()));
        if (!current().is(",")) { return parts.getFirst(); }
        while (skip(",") && (current().is("(") || current().kind() == Kind.NAME && !current().is("in"))) {
            parts.add(singleTarget());
        }
        return (scope, value) -> {
            List<Object> values = JinjaOperators.list(scope.run(), value);
            if (values.size() != parts.size()) {
                throw new JinjaError("cannot unpack " + values.size() + " values into " + parts.size() + " names");
            }
            for (int i = 0; i < parts.size(); i++) { parts.get(i).assign(scope, values.get(i)); }
        };
    }

    /** A name, {@code namespace.attribute}, or targets in parentheses. */
    private Target singleTarget() {
        if (skip("(")) {
            Target inner = nested(this::target);
            expect(")");
            return inner;
        }
        if (current().kind() != Kind.NAME || isReserved(current().text())) { throw unexpected("a name to assign to"); }
        Token token = next();
        String name = token.text();
        if (skip(".")) {
            String attribute = name("the name of an attribute");
            return (scope, value) -> {
                if (!(scope.get(name) instanceof JinjaValue.Namespace namespace)) {
                    throw new JinjaError("cannot assign attribute on non-namespace object: '" + name + "'");
                }
                JinjaGlobals.requirePublic(attribute);
                namespace.attributes().put(attribute, value);
            };
        }
        if (name.equals("loop")) { throw JinjaError.at(token.line(), "cannot assign to 'loop'"); }
        return (scope, value) -> scope.set(name, value);
    }

    /** A macro, or the body of a call block, before it is bound to its scope. */
    private Function<Scope, JinjaMacro> macro(String name, Supplier<Map<String, JinjaNode<Object>>> head, String end) {
        Set<String> outer = names;
        names = new HashSet<>();
        Map<String, JinjaNode<Object>> parameters = head.get();
        List<JinjaNode<Flow>> body = closed(end, 0);
        Set<String> extras = new HashSet<>(MACRO_EXTRAS);
        extras.retainAll(names);
        extras.removeAll(parameters.keySet());
        outer.addAll(names);
        names = outer;
        return scope -> new JinjaMacro(name, parameters, extras, body, scope);
    }

    private JinjaNode<Flow> callBlock(int line) {
        List<Call> called = new ArrayList<>();
        Function<Scope, JinjaMacro> caller = macro("caller", () -> {
            Map<String, JinjaNode<Object>> parameters = current().is("(") ? parameters() : Map.of();
            if (!(expression().work() instanceof Call call)) {
                throw JinjaError.at(line, "a call block needs the call of a macro");
            }
            called.add(call);
            return parameters;
        }, "endcall");
        return statement(line,
                scope -> print(scope, called.getFirst().call(scope, Map.of("caller", caller.apply(scope)))));
    }

    private Map<String, JinjaNode<Object>> parameters() {
        Map<String, JinjaNode<Object>> parameters = new LinkedHashMap<>();
        boolean[] defaults = {false};
        expect("(");
        list(")", () -> {
            int line = current().line();
            String name = name("the name of a parameter");
            boolean given = skip("=");
            if (defaults[0] && !given) {
                throw JinjaError.at(line, "the parameter '" + name + "' without a default follows one with a default");
            }
            defaults[0] = given;
            JinjaNode<Object> value = given
                    ? expression()
                    : constant(line, new JinjaValue.Undefined("parameter '" + name + "' was not provided"));
            if (parameters.put(name, value) != null) {
                throw JinjaError.at(line, "the parameter '" + name + "' is declared twice");
            }
            return name;
        });
        return parameters;
    }
}
