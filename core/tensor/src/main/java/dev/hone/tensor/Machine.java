package dev.hone.tensor;

import module java.base;
import com.sun.management.OperatingSystemMXBean;
import dev.hone.config.Internal;
import java.lang.management.ManagementFactory;

/**
 * Hardware and software of the machine, read from the system and not measured.
 *
 * @param processors hardware threads available to this process
 * @param cpu name of the processor, or its architecture if the name is unknown
 * @param memoryBytes main memory, or the limit of the container
 * @param os name, version and architecture
 * @param java version and vendor of the running JDK
 */
public record Machine(int processors, String cpu, long memoryBytes, String os, String java) {
    private static final boolean VECTORS = ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent();

    /**
     * Whether this JVM was started with {@code --add-modules=jdk.incubator.vector}, which speeds up norms, losses,
     * optimizers and recurrent layers. The C kernels do not need it.
     */
    public static boolean vectors() { return VECTORS; }

    public static Machine here() {
        String os = System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                + System.getProperty("os.arch");
        String java = Runtime.version() + " (" + System.getProperty("java.vendor") + ")";
        return new Machine(Runtime.getRuntime().availableProcessors(), Processor.HERE.name(), memory(), os,
                java);
    }

    /**
     * Whether libtorch, MKL and the JVM have fast kernels for this processor. True if the processor's features are
     * unknown.
     */
    public static boolean fastProcessor() { return Processor.HERE.isFast(); }

    /** The instruction sets of an x86 processor, by their names in Linux; empty on other systems. */
    public static Set<String> instructions() { return Processor.HERE.flags(); }

    /** Physical cores available to this process. Hyper-threads do not speed up matrix products. */
    public static int cores() {
        int logical = Runtime.getRuntime().availableProcessors();
        return Math.max(1, Math.min(logical, logical / threadsPerCore()));
    }

    private static int threadsPerCore() {
        Path siblings = Path.of("/sys/devices/system/cpu/cpu0/topology/thread_siblings_list");
        try {
            String text = Files.readString(siblings, StandardCharsets.US_ASCII).strip();
            return text.contains(",") ? text.split(",").length : text.contains("-") ? 2 : 1;
        } catch (IOException unknown) {
            return 1;
        }
    }

    /** Bytes of main memory available without swapping. */
    public static long memoryAvailable() {
        long free = kibibytes(Path.of("/proc/meminfo"), "MemAvailable", Runtime.getRuntime().freeMemory());
        return Math.min(free, memory()); // the system may have more free memory than the container's limit
    }

    /** Available memory of a device in bytes. */
    public static long memoryAvailable(Device device) {
        return device.isCpu() ? memoryAvailable() : CudaDriver.memoryAvailable(device.index());
    }

    /** All memory of a device in bytes. */
    public static long memory(Device device) {
        return device.kind() == Device.Kind.CUDA ? CudaDriver.memory(device.index()) : memory();
    }

    /** Resident memory of this process in bytes; 0 if unknown. */
    public static long resident() { return kibibytes(Path.of("/proc/self/status"), "VmRSS", 0); }

    public static long peakResident() { return kibibytes(Path.of("/proc/self/status"), "VmHWM", 0); }

    /** Bytes that this process can still fill before the system ends it, with swap space. Unlimited if unknown. */
    @Internal
    public static long memoryLeft() {
        Path info = Path.of("/proc/meminfo");
        long free = kibibytes(info, "MemAvailable", -1);
        long used = kibibytes(Path.of("/proc/self/status"), "RssAnon", 0);
        return free < 0 ? Long.MAX_VALUE : Math.min(free, memory() - used) + kibibytes(info, "SwapFree", 0);
    }

    private static long memory() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : Runtime.getRuntime().maxMemory();
    }

    private static long kibibytes(Path file, String field, long otherwise) {
        String value = field(file, field, "");
        return value.endsWith(" kB") ? Long.parseLong(value.substring(0, value.length() - 3).strip()) << 10 : otherwise;
    }

    private static String field(Path file, String field, String otherwise) {
        return field(text(file), field, otherwise);
    }

    /** The value after the colon in the first line that starts with the field name. */
    static String field(String text, String field, String otherwise) {
        return text.lines().filter(line -> line.startsWith(field) && line.contains(":")).findFirst()
                .map(line -> line.substring(line.indexOf(':') + 1).strip()).orElse(otherwise);
    }

    /** Reads a system file; empty if it does not exist. */
    static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException unknown) {
            return "";
        }
    }
}
