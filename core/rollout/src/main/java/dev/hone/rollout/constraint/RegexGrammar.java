package dev.hone.rollout.constraint;

import module java.base;

/**
 * Converts a regular expression in a JSON schema to a grammar of JSON strings. It supports classes, groups,
 * alternatives, repetitions, and anchors at the ends. Without anchors, the expression can match any part of the string,
 * as JSON Schema defines it.
 */
final class RegexGrammar {
    private static final int MOST_REPETITIONS = 10_000;
    private static final int DEPTH = 50;
    private static final Grammar ANYTHING = Grammar.repeat(JsonGrammar.CHARACTER, 0, Grammar.ANY);

    private final String source;
    private int at;
    private int depth;

    private RegexGrammar(String source) { this.source = source; }

    /** @throws IllegalArgumentException if the expression is invalid or not supported */
    static Grammar of(String source) {
        RegexGrammar reader = new RegexGrammar(source);
        List<Grammar> ways = new ArrayList<>();
        do {
            boolean fromStart = reader.take('^');
            Grammar way = reader.sequence();
            boolean toEnd = reader.take('$');
            ways.add(Grammar.sequence(fromStart ? Grammar.EMPTY : ANYTHING, way, toEnd ? Grammar.EMPTY : ANYTHING));
        } while (reader.take('|'));
        if (reader.at < source.length()) { throw reader.unknown("'" + source.charAt(reader.at) + "'"); }
        return Grammar.choice(ways);
    }

    private IllegalArgumentException unknown(String found) {
        return new IllegalArgumentException("the pattern " + source + " has " + found + " at character " + (at + 1)
                + ", expected characters, classes, groups, |, repetitions, and ^ or $ at its ends");
    }

    private boolean take(char expected) {
        boolean there = at < source.length() && source.charAt(at) == expected;
        if (there) { at++; }
        return there;
    }

    private Grammar sequence() {
        List<Grammar> parts = new ArrayList<>();
        while (at < source.length() && "|)$".indexOf(source.charAt(at)) < 0) { parts.add(repeated(atom())); }
        return Grammar.sequence(parts.toArray(Grammar[]::new));
    }

    private Grammar atom() {
        if (take('(')) {
            if (take('?') && !take(':')) { throw unknown("a special group"); }
            if (++depth > DEPTH) { throw unknown("more than " + DEPTH + " nested groups"); }
            List<Grammar> ways = new ArrayList<>();
            do { ways.add(sequence()); } while (take('|'));
            depth--;
            if (!take(')')) { throw unknown("an unclosed group"); }
            return Grammar.choice(ways);
        }
        if (take('[')) { return characterClass().inJson(); }
        if (take('.')) { return Characters.LINE_BREAKS.not().inJson(); }
        if (take('\\')) { return escaped().inJson(); }
        if ("*+?{^".indexOf(source.charAt(at)) >= 0) { throw unknown("'" + source.charAt(at) + "'"); }
        int character = next();
        return Characters.of(character, character).inJson();
    }

    private int next() {
        if (at >= source.length()) { throw unknown("an unexpected end"); }
        int character = source.codePointAt(at);
        at += Character.charCount(character);
        return character;
    }

    private Characters escaped() {
        int character = next();
        return switch (character) {
            case 'd' -> Characters.DIGITS;
            case 'D' -> Characters.DIGITS.not();
            case 'w' -> Characters.WORD;
            case 'W' -> Characters.WORD.not();
            case 's' -> Characters.SPACES;
            case 'S' -> Characters.SPACES.not();
            case 't' -> Characters.of('\t', '\t');
            case 'n' -> Characters.of('\n', '\n');
            case 'r' -> Characters.of('\r', '\r');
            case 'u' -> hexadecimal(4);
            case 'x' -> hexadecimal(2);
            default -> {
                if (Character.isLetterOrDigit(character)) { throw unknown("\\" + Character.toString(character)); }
                yield Characters.of(character, character);
            }
        };
    }

    private Characters hexadecimal(int digits) {
        int end = at + digits;
        if (end > source.length() || !source.substring(at, end).matches("[0-9A-Fa-f]+")) {
            throw unknown("an incomplete character code");
        }
        int character = Integer.parseInt(source, at, end, 16);
        at = end;
        return Characters.of(character, character);
    }

    private Characters characterClass() {
        boolean negative = take('^');
        Characters all = new Characters(List.of());
        for (boolean first = true; first || !take(']'); first = false) {
            Characters from = take('\\') ? escaped() : single(next());
            boolean range = at + 1 < source.length() && source.charAt(at) == '-' && source.charAt(at + 1) != ']';
            if (!range) {
                all = all.or(from);
                continue;
            }
            at++;
            Characters to = take('\\') ? escaped() : single(next());
            int low = from.ranges().getFirst().from();
            int high = to.ranges().getFirst().to();
            if (low > high || from.ranges().size() > 1 || to.ranges().size() > 1) { throw unknown("a wrong range"); }
            all = all.or(Characters.of(low, high));
        }
        return negative ? all.not() : all;
    }

    private static Characters single(int character) { return Characters.of(character, character); }

    private Grammar repeated(Grammar item) {
        if (at >= source.length()) { return item; }
        Grammar all = switch (source.charAt(at)) {
            case '*' -> Grammar.repeat(item, 0, Grammar.ANY);
            case '+' -> Grammar.repeat(item, 1, Grammar.ANY);
            case '?' -> Grammar.optional(item);
            case '{' -> counted(item);
            default -> Grammar.EMPTY;
        };
        if (all == Grammar.EMPTY) { return item; }
        at++;
        take('?'); // lazy repetition matches the same texts
        return all;
    }

    private Grammar counted(Grammar item) {
        Matcher counts = Pattern.compile("\\{(\\d{1,5})(,?)(\\d{0,5})}").matcher(source).region(at, source.length());
        if (!counts.lookingAt()) { throw unknown("an invalid repetition count"); }
        int least = Integer.parseInt(counts.group(1));
        int most = counts.group(2).isEmpty()
                ? least
                : counts.group(3).isEmpty() ? Grammar.ANY : Integer.parseInt(counts.group(3));
        if (Math.max(least, most) > MOST_REPETITIONS) {
            throw unknown("more than " + MOST_REPETITIONS + " repetitions");
        }
        at = counts.end() - 1;
        return Grammar.repeat(item, least, most);
    }
}
