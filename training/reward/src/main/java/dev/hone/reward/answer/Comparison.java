package dev.hone.reward.answer;

import module java.base;
import dev.hone.reward.answer.Answer.Parts;
import dev.hone.reward.answer.Answer.Relation;
import dev.hone.reward.answer.Answer.Unknown;
import dev.hone.reward.answer.Answer.Value;
import dev.hone.reward.answer.Answer.Words;
import dev.hone.reward.answer.Term.Operation;
import dev.hone.reward.answer.Term.Variable;

/**
 * Compares answers by value. Terms with variables are equal if they have the same values at fixed random points:
 * exactly for fractions with integer powers, otherwise to nine digits.
 *
 * @param tolerance maximum difference of numbers
 * @param relativeTolerance maximum difference relative to the reference
 */
record Comparison(BigDecimal tolerance, BigDecimal relativeTolerance) {
    private static final int POINTS = 12;
    private static final int ENOUGH = 3;
    /** Letters that are units after a number. */
    private static final Set<String> UNITS = Set.of("m", "g", "s", "h", "L", "N", "J", "W", "V", "A", "K", "C", "F");
    private static final double ROUNDING = 1e-9;
    private static final BigDecimal SMALL = new BigDecimal("1e-6");
    private static final Map<String, String> FLIPPED = Map.of("<", ">", ">", "<", "≤", "≥", "≥", "≤", "=", "=", "≠",
            "≠");

    /** Of several parts, the last of these types counts. */
    enum Equality {
        SAME, UNKNOWN, DIFFERENT;

        static Equality of(boolean same) { return same ? SAME : DIFFERENT; }
    }

    Equality of(Answer found, Answer expected) {
        if (found.equals(expected)) { return Equality.SAME; }
        if (found instanceof Unknown || expected instanceof Unknown) { return Equality.UNKNOWN; }
        if (expected instanceof Words) { return Equality.DIFFERENT; }
        if (found instanceof Words(String text)) {
            OptionalLong number = Spelling.number(text);
            return number.isPresent() ? of(new Value(Term.of(number.getAsLong())), expected) : Equality.DIFFERENT;
        }
        Answer one = plain(found);
        Answer two = plain(expected);
        if (one instanceof Value(Term term) && two instanceof Value(Term other)) { return values(term, other); }
        if (one instanceof Relation left && two instanceof Relation right) { return relations(left, right); }
        if (one instanceof Relation given) {
            return solved(given).map(value -> of(value, two)).orElse(Equality.DIFFERENT);
        }
        if (two instanceof Relation given) {
            return solved(given).map(value -> of(one, value)).orElse(Equality.DIFFERENT);
        }
        return one instanceof Parts left && two instanceof Parts right ? parts(left, right) : Equality.DIFFERENT;
    }

    /** Removes brackets around a single part, and converts an inequality to an interval. */
    private static Answer plain(Answer answer) {
        return switch (answer) {
            case Parts(String form, List<Answer> parts) when parts.size() == 1 && !form.equals("matrix") ->
                plain(parts.getFirst());
            case Parts(String form, List<Answer> rows) when form.equals("matrix") && rows.stream()
                    .allMatch(row -> row instanceof Parts(String ignored, List<Answer> cells) && cells.size() == 1) ->
                new Parts("()", rows.stream().map(Comparison::plain).toList()); // a column vector as a tuple
            case Relation relation -> interval(relation).<Answer>map(each -> each).orElse(relation);
            default -> answer;
        };
    }

    private Equality parts(Parts found, Parts expected) {
        if (found.parts().size() != expected.parts().size() && !(found.isSet() && expected.isSet())) {
            return Equality.DIFFERENT;
        }
        boolean brackets = found.form().length() == 2 && expected.form().length() == 2;
        if (brackets && !found.form().equals(expected.form()) && (found.parts().size() == 2 || found.isSet()
                || expected.isSet())) {
            return Equality.DIFFERENT; // [1, 2) and (1, 2]
        }
        if (found.isSet() && expected.isSet()) { return sets(found.parts(), expected.parts()); }
        return IntStream.range(0, found.parts().size())
                .mapToObj(i -> of(found.parts().get(i), expected.parts().get(i)))
                .max(Comparator.naturalOrder()).orElse(Equality.SAME);
    }

