package dev.hone.reward.answer;

import module java.base;
import dev.hone.reward.answer.Answer.Parts;
import dev.hone.reward.answer.Answer.Relation;
import dev.hone.reward.answer.Answer.Value;
import dev.hone.reward.answer.Answer.Words;
import dev.hone.reward.answer.Term.Number;
import dev.hone.reward.answer.Term.Operation;
import dev.hone.reward.answer.Term.Variable;
import dev.hone.reward.answer.Token.Kind;

/** Parses tokens as an answer with parts, relations and terms. Words around a value, such as units, are ignored. */
final class AnswerParser {
    private static final int DEEPEST = 60;
    private static final Set<String> RELATIONS = Set.of("=", "<", ">", "≤", "≥", "≠");
    private static final List<Term> INVERSE = List.of(new Operation("negative", Term.of(1)),
            new Number(Quantity.of(-1)));
    private static final String OPENING = "([{";
    private static final String CLOSING = ")]}";

    private final List<Token> tokens;
    private final boolean prose;
    private int at;
    private int depth;
    private boolean insideBars;

    /** @param prose whether to ignore the text after the first value and its unit */
    private AnswerParser(List<Token> tokens, boolean prose) {
        this.tokens = tokens;
        this.prose = prose;
    }

    /** @throws Unreadable for an unknown form */
    static Answer parse(List<Token> tokens, boolean prose) {
        if (tokens.stream().anyMatch(token -> token.is("±") || token.is("∓"))) {
            return new Parts(",",
                    List.of(parse(signed(tokens, "+", "-"), prose), parse(signed(tokens, "-", "+"), prose)));
        }
        return new AnswerParser(tokens, prose).answer();
    }

    private static List<Token> signed(List<Token> tokens, String upper, String lower) {
        return tokens.stream().map(token -> token.is("±") || token.is("∓")
                ? new Token(Kind.SIGN, token.is("±") ? upper : lower, token.apart())
                : token).toList();
    }

    /** All values in a text, in their order. */
    static List<Answer> all(List<Token> tokens) {
        List<Answer> found = new ArrayList<>();
        AnswerParser parser = new AnswerParser(tokens, true);
        while (parser.at < tokens.size()) {
            int from = parser.at;
            parser.depth = 0;
            try {
                if (parser.startsAtom()) { found.add(parser.relation()); }
            } catch (Unreadable noValue) {
                parser.at = from;
            }
            parser.at = Math.max(parser.at, from + 1);
        }
        return found;
    }

    private Token token() { return at < tokens.size() ? tokens.get(at) : Token.END; }

    private Token after() { return at + 1 < tokens.size() ? tokens.get(at + 1) : Token.END; }

    private boolean take(String sign) {
        if (!token().is(sign)) { return false; }
        at++;
        return true;
    }

    private void expect(String sign) { if (!take(sign)) { throw new Unreadable("a bracket that is not closed"); } }

    private Answer answer() {
        boolean words = skipWords();
        if (token().is(Kind.END)) {
            if (!words) { throw new Unreadable("nothing"); }
            return new Words(words());
        }
        Answer all = list(",");
        if (!token().is(Kind.END) && !prose) { throw new Unreadable("an unexpected symbol"); }
        return all;
    }

    private String words() {
        return tokens.stream().map(token -> token.text().toLowerCase(Locale.ROOT)).collect(Collectors.joining(" "));
    }

    private boolean skipWords() {
        int from = at;
        while (token().is(Kind.WORD) || at > from && (token().is(":") || token().is(","))) { at++; }
        return at > from;
    }

    /** Skips words after a value and powers of units: cm^2, km/h. */
    private boolean skipUnit() {
        int from = at;
        while (token().is(Kind.WORD)) {
            at++;
            if (take("^")) { exponent(); }
            if ((token().is("/") || token().is("*")) && after().is(Kind.WORD)) { at++; }
        }
        return at > from;
    }

