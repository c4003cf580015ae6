package dev.hone.tensor;

import module java.base;
import dev.hone.tensor.system.NativeCalls;
import org.bytedeco.pytorch.global.torch;

/** Runs work on other CUDA streams than the default one. */
public final class CudaStreams {
    private static final int NON_BLOCKING = 1;
    /** Streams are reused, because libtorch caches memory for each one. */
    private static final Map<Device, Deque<MemorySegment>> IDLE = new ConcurrentHashMap<>();
    private static final AtomicInteger BACKGROUND_THREADS = new AtomicInteger();

    private CudaStreams() {}

    /**
     * Runs the work of a background thread on a separate stream, so that it does not wait for the kernels of other
     * threads. It sees the results of all earlier ops, and its results are complete when this method returns.
     */
    public static <T> T inBackground(Device device, Supplier<T> work) {
        if (device.kind() != Device.Kind.CUDA) { return work.get(); }
        Deque<MemorySegment> idle = IDLE.computeIfAbsent(device, any -> new ConcurrentLinkedDeque<>());
        MemorySegment stream = Objects.requireNonNullElseGet(idle.poll(), () -> create(device));
        synchronized (CudaGraph.CAPTURE) { // waits for the end of an open capture
            BACKGROUND_THREADS.incrementAndGet();
        }
        try {
            return on(device, stream, () -> {
                try {
                    return work.get();
                } finally {
                    handOver(device);
                }
            });
        } finally {
            BACKGROUND_THREADS.decrementAndGet();
            idle.push(stream);
        }
    }

    /** Whether a thread works {@linkplain #inBackground in the background}. */
    static boolean areConcurrent() { return BACKGROUND_THREADS.get() > 0; }

    /** Waits for this thread's kernels if a thread with another stream may read or free their tensors next. */
    static void handOver(Device device) {
        if (device.kind() != Device.Kind.CUDA || !areConcurrent()) { return; }
        try (var stream = torch.getCurrentStream((byte) device.index())) {
            stream.synchronize();
        }
    }

    /** Waits for this thread's current stream, then launches the kernels of some work on another one. */
    static <T> T on(Device device, MemorySegment stream, Supplier<T> work) {
        byte usualDevice = torch.getDeviceIndex();
        byte index = (byte) device.index();
        torch.setDeviceIndex(index);
        try (var usual = torch.getCurrentStream(index);
                var side = org.bytedeco.pytorch.Stream.unpack3(stream.address(), index, torch.DeviceType.CUDA)) {
            usual.synchronize(); // also reports earlier errors, which would otherwise surface in an unguarded call
            torch.setCurrentStream(side);
            try {
                return work.get();
            } finally {
                torch.setCurrentStream(usual);
            }
        } finally {
            torch.setDeviceIndex(usualDevice);
        }
    }

    /** Creates a stream that does not wait for the default one. It lasts as long as the process. */
    static MemorySegment create(Device device) {
        byte usualDevice = torch.getDeviceIndex();
        torch.setDeviceIndex((byte) device.index());
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment created = arena.allocate(ValueLayout.ADDRESS);
            String runtime = System.getProperty("os.name").startsWith("Windows")
                    ? "cudart64_13.dll"
                    : "libcudart.so.13";
            int error = NativeCalls.call(SymbolLookup.libraryLookup(runtime, arena), "cudaStreamCreateWithPriority",
                    created,
                    NON_BLOCKING, 0);
            if (error != 0) { throw new IllegalStateException("cannot create a CUDA stream: error " + error); }
            return created.get(ValueLayout.ADDRESS, 0);
        } finally {
            torch.setDeviceIndex(usualDevice);
        }
    }
}