    /** Whether each part of one answer equals a part of the other, in both directions. */
    private Equality sets(List<Answer> found, List<Answer> expected) {
        Stream<Equality> known = found.stream().map(part -> best(expected.stream().map(other -> of(part, other))));
        Stream<Equality> complete = expected.stream().map(other -> best(found.stream().map(part -> of(part, other))));
        return Stream.concat(known, complete).max(Comparator.naturalOrder()).orElse(Equality.SAME);
    }

    private static Equality best(Stream<Equality> verdicts) {
        return verdicts.min(Comparator.naturalOrder()).orElse(Equality.DIFFERENT);
    }

    /** The value of a variable, function or calculation: 5 for x = 5, 5 = x and 2 + 3 = 5. */
    private static Optional<Answer> solved(Relation relation) {
        boolean equation = relation.signs().stream().allMatch("="::equals);
        Term first = relation.sides().getFirst();
        if (equation && relation.sides().getLast() instanceof Variable && first.variables().findAny().isEmpty()) {
            return Optional.of(new Value(first));
        }
        boolean named = first instanceof Variable || first.variables().findAny().isEmpty()
                || first instanceof Operation(String operator, List<Term> arguments) && operator.equals("*")
                        && arguments.stream().allMatch(Comparison::isName); // f(x), f^{-1}(x), AB
        return equation && named ? Optional.of(new Value(relation.sides().getLast())) : Optional.empty();
    }

    private static boolean isName(Term term) {
        return term instanceof Variable
                || term instanceof Operation(String operator, List<Term> arguments) && operator.equals("^")
                        && arguments.equals(List.of(new Variable("f"), new Operation("negative", Term.of(1))));
    }

    private Equality relations(Relation found, Relation expected) {
        Optional<Answer> one = solved(found);
        Optional<Answer> two = solved(expected);
        if (one.isPresent() && two.isPresent() && found.sides().getFirst().equals(expected.sides().getFirst())) {
            return of(one.get(), two.get());
        }
        if (found.signs().size() != 1 || expected.signs().size() != 1) { return Equality.DIFFERENT; }
        String sign = found.signs().getFirst();
        boolean same = sign.equals(expected.signs().getFirst());
        boolean flipped = expected.signs().getFirst().equals(FLIPPED.get(sign));
        List<Quantity> factors = new ArrayList<>();
        Term left = difference(found);
        Term right = difference(expected);
        if (!names(left).equals(names(right))) { return Equality.DIFFERENT; }
        for (int i = 0; i < POINTS; i++) {
            Quantity factor = left.at(point(i)).over(right.at(point(i)));
            if (factor.isFinite()) { factors.add(factor); }
        }
        if (factors.size() < ENOUGH) { return Equality.UNKNOWN; }
        Quantity first = factors.getFirst();
        double size = first.rounded().real();
        boolean constant = size != 0 && factors.stream().allMatch(factor -> isRounded(factor, first));
        return Equality.of(constant && (same && flipped || (size > 0 ? same : flipped)));
    }

    private static Term difference(Relation relation) {
        return new Operation("-", relation.sides().getFirst(), relation.sides().getLast());
    }

    private static Set<String> names(Term term) { return term.variables().collect(Collectors.toSet()); }

    /** Converts {@code 1 < x ≤ 3} to (1, 3]. */
    private static Optional<Parts> interval(Relation relation) {
        List<Term> sides = relation.sides();
        int place = IntStream.range(0, sides.size()).filter(i -> sides.get(i) instanceof Variable).findFirst()
                .orElse(-1);
        boolean constant = IntStream.range(0, sides.size()).filter(i -> i != place)
                .allMatch(i -> sides.get(i).variables().findAny().isEmpty());
        if (place < 0 || !constant || sides.size() > 3 || sides.size() == 3 && place != 1) { return Optional.empty(); }
        if (relation.signs().stream().anyMatch(sign -> !"<>≤≥".contains(sign))) { return Optional.empty(); }
        Term lower = new Operation("negative", Term.INFINITY);
        Term upper = Term.INFINITY;
        String open = "(";
        String closed = ")";
        for (int i = 0; i < relation.signs().size(); i++) {
            boolean first = i == place; // the variable is left of this sign
            String sign = relation.signs().get(i);
            String fromBound = first ? Objects.requireNonNull(FLIPPED.get(sign)) : sign;
            Term bound = sides.get(first ? i + 1 : i);
            boolean belongs = "≤≥".contains(sign);
            if ("<≤".contains(fromBound)) {
                lower = bound;
                open = belongs ? "[" : "(";
            } else {
                upper = bound;
                closed = belongs ? "]" : ")";
            }
        }
        return Optional.of(new Parts(open + closed, List.of(new Value(lower), new Value(upper))));
    }

