package dev.hone.environment.guard;

import module java.base;

/** Logs the failures of environments and tools. Only the first of several equal ones has its stack trace. */
public final class FailureLog {
    private static final System.Logger LOG = System.getLogger(FailureLog.class.getName());
    private static final int MOST = 50;

    private final Set<String> known = ConcurrentHashMap.newKeySet();

    public void add(String context, String reason, Throwable failure) {
        if (known.size() < MOST && known.add(context + reason)) {
            LOG.log(System.Logger.Level.WARNING, context + ": " + reason + " (further identical failures are only"
                    + " counted)",
                    failure);
        }
    }
}
