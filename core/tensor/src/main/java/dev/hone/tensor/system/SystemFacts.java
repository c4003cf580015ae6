package dev.hone.tensor.system;

import module java.base;
import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The memory, processor and thread pool of an operating system. Sizes are bytes. */
public interface SystemFacts {
    /** The facts of this machine. */
    SystemFacts LOCAL = switch (Platform.HERE.system()) {
        case Platform.MACOS -> new MacFacts(NativeFunctions.of(Linker.nativeLinker().defaultLookup()));
        case Platform.WINDOWS ->
            new WindowsFacts(NativeFunctions.of(SymbolLookup.libraryLookup("kernel32.dll", Arena.global())));
        default -> new LinuxFacts(Path.of("/"), LinuxFacts.oncePerSecond(Memory::totalOfJvm));
    };
    /** Replaces the facts within a call, so that tests can plan for other systems. */
    ScopedValue<SystemFacts> TRIED = ScopedValue.newInstance();

    static SystemFacts current() { return TRIED.orElse(LOCAL); }

    /**
     * Main memory.
     *
     * @param total all of it, or the limit of the container
     * @param available bytes that programs can get without swapping
     * @param left bytes that this process can still fill before the system ends it, with swap space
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

    /** The OpenMP runtime of libtorch. */
    enum ThreadPool {
        /** Its threads may run Java code. */
        GNU,
        /** Its threads must not run Java code: at exit, they and the JVM would wait for each other. */
        LLVM,
        /** It has one limit of threads for the whole process, so a loop must not change that limit. */
        MICROSOFT
    }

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