    private Equality values(Term found, Term expected) {
        if (found.equals(expected)) { return Equality.SAME; }
        Set<String> names = names(found);
        names.addAll(names(expected));
        if (!names.isEmpty()) { return expressions(found, expected); }
        Quantity one = found.at(point(0));
        Quantity two = expected.at(point(0));
        // A repeated task is no result. A root or a multiple of pi is more exact than its decimals.
        if (expected.isNumeral() && !found.isNumeral() && (one instanceof Quantity.Exact || two.whole().isPresent())) {
            return Equality.DIFFERENT;
        }
        if (isNear(one, two)) { return Equality.SAME; }
        // 50 % can be written as 50
        boolean share = found.ofPercent().isPresent() != expected.ofPercent().isPresent()
                && isNear(found.ofPercent().orElse(found).at(point(0)),
                        expected.ofPercent().orElse(expected).at(point(0)));
        return Equality.of(share);
    }

    private boolean isNear(Quantity found, Quantity expected) {
        if (!found.isFinite() || !expected.isFinite()) { return false; }
        Quantity size = expected.size();
        Quantity allowed = Quantity.of(tolerance.toString());
        boolean zero = size.rounded().real() == 0;
        if (tolerance.compareTo(SMALL) <= 0 && !zero) { // 1e-9 is not 2e-9
            Quantity share = size.over(Quantity.of(100));
            allowed = share.rounded().real() < allowed.rounded().real() ? share : allowed;
        }
        return found.isNear(expected, allowed.plus(size.times(Quantity.of(relativeTolerance.toString()))))
                || !(found instanceof Quantity.Exact && expected instanceof Quantity.Exact)
                        && isRounded(found, expected);
    }

    /** Whether rounding explains the difference. */
    private static boolean isRounded(Quantity one, Quantity two) {
        if (one instanceof Quantity.Exact && two instanceof Quantity.Exact) { return one.equals(two); }
        double size = Math.max(one.size().rounded().real(), two.size().rounded().real());
        return one.plus(two.negated()).size().rounded().real() <= ROUNDING * size + 1e-13;
    }

    private Equality expressions(Term found, Term expected) {
        if (expected.variables().findAny().isEmpty()) { // 5m and 5 m/s, but not 5x
            Term number = withoutUnits(found);
            return number.equals(found) ? identical(found, expected, false) : values(number, expected);
        }
        Equality verdict = identical(found, expected, false);
        return verdict == Equality.UNKNOWN ? identical(found, expected, true) : verdict;
    }

    private static Term withoutUnits(Term term) {
        return term instanceof Operation(String operator, List<Term> arguments) && "*/".contains(operator)
                && arguments.getLast() instanceof Variable(String name) && UNITS.contains(name)
                        ? withoutUnits(arguments.getFirst())
                        : term;
    }

    /**
     * Compares real values if either term has one.
     *
     * @param whole whether variables are integers, as factorials require
     */
    private static Equality identical(Term found, Term expected, boolean whole) {
        int real = 0;
        int complex = 0;
        boolean same = true;
        for (int i = 0; i < POINTS; i++) {
            Function<String, Quantity> point = whole ? wholePoint(i) : point(i);
            Quantity one = found.at(point);
            Quantity two = expected.at(point);
            if (!one.isFinite() && !two.isFinite()) { continue; }
            boolean equal = one.isFinite() && two.isFinite() && isRounded(one, two);
            if (one.isReal() || two.isReal()) {
                if (!equal) { return Equality.DIFFERENT; }
                real++;
            } else {
                same &= equal;
                complex++;
            }
        }
        if (real >= ENOUGH) { return Equality.SAME; }
        return complex >= ENOUGH ? Equality.of(same) : Equality.UNKNOWN;
    }

    private static Function<String, Quantity> wholePoint(int number) {
        return name -> Quantity.of(new SplittableRandom(31L * name.hashCode() + number).nextInt(1, 12));
    }

    /** Fractions between 1/5 and 3; positive ones first. */
    private static Function<String, Quantity> point(int number) {
        return name -> {
            SplittableRandom random = new SplittableRandom(31L * name.hashCode() + number);
            long top = random.nextLong(200_000, 3_000_000);
            boolean negative = number >= POINTS / 2 && random.nextBoolean();
            return Quantity.of(BigInteger.valueOf(negative ? -top : top), BigInteger.valueOf(999_983));
        };
    }
}