    /** Parts up to a closing bracket or the end. */
    private Answer list(String form) {
        List<Answer> parts = new ArrayList<>();
        do {
            parts.add(union());
            if (skipUnit() && prose && depth == 0) { break; }
        } while (separator());
        return parts.size() == 1 && form.equals(",") ? parts.getFirst() : new Parts(form, List.copyOf(parts));
    }

    private boolean separator() {
        int from = at;
        while (token().is(",") || token().is(";") || token().is("&&")
                || !prose && token().is(Kind.WORD) && at > from) {
            at++;
        }
        boolean more = at > from && startsAtom();
        if (!more && at > from && prose) { at = from; }
        return more;
    }

    private Answer union() {
        List<Answer> parts = new ArrayList<>(List.of(relation()));
        while (take("∪")) { parts.add(relation()); }
        return parts.size() == 1 ? parts.getFirst() : new Parts("∪", List.copyOf(parts));
    }

    private Answer relation() {
        if (after().is("∈")) { at += 2; } // x ∈ …
        if (token().is("∅") || token().is("{") && after().is("}")) {
            at += token().is("∅") ? 1 : 2;
            return new Parts("{}", List.of());
        }
        Optional<Answer> parts = group();
        if (parts.isPresent()) {
            boolean defines = token().is("=") && OPENING.contains(after().text()); // (x, y) = (1, 2)
            if (defines) { at++; }
            return defines ? relation() : parts.get();
        }
        List<Term> sides = new ArrayList<>(List.of(sum()));
        List<String> signs = new ArrayList<>();
        while (RELATIONS.contains(token().text()) && token().is(Kind.SIGN)) {
            String sign = token().text();
            int before = at++;
            skipWords();
            Optional<Answer> defined = sign.equals("=") ? group() : Optional.empty();
            if (defined.isPresent()) { return defined.get(); } // S = {1, 2}
            if (!startsAtom()) {
                at = before;
                break;
            }
            sides.add(sum());
            signs.add(sign);
        }
        return signs.isEmpty() ? new Value(sides.getFirst()) : new Relation(List.copyOf(sides), List.copyOf(signs));
    }

    /** A matrix, or brackets with several parts. Braces with one part are a set. */
    private Optional<Answer> group() {
        if (token().text().equals("begin") && token().is(Kind.FUNCTION)) { return Optional.of(matrix()); }
        int end = OPENING.contains(token().text()) && token().is(Kind.SIGN) ? closing() : -1;
        if (end < 0 || !hasSeparator(end)) { return Optional.empty(); }
        String form = token().text() + tokens.get(end).text();
        at++;
        deeper();
        Answer inner = list(form);
        depth--;
        if (at != end) { throw new Unreadable("unexpected content in brackets"); }
        at++;
        return Optional.of(inner);
    }

    private void deeper() {
        if (++depth > DEEPEST) { throw new Unreadable("more than " + DEEPEST + " nested brackets"); }
    }

    /** The end of a bracket, which can have another shape, as in intervals; -1 if it is not closed. */
    private int closing() {
        int open = 0;
        for (int i = at; i < tokens.size(); i++) {
            if (!tokens.get(i).is(Kind.SIGN)) { continue; }
            String sign = tokens.get(i).text();
            open += OPENING.contains(sign) ? 1 : CLOSING.contains(sign) ? -1 : 0;
            if (open == 0) { return i; }
        }
        return -1;
    }

    private boolean hasSeparator(int end) {
        int open = 0;
        for (int i = at + 1; i < end; i++) {
            Token token = tokens.get(i);
            if (!token.is(Kind.SIGN)) { continue; }
            open += OPENING.contains(token.text()) ? 1 : CLOSING.contains(token.text()) ? -1 : 0;
            if (open == 0 && (token.is(",") || token.is(";"))) { return true; }
        }
        return false;
    }

