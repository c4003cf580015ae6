package dev.hone.tensor.system;

import module java.base;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** What the operating system reports about memory and processor, and how libtorch uses threads there. Sizes are bytes. */
public interface SystemFacts {
    /** The facts of this machine. */
    SystemFacts LOCAL = switch (Platform.HERE.system()) {
        case Platform.MACOS -> new MacFacts(NativeFunctions.of(Linker.nativeLinker().defaultLookup()));
        case Platform.WINDOWS ->
            new WindowsFacts(NativeFunctions.of(SymbolLookup.libraryLookup("kernel32.dll", Arena.global())));
        default -> new LinuxFacts(Path.of("/"), Memory::totalOfJvm);
    };
    /** Replaces the facts within a call, so that tests can plan for other systems. */
    ScopedValue<SystemFacts> TRIED = ScopedValue.newInstance();

    static SystemFacts current() { return TRIED.orElse(LOCAL); }

    /**
     * Main memory.
     *
     * @param total all of it, or the limit of the container
     * @param available what programs can get without swapping
     * @param left what this process can still fill before the system ends it, with swap space
     */
    record Memory(long total, long available, long left) {
        /** For a system that does not answer: plans get half of the memory, and no model is refused. */
        static Memory guessed(long total) { return new Memory(total, total / 2, Long.MAX_VALUE); }

        static long totalOfJvm() {
            return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                    ? system.getTotalMemorySize()
                    : Runtime.getRuntime().maxMemory();
        }
    }

    /** The resident memory of this process; 0 if unknown. */
    record Resident(long now, long peak) {}

    /**
     * The OpenMP runtime of libtorch.
     *
     * @param library matches the start of its name in JavaCPP
     * @param runsJava whether its threads may run Java code. Those of Intel's and LLVM's runtimes must not: at exit the
     *        process waits for them, while they wait for the JVM that has already ended
     */
    record ThreadPool(Pattern library, boolean runsJava) {}

    Memory memory();

    Resident resident();

    Processor processor();

    /**
     * The physical cores for matrix products. An op waits for its slowest thread, so efficiency cores do not count if
     * the system names them.
     *
     * @param processors hardware threads available to this process
     */
    int fastCores(int processors);

    ThreadPool threadPool();
}
