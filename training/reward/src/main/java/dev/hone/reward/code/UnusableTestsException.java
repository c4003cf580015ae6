package dev.hone.reward.code;

/** Tests cannot tell a right program from a wrong one, so no answer gets a score from them. */
final class UnusableTestsException extends IllegalArgumentException {
    /** The start of the message. The scripts that run tests write it to standard error. */
    static final String PREFIX = "unusable tests: ";
    private static final long serialVersionUID = 1;

    UnusableTestsException(String reason) { super(PREFIX + reason); }
}
