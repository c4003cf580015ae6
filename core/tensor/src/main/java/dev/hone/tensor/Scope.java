package dev.hone.tensor;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * Owns op results. Each result belongs to the innermost open scope of its thread and is closed with it, unless
 * {@link #keep} or {@link #release} removes it. Open a scope for each micro-batch, decode step or evaluation batch.
 * Layers may open nested scopes.
 */
public final class Scope implements AutoCloseable {
    private static final ThreadLocal<@Nullable Scope> INNERMOST = new ThreadLocal<>();
    private static final AtomicLong LIVE = new AtomicLong();

    private final @Nullable Scope outer = INNERMOST.get();
    private final ArrayList<Tensor> owned = new ArrayList<>();
    private final SpareMemory spare = outer == null ? new SpareMemory() : outer.spare;
    private final Thread thread = Thread.currentThread();
    private boolean closed;

    private Scope() {}

    /** Opens a scope on this thread. Close it with try-with-resources. */
    public static Scope open() {
        Scope scope = new Scope();
        INNERMOST.set(scope);
        return scope;
    }

    /** Runs a computation in a new scope and moves only the result to the enclosing scope. */
    public static Tensor tidy(Supplier<Tensor> body) {
        try (Scope scope = open()) {
            return scope.keep(body.get());
        }
    }

    /** Moves a tensor of this scope to the enclosing scope. Without an enclosing scope, the caller owns it. */
    public Tensor keep(Tensor tensor) {
        if (removeOwned(tensor) && outer != null) { outer.owned.add(tensor); }
        return tensor;
    }

    /** Compares by identity and searches from the end, because kept tensors are usually the latest. */
    private boolean removeOwned(Tensor tensor) {
        for (int i = owned.size() - 1; i >= 0; i--) {
            if (owned.get(i) == tensor) {
                owned.remove(i);
                return true;
            }
        }
        return false;
    }

    /** Runs a computation in a new scope. The caller owns the result and must close it. */
    public static Tensor owned(Supplier<Tensor> body) {
        try (Scope scope = open()) {
            return release(body.get());
        }
    }

    /** Removes a tensor from its scope. The caller owns it and must close it. */
    public static Tensor release(Tensor tensor) {
        for (Scope scope = INNERMOST.get(); scope != null; scope = scope.outer) {
            if (scope.removeOwned(tensor)) { return tensor; }
        }
        return tensor;
    }

    public static Tensor adopt(Tensor tensor) {
        Scope scope = INNERMOST.get();
        if (scope == null) {
            tensor.close();
            throw new IllegalStateException("an op was called outside a Scope: open one around the step"
                    + " (try (Scope scope = Scope.open()) { … }), or make an owned holder");
        }
        scope.owned.add(tensor);
        return tensor;
    }

    /** Uninitialised memory for a new tensor on the CPU. */
    static PlainMemory memory(DType dtype, long[] shape) {
        return INNERMOST.get() instanceof Scope scope
                ? scope.spare.take(dtype, shape)
                : PlainMemory.allocate(dtype, shape);
    }

    /** Whether the open scope keeps the memory of a closed tensor for a later one. */
    static boolean spares(PlainMemory memory) {
        return INNERMOST.get() instanceof Scope scope && scope.spare.offer(memory);
    }

    static void born() { LIVE.incrementAndGet(); }

    static void died() { LIVE.decrementAndGet(); }

    /** Number of open tensors in the process, for leak checks. */
    public static long liveHandles() { return LIVE.get(); }

    /** Number of ops on {@link Device#META} in the process that would launch a kernel on a GPU. Views do not count. */
    public static long launches() { return MetaOps.launches(); }

    /** Number of copies from the CPU to {@link Device#META} so far; a GPU makes the host wait for each. */
    public static long uploads() { return MetaOps.uploads(); }

    /** Closes all tensors that the scope still owns. Close scopes innermost first, on the thread that opened them. */
    @Override public void close() {
        if (closed) { return; }
        if (INNERMOST.get() != this || thread != Thread.currentThread()) {
            throw new IllegalStateException(
                    "a scope was closed out of order: close the innermost scope of its own thread first");
        }
        closed = true;
        if (outer == null) {
            INNERMOST.remove();
            spare.free();
        } else {
            INNERMOST.set(outer);
        }
        owned.forEach(Tensor::close);
        owned.clear();
    }
}
