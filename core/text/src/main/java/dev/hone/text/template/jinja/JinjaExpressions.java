package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.TemplateException;
import dev.hone.text.template.jinja.JinjaLexer.Kind;
import dev.hone.text.template.jinja.JinjaLexer.Token;
import dev.hone.text.template.jinja.JinjaNode.Constant;
import dev.hone.text.template.jinja.JinjaNode.Scope;

/** Parses expressions and converts each to a function that evaluates it. */
class JinjaExpressions {
    private static final int MAX_DEPTH = 150;
    /**
     * Binary operators in order of increasing precedence. {@code not} and comparisons are between {@code and} and the
     * sums.
     */
    private static final List<Set<String>> LEVELS = List.of(Set.of("or"), Set.of("and"), Set.of("+", "-"), Set.of("~"),
            Set.of("*", "/", "//", "%"), Set.of("**"));
    private static final int SUM = 2;
    private static final Set<String> COMPARISONS = Set.of("==", "!=", "<", "<=", ">", ">=", "in");
    private static final Set<String> WORDS = Set.of("and", "else", "if", "in", "is", "not", "or");
    private static final Map<String, Object> CONSTANTS = Map.of("true", true, "True", true, "false", false, "False",
            false, "none", JinjaValue.None.NONE, "None", JinjaValue.None.NONE);

    private final List<Token> tokens;
    private int at;
    private int depth;
    /** Names used since the beginning of the innermost macro. */
    Set<String> names = new HashSet<>();

    JinjaExpressions(List<Token> tokens) { this.tokens = tokens; }

    // tokens

    final Token current() { return tokens.get(at); }

    private Token following() { return tokens.get(Math.min(at + 1, tokens.size() - 1)); }

    final Token next() {
        Token token = current();
        at = Math.min(at + 1, tokens.size() - 1);
        return token;
    }

    final boolean skip(String text) {
        boolean there = current().is(text);
        at += there ? 1 : 0;
        return there;
    }

    final void expect(String text) { if (!skip(text)) { throw unexpected("'" + text + "'"); } }

    final String name(String expected) {
        if (current().kind() != Kind.NAME) { throw unexpected(expected); }
        return next().text();
    }

    final TemplateException unexpected(String expected) {
        return error("expected " + expected + ", found " + current().described());
    }

    final TemplateException error(String message) { return JinjaError.at(current().line(), message); }

    final <T> T nested(Supplier<T> parse) {
        if (++depth > MAX_DEPTH) {
            throw error("nested too deeply: more than " + MAX_DEPTH + " levels of statements and brackets");
        }
        T parsed = parse.get();
        depth--;
        return parsed;
    }

    static boolean isReserved(String name) { return WORDS.contains(name) || CONSTANTS.containsKey(name); }

    // operators

    final JinjaNode<Object> expression() { return nested(this::conditional); }

    /** An expression, or a tuple of several expressions separated by commas. */
    final JinjaNode<Object> tuple() { return tuple(this::expression); }

    /** Like {@link #tuple()}, without conditional expressions, because an {@code if} may follow. */
    final JinjaNode<Object> choiceless() { return tuple(() -> nested(() -> binary(0))); }

    private JinjaNode<Object> tuple(Supplier<JinjaNode<Object>> part) {
        int line = current().line();
        JinjaNode<Object> first = part.get();
        if (!current().is(",")) { return first; }
        List<JinjaNode<Object>> items = new ArrayList<>(List.of(first));
        while (skip(",") && !current().is("}}") && !current().is("%}") && !current().is(")")) { items.add(part.get()); }
        return tuple(line, items);
    }

    private static JinjaNode<Object> tuple(int line, List<JinjaNode<Object>> items) {
        return new JinjaNode<>(line, scope -> new JinjaValue.Sequence("tuple", values(items, scope)));
    }

    private static List<Object> values(List<JinjaNode<Object>> items, Scope scope) {
        List<Object> values = new ArrayList<>(items.size());
        for (JinjaNode<Object> item : items) { values.add(item.run(scope)); }
        return values;
    }

    private JinjaNode<Object> conditional() {
        JinjaNode<Object> value = binary(0);
        while (current().is("if")) {
            int line = next().line();
            JinjaNode<Object> yes = value;
            JinjaNode<Object> test = binary(0);
            JinjaNode<Object> no = skip("else")
                    ? expression()
                    : constant(line, new JinjaValue.Undefined("the inline if-expression on line " + line
                            + " evaluated to false and no else section was defined"));
            value = new JinjaNode<>(line, scope -> (test.isTrue(scope) ? yes : no).run(scope));
        }
        return value;
    }

