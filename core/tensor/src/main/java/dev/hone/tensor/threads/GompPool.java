package dev.hone.tensor.threads;

import module java.base;

/** Runs loops on the threads of libgomp. They spin for a while after each op, so a second pool would compete. */
final class GompPool implements LoopPool {
    private static final Map<Long, Runnable> RUNNING = new ConcurrentHashMap<>();
    private static final AtomicLong NEXT = new AtomicLong(1);
    private static final MethodHandle CALL = Linker.nativeLinker().downcallHandle(FunctionDescriptor
            .ofVoid(ValueLayout.ADDRESS, ValueLayout.ADDRESS, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    private static final MemorySegment ENTRY = entry();

    private final MemorySegment parallel;

    /** @param parallel {@code void GOMP_parallel(void (*)(void *), void *, unsigned, unsigned)} */
    GompPool(MemorySegment parallel) { this.parallel = parallel; }

    @Override public void run(SharedLoop loop, int threads) {
        long id = NEXT.getAndIncrement();
        RUNNING.put(id, loop);
        try {
            CALL.invokeExact(parallel, ENTRY, MemorySegment.ofAddress(id), threads, 0);
        } catch (Throwable e) {
            throw new IllegalStateException("a parallel region could not be entered", e);
        } finally {
            RUNNING.remove(id);
        }
        loop.finish();
    }

    /** Called by OpenMP on each of its threads. */
    private static void enter(MemorySegment id) {
        Runnable body = RUNNING.get(id.address());
        if (body != null) { body.run(); }
    }

    private static MemorySegment entry() {
        try {
            MethodHandle enter = MethodHandles.lookup().findStatic(GompPool.class, "enter",
                    MethodType.methodType(void.class, MemorySegment.class));
            return Linker.nativeLinker().upcallStub(enter, FunctionDescriptor.ofVoid(ValueLayout.ADDRESS),
                    Arena.global());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("GompPool.enter is gone", e);
        }
    }
}
