package dev.hone.tensor.collective;

import module java.base;

/** Ranks as threads of the test's own process. */
public final class RankThreads {
    private static final Duration ARRIVAL = Duration.ofSeconds(60);
    /**
     * They never end: OpenMP would join the workers of a thread that did when the process exits, and they wait for a JVM
     * that is gone.
     */
    private static final ExecutorService THREADS = new ThreadPoolExecutor(0, Integer.MAX_VALUE, Long.MAX_VALUE,
            TimeUnit.NANOSECONDS, new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("rank-", 0).factory());

    private RankThreads() {}

    /** What one of them does. */
    @FunctionalInterface
    public interface Body<T> {
        T run(Collective ranks) throws Exception;
    }

    /** What each came to, in the order of ranks; one is {@link Collective#ALONE}. */
    public static <T> List<T> run(int size, Body<T> body) throws Exception { return run(size, 1, body); }

    /** @param contextSize how many of them take the same rows together */
    public static <T> List<T> run(int size, int contextSize, Body<T> body) throws Exception {
        if (size == 1) { return List.of(body.run(Collective.ALONE)); }
        int port = freePort();
        return run(IntStream.range(0, size).mapToObj(rank -> Rank.local(rank, size, port)).toList(), contextSize, body);
    }

    static <T> List<T> run(List<Rank> group, int contextSize, Body<T> body) throws Exception {
        List<Future<T>> all = group.stream().map(rank -> THREADS.submit(() -> {
            try (Collective ranks = ProcessGroup.join(rank, ARRIVAL, contextSize)) {
                return body.run(ranks);
            }
        })).toList();
        List<Throwable> failures = new ArrayList<>();
        for (Future<T> each : all) { failed(each).ifPresent(failures::add); } // also waits until all have closed their files
        if (!failures.isEmpty()) {
            failures.sort(Comparator.comparing(LostPeerException.class::isInstance));
            throw new ExecutionException(failures.stream().map(Throwable::toString).collect(Collectors.joining("; ")),
                    failures.getFirst());
        }
        List<T> results = new ArrayList<>();
        for (Future<T> each : all) { results.add(each.get()); }
        return results;
    }

    /** Why one ended, which the others only know as a lost peer. */
    private static Optional<Throwable> failed(Future<?> rank) throws InterruptedException {
        try {
            rank.get();
            return Optional.empty();
        } catch (ExecutionException e) {
            return Optional.of(e.getCause());
        }
    }

    public static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }
}
