package dev.hone.rollout;

import dev.hone.rollout.sampling.LogitsProcessor;

/** The reason why a completion ended. */
public enum StopReason {
    /** A stop token, which is the completion's last token. */
    END_TOKEN,
    /** A stop string at the end of the completion. */
    STOP_STRING,
    /** A {@link LogitsProcessor} that reports a complete text. */
    COMPLETE,
    /** The length limit; the completion is unfinished. */
    LENGTH
}