    static JinjaNode<Object> constant(int line, Object value) { return new JinjaNode<>(line, new Constant(value)); }

    private JinjaNode<Object> binary(int level) {
        if (level == LEVELS.size()) { return unary(true); }
        Supplier<JinjaNode<Object>> operand = level == SUM - 1 ? this::not : () -> binary(level + 1);
        JinjaNode<Object> left = operand.get();
        while (LEVELS.get(level).stream().anyMatch(current()::is)) { left = binary(left, next(), operand.get()); }
        return left;
    }

    private static JinjaNode<Object> binary(JinjaNode<Object> left, Token operator, JinjaNode<Object> right) {
        return new JinjaNode<>(operator.line(), scope -> {
            Object value = left.run(scope);
            return switch (operator.text()) {
                case "and" -> JinjaValue.truth(value) ? right.run(scope) : value;
                case "or" -> JinjaValue.truth(value) ? value : right.run(scope);
                default -> JinjaOperators.binary(scope.run(), operator.text(), value, right.run(scope));
            };
        });
    }

    private JinjaNode<Object> not() {
        int line = current().line();
        if (skip("not")) { return not(line, nested(this::not)); }
        JinjaNode<Object> first = binary(SUM);
        List<String> operators = new ArrayList<>();
        List<JinjaNode<Object>> operands = new ArrayList<>();
        while (COMPARISONS.stream().anyMatch(current()::is) || current().is("not") && following().is("in")) {
            operators.add(skip("not") ? "not " + next().text() : next().text());
            operands.add(binary(SUM));
        }
        return operators.isEmpty() ? first : new JinjaNode<>(line, scope -> {
            Object left = first.run(scope);
            for (int i = 0; i < operators.size(); i++) { // each operand is evaluated once
                Object right = operands.get(i).run(scope);
                if (!JinjaOperators.compare(scope.run(), operators.get(i), left, right)) { return false; }
                left = right;
            }
            return true;
        });
    }

    private static JinjaNode<Object> not(int line, JinjaNode<Object> value) {
        return new JinjaNode<>(line, scope -> !value.isTrue(scope));
    }

    /** A sign binds tighter than a filter: {@code -1|abs} is 1. */
    private JinjaNode<Object> unary(boolean withFilters) {
        Token sign = current();
        if (!skip("-") && !skip("+")) { return postfix(primary(), withFilters); }
        JinjaNode<Object> value = nested(() -> unary(false));
        return postfix(new JinjaNode<>(sign.line(), scope -> JinjaOperators.signed(sign.text(), value.run(scope))),
                withFilters);
    }

    // values

    private JinjaNode<Object> primary() {
        Token token = current();
        int line = token.line();
        if (token.kind() == Kind.TEXT || token.kind() == Kind.END
                || (token.kind() == Kind.OPERATOR && !Set.of("(", "[", "{").contains(token.text()))) {
            throw unexpected("a value");
        }
        next();
        return switch (token.kind()) {
            case NAME -> word(line, token.text());
            case INTEGER -> integer(token);
            case FLOAT -> constant(line, Double.valueOf(token.text().replace("_", "")));
            case STRING -> {
                StringBuilder text = new StringBuilder(token.text());
                while (current().kind() == Kind.STRING) { text.append(next().text()); }
                yield constant(line, text.toString());
            }
            default -> switch (token.text()) {
                case "[" -> {
                    List<JinjaNode<Object>> items = list("]", this::expression);
                    yield new JinjaNode<>(line, scope -> values(items, scope));
                }
                case "{" -> dict(line);
                default -> {
                    if (skip(")")) { yield tuple(line, List.of()); }
                    JinjaNode<Object> value = tuple();
                    expect(")");
                    yield value;
                }
            };
        };
    }

    private static JinjaNode<Object> integer(Token token) {
        Optional<Long> value = JinjaNumbers.parse(token.text(), 0);
        return constant(token.line(), value.orElseThrow(() -> JinjaError.at(token.line(),
                "the number " + token.text() + " is too large: ints beyond 64 bits are not supported")));
    }

