package dev.hone.eval.judge;

import module java.base;

/** A language model that judges answers. */
public interface Judge extends AutoCloseable {
    /**
     * A reply, or the reason for a failure.
     *
     * @param text empty if the judge failed
     * @param failure the reason, with the same text for equal problems so that they can be counted
     */
    record Reply(Optional<String> text, String failure) {
        public static Reply of(String text) { return new Reply(Optional.of(text), ""); }
    }

    /** Returns a reply to each prompt, in order. */
    List<Reply> ask(List<String> prompts);

    @Override default void close() {}
}
