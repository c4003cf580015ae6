package dev.hone.model.head;

import module java.base;
import dev.hone.config.io.Threads;

/**
 * Computes the calls of many threads on one thread. Calls that wait at the same time form one batch, but no call waits
 * for a later one. If a batch fails, each of its calls is repeated alone, so that only the faulty one fails.
 *
 * @param <T> a row
 * @param <R> its result
 */
public final class SharedBatches<T, R> implements AutoCloseable {
    private final Function<List<T>, List<R>> compute;
    private final ToIntFunction<T> tokens;
    private final int mostTokens;
    private final Queue<Call<T, R>> waiting = new ConcurrentLinkedQueue<>();
    private final ExecutorService thread = Executors
            .newSingleThreadExecutor(Thread.ofPlatform().name("hone-scores").daemon().factory());

    private record Call<T, R>(List<T> rows, int tokens, CompletableFuture<List<R>> results) {}

    /**
     * @param compute returns one result for each row, which must not depend on the other rows
     * @param mostTokens no further call joins a batch that would then be larger
     */
    public SharedBatches(Function<List<T>, List<R>> compute, ToIntFunction<T> tokens, int mostTokens) {
        this.compute = compute;
        this.tokens = tokens;
        this.mostTokens = mostTokens;
    }

    /**
     * The results of some rows. A call that is cancelled before its turn is not computed.
     *
     * @throws CancellationException after {@link #close}
     */
    public CompletableFuture<List<R>> submit(List<T> rows) {
        Call<T, R> call = new Call<>(rows, rows.stream().mapToInt(tokens).sum(), new CompletableFuture<>());
        waiting.add(call);
        try {
            thread.execute(this::computeNext);
        } catch (RejectedExecutionException closed) {
            waiting.remove(call);
            call.results.cancel(false);
            throw new CancellationException("the model is closed");
        }
        return call.results;
    }

    private void computeNext() {
        List<Call<T, R>> batch = new ArrayList<>();
        long size = 0;
        for (Iterator<Call<T, R>> calls = waiting.iterator(); calls.hasNext();) {
            Call<T, R> call = calls.next();
            boolean wanted = !call.results.isDone();
            if (wanted && !batch.isEmpty() && size + call.tokens > mostTokens) { break; }
            calls.remove();
            if (!wanted) { continue; }
            batch.add(call);
            size += call.tokens;
        }
        if (!batch.isEmpty()) { compute(batch); }
    }

    private void compute(List<Call<T, R>> batch) {
        try {
            List<R> results = compute.apply(batch.stream().flatMap(call -> call.rows.stream()).toList());
            int from = 0;
            for (Call<T, R> call : batch) { call.results.complete(results.subList(from, from += call.rows.size())); }
        } catch (RuntimeException | Error failure) {
            if (batch.size() == 1) {
                batch.getFirst().results.completeExceptionally(failure);
            } else {
                batch.forEach(call -> compute(List.of(call)));
            }
        }
    }

    /** Waits for the submitted calls. An interrupt does not end the wait, because they use the model. */
    @Override public void close() {
        thread.shutdown();
        Threads.waitWhile(() -> !thread.isTerminated(), () -> thread.awaitTermination(1, TimeUnit.DAYS));
    }
}
