package dev.hone.reward.answer;

/** An answer with an unknown form. */
final class Unreadable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param part the part that cannot be parsed */
    Unreadable(String part) { super(part, null, false, false); }
}
