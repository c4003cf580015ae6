package dev.hone.tensor;

import module java.base;
import dev.hone.tensor.threads.Helpers;
import dev.hone.tensor.threads.SharedLoop;
import org.bytedeco.javacpp.Loader;

/**
 * Runs Java code on libtorch's own threads. A second thread pool would compete with them, because OpenMP threads keep
 * spinning for a while after each op. Libtorch ops inside the loop use one thread each, so work on many small tensors
 * is spread over the cores without synchronising after every op.
 */
public final class ParallelFor {
    /** The most rows of a decoder's {@link #briefPass}. */
    public static final int FEW_ROWS = 16;
    private static final ScopedValue<Boolean> BRIEF_PASS = ScopedValue.newInstance();
    private static final Map<Long, Runnable> RUNNING = new ConcurrentHashMap<>();
    private static final AtomicLong NEXT = new AtomicLong(1);
    private static final Optional<OpenMp> OPEN_MP = openMp();

    private ParallelFor() {}

    /**
     * Libgomp's function for a parallel region,
     * {@code void GOMP_parallel(void (*)(void *), void *, unsigned, unsigned)}.
     */
    private record OpenMp(MethodHandle parallel, MemorySegment entry) {
        void run(Runnable body, int threads) {
            long id = NEXT.getAndIncrement();
            RUNNING.put(id, body);
            try {
                parallel.invokeExact(entry, MemorySegment.ofAddress(id), threads, 0);
            } catch (Throwable e) {
                throw new IllegalStateException("a parallel region could not be entered", e);
            } finally {
                RUNNING.remove(id);
            }
        }
    }

    /**
     * Calls the body once for each index from 0 to count-1. Uses the same number of threads as libtorch's ops; free
     * threads take the next index. A nested call runs on the calling thread only.
     *
     * @throws RuntimeException the first exception from the body; the remaining indices are then skipped
     */
    public static void each(int count, IntConsumer body) {
        int threads = threads(count);
        if (threads == 1) {
            for (int index = 0; index < count; index++) { body.accept(index); }
            return;
        }
        SharedLoop loop = new SharedLoop(count, body);
        if (OPEN_MP.isPresent()) {
            OPEN_MP.get().run(loop, threads);
        } else {
            IntStream.range(0, threads).parallel().forEach(ignored -> loop.run());
        }
        loop.finish();
    }

    /**
     * Like {@link #each}, for loops of less than a millisecond whose body calls no ops of libtorch. It does not wait for
     * threads that are late.
     */
    public static void brief(int count, IntConsumer body) {
        int threads = threads(count);
        if (threads == 1 || !Helpers.run(new SharedLoop(count, body), threads - 1)) { each(count, body); }
    }

    /**
     * A loop of a pass over this number of rows, whose body calls no ops of libtorch. It is {@link #brief} for a single
     * row and in a {@link #briefPass}. Otherwise the threads of libtorch's ops would compete with a second pool.
     */
    public static void forRows(long rows, int count, IntConsumer body) {
        if (rows == 1 || isInBriefPass()) {
            brief(count, body);
        } else {
            each(count, body);
        }
    }

    /** Runs a pass in which no op of libtorch uses several threads. All its loops {@link #forRows} are {@link #brief}. */
    public static <T> T briefPass(Supplier<T> pass) { return ScopedValue.where(BRIEF_PASS, true).call(pass::get); }

    public static boolean isInBriefPass() { return BRIEF_PASS.isBound(); }

    /** The number of threads that a loop would get now: 1 inside another loop. */
    public static int threads() { return SharedLoop.inside() ? 1 : Engine.threads(); }

    private static int threads(int count) { return count <= 1 ? 1 : Math.min(count, threads()); }

    /** Called by OpenMP on each of its threads. */
    private static void enter(MemorySegment id) {
        Runnable body = RUNNING.get(id.address());
        if (body != null) { body.run(); }
    }

    /**
     * Finds the parallel function of libgomp, which libtorch uses. Intel's OpenMP from MKL has a function of the same
     * name, but must not run Java code: at exit the process waits for its threads, while they wait for the JVM that has
     * already ended.
     */
    private static Optional<OpenMp> openMp() {
        Engine.start();
        return Loader.getLoadedLibraries().entrySet().stream().filter(library -> library.getKey().startsWith("gomp"))
                .findFirst().flatMap(library -> SymbolLookup.libraryLookup(Path.of(library.getValue()), Arena.global())
                        .find("GOMP_parallel"))
                .map(ParallelFor::link);
    }

    private static OpenMp link(MemorySegment symbol) {
        Linker linker = Linker.nativeLinker();
        try {
            MethodHandle enter = MethodHandles.lookup().findStatic(ParallelFor.class, "enter",
                    MethodType.methodType(void.class, MemorySegment.class));
            return new OpenMp(
                    linker.downcallHandle(symbol, FunctionDescriptor.ofVoid(ValueLayout.ADDRESS, ValueLayout.ADDRESS,
                            ValueLayout.JAVA_INT, ValueLayout.JAVA_INT)),
                    linker.upcallStub(enter, FunctionDescriptor.ofVoid(ValueLayout.ADDRESS), Arena.global()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("ParallelFor.enter is gone", e);
        }
    }
}
