package dev.hone.tensor;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import module java.base;
import dev.hone.config.io.Closeables;
import dev.hone.tensor.system.NativeCalls;
import org.bytedeco.javacpp.Pointer;
import org.bytedeco.pytorch.PointerConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The kernels of a computation, recorded once and launched again with one call. The Java binding lacks libtorch's
 * {@code at::cuda::CUDAGraph}, so this class calls it by its C++ names.
 *
 * <p>A graph holds addresses. It therefore notes every tensor that the computation reads, and it
 * {@linkplain #isCurrent expires} when one of them is closed or gets other memory.
 */
final class CudaGraph implements AutoCloseable {
    /** Held during a capture. Other threads must not empty the allocator's cache or draw random numbers then. */
    static final Object CAPTURE = new Object();
    /** More than the size of the C++ object. */
    private static final int OBJECT_BYTES = 4096;
    private static final int THREAD_LOCAL_MODE = 1;
    private static final int INVALIDATED = 2;
    private static final Map<Device, MemorySegment> STREAMS = new HashMap<>();
    /** Not volatile: only the capturing thread must see it, and every op of every thread reads it. */
    private static @Nullable CudaGraph capturing;

    private final Arena arena = Arena.ofAuto();
    private final MemorySegment graph = arena.allocate(OBJECT_BYTES, Long.BYTES * 2);
    private final Thread thread = Thread.currentThread();
    /** The tensors that the kernels read, each with its {@link Tensor#moves} during the capture. */
    private final Map<Tensor, Integer> read = new IdentityHashMap<>();
    private @Nullable Tensor result;

    /** A separate class, because the CPU build lacks these functions. */
    private static final class Functions {
        static final SymbolLookup TORCH = SymbolLookup.libraryLookup("libtorch_cuda.so", Arena.global());
        static final SymbolLookup RUNTIME = SymbolLookup.libraryLookup("libcudart.so.13", Arena.global());
        static final MemoryLayout POOL = MemoryLayout.structLayout(JAVA_LONG, JAVA_LONG);
        static final MethodHandle CREATE = handle("C1Eb", FunctionDescriptor.ofVoid(ADDRESS, JAVA_INT));
        static final MethodHandle BEGIN = handle("13capture_beginESt4pairIyyE21cudaStreamCaptureMode",
                FunctionDescriptor.ofVoid(ADDRESS, POOL, JAVA_INT));
        static final MethodHandle POOL_OF = handle("4poolEv", FunctionDescriptor.of(POOL, ADDRESS));
        static final PointerConsumer END = guarded("11capture_endEv");
        static final PointerConsumer REPLAY = guarded("6replayEv");
        static final PointerConsumer DESTROY = guarded("D1Ev");

        private Functions() {}

        private static MemorySegment method(String name) { return TORCH.findOrThrow("_ZN2at4cuda9CUDAGraph" + name); }

        private static MethodHandle handle(String name, FunctionDescriptor type) {
            return Linker.nativeLinker().downcallHandle(method(name), type);
        }

        /**
         * A method without arguments, called through JavaCPP's wrapper of a function pointer. The wrapper turns a C++
         * exception into a Java exception; in a direct call, it would abort the JVM.
         */
        private static PointerConsumer guarded(String name) {
            MemorySegment wrapper = Arena.global().allocate(ADDRESS, 2);
            wrapper.set(ADDRESS, 0, method(name));
            return new PointerConsumer(pointer(wrapper));
        }
    }

    private CudaGraph() { invoke(Functions.CREATE, graph, 0); }

    /**
     * Records a computation without running it. It must not wait for the device or copy from the host.
     *
     * @param other a graph with which this one shares the memory for intermediate results
     * @throws RuntimeException if the computation cannot be captured; the device remains usable
     */
    static CudaGraph capture(Device device, Optional<CudaGraph> other, Supplier<Tensor> computation) {
        synchronized (CAPTURE) {
            return CudaStreams.on(device, stream(device), () -> {
                CudaGraph graph = new CudaGraph();
                Closeables.closeOnFailure(graph::close, () -> graph.record(device, other, computation));
                return graph;
            });
        }
    }

    /** The stream for captures, which cannot use the default stream. */
    private static MemorySegment stream(Device device) {
        return STREAMS.computeIfAbsent(device, CudaStreams::create);
    }

    private void record(Device device, Optional<CudaGraph> other, Supplier<Tensor> computation) {
        try (Scope scope = Scope.open()) {
            // libtorch allocates two numbers when a capture begins; this allocation reserves their block, or throws
            Tensor number = Tensors.zeros(DType.INT64, device, 1);
            invoke(Functions.BEGIN, graph, other.map(CudaGraph::pool).orElseGet(() -> arena.allocate(Functions.POOL)),
                    THREAD_LOCAL_MODE);
            capturing = this;
            try {
                result = Scope.owned(computation);
            } finally {
                capturing = null;
                if (result == null) { makeEndable(stream(device), number); }
                Functions.END.call(pointer(graph));
            }
        }
        read.keySet().removeIf(Tensor::isClosed);
    }

    /** Replaces a failed capture by a valid one, because libtorch resets its allocator only after a valid capture. */
    private void makeEndable(MemorySegment stream, Tensor number) {
        MemorySegment answer = arena.allocate(ADDRESS);
        NativeCalls.call(Functions.RUNTIME, "cudaStreamIsCapturing", stream, answer);
        if (answer.get(JAVA_INT, 0) == INVALIDATED) {
            NativeCalls.call(Functions.RUNTIME, "cudaStreamEndCapture", stream, answer);
            NativeCalls.call(Functions.RUNTIME, "cudaStreamBeginCapture", stream, THREAD_LOCAL_MODE);
        }
        NativeCalls.call(Functions.RUNTIME, "cudaGetLastError");
        number.fill(0); // libtorch warns about an empty graph
    }

    private MemorySegment pool() { return (MemorySegment) invoke(Functions.POOL_OF, arena, graph); }

    /** Notes that an op reads a tensor, if this thread captures a graph. */
    static void note(Tensor tensor) {
        CudaGraph graph = capturing;
        if (graph != null && graph.thread == Thread.currentThread()) { graph.read.putIfAbsent(tensor, tensor.moves()); }
    }

    /** Whether all tensors that the kernels read are still in their place. */
    boolean isCurrent() {
        for (Map.Entry<Tensor, Integer> each : read.entrySet()) {
            if (each.getKey().isClosed() || each.getKey().moves() != each.getValue()) { return false; }
        }
        return true;
    }

    /** Launches the kernels and returns a copy of their result. */
    Tensor replay() {
        Functions.REPLAY.call(pointer(graph));
        return Objects.requireNonNull(result).copy();
    }

    private static Pointer pointer(MemorySegment memory) {
        return new Pointer() {
            {
                address = memory.address();
            }
        };
    }

    private static Object invoke(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("libtorch's CUDA graph could not be called", e);
        }
    }

    @Override public void close() {
        synchronized (CAPTURE) {
            if (result != null) { result.close(); }
            Functions.DESTROY.call(pointer(graph));
            Reference.reachabilityFence(graph);
        }
    }
}
