package dev.hone.reward.judge.grader;

import module java.base;
import dev.hone.config.io.TryParse;

/**
 * A formula over the scores of graders, such as {@code 0.8 * right + 0.2 * min(short, 1)}. Supports + - * / ^,
 * parentheses, and the functions min, max, abs, floor, ceil, exp, sqrt and log.
 */
final class Formula {
    private static final int LONGEST = 2000;
    private static final int DEEPEST = 50;
    private static final Map<String, UnaryOperator<Double>> FUNCTIONS = Map.of("abs", Math::abs, "floor", Math::floor,
            "ceil", Math::ceil, "exp", Math::exp, "sqrt", Math::sqrt, "log", Math::log);

    /** A part of the formula. */
    private interface Term extends ToDoubleFunction<Map<String, Double>> {}

    private final String text;
    private final Set<String> variables;
    private final Term whole;
    private int at;
    private int depth;

    /**
     * @param variables allowed names
     * @throws GraderException for an invalid formula
     */
    Formula(String text, Set<String> variables) {
        this.text = text;
        this.variables = variables;
        if (text.length() > LONGEST) { throw wrong("it is longer than " + LONGEST + " characters"); }
        this.whole = sum();
        if (peek() != 0) { throw wrong("found '" + peek() + "', expected an operator or the end"); }
    }

    double of(Map<String, Double> values) { return whole.applyAsDouble(values); }

    private GraderException wrong(String problem) {
        return new GraderException("calculate_output", "calculate_output cannot be read at character " + (at + 1) + ": "
                + problem);
    }

    /** Returns the next character after blanks; 0 at the end. */
    private char peek() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) { at++; }
        return at < text.length() ? text.charAt(at) : 0;
    }

    private boolean take(char wanted) {
        if (peek() != wanted) { return false; }
        at++;
        return true;
    }

    private Term sum() {
        if (++depth > DEEPEST) { throw wrong("more than " + DEEPEST + " nested brackets"); }
        Term left = product();
        while (true) {
            Term one = left;
            if (take('+')) {
                Term other = product();
                left = values -> one.applyAsDouble(values) + other.applyAsDouble(values);
            } else if (take('-')) {
                Term other = product();
                left = values -> one.applyAsDouble(values) - other.applyAsDouble(values);
            } else {
                depth--;
                return left;
            }
        }
    }

    private Term product() {
        Term left = signed();
        while (true) {
            Term one = left;
            if (take('*')) {
                Term other = signed();
                left = values -> one.applyAsDouble(values) * other.applyAsDouble(values);
            } else if (take('/')) {
                Term other = signed();
                left = values -> one.applyAsDouble(values) / other.applyAsDouble(values);
            } else {
                return left;
            }
        }
    }

    private Term signed() {
        boolean negative = false;
        while (peek() == '-' || peek() == '+') { negative ^= text.charAt(at++) == '-'; }
        Term power = power();
        return negative ? values -> -power.applyAsDouble(values) : power;
    }

    /** Powers are right-associative: 2^3^2 is 2^9. */
    private Term power() {
        Term base = operand();
        if (!take('^')) { return base; }
        if (++depth > DEEPEST) { throw wrong("more than " + DEEPEST + " nested powers"); }
        Term exponent = signed();
        depth--;
        return values -> Math.pow(base.applyAsDouble(values), exponent.applyAsDouble(values));
    }

    private Term operand() {
        if (take('(')) {
            Term inner = sum();
            close();
            return inner;
        }
        char first = peek();
        int from = at;
        if (Character.isDigit(first) || first == '.') {
            Matcher number = Pattern.compile("\\d*\\.?\\d*(?:[eE][+-]?\\d+)?").matcher(text).region(at, text.length());
            number.lookingAt();
            at = number.end();
            double value = TryParse.number(number.group())
                    .orElseThrow(() -> wrong("'" + number.group() + "' is not a number"));
            return _ -> value;
        }
        while (at < text.length() && (Character.isLetterOrDigit(text.charAt(at)) || text.charAt(at) == '_')) { at++; }
        String name = text.substring(from, at);
        if (name.isEmpty()) {
            throw wrong(first == 0 ? "found the end, expected a number or a name" : "found '" + first + "'");
        }
        if (variables.contains(name) && peek() != '(') {
            return values -> Objects.requireNonNull(values.get(name), name);
        }
        if (take('(')) { return function(name); }
        throw wrong("there is no grader called '" + name + "', expected one of " + new TreeSet<>(variables));
    }

    private Term function(String name) {
        List<Term> arguments = new ArrayList<>(List.of(sum()));
        while (take(',')) { arguments.add(sum()); }
        close();
        UnaryOperator<Double> one = FUNCTIONS.get(name);
        if (one != null && arguments.size() == 1) {
            return values -> one.apply(arguments.getFirst().applyAsDouble(values));
        }
        return switch (name) {
            case "min" ->
                values -> arguments.stream().mapToDouble(each -> each.applyAsDouble(values)).min().orElseThrow();
            case "max" ->
                values -> arguments.stream().mapToDouble(each -> each.applyAsDouble(values)).max().orElseThrow();
            default -> throw wrong(one == null
                    ? "there is no function '" + name + "', expected min, max, abs, floor, ceil, exp, sqrt or log"
                    : name + " has " + arguments.size() + " arguments, expected one");
        };
    }

    private void close() { if (!take(')')) { throw wrong("a bracket is not closed"); } }
}
