package dev.hone.eval;

import module java.base;

/**
 * A problem with some questions or answers that affects the scores.
 *
 * @param what description of the problem
 * @param count number of affected questions
 * @param places the first few, by file and line
 */
public record Finding(String what, int count, List<String> places) {
    private static final int MAX_LISTED = 5;

    /** Returns a finding, or an empty list if there are no places. */
    static List<Finding> of(String what, List<String> places) {
        return places.isEmpty()
                ? List.of()
                : List.of(new Finding(what, places.size(), places.stream().limit(MAX_LISTED).toList()));
    }

    @Override public String toString() {
        return what + ": " + count + " (" + String.join(", ", places) + (count > places.size() ? ", …)" : ")");
    }
}
