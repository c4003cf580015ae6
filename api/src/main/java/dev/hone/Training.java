package dev.hone;

import module java.base;
import dev.hone.config.io.Log;

/**
 * A run in the background. Its thread keeps the JVM alive and ends with the run. All methods are thread-safe.
 *
 * <pre>{@code
 * try (Training training = Hone.sft(model).data(rows).out(folder).start()) {
 *     while (training.await(Duration.ofSeconds(10)).isEmpty()) { System.out.println(training.progress().step()); }
 * }
 * }</pre>
 */
public final class Training implements AutoCloseable {
    private final ProgressLog log;
    private final Worker<Trained> worker;
    private final AtomicBoolean stopping = new AtomicBoolean();
    /** Whether the program has asked for the result, so that {@link #close} need not report a failure. */
    private volatile boolean received;

    /** @param run trains until the supplier returns true */
    Training(ProgressLog log, Function<BooleanSupplier, Trained> run) {
        this.log = log;
        this.worker = new Worker<>("hone-training", () -> run.apply(stopping::get)).start();
    }

    /** Logs a failure of the run, because the program may never ask for the result. */
    Training logFailure() {
        var _ = worker.result().whenComplete((trained, failure) -> {
            if (failure != null) { Log.error("the run failed", failure); }
        });
        return this;
    }

    /** The state after the latest step. */
    public Progress progress() { return log.progress(); }

    /** Whether the run has ended or failed. */
    public boolean isDone() { return worker.result().isDone(); }

    /** The result for asynchronous code. Cancelling it, or a stage made from it, stops the run with a checkpoint. */
    public CompletionStage<Trained> result() {
        received = true;
        CompletableFuture<Trained> result = new Stoppable<>();
        var _ = worker.result().whenComplete((trained, failure) -> {
            if (failure == null) {
                result.complete(trained);
            } else {
                result.completeExceptionally(new CompletionException(failure));
            }
        });
        return result;
    }

    private final class Stoppable<T> extends CompletableFuture<T> {
        @Override public <U> CompletableFuture<U> newIncompleteFuture() { return new Stoppable<>(); }

        @Override public boolean cancel(boolean mayInterruptIfRunning) {
            if (!isDone()) { requestStop(); }
            return super.cancel(mayInterruptIfRunning);
        }
    }

    /**
     * Waits for the end of the run, and throws its exception if it has failed. An interrupt of the waiting thread stops
     * the run with a checkpoint; the method then returns with the interrupt flag set.
     */
    public Trained await() {
        received = true;
        return worker.await(this::requestStop);
    }

    /** Like {@link #await()}, but returns empty if the run is still going on after this time. */
    public Optional<Trained> await(Duration limit) {
        try {
            if (!worker.ends(limit)) { return Optional.empty(); }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return Optional.of(await());
    }

    /** Asks the run to write a checkpoint after the current step and to end. Returns immediately. */
    public void requestStop() { stopping.set(true); }

    /** Ends the run with a checkpoint after the current step, and waits for it. {@code resume(true)} continues it. */
    public Trained stop() {
        requestStop();
        return await();
    }

    /** Like {@link #stop}, but throws the exception of a failed run only if the program has not received it. */
    @Override public void close() {
        requestStop();
        worker.join(this::requestStop);
        if (!received) { await(); }
    }
}
