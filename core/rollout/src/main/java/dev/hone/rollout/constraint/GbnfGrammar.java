package dev.hone.rollout.constraint;

import module java.base;

/**
 * Reads a grammar in GBNF, the notation of llama.cpp and XGrammar. Rules have the form {@code name ::= …} and consist
 * of texts, classes, names, groups, alternatives and repetitions. The rule {@code root} matches the whole text.
 */
public final class GbnfGrammar {
    private static final int DEPTH = 50;
    private static final int MOST_REPETITIONS = 10_000;
    private static final Pattern BLANK = Pattern.compile("\\s++|#[^\\n]*+");
    private static final Pattern NAME = Pattern.compile("[\\w-]++");
    private static final Pattern RULE = Pattern.compile("([\\w-]++)\\s*+::=");
    private static final Pattern COUNTS = Pattern.compile("\\{ *(\\d{1,5}) *(,?) *(\\d{0,5}) *}");
    private static final Pattern CODE = Pattern
            .compile("x\\p{XDigit}{2}|u\\p{XDigit}{4}|U00(0\\p{XDigit}|10)\\p{XDigit}{4}");

    private final String source;
    private final Map<String, Grammar.Reference> rules = new LinkedHashMap<>();
    private int at;
    private int depth;

    private GbnfGrammar(String source) { this.source = source; }

    /** @throws IllegalArgumentException with the line, if the grammar is invalid */
    public static Grammar of(String source) { return new GbnfGrammar(source).read(); }

    private Grammar read() {
        Grammar root = rule("root");
        Set<String> defined = new HashSet<>();
        while (hasMore()) {
            String name = take(RULE).orElseThrow(() -> mistake("a rule in GBNF, such as root ::= \"yes\"")).group(1);
            if (!defined.add(name)) { throw mistake("only one rule " + name); }
            rule(name).to(alternatives());
        }
        for (String name : rules.keySet()) {
            if (!defined.contains(name)) { throw new IllegalArgumentException("the grammar has no rule " + name); }
        }
        return root;
    }

    private Grammar.Reference rule(String name) { return rules.computeIfAbsent(name, _ -> new Grammar.Reference()); }

    private IllegalArgumentException mistake(String expected) {
        long line = source.substring(0, at).chars().filter(each -> each == '\n').count() + 1;
        return new IllegalArgumentException("the grammar is invalid in line " + line + ": expected " + expected);
    }

    /** Skips white space and comments. */
    private boolean hasMore() {
        while (take(BLANK).isPresent()) { /* until the next word */ }
        return at < source.length();
    }

    private Matcher here(Pattern pattern) { return pattern.matcher(source).region(at, source.length()); }

    private Optional<MatchResult> take(Pattern pattern) {
        Matcher matcher = here(pattern);
        if (!matcher.lookingAt()) { return Optional.empty(); }
        at = matcher.end();
        return Optional.of(matcher);
    }

    private boolean take(char expected) {
        boolean there = at < source.length() && source.charAt(at) == expected;
        if (there) { at++; }
        return there;
    }

    private Grammar alternatives() {
        List<Grammar> alternatives = new ArrayList<>();
        do {
            List<Grammar> parts = new ArrayList<>();
            while (hasMore() && "|)".indexOf(source.charAt(at)) < 0 && !here(RULE).lookingAt()) {
                parts.add(repeated(atom()));
            }
            alternatives.add(Grammar.sequence(parts.toArray(Grammar[]::new)));
        } while (take('|'));
        return Grammar.choice(alternatives);
    }

    private Grammar atom() {
        if (take('"')) {
            StringBuilder text = new StringBuilder();
            while (!take('"')) { text.appendCodePoint(character()); }
            return Grammar.text(text.toString());
        }
        if (take('[')) { return characterClass().inText(); }
        if (take('.')) { return Characters.ALL.inText(); }
        if (!take('(')) { return rule(take(NAME).orElseThrow(() -> mistake("a text, a class or a name")).group()); }
        if (++depth > DEPTH) { throw mistake("at most " + DEPTH + " nested groups"); }
        Grammar group = alternatives();
        depth--;
        if (!take(')')) { throw mistake(")"); }
        return group;
    }

    private Characters characterClass() {
        boolean negative = take('^');
        Characters all = new Characters(List.of());
        while (!take(']')) {
            int from = character();
            int to = !source.startsWith("-]", at) && take('-') ? character() : from;
            if (from > to) { throw mistake("an ascending range"); }
            all = all.or(Characters.of(from, to));
        }
        return negative ? all.not() : all;
    }

    private int character() {
        boolean escaped = take('\\');
        if (at >= source.length()) { throw mistake("the end of a text or a class"); }
        Optional<MatchResult> code = escaped ? take(CODE) : Optional.empty();
        if (code.isPresent()) { return Integer.parseInt(code.get().group().substring(1), 16); }
        int character = source.codePointAt(at);
        at += Character.charCount(character);
        if (!escaped || !Character.isLetterOrDigit(character)) { return character; }
        int control = "ntr".indexOf(character);
        if (control < 0) { throw mistake("\\n, \\t, \\r or a character code after the backslash"); }
        return "\n\t\r".charAt(control);
    }

    private Grammar repeated(Grammar item) {
        if (!hasMore()) { return item; }
        if (take('?')) { return Grammar.optional(item); }
        if (take('*')) { return Grammar.repeat(item, 0, Grammar.ANY); }
        if (take('+')) { return Grammar.repeat(item, 1, Grammar.ANY); }
        Optional<MatchResult> counts = take(COUNTS);
        if (counts.isEmpty()) { return item; }
        int least = Integer.parseInt(counts.get().group(1));
        String end = counts.get().group(3);
        int most = counts.get().group(2).isEmpty() ? least : end.isEmpty() ? Grammar.ANY : Integer.parseInt(end);
        if (Math.max(least, most) > MOST_REPETITIONS) { throw mistake("at most " + MOST_REPETITIONS + " repetitions"); }
        return Grammar.repeat(item, least, most);
    }
}
