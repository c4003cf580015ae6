package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.rollout.constraint.Regexes.Regex;

/**
 * Converts regular expressions to grammars. It supports classes, Unicode properties, groups, alternatives, repetitions,
 * anchors and lookaheads.
 */
public final class RegexGrammar {
    private static final int LONGEST = 4_000;
    private static final int MOST_REPETITIONS = 10_000;
    private static final int DEPTH = 50;
    private static final Pattern GROUP_NAME = Pattern.compile("P?<[A-Za-z_]\\w*>");
    private static final Pattern COUNTS = Pattern.compile("\\{(\\d{1,5})(,?)(\\d{0,5})}");

    private final Regexes regexes;
    private final String source;
    private int at;
    private int depth;
    /** Whether a character can precede the current position. */
    private boolean begun;
    private boolean anchored;

    /**
     * A part of an expression.
     *
     * @param before returns the part followed by the whole rest of the text
     * @param asserts whether it depends on this rest, as {@code $} and lookaheads do
     */
    private record Part(UnaryOperator<Regex> before, boolean asserts) {}

    private RegexGrammar(Regexes regexes, String source) {
        this.regexes = regexes;
        this.source = source;
    }

    /**
     * Matches the plain texts that the expression matches as a whole.
     *
     * @throws IllegalArgumentException if the expression is invalid or not supported
     */
    public static Grammar text(String source) {
        Regexes regexes = new Regexes();
        return regexes.grammar(new RegexGrammar(regexes, source).read(regexes.empty), Characters::inText);
    }

    /**
     * Matches the contents of JSON strings that fit all expressions and a length. Without anchors, an expression can
     * match any part of the string, as JSON Schema defines it.
     *
     * @param most maximum number of characters, or {@link Grammar#ANY}
     * @throws IllegalArgumentException if an expression is invalid or not supported
     */
    static Grammar inJson(List<String> sources, int least, int most) {
        Regexes regexes = new Regexes();
        List<Regex> all = new ArrayList<>(List.of(regexes.repeat(regexes.one(Characters.ALL), least, most)));
        sources.forEach(source -> all.add(new RegexGrammar(regexes, source).read(regexes.anything)));
        return regexes.grammar(regexes.and(all), Characters::inJson);
    }

    /** @param around can precede and follow a match */
    private Regex read(Regex around) {
        if (source.length() > LONGEST) {
            throw new IllegalArgumentException(
                    "the pattern has " + source.length() + " characters, expected at most " + LONGEST);
        }
        List<Regex> alternatives = new ArrayList<>();
        do {
            begun = false;
            anchored = false;
            Regex alternative = sequence().before.apply(around);
            alternatives.add(anchored ? alternative : regexes.sequence(around, alternative));
        } while (take('|'));
        if (at < source.length()) { throw unknown("'" + source.charAt(at) + "'"); }
        return regexes.or(alternatives);
    }

    private IllegalArgumentException unknown(String found) {
        return new IllegalArgumentException("the pattern " + source + " has " + found + " at character " + (at + 1)
                + ", expected characters, classes, groups, |, repetitions, lookaheads, and ^ or $ at its ends");
    }

    private boolean take(char expected) {
        boolean there = at < source.length() && source.charAt(at) == expected;
        if (there) { at++; }
        return there;
    }

    private Optional<MatchResult> take(Pattern pattern) {
        Matcher matcher = pattern.matcher(source).region(at, source.length());
        if (!matcher.lookingAt()) { return Optional.empty(); }
        at = matcher.end();
        return Optional.of(matcher);
    }

    private Part plain(Regex regex) { return new Part(rest -> regexes.sequence(regex, rest), false); }

    private Part sequence() {
        List<Part> parts = new ArrayList<>();
        while (at < source.length() && "|)".indexOf(source.charAt(at)) < 0) { parts.add(repeated(atom())); }
        return new Part(rest -> {
            Regex all = rest;
            for (Part part : parts.reversed()) { all = part.before.apply(all); }
            return all;
        }, parts.stream().anyMatch(Part::asserts));
    }

    private Part either(List<Part> alternatives) {
        UnaryOperator<Regex> union = rest -> regexes
                .or(alternatives.stream().map(part -> part.before.apply(rest)).toList());
        return alternatives.stream().anyMatch(Part::asserts)
                ? new Part(union, true)
                : plain(union.apply(regexes.empty));
    }

    private Part atom() {
        if (take('(')) { return group(); }
        if (take('$')) { return new Part(rest -> rest.matchesEmpty() ? regexes.empty : regexes.nothing, true); }
        if (!begun && take('^')) {
            anchored = true;
            return new Part(rest -> rest, true);
        }
        if ("*+?{^".indexOf(source.charAt(at)) >= 0) { throw unknown("'" + source.charAt(at) + "'"); }
        begun = true;
        return plain(regexes.one(take('[') ? characterClass() : take('.') ? Characters.LINE_BREAKS.not() : single()));
    }