    private Answer matrix() {
        at++;
        environment();
        List<Answer> rows = new ArrayList<>();
        List<Answer> row = new ArrayList<>();
        while (!(token().is(Kind.FUNCTION) && token().text().equals("end"))) {
            if (token().is(Kind.END)) { throw new Unreadable("a matrix that is not closed"); }
            row.add(relation());
            if (take("&")) { continue; }
            if (take("\\\\")) {
                rows.add(new Parts("()", List.copyOf(row)));
                row.clear();
            }
        }
        at++;
        environment();
        if (!row.isEmpty()) { rows.add(new Parts("()", List.copyOf(row))); }
        return new Parts("matrix", List.copyOf(rows));
    }

    private void environment() {
        int end = token().is("{") ? closing() : -1;
        if (end < 0) { throw new Unreadable("\\begin without a name"); }
        at = end + 1;
        if (token().is("{")) { at = closing() + 1; } // the columns of an array
    }

    private Term sum() {
        Term left = product();
        while (token().is("+") || token().is("-")) {
            String sign = token().text();
            at++;
            left = new Operation(sign, left, product());
        }
        return left;
    }

    private Term product() {
        if (take("+")) { return product(); }
        if (token().is("-")) {
            at++;
            return new Operation("negative", product());
        }
        Term left = power();
        while (true) {
            if (take("*")) {
                left = new Operation("*", left, signedPower());
            } else if (token().is(":") && after().apart() && !token().apart()) {
                return left; // of a sentence
            } else if (take("/") || take(":")) {
                if (!startsAtom()) { return left; } // km/h
                left = new Operation("/", left, signedPower());
            } else if (startsFactor()) {
                boolean mixed = isMixed(left);
                Term right = power();
                left = new Operation(mixed ? "+" : "*", left, mixed ? over(right) : right);
            } else {
                return left;
            }
        }
    }

    /** The rest of a mixed number in plain text: 1 3/4. */
    private Term over(Term top) { return take("/") ? new Operation("/", top, power()) : top; }

    private Term signedPower() { return take("-") ? new Operation("negative", power()) : power(); }

    /** Whether an integer precedes a fraction of numbers. */
    private boolean isMixed(Term left) {
        if (!(left instanceof Number) || !tokens.get(at - 1).is(Kind.NUMBER)) { return false; }
        if (token().is(Kind.NUMBER)) { return true; }
        return token().is(Kind.FUNCTION) && token().text().equals("frac") && tokens.size() > at + 6
                && tokens.get(at + 2).is(Kind.NUMBER) && tokens.get(at + 3).is("}")
                && tokens.get(at + 5).is(Kind.NUMBER)
                && tokens.get(at + 6).is("}");
    }

    private boolean startsAtom() {
        return startsFactor() || token().is(Kind.NUMBER) || token().is("-") || token().is("+") || token().is("|");
    }

    private boolean startsFactor() {
        Token token = token();
        return switch (token.kind()) {
            case NAME -> true;
            case FUNCTION -> !token.text().equals("end");
            // 1 3/4
            case NUMBER -> at > 0 && (!tokens.get(at - 1).is(Kind.NUMBER)
                    || after().is("/") && at + 2 < tokens.size() && tokens.get(at + 2).is(Kind.NUMBER));
            case SIGN -> (OPENING.contains(token.text()) && !after().is(Kind.WORD)) || token.is("⌊") || token.is("⌈")
                    || token.is("∞") || token.is("|") && !insideBars;
            default -> false;
        };
    }

    private Term power() {
        Term base = atom();
        while (true) {
            if (take("^")) {
                base = new Operation("^", base, exponent());
            } else if (take("!")) {
                base = new Operation("!", base);
            } else if (take("%")) {
                base = new Operation("%", base);
            } else {
                return base;
            }
        }
    }

    private Term exponent() {
        boolean negative = take("-");
        deeper();
        Term exponent = power(); // to the right: 2^3^2 is 2^9
        depth--;
        return negative ? new Operation("negative", exponent) : exponent;
    }

