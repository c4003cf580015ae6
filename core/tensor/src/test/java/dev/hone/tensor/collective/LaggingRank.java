package dev.hone.tensor.collective;

import module java.base;

/**
 * Runs two ranks, of which one is as slow as possible. After each collective operation, it waits until the other rank
 * has reached the next one or waits for a message. A missing barrier then shows in every run.
 */
public final class LaggingRank {
    private static final Set<String> BLOCKING = Set.of("allReduce", "allGather", "allToAll", "sum", "gather", "split",
            "await");
    /** Ends a lag if the faster rank waits for something that this class does not see. */
    private static final Duration LONGEST_LAG = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(1);

    /** The operations that the faster rank has begun, minus those of the lagging one. */
    private final AtomicLong lead = new AtomicLong();
    /** How often the faster rank has asked for a message. */
    private final AtomicLong polls = new AtomicLong();
    private volatile boolean ended;

    private LaggingRank() {}

    /** @return the results in the order of ranks */
    public static <T> List<T> run(int lagging, RankThreads.Body<T> body) throws Exception {
        LaggingRank pair = new LaggingRank();
        return RankThreads.run(2, ranks -> {
            try {
                return body.run(pair.paced(Collective.class, ranks, ranks.rank() == lagging));
            } finally {
                pair.ended = true;
            }
        });
    }

    private <T> T paced(Class<T> type, T target, boolean lags) {
        InvocationHandler handler = (_, method, arguments) -> {
            boolean blocks = BLOCKING.contains(method.getName());
            if (blocks) { lead.addAndGet(lags ? -1 : 1); }
            if (!lags && method.getName().equals("published")) { polls.incrementAndGet(); }
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
            if (blocks && lags) { lag(); }
            return switch (result) {
                case Collective group when group.size() > 1 -> paced(Collective.class, group, lags);
                case Collective.Pending pending -> paced(Collective.Pending.class, pending, lags);
                case null, default -> result;
            };
        };
        return type
                .cast(java.lang.reflect.Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type}, handler));
    }

    private void lag() throws InterruptedException {
        long begun = System.nanoTime();
        long earlierPolls = polls.get();
        while (lead.get() <= 0 && polls.get() == earlierPolls && !ended
                && System.nanoTime() - begun < LONGEST_LAG.toNanos()) {
            Thread.sleep(POLL);
        }
    }
}
