package dev.hone.reward.answer;

import module java.base;

/** An expression of numbers and variables. */
sealed interface Term {
    Term INFINITY = new Number(Quantity.of(Double.POSITIVE_INFINITY));

    record Number(Quantity value) implements Term {}

    record Variable(String name) implements Term {}

    /** @param operator a sign, or the name of a function in lower case */
    record Operation(String operator, List<Term> arguments) implements Term {
        Operation(String operator, Term... arguments) { this(operator, List.of(arguments)); }
    }

    static Term of(long value) { return new Number(Quantity.of(value)); }

    default Stream<String> variables() {
        return switch (this) {
            case Number ignored -> Stream.empty();
            case Variable(String name) -> Stream.of(name);
            case Operation(String ignored, List<Term> arguments) -> arguments.stream().flatMap(Term::variables);
        };
    }

    /** Whether it only writes a number, such as -2, 75 %, 3/4, 1 1/2 or 3 million. 17 + 25 and 84 / 2 are tasks. */
    default boolean isNumeral() {
        if (!(this instanceof Operation(String operator, List<Term> parts))) { return this instanceof Number; }
        return switch (operator) {
            case "negative", "%" -> parts.getFirst().isNumeral();
            case "/" -> parts.stream().allMatch(Term::isNumeral) && at(_ -> Quantity.NONE).whole().isEmpty();
            case "+" -> parts.getFirst() instanceof Number(Quantity whole) && whole.whole().isPresent()
                    && parts.getLast().isNumeral()
                    && (parts.getLast() instanceof Operation last && last.operator().equals("/"));
            case "*" -> parts.getFirst().isNumeral() && parts.getLast() instanceof Operation last
                    && last.operator().equals("^") && last.isNumeral();
            case "^" -> parts.getFirst().equals(of(10)) && parts.getLast().isNumeral();
            default -> false;
        };
    }

    /** The value without its percent sign. */
    default Optional<Term> ofPercent() {
        return this instanceof Operation(String operator, List<Term> arguments) && operator.equals("%")
                ? Optional.of(arguments.getFirst())
                : Optional.empty();
    }

    /** @param point value of each variable */
    default Quantity at(Function<String, Quantity> point) {
        return switch (this) {
            case Number(Quantity value) -> value;
            case Variable(String name) -> point.apply(name);
            case Operation(String operator, List<Term> arguments) -> {
                List<Quantity> values = arguments.stream().map(argument -> argument.at(point)).toList();
                yield values.stream().allMatch(Quantity::isFinite)
                        ? value(operator, values.getFirst(), values.getLast())
                        : Quantity.NONE;
            }
        };
    }

    /** @param second the same as the first for a unary operator */
    private static Quantity value(String operator, Quantity first, Quantity second) {
        return switch (operator) {
            case "+" -> first.plus(second);
            case "-" -> first.plus(second.negated());
            case "negative" -> first.negated();
            case "*" -> first.times(second);
            case "/" -> first.over(second);
            case "^" -> first.power(second);
            case "%" -> first.over(Quantity.of(100));
            case "root" -> root(first, second);
            case "!" -> factorial(first);
            case "binom" -> factorial(first)
                    .over(factorial(second).times(factorial(first.plus(second.negated()))));
            case "abs" -> first.size();
            case "ln" -> first.logarithm();
            case "log" -> first.logarithm().over(second.logarithm()); // of first to the base second
            case "exp" -> first.exponential();
            case "floor" -> first.real(Math::floor);
            case "ceil" -> first.real(Math::ceil);
            case "sin" -> first.real(Math::sin);
            case "cos" -> first.real(Math::cos);
            case "tan" -> first.real(Math::tan);
            case "cot" -> first.real(x -> 1 / Math.tan(x));
            case "sec" -> first.real(x -> 1 / Math.cos(x));
            case "csc" -> first.real(x -> 1 / Math.sin(x));
            case "arcsin" -> first.real(Math::asin);
            case "arccos" -> first.real(Math::acos);
            case "arctan" -> first.real(Math::atan);
            case "sinh" -> first.real(Math::sinh);
            case "cosh" -> first.real(Math::cosh);
            case "tanh" -> first.real(Math::tanh);
            default -> throw new IllegalArgumentException("no operator " + operator);
        };
    }

    /** The real root of a negative number if the degree is odd. */
    private static Quantity root(Quantity number, Quantity degree) {
        boolean odd = degree.whole().isPresent() && degree.whole().getAsInt() % 2 != 0;
        Quantity exponent = Quantity.of(1).over(degree);
        return odd && number.isReal() && number.rounded().real() < 0
                ? number.negated().power(exponent).negated()
                : number.power(exponent);
    }

    private static Quantity factorial(Quantity number) {
        int most = number.whole().orElse(-1);
        if (most < 0 || most > 170) { return Quantity.NONE; }
        Quantity product = Quantity.of(1);
        for (int i = 2; i <= most; i++) { product = product.times(Quantity.of(i)); }
        return product;
    }
}