    private Term atom() {
        Token token = token();
        at++;
        return switch (token.kind()) {
            case NUMBER -> number(token.text());
            case NAME -> name(token.text());
            case FUNCTION -> function(token.text());
            case SIGN -> switch (token.text()) {
                case "(", "[", "{" -> bracket();
                case "|" -> bars();
                case "⌊" -> closed("floor", "⌋");
                case "⌈" -> closed("ceil", "⌉");
                case "∞" -> Term.INFINITY;
                default -> throw new Unreadable("the unexpected symbol " + token.text());
            };
            default -> throw new Unreadable(token.is(Kind.END) ? "an unexpected end" : "the word " + token.text());
        };
    }

    /** Skips the base of a number, as in 101_2, because answers often omit it. */
    private Term number(String digits) {
        int slash = digits.indexOf('/');
        if (slash > 0) {
            return new Number(Quantity.of(new BigInteger(digits.substring(0, slash)),
                    new BigInteger(digits.substring(slash + 1))));
        }
        if (token().is("_")) { below(); }
        return new Number(Quantity.of(digits));
    }

    private Term name(String name) {
        if (name.equals("pi")) { return new Number(Quantity.of(Math.PI)); }
        if (token().is("_")) { return new Variable(name + "_" + below()); }
        if (name.equals("i")) { return new Number(new Quantity.Rounded(0, 1)); }
        if (name.equals("e")) { return new Number(Quantity.of(Math.E)); }
        return new Variable(name);
    }

    private String below() {
        expect("_");
        if (!token().is("{")) { return tokens.get(at++).text(); }
        int end = closing();
        if (end < 0) { throw new Unreadable("a bracket that is not closed"); }
        String name = tokens.subList(at + 1, end).stream().map(Token::text).collect(Collectors.joining());
        at = end + 1;
        return name;
    }

    private Term bracket() {
        deeper();
        Term inner = sum();
        depth--;
        if (!token().is(Kind.SIGN) || !CLOSING.contains(token().text())) {
            throw new Unreadable("a bracket that is not closed");
        }
        at++;
        return inner;
    }

    private Term closed(String operator, String end) {
        deeper();
        Term inner = sum();
        depth--;
        expect(end);
        return new Operation(operator, inner);
    }

    private Term bars() {
        boolean before = insideBars;
        insideBars = true;
        Term inner = closed("abs", "|");
        insideBars = before;
        return inner;
    }

    private Term function(String name) {
        switch (name) {
            case "frac" -> {
                return new Operation("/", atom(), atom());
            }
            case "binom" -> {
                return new Operation("binom", atom(), atom());
            }
            case "sqrt" -> {
                Term degree = take("[") ? bracket() : Term.of(2);
                return new Operation("root", token().is("(") || token().is("{") ? atom() : power(), degree);
            }
            default -> {
                String base = token().is("_") ? below() : "";
                Optional<Term> exponent = take("^") ? Optional.of(exponent()) : Optional.empty();
                boolean inverse = exponent.filter(INVERSE::contains).isPresent()
                        && Set.of("sin", "cos", "tan").contains(name);
                if (inverse) { return applied("arc" + name, base, argument()); }
                Term value = applied(name, base, argument());
                return exponent.<Term>map(power -> new Operation("^", value, power)).orElse(value);
            }
        }
    }

    private static Term applied(String name, String base, Term argument) {
        return switch (name) {
            case "log", "lg" -> new Operation("log", argument, base(base));
            default -> new Operation(name, argument);
        };
    }

    private static Term base(String text) {
        if (text.isEmpty()) { return Term.of(10); }
        return text.matches("\\d{1,9}") ? Term.of(Long.parseLong(text)) : new Variable(text);
    }

    /** A bracket, or factors up to the next sign or function: sin 2x. */
    private Term argument() {
        if (token().is("(") || token().is("{")) { return atom(); }
        deeper();
        Term all = power();
        while (token().is(Kind.NAME)) { all = new Operation("*", all, power()); }
        depth--;
        return all;
    }
}