    private JinjaNode<Object> word(int line, String name) {
        if (WORDS.contains(name)) { throw JinjaError.at(line, "expected a value, found '" + name + "'"); }
        Object constant = CONSTANTS.get(name);
        if (constant != null) { return constant(line, constant); }
        if (current().is("(")) { JinjaFunctions.refuse(line, JinjaFunctions.GLOBAL, name); }
        names.add(name);
        return new JinjaNode<>(line, scope -> scope.get(name));
    }

    /** Elements separated by commas, up to a closing bracket. */
    final <T> List<T> list(String end, Supplier<T> part) {
        List<T> items = new ArrayList<>();
        while (!skip(end)) {
            items.add(part.get());
            if (!current().is(end)) { expect(","); }
        }
        return List.copyOf(items);
    }

    private JinjaNode<Object> dict(int line) {
        List<JinjaNode<Object>> values = new ArrayList<>();
        List<JinjaNode<Object>> keys = list("}", () -> {
            JinjaNode<Object> key = expression();
            expect(":");
            values.add(expression());
            return key;
        });
        return new JinjaNode<>(line, scope -> {
            Map<Object, Object> dict = new LinkedHashMap<>();
            for (int i = 0; i < keys.size(); i++) {
                dict.put(JinjaOperators.key(keys.get(i).run(scope)), values.get(i).run(scope));
            }
            return dict;
        });
    }

    // suffixes of a value

    /** {@code . [] ()}, and then {@code | is ()}. */
    private JinjaNode<Object> postfix(JinjaNode<Object> value, boolean withFilters) {
        JinjaNode<Object> result = value;
        boolean filtered = false;
        while (true) {
            int line = current().line();
            if (current().is("(")) {
                result = new JinjaNode<>(line, new Call(result, arguments()));
            } else if (!filtered && skip(".")) {
                result = current().kind() == Kind.INTEGER
                        ? item(line, result, integer(next()))
                        : attribute(line, result, name("the name of an attribute"));
            } else if (!filtered && skip("[")) {
                result = subscript(line, result);
            } else if (withFilters && skip("|")) {
                filtered = true;
                result = apply(result, JinjaFunctions.FILTER);
            } else if (withFilters && skip("is")) {
                filtered = true;
                result = skip("not")
                        ? not(line, apply(result, JinjaFunctions.TEST))
                        : apply(result, JinjaFunctions.TEST);
            } else {
                return result;
            }
        }
    }

    private JinjaNode<Object> attribute(int line, JinjaNode<Object> target, String name) {
        if (current().is("(")) { JinjaFunctions.refuse(line, JinjaFunctions.TEXT, name); }
        return new JinjaNode<>(line, scope -> JinjaOperators.lookup(scope.run(), target.run(scope), name, true));
    }

    private static JinjaNode<Object> item(int line, JinjaNode<Object> target, JinjaNode<Object> key) {
        return new JinjaNode<>(line,
                scope -> JinjaOperators.lookup(scope.run(), target.run(scope), key.run(scope), false));
    }

    /** An item or a slice; a missing bound is None. */
    private JinjaNode<Object> subscript(int line, JinjaNode<Object> target) {
        JinjaNode<Object> none = constant(line, JinjaValue.None.NONE);
        JinjaNode<Object> start = current().is(":") ? none : expression();
        if (skip("]")) { return item(line, target, start); }
        if (!skip(":")) { throw unexpected("']' or ':'"); }
        JinjaNode<Object> stop = current().is(":") || current().is("]") ? none : expression();
        JinjaNode<Object> step = skip(":") && !current().is("]") ? expression() : none;
        expect("]");
        return new JinjaNode<>(line, scope -> JinjaOperators.slice(scope.run(), target.run(scope), start.run(scope),
                stop.run(scope), step.run(scope)));
    }

