package dev.hone.serve;

import module java.base;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waits for conditions in tests, long enough for a busy machine. */
public final class Waiting {
    private Waiting() {}

    public static ConditionFactory patiently() {
        return Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(10)).pollInSameThread()
                .dontCatchUncaughtExceptions();
    }
}