    private Part group() {
        boolean special = take('?');
        boolean negative = special && take('!');
        boolean lookahead = negative || special && take('=');
        if (special && !lookahead && !take(':') && take(GROUP_NAME).isEmpty()) { throw unknown("a special group"); }
        if (++depth > DEPTH) { throw unknown("more than " + DEPTH + " nested groups"); }
        boolean before = begun;
        boolean after = begun;
        List<Part> alternatives = new ArrayList<>();
        do {
            begun = before;
            alternatives.add(sequence());
            after |= begun;
        } while (take('|'));
        depth--;
        if (!take(')')) { throw unknown("an unclosed group"); }
        begun = lookahead ? before : after;
        if (!lookahead) { return either(alternatives); }
        Regex ahead = either(alternatives).before.apply(regexes.anything);
        return new Part(rest -> regexes.and(List.of(negative ? regexes.not(ahead) : ahead, rest)), true);
    }

    private int next() {
        if (at >= source.length()) { throw unknown("an unexpected end"); }
        int character = source.codePointAt(at);
        at += Character.charCount(character);
        return character;
    }

    /** Reads a character or an escape. */
    private Characters single() {
        if (!take('\\')) { return Characters.of(next()); }
        int character = next();
        return switch (character) {
            case 'd' -> Characters.DIGITS;
            case 'D' -> Characters.DIGITS.not();
            case 'w' -> Characters.WORD;
            case 'W' -> Characters.WORD.not();
            case 's' -> Characters.SPACES;
            case 'S' -> Characters.SPACES.or(property("Z")).not();
            case 'p' -> property(propertyName());
            case 'P' -> property(propertyName()).not();
            case 't' -> Characters.of('\t');
            case 'n' -> Characters.of('\n');
            case 'r' -> Characters.of('\r');
            case 'f' -> Characters.of('\f');
            case 'u' -> hexadecimal(4);
            case 'x' -> hexadecimal(2);
            default -> {
                if (Character.isLetterOrDigit(character)) { throw unknown("\\" + Character.toString(character)); }
                yield Characters.of(character);
            }
        };
    }

    private String propertyName() {
        return take(Pattern.compile("\\{([\\w=]+)}")).orElseThrow(() -> unknown("an incomplete property")).group(1);
    }

    private Characters property(String name) {
        return Characters.withProperty(name).orElseThrow(() -> unknown("the unknown property " + name));
    }

    private Characters hexadecimal(int digits) {
        return Characters.of(Integer.parseInt(take(Pattern.compile("\\p{XDigit}{" + digits + "}"))
                .orElseThrow(() -> unknown("an incomplete character code")).group(), 16));
    }

    private Characters characterClass() {
        boolean negative = take('^');
        Characters all = new Characters(List.of());
        for (boolean first = true; first || !take(']'); first = false) {
            Characters from = single();
            int low = from.ranges().getFirst().from();
            if (!from.equals(Characters.of(low)) || source.startsWith("-]", at) || !take('-')) {
                all = all.or(from);
                continue;
            }
            Characters to = single();
            int high = to.ranges().getFirst().from();
            if (low > high || !to.equals(Characters.of(high))) { throw unknown("a wrong range"); }
            all = all.or(Characters.of(low, high));
        }
        return negative ? all.not() : all;
    }

    private Part repeated(Part item) {
        Part all;
        if (take('?')) {
            all = either(List.of(plain(regexes.empty), item));
        } else if (take('*')) {
            all = repeat(item, 0, Grammar.ANY);
        } else if (take('+')) {
            all = repeat(item, 1, Grammar.ANY);
        } else if (source.startsWith("{", at)) {
            MatchResult counts = take(COUNTS).orElseThrow(() -> unknown("an invalid repetition count"));
            int least = Integer.parseInt(counts.group(1));
            all = repeat(item, least, counts.group(2).isEmpty()
                    ? least
                    : counts.group(3).isEmpty() ? Grammar.ANY : Integer.parseInt(counts.group(3)));
        } else {
            return item;
        }
        take('?'); // lazy repetition matches the same texts
        return all;
    }

    private Part repeat(Part item, int least, int most) {
        if (item.asserts) { throw unknown("a repeated anchor or lookahead"); }
        if (Math.max(least, most) > MOST_REPETITIONS) {
            throw unknown("more than " + MOST_REPETITIONS + " repetitions");
        }
        return plain(regexes.repeat(item.before.apply(regexes.empty), least, most));
    }
}
