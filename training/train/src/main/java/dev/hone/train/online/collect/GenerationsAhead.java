package dev.hone.train.online.collect;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.train.data.UnavailableException;

/**
 * Computes generations in the background while the policy learns from earlier ones. With N places, generation g starts
 * when the policy has taken generation g − N, and uses the weights of that moment. So its result depends only on the
 * run, not on the speed of sampler and trainer. All methods are called on the training thread.
 *
 * @param <T> completions of a generation
 */
public final class GenerationsAhead<T> implements AutoCloseable {
    private final List<? extends Place<T>> places;
    private final long end;
    private final NavigableMap<Long, Running<T>> running = new TreeMap<>();
    private ExecutorService threads;
    private boolean failed;

    /** A copy of the policy, or the run's samplers. A place computes one generation at a time. */
    @FunctionalInterface
    public interface Place<T> {
        /**
         * Takes over the current weights of the policy. Called on the training thread while the place is idle.
         *
         * @param version index of the first generation that the weights have not learned from
         * @return the work of a background thread, which is interrupted at the end of the run. It returns the remaining
         *         work for the training thread, the only one that can communicate with other ranks.
         */
        Callable<Supplier<T>> start(long generation, long version);
    }

    /**
     * A generation.
     *
     * @param version index of the first generation that the weights had not learned from
     */
    public record Result<T>(long generation, long version, T value) {
        /** The number of generations that the policy has learned from since the weights were copied. */
        public long staleness() { return generation - version; }
    }

    private record Running<T>(long version, Future<Supplier<T>> value) {}

    /**
     * @param places at least one
     * @param end number of generations in the run
     */
    public GenerationsAhead(List<? extends Place<T>> places, long end) {
        this.places = List.copyOf(places);
        this.end = end;
        this.threads = threads(places.size());
    }

    private static ExecutorService threads(int count) {
        return Executors.newFixedThreadPool(count, Thread.ofPlatform().daemon().name("rollouts ", 0).factory());
    }

    /**
     * Waits for a generation, then starts the next one that has a free place. An exception of the background thread is
     * thrown here.
     *
     * @param generation the one that the policy learns from next
     * @throws CancellationException if this thread is interrupted
     */
    public Result<T> take(long generation) {
        for (long next = generation; next < generation + places.size(); next++) { start(next, generation); }
        Running<T> wanted = Objects.requireNonNull(running.remove(generation));
        failed = true; // until the generation is complete
        Result<T> result = new Result<>(generation, wanted.version(), get(wanted.value()).get());
        failed = false;
        start(generation + places.size(), generation);
        return result;
    }

    private void start(long generation, long version) {
        if (generation >= end && generation > version || running.containsKey(generation)) { return; }
        Place<T> place = places.get((int) (generation % places.size()));
        running.put(generation, new Running<>(version, threads.submit(place.start(generation, version))));
    }

    private Supplier<T> get(Future<Supplier<T>> value) {
        try {
            return value.get();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while waiting for completions");
        } catch (ExecutionException failure) {
            switch (failure.getCause()) {
                case RuntimeException unchecked -> throw unchecked;
                case Error fatal -> throw fatal;
                case null, default -> throw new DataException("completions failed: " + failure.getCause(), failure);
            }
        }
    }

    /**
     * Completes the generations that have started. Several ranks call this together before {@link #finished}, so that
     * one of them can call that method alone. After {@link #take} has thrown an exception, it drops the generations.
     */
    public void complete() {
        if (failed) { running.clear(); }
        running.replaceAll((generation, each) -> {
            try {
                return done(each.version(), get(each.value()).get());
            } catch (UnavailableException onAllRanks) {
                return new Running<>(each.version(), CompletableFuture.failedFuture(onAllRanks));
            }
        });
    }

    private static <T> Running<T> done(long version, T value) {
        return new Running<>(version, CompletableFuture.completedFuture(() -> value));
    }

    /**
     * Waits for the generations that have started, for a checkpoint. It leaves out failed ones. After {@link #take} has
     * thrown an exception, it does not wait. A resumed run computes missing generations again.
     */
    public List<Result<T>> finished() {
        List<Result<T>> results = new ArrayList<>();
        running.forEach((generation, each) -> {
            if (failed && !each.value().isDone()) { return; }
            try {
                results.add(new Result<>(generation, each.version(), each.value().get().get()));
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new CancellationException("interrupted while waiting for completions");
            } catch (ExecutionException reported) {
                // take throws the reason
            }
        });
        return results;
    }

    /** Continues with the generations of a checkpoint, except those that are older than this run allows. */
    public void restore(List<Result<T>> finished) {
        close();
        threads = threads(places.size());
        running.clear();
        finished.stream().filter(each -> each.staleness() <= places.size())
                .forEach(each -> running.put(each.generation(), done(each.version(), each.value())));
    }

    /** Interrupts the background threads and waits for their end. */
    @Override public void close() {
        threads.shutdownNow();
        threads.close();
    }
}
