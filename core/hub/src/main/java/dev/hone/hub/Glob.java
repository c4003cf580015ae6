package dev.hone.hub;

import module java.base;

/**
 * A file pattern of a data set's card, with {@code *}, {@code **}, {@code ?} and {@code [a-z]}. Unlike Java's path
 * matcher it does not backtrack, and {@code **} can stand for no folder.
 */
final class Glob {
    private static final Pattern ELEMENT = Pattern.compile("(?s)\\*\\*/?|\\[[^]\\[]++]|.");

    private final List<String> elements;

    Glob(String pattern) { this.elements = ELEMENT.matcher(pattern).results().map(MatchResult::group).toList(); }

    boolean matches(String file) {
        int[] points = file.codePoints().toArray();
        BitSet reached = new BitSet();
        reached.set(0);
        for (String element : elements) {
            if (reached.isEmpty()) { return false; }
            BitSet next = element.startsWith("*") ? (BitSet) reached.clone() : new BitSet();
            for (int at = reached.nextSetBit(0); at < points.length; at++) {
                boolean passes = switch (element) {
                    case "**" -> true;
                    case "**/" -> points[at] == '/';
                    case "*" -> next.get(at) && points[at] != '/';
                    default -> reached.get(at) && accepts(element, points[at]);
                };
                if (passes) { next.set(at + 1); }
            }
            reached = next;
        }
        return reached.get(points.length);
    }

    private static boolean accepts(String element, int point) {
        if (element.length() < 3) { return element.equals("?") ? point != '/' : element.codePointAt(0) == point; }
        boolean negated = element.charAt(1) == '!';
        int at = negated ? 2 : 1;
        while (at < element.length() - 1) {
            int last = element.charAt(at + 1) == '-' && at + 3 < element.length() ? at + 2 : at;
            if (element.charAt(at) <= point && point <= element.charAt(last)) { return !negated; }
            at = last + 1;
        }
        return negated;
    }
}