    /**
     * The arguments of a call.
     *
     * @param more values after {@code *}, whose elements are further arguments
     * @param moreNamed a dict after {@code **}, whose entries are further named arguments
     */
    record Arguments(List<JinjaNode<Object>> positional, Map<String, JinjaNode<Object>> named,
            Optional<JinjaNode<Object>> more, Optional<JinjaNode<Object>> moreNamed) {
        List<Object> positional(Scope scope) {
            List<Object> all = values(positional, scope);
            more.ifPresent(rest -> all.addAll(JinjaOperators.list(scope.run(), rest.run(scope))));
            return all;
        }

        Map<String, Object> named(Scope scope) {
            Map<String, Object> values = new LinkedHashMap<>();
            named.forEach((name, argument) -> values.put(name, argument.run(scope)));
            moreNamed.ifPresent(rest -> {
                if (!(rest.run(scope) instanceof Map<?, ?> dict)) {
                    throw new JinjaError("the argument after ** must be a mapping");
                }
                dict.forEach((name, value) -> {
                    if (values.put(name.toString(), value) != null) {
                        throw new JinjaError("got multiple values for keyword argument '" + name + "'");
                    }
                });
            });
            return values;
        }
    }

    /** The call of a function, a method or a macro. */
    record Call(JinjaNode<Object> target, Arguments arguments) implements Function<Scope, Object> {
        @Override public Object apply(Scope scope) { return call(scope, Map.of()); }

        /** A call with additional named arguments. */
        Object call(Scope scope, Map<String, Object> more) {
            Object called = target.run(scope);
            JinjaOperators.requireDefined(called);
            if (!(called instanceof JinjaValue.Function function)) {
                throw new JinjaError("'" + JinjaValue.type(called) + "' object is not callable");
            }
            List<Object> positional = arguments.positional(scope);
            Map<String, Object> named = arguments.named(scope);
            named.putAll(more);
            return function.call(scope.run(), positional, named);
        }
    }

    private Arguments arguments() {
        Map<String, JinjaNode<Object>> named = new LinkedHashMap<>();
        List<JinjaNode<Object>> more = new ArrayList<>();
        List<JinjaNode<Object>> moreNamed = new ArrayList<>();
        expect("(");
        List<JinjaNode<Object>> all = list(")", () -> {
            Token token = current();
            if (token.is("*") && more.isEmpty() || token.is("**") && moreNamed.isEmpty()) {
                next();
                JinjaNode<Object> value = expression();
                (token.is("*") ? more : moreNamed).add(value);
                return value;
            }
            if (!moreNamed.isEmpty()) { throw error("an argument follows the one with **"); }
            if (token.kind() != Kind.NAME || !following().is("=")) {
                if (!more.isEmpty()) { throw error("an argument without a name follows the one with *"); }
                if (!named.isEmpty()) { throw error("an argument without a name follows one with a name"); }
                return expression();
            }
            at += 2;
            JinjaNode<Object> value = expression();
            if (named.put(token.text(), value) != null) {
                throw JinjaError.at(token.line(), "the argument '" + token.text() + "' is given twice");
            }
            return value;
        });
        return new Arguments(all.subList(0, all.size() - named.size() - more.size() - moreNamed.size()), named,
                more.stream().findFirst(), moreNamed.stream().findFirst());
    }

    /** The name of a filter or test with its arguments. A test can have one argument without parentheses. */
    final JinjaNode<Object> apply(JinjaNode<Object> target, String kind) {
        int line = current().line();
        String name = name("the name of a " + kind);
        JinjaCall.Builtin function = JinjaFunctions.known(line, kind, name);
        Arguments arguments = current().is("(")
                ? arguments()
                : new Arguments(kind.equals(JinjaFunctions.TEST) && startsArgument(current())
                        ? List.of(postfix(primary(), false))
                        : List.of(), Map.of(), Optional.empty(), Optional.empty());
        // the filters that take the name of a filter or test
        int place = Set.of("map", "select", "reject").contains(name) ? 0 : name.endsWith("attr") ? 1 : 9;
        if (kind.equals(JinjaFunctions.FILTER) && place < arguments.positional().size()
                && arguments.positional().get(place).work() instanceof Constant(String inner)) {
            JinjaFunctions.known(line, name.equals("map") ? JinjaFunctions.FILTER : JinjaFunctions.TEST, inner);
        }
        return new JinjaNode<>(line, scope -> function.call(scope.run(), target.run(scope),
                arguments.positional(scope), arguments.named(scope)));
    }

    private static boolean startsArgument(Token token) {
        if (token.is("is")) { throw JinjaError.at(token.line(), "tests cannot be chained with 'is'"); }
        return switch (token.kind()) {
            case NAME -> !Set.of("else", "or", "and").contains(token.text());
            case STRING, INTEGER, FLOAT -> true;
            default -> token.is("[") || token.is("{");
        };
    }
}
