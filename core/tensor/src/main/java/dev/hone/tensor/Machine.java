package dev.hone.tensor;

import module java.base;
import dev.hone.tensor.system.JvmOptions;
import dev.hone.tensor.system.Processor;
import dev.hone.tensor.system.SystemFacts;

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
    private static final boolean VECTORS = ModuleLayer.boot().findModule("jdk.incubator.vector").isPresent()
            && JvmOptions.optimises();

    /**
     * Whether Hone uses the Vector API, which speeds up optimizers and recurrent layers. It needs
     * {@code --add-modules=jdk.incubator.vector}, and the optimising compiler: without it, plain loops are faster. The C
     * kernels need neither.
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

    /** The instruction sets of the processor, by their names in Linux; empty if they are unknown. */
    public static Set<String> instructions() { return Processor.HERE.flags(); }

    /**
     * Physical cores available to this process, on macOS and Windows without efficiency cores. Hyper-threads do not
     * speed up matrix products.
     */
    public static int cores() { return SystemFacts.current().fastCores(Runtime.getRuntime().availableProcessors()); }

    /** Bytes of main memory available without swapping. */
    public static long memoryAvailable() { return SystemFacts.current().memory().available(); }

    /** Available memory of a device in bytes. */
    public static long memoryAvailable(Device device) {
        return device.isCpu() ? memoryAvailable() : CudaDriver.memoryAvailable(device.index());
    }

    /** All memory of a device in bytes. */
    public static long memory(Device device) {
        return device.kind() == Device.Kind.CUDA ? CudaDriver.memory(device.index()) : memory();
    }

    public static long peakResident() { return SystemFacts.current().resident().peak(); }

    /** Bytes that this process can still fill before the system ends it, with swap space. Unlimited if unknown. */
    public static long memoryLeft() { return SystemFacts.current().memory().left(); }

    private static long memory() { return SystemFacts.current().memory().total(); }
}
