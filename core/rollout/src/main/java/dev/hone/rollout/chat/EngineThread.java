package dev.hone.rollout.chat;

import module java.base;
import dev.hone.config.io.Threads;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.Request;
import dev.hone.rollout.RequestEvents;
import dev.hone.rollout.Reuse;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.TokenListener;

/** The thread that opens a model and computes its requests. An error ends the running requests, but not the thread. */
final class EngineThread implements AutoCloseable {
    private final CompletableFuture<RolloutEngine> opened = new CompletableFuture<>();
    private final Queue<Consumer<Decoder>> tasks = new ConcurrentLinkedQueue<>();
    private final Set<CompletableFuture<Rollout>> running = ConcurrentHashMap.newKeySet();
    private final Set<CompletableFuture<?>> calls = ConcurrentHashMap.newKeySet();
    private final List<Adapter> adapters = new ArrayList<>();
    private final Map<CompletableFuture<Rollout>, Adapter> adapted = new ConcurrentHashMap<>();
    private final RequestEvents events = new RequestEvents();
    private final Thread thread;
    private volatile boolean closing;

    private EngineThread(Supplier<Decoder> weights, Function<Decoder, RolloutEngine> engine) {
        this.thread = Thread.ofPlatform().name("hone-engine").daemon().unstarted(() -> run(weights, engine));
    }

    static EngineThread start(Supplier<Decoder> weights, Function<Decoder, RolloutEngine> engine) {
        EngineThread started = new EngineThread(weights, engine);
        started.thread.start();
        return started;
    }

    /** Waits until the model is open. */
    RolloutEngine engine() { return Threads.await(opened); }

    /** @throws CancellationException after {@link #close} */
    void requireOpen() { if (closing) { throw closed(); } }

    boolean isOpen() { return !closing; }

    RequestEvents events() { return events; }

    private static CancellationException closed() { return new CancellationException("the model is closed"); }

    private void run(Supplier<Decoder> weights, Function<Decoder, RolloutEngine> engines) {
        try (Decoder model = weights.get()) {
            RolloutEngine engine = engines.apply(model);
            opened.complete(engine);
            try {
                while (!closing) { work(model, engine); }
            } finally {
                adapters.reversed().forEach(Adapter::close);
            }
        } catch (Throwable failure) {
            opened.completeExceptionally(failure);
        } finally {
            closing = true;
            running.forEach(future -> future.cancel(true));
            calls.forEach(call -> call.completeExceptionally(new CompletionException(closed())));
        }
    }

    private void work(Decoder model, RolloutEngine engine) {
        while (!tasks.isEmpty()) { tasks.remove().accept(model); }
        try {
            engine.drive(() -> closing || !tasks.isEmpty());
        } catch (RuntimeException | Error failure) {
            running.forEach(future -> future.completeExceptionally(failure));
        }
    }

    /** Closes an adapter together with the model. Call it from a task. */
    void own(Adapter adapter) { adapters.add(adapter); }

    /** Cancels the requests that use an adapter, and frees it. */
    void close(Adapter adapter) {
        call(model -> {
            adapters.remove(adapter);
            adapted.forEach((future, used) -> { if (used == adapter) { future.cancel(true); } });
            adapter.close();
            return true;
        });
    }

    CompletableFuture<Rollout> submit(Request request, Reuse reuse, TokenListener listener) {
        requireOpen();
        long start = System.nanoTime();
        CompletableFuture<Rollout> future;
        try {
            future = engine().submit(request, reuse, listener);
        } catch (RuntimeException refused) {
            events.failed(start, refused);
            throw refused;
        }
        running.add(future);
        request.adapter().ifPresent(adapter -> adapted.put(future, adapter));
        future.whenComplete((rollout, failure) -> {
            running.remove(future);
            adapted.remove(future);
            if (failure == null) {
                events.answered(start, rollout.promptIds().length, rollout.completionIds().length);
            } else {
                events.failed(start, failure);
            }
        });
        if (closing) { future.cancel(true); }
        return future;
    }

    /**
     * Runs a task with the model between two steps and waits for the result.
     *
     * @throws CancellationException if the model is closed before the task starts
     */
    <T> T call(Function<Decoder, T> task) {
        CompletableFuture<T> result = new CompletableFuture<>();
        tasks.add(model -> {
            try {
                result.complete(task.apply(model));
            } catch (RuntimeException | Error failure) {
                result.completeExceptionally(failure);
            }
        });
        calls.add(result);
        try {
            requireOpen(); // otherwise the thread sees the call when it ends
            engine().wake();
            return Threads.await(result);
        } finally {
            calls.remove(result);
        }
    }

    @Override public void close() {
        closing = true;
        Threads.waitWhile(thread::isAlive, thread::join);
    }
}
