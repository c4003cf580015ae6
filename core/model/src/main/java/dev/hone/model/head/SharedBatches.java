package dev.hone.model.head;

import module java.base;
import dev.hone.config.io.Threads;
import dev.hone.tensor.ParallelFor;

/**
 * Computes the calls of many threads. Calls that wait at the same time form one batch, but no call waits for a later
 * one. A batch gets all cores, unless there are enough calls for a batch on each core. If a batch fails, each of its
 * calls is repeated alone, so that only the faulty one fails.
 *
 * @param <T> a row
 * @param <R> its result
 */
public final class SharedBatches<T, R> implements AutoCloseable {
    /** With fewer calls for each core, one batch on all cores is faster. */
    private static final int CROWD = 4;

    private final Function<List<T>, List<R>> compute;
    private final ToIntFunction<T> tokens;
    private final int mostTokens;
    private final int passes;
    private final Queue<Call<T, R>> waiting = new ArrayDeque<>();
    private final List<Batch<T, R>> running = new ArrayList<>();
    private final ExecutorService threads;
    /** The number of queued and running tasks. A task ends when it gets no further batch. */
    private int workers;

    /** @param alone whether it uses only one core */
    private record Batch<T, R>(boolean alone, List<Call<T, R>> calls) {}

    private record Call<T, R>(List<T> rows, int tokens, CompletableFuture<List<R>> results) {}

    /**
     * @param compute returns one result for each row, which must not depend on the other rows
     * @param mostTokens no further call joins a batch that would then be larger
     * @param passes the most batches at the same time, as {@link RewardScorer#passes}
     */
    public SharedBatches(Function<List<T>, List<R>> compute, ToIntFunction<T> tokens, int mostTokens, int passes) {
        this.compute = compute;
        this.tokens = tokens;
        this.mostTokens = mostTokens;
        this.passes = passes;
        this.threads = Executors.newFixedThreadPool(passes, Thread.ofPlatform().name("hone-scores").daemon().factory());
    }

    /**
     * The results of some rows. A call that is cancelled before its turn is not computed.
     *
     * @throws CancellationException after {@link #close}
     */
    public CompletableFuture<List<R>> submit(List<T> rows) {
        Call<T, R> call = new Call<>(rows, rows.stream().mapToInt(tokens).sum(), new CompletableFuture<>());
        synchronized (this) {
            if (threads.isShutdown()) { throw new CancellationException("the model is closed"); }
            waiting.add(call);
            addWorker();
        }
        return call.results;
    }

    private synchronized void addWorker() {
        if (workers == passes || threads.isShutdown()) { return; }
        threads.execute(this::work);
        workers++;
    }

    private void work() {
        for (Optional<Batch<T, R>> next = next(); next.isPresent(); next = next()) {
            Batch<T, R> batch = next.get();
            try {
                if (batch.alone) {
                    ParallelFor.alone(() -> compute(batch.calls));
                } else {
                    compute(batch.calls);
                }
            } catch (RuntimeException | Error failure) { // of the pool itself
                batch.calls.forEach(call -> call.results.completeExceptionally(failure));
            } finally {
                synchronized (this) {
                    running.remove(batch);
                }
            }
        }
    }

    private synchronized Optional<Batch<T, R>> next() {
        Optional<Batch<T, R>> batch = take();
        if (batch.isEmpty()) { workers--; }
        return batch;
    }

    /** Empty if no call waits, or if the calls must wait for a running batch. Its thread takes them afterwards. */
    private Optional<Batch<T, R>> take() {
        while (!waiting.isEmpty() && waiting.element().results.isDone()) { waiting.remove(); }
        if (waiting.isEmpty()) { return Optional.empty(); }
        int open = waiting.size() + running.stream().mapToInt(batch -> batch.calls.size()).sum();
        boolean alone = passes > 1 && open >= CROWD * passes && waiting.element().tokens <= mostTokens;
        if (!running.isEmpty() && !(alone && running.getFirst().alone)) { return Optional.empty(); }
        int most = alone ? Math.ceilDiv(open, passes) : open;
        List<Call<T, R>> calls = new ArrayList<>();
        for (long size = 0; !waiting.isEmpty() && calls.size() < most; waiting.remove()) {
            Call<T, R> call = waiting.element();
            if (call.results.isDone()) { continue; }
            size += call.tokens;
            if (!calls.isEmpty() && size > mostTokens) { break; }
            calls.add(call);
        }
        if (calls.isEmpty()) { return Optional.empty(); }
        running.add(new Batch<>(alone, calls));
        if (alone && !waiting.isEmpty()) { addWorker(); }
        return Optional.of(running.getLast());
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
        synchronized (this) {
            threads.shutdown();
        }
        Threads.waitWhile(() -> !threads.isTerminated(), () -> threads.awaitTermination(1, TimeUnit.DAYS));
    }
}
