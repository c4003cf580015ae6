package dev.hone.tensor;

import dev.hone.tensor.threads.Helpers;

/** The Java threads that help with short loops. They start on demand and wait for more work between loops. */
public final class HelperThreads {
    private HelperThreads() {}

    /** Ends these threads, unless another thread is computing with them. They start again if they are needed. */
    public static void release() { Helpers.release(); }
}
