package dev.hone.reward.guideline;

/**
 * The decision on one guideline for one answer.
 *
 * @param byRater false if a reward or Hone has decided
 */
public record Ruling(Guideline guideline, State state, String reason, boolean byRater) {
    /** {@code UNKNOWN} means that the check has failed. */
    public enum State {
        KEPT, BROKEN, NOT_APPLICABLE, UNKNOWN
    }

    public boolean isBroken() { return state == State.BROKEN; }

    /** 1 if it is kept, 0 if it is broken, and otherwise NaN. */
    public double value() { return state == State.KEPT ? 1 : isBroken() ? 0 : Double.NaN; }
}
