package dev.hone.train.online.remote;

import module java.base;

/** A sampler answers, but not as the run needs it. The message continues "the sampler at ADDRESS …". */
final class MismatchException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean refusal;

    MismatchException(String message) { this(message, false); }

    /** @param refusal whether the sampler has refused the request with a status of 400 to 499 */
    MismatchException(String message, boolean refusal) {
        super(message);
        this.refusal = refusal;
    }

    boolean isRefusal() { return refusal; }
}
