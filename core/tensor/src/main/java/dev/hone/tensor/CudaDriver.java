package dev.hone.tensor;

import module java.base;
import dev.hone.tensor.system.NativeCalls;
import org.bytedeco.pytorch.global.torch;

/** Information about CUDA devices, read from the driver because the CPU build of the binding does not provide it. */
final class CudaDriver {
    private static final int MAJOR = 75; // CU_DEVICE_ATTRIBUTE_COMPUTE_CAPABILITY_MAJOR
    private static final int UUID_BYTES = 16;
    private static final int MINOR = 76;
    private static final int COMPUTE_MODE = 20;
    private static final int EXCLUSIVE_PROCESS = 3;
    private static final int NAME_BYTES = 255;

    private CudaDriver() {}

    /** The compute capability of a device, for example 8.0. */
    public record Version(int major, int minor) {
        @Override public String toString() { return major + "." + minor; }
    }

    private static SymbolLookup driver(Arena arena) {
        String library = System.getProperty("os.name").startsWith("Windows") ? "nvcuda.dll" : "libcuda.so.1";
        return SymbolLookup.libraryLookup(library, arena);
    }

    /** The CUDA version of the driver, 13010 for 13.1; empty without a driver. */
    static OptionalInt version() { return number("cuDriverGetVersion"); }

    /** Number of GPUs that the driver detects. */
    static int devices() { return number("cuDeviceGetCount").orElse(0); }

    private static OptionalInt number(String function) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup driver = driver(arena);
            MemorySegment number = arena.allocate(ValueLayout.JAVA_INT);
            NativeCalls.call(driver, "cuInit", 0); // fails without a device
            return NativeCalls.call(driver, function, number) == 0
                    ? OptionalInt.of(number.get(ValueLayout.JAVA_INT, 0))
                    : OptionalInt.empty();
        } catch (IllegalArgumentException absent) {
            return OptionalInt.empty();
        }
    }

    /**
     * The unique identifier of a GPU.
     *
     * @param device index among the visible devices
     */
    static String identifier(int device) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup driver = driver(arena);
            MemorySegment bytes = arena.allocate(UUID_BYTES);
            int error = NativeCalls.call(driver, "cuInit", 0)
                    | NativeCalls.call(driver, "cuDeviceGetUuid_v2", bytes, device);
            if (error != 0) {
                throw new IllegalStateException("cannot read the identity of device " + device + " from the CUDA"
                        + " driver: check that nvidia-smi lists it");
            }
            return HexFormat.of().formatHex(bytes.toArray(ValueLayout.JAVA_BYTE));
        }
    }

    /** The product name of a GPU, such as "Tesla T4"; empty if the driver gives none. */
    static String name(int device) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup driver = driver(arena);
            MemorySegment name = arena.allocate(NAME_BYTES + 1);
            NativeCalls.call(driver, "cuInit", 0);
            NativeCalls.call(driver, "cuDeviceGetName", name, NAME_BYTES, device);
            return name.getString(0);
        }
    }

    /** @param device index among the visible devices */
    static Version computeCapability(int device) {
        return new Version(attribute(MAJOR, device), attribute(MINOR, device));
    }

    /** Whether only one process at a time may use a device. */
    static boolean isExclusive(int device) { return attribute(COMPUTE_MODE, device) == EXCLUSIVE_PROCESS; }

    private static int attribute(int attribute, int device) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup driver = driver(arena);
            MemorySegment value = arena.allocate(ValueLayout.JAVA_INT);
            int error = NativeCalls.call(driver, "cuInit", 0);
            if (error == 0) { error = NativeCalls.call(driver, "cuDeviceGetAttribute", value, attribute, device); }
            if (error != 0) {
                throw new IllegalStateException("cannot read the properties of device " + device + " from the CUDA"
                        + " driver (error " + error + "): check that nvidia-smi lists it");
            }
            return value.get(ValueLayout.JAVA_INT, 0);
        }
    }

    /**
     * All memory of a device in bytes.
     *
     * @param device index among the visible devices
     */
    static long memory(int device) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup driver = driver(arena);
            MemorySegment bytes = arena.allocate(ValueLayout.JAVA_LONG);
            int error = NativeCalls.call(driver, "cuInit", 0)
                    | NativeCalls.call(driver, "cuDeviceTotalMem_v2", bytes, device);
            if (error != 0) {
                throw new IllegalStateException("cannot read the memory size of device " + device + " from the CUDA"
                        + " driver: check that nvidia-smi lists it");
            }
            return bytes.get(ValueLayout.JAVA_LONG, 0);
        }
    }

    /**
     * Available memory of a device in bytes. Empties libtorch's cache first, so that it counts as free.
     *
     * @param device index among the visible devices
     */
    static long memoryAvailable(int device) {
        emptyCache();
        return memoryUnreserved(device);
    }

    /** Bytes of a device that neither libtorch nor another process has reserved. Does not load libtorch. */
    static long memoryUnreserved(int device) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup driver = driver(arena);
            MemorySegment context = arena.allocate(ValueLayout.ADDRESS);
            MemorySegment free = arena.allocate(ValueLayout.JAVA_LONG);
            MemorySegment total = arena.allocate(ValueLayout.JAVA_LONG);
            int error = NativeCalls.call(driver, "cuInit", 0);
            // the primary context, which libtorch uses too
            error |= NativeCalls.call(driver, "cuDevicePrimaryCtxRetain", context, device);
            error |= NativeCalls.call(driver, "cuCtxPushCurrent_v2", context.get(ValueLayout.ADDRESS, 0));
            error |= NativeCalls.call(driver, "cuMemGetInfo_v2", free, total);
            error |= NativeCalls.call(driver, "cuCtxPopCurrent_v2", context);
            error |= NativeCalls.call(driver, "cuDevicePrimaryCtxRelease_v2", device);
            if (error != 0) {
                throw new IllegalStateException("cannot read the free memory of device " + device + " from the CUDA"
                        + " driver: check that nvidia-smi lists it");
            }
            return free.get(ValueLayout.JAVA_LONG, 0);
        }
    }

    /** Returns the memory that libtorch has reserved but no tensor uses to the driver. */
    static void emptyCache() {
        Engine.start();
        synchronized (CudaGraph.CAPTURE) {
            torch.emptyCache();
        }
    }
}
