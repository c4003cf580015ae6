package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.text.DataException;

/**
 * Rejects regular expressions in tokenizer.json for which a match could take exponentially many steps. The Rust library
 * ends the whole process in this case.
 *
 * <p>A backtracking matcher takes exponentially many steps if a text can be read in two ways within a loop (Weideman et
 * al. 2016, "Analyzing Matching Time Behavior of Backtracking Regular Expression Matchers by Using Ambiguity of NFA").
 * The automaton here has a state for each character or class of the pattern.
 */
final class PatternCheck {
    private static final int DEEPEST = 100;
    private static final int MOST_POSITIONS = 500;
    private static final int MOST_STEPS = 5_000_000;
    private static final int WRITTEN_OUT = 8;
    private static final String ENDLESS = "repeats an ambiguous subpattern, which can take exponential time";
    private static final String TOO_LARGE = "is nested more than " + DEEPEST + " deep or too large";
    private static final int FLAGS = Pattern.UNICODE_CHARACTER_CLASS | Pattern.DOTALL | Pattern.CASE_INSENSITIVE;
    private static final Part EMPTY = new Part(true, new BitSet(), new BitSet());

    /** A run loads its tokenizer many times, so the last accepted pattern is not checked again. */
    private static volatile String accepted = "";

    private final String pattern;
    private final String[] samples;
    private final Map<String, BitSet> known = new HashMap<>();
    private final List<BitSet> characters = new ArrayList<>();
    private final List<BitSet> follow = new ArrayList<>();
    private int at;
    private int depth;
    private int steps;

    /** The possible first and last states of a part, and whether it matches the empty text. */
    private record Part(boolean optional, BitSet first, BitSet last) {}

    private PatternCheck(String pattern) {
        this.pattern = pattern;
        this.samples = IntStream.concat(pattern.codePoints(),
                IntStream.range(0, 0x3000).filter(point -> point < 0x250 || point % 16 == 0)).distinct()
                .mapToObj(Character::toString).toArray(String[]::new);
    }

    /** @throws DataException with the problem, but without the place of the pattern */
    static void require(String pattern) {
        if (pattern.equals(accepted)) { return; }
        PatternCheck check = new PatternCheck(pattern);
        while (check.more()) {
            check.alternatives();
            check.at++; // unbalanced bracket: the library reports it
        }
        for (int position = 0; position < check.follow.size(); position++) {
            if (check.readsInTwoWays(position)) { throw new DataException(ENDLESS); }
        }
        accepted = pattern;
    }

    private boolean more() { return at < pattern.length(); }

    private boolean next(char expected) { return more() && pattern.charAt(at) == expected; }

    private Part alternatives() {
        Part all = sequence();
        while (next('|')) {
            at++;
            Part other = sequence();
            all = new Part(all.optional || other.optional, union(all.first, other.first), union(all.last, other.last));
        }
        return all;
    }

    private Part sequence() {
        Part all = EMPTY;
        while (more() && !next('|') && !next(')')) { all = joined(all, repeated()); }
        return all;
    }

    private Part joined(Part left, Part right) {
        left.last.stream().forEach(position -> follow.get(position).or(right.first));
        return new Part(left.optional && right.optional, left.optional ? union(left.first, right.first) : left.first,
                right.optional ? union(left.last, right.last) : right.last);
    }

    private static BitSet union(BitSet left, BitSet right) {
        BitSet both = (BitSet) left.clone();
        both.or(right);
        return both;
    }

    private Part repeated() {
        int start = at;
        Part part = atom();
        while (more()) {
            if (next('?')) {
                at++;
                part = new Part(true, part.first, part.last);
            } else if (next('*') || next('+')) {
                part = loop(part, next('*'));
                at++;
            } else {
                int[] times = times();
                if (times.length == 0) { break; }
                int end = pattern.indexOf('}', at) + 1;
                if (times[1] > WRITTEN_OUT && part.optional) { // which of the repetitions are empty?
                    throw new DataException(ENDLESS);
                }
                part = times[1] > WRITTEN_OUT ? loop(part, times[0] == 0) : copies(part, start, times);
                at = end;
            }
            if (next('+') || next('?')) { // possessive or lazy
                at++;
            }
        }
        return part;
    }

    /**
     * Minimum and maximum of {@code {2,3}}, with a large number for no maximum; empty if there is no such quantifier.
     */
    private int[] times() {
        Matcher found = Pattern.compile("\\{(\\d*)(,?)(\\d*)}").matcher(pattern).region(at, pattern.length());
        if (!found.lookingAt() || found.group().length() < 3) { return new int[0]; }
        int least = number(found.group(1), 0);
        return new int[]{least, found.group(2).isEmpty() ? least : number(found.group(3), Integer.MAX_VALUE)};
    }

