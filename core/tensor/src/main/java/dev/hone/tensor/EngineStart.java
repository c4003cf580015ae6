package dev.hone.tensor;

import module java.base;

/** Loads libtorch in the background, while the caller reads settings and a tokenizer. The first op waits for it. */
public final class EngineStart {
    private static final AtomicBoolean BEGUN = new AtomicBoolean();

    private EngineStart() {}

    /** Returns at once. A failure is reported by the first use of the {@link Engine}. */
    public static void begin() {
        if (BEGUN.getAndSet(true)) { return; }
        CompletableFuture<Void> loaded = new CompletableFuture<>();
        Thread hook = Thread.ofPlatform().unstarted(loaded::join); // a process that exits while it loads a library can crash
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            return;
        }
        Thread.ofPlatform().name("hone-engine-start").start(() -> {
            try {
                Engine.start();
            } catch (EngineException reportedLater) {
                // Engine.start throws it again
            } finally {
                loaded.complete(null);
                remove(hook);
            }
        });
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // the hook is running
        }
    }
}