    private static int number(String digits, int missing) {
        return digits.isEmpty() ? missing : digits.length() > 6 ? Integer.MAX_VALUE : Integer.parseInt(digits);
    }

    private Part copies(Part first, int start, int[] times) {
        Part all = times[0] == 0 ? new Part(true, first.first, first.last) : first;
        for (int copy = 1; copy < times[1]; copy++) {
            at = start;
            Part next = atom();
            all = joined(all, copy < times[0] ? next : new Part(true, next.first, next.last));
        }
        return all;
    }

    private Part loop(Part part, boolean optional) {
        part.last.stream().forEach(position -> {
            if (follow.get(position).intersects(part.first)) { // nested loops: another path to the same state
                throw new DataException(ENDLESS);
            }
            follow.get(position).or(part.first);
        });
        return new Part(optional || part.optional, part.first, part.last);
    }

    private Part atom() {
        int start = at;
        char first = pattern.charAt(at++);
        return switch (first) {
            case '(' -> group();
            case '^', '$' -> EMPTY;
            case '[' -> position(start, endOfClass());
            case '\\' -> escape(start);
            default -> position(start, Character.isHighSurrogate(first) && more() ? ++at : at);
        };
    }

    private Part group() {
        if (++depth > DEEPEST) { throw new DataException(TOO_LARGE); }
        boolean looks = false;
        if (next('?')) {
            String rest = pattern.substring(at);
            looks = rest.matches("(?s)\\?<?[=!].*");
            Matcher opening = Pattern.compile("\\?(<?[=!]|>|<\\w+>|[a-z-]*:?)").matcher(rest);
            at += opening.lookingAt() ? opening.end() : 1;
        }
        Part inner = alternatives();
        at++;
        depth--;
        return looks ? EMPTY : inner;
    }

    private int endOfClass() {
        int open = 1;
        while (more() && open > 0) {
            char character = pattern.charAt(at++);
            if (character == '\\') {
                at++;
            } else if (character == '[') {
                open++;
            } else if (character == ']') { open--; }
        }
        at = Math.min(at, pattern.length());
        return at;
    }

    private Part escape(int start) {
        char kind = more() ? pattern.charAt(at++) : '\\';
        if ("bBAzZG".indexOf(kind) >= 0) { return EMPTY; }
        if (next('{') && "pPx".indexOf(kind) >= 0) {
            int end = pattern.indexOf('}', at);
            at = end < 0 ? pattern.length() : end + 1;
        } else if (kind == 'x' || kind == 'u') { at = Math.min(pattern.length(), at + (kind == 'x' ? 2 : 4)); }
        return position(start, at);
    }

    private Part position(int start, int end) {
        if (follow.size() >= MOST_POSITIONS) { throw new DataException(TOO_LARGE); }
        BitSet position = new BitSet();
        position.set(follow.size());
        follow.add(new BitSet());
        characters.add(known.computeIfAbsent(pattern.substring(start, end), this::matched));
        return new Part(false, position, position);
    }

    private BitSet matched(String one) {
        BitSet matched = new BitSet();
        try {
            Matcher matcher = Pattern.compile(one, FLAGS).matcher("");
            for (int i = 0; i < samples.length; i++) { matched.set(i, matcher.reset(samples[i]).matches()); }
        } catch (PatternSyntaxException writtenDifferently) { // it may match anything
            matched.set(0, samples.length);
        }
        return matched;
    }

    /** Whether two different paths lead from a state back to itself with the same text. */
    private boolean readsInTwoWays(int position) {
        int size = follow.size();
        BitSet seen = new BitSet();
        ArrayDeque<int[]> open = new ArrayDeque<>(List.of(new int[]{position, position, 0}));
        while (!open.isEmpty()) {
            int[] pair = open.remove();
            for (int left : follow.get(pair[0]).stream().toArray()) {
                for (int right : follow.get(pair[1]).stream().toArray()) {
                    if (++steps > MOST_STEPS) { throw new DataException(TOO_LARGE); }
                    int parted = pair[2] == 1 || left != right ? 1 : 0;
                    if (!characters.get(left).intersects(characters.get(right))) { continue; }
                    if (parted == 1 && left == position && right == position) { return true; }
                    int state = (left * size + right) * 2 + parted;
                    if (!seen.get(state)) {
                        seen.set(state);
                        open.add(new int[]{left, right, parted});
                    }
                }
            }
        }
        return false;
    }
}
