package dev.hone.tensor.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import module java.base;

/** Asks {@code kernel32.dll}, whose functions return 0 if they fail. */
record WindowsFacts(NativeFunctions kernel) implements SystemFacts {
    /** The size of {@code MEMORYSTATUSEX}, and offsets in it. */
    private static final int STATUS_BYTES = 64;
    private static final int TOTAL = 8;
    private static final int AVAILABLE = 16;
    private static final int UNCOMMITTED = 32;
    /** The same for {@code PROCESS_MEMORY_COUNTERS}. */
    private static final int COUNTERS_BYTES = 72;
    private static final int PEAK = 8;
    private static final int WORKING_SET = 16;
    /** Offsets in {@code SYSTEM_LOGICAL_PROCESSOR_INFORMATION_EX}. Faster cores have a higher class. */
    private static final int ENTRY_SIZE = 4;
    private static final int EFFICIENCY_CLASS = 9;
    private static final int RELATION_CORE = 0;
    /** Room for the entries of more than 1,000 cores. */
    private static final int CORES_BYTES = 1 << 16;
    private static final MemorySegment THIS_PROCESS = MemorySegment.ofAddress(-1);

    /** The page file grows on demand, so available memory is usable even if little is uncommitted now. */
    @Override public Memory memory() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment status = arena.allocate(STATUS_BYTES, Long.BYTES);
            status.set(JAVA_INT, 0, STATUS_BYTES);
            if (kernel.call("GlobalMemoryStatusEx", status) == 0) { return Memory.guessed(Memory.totalOfJvm()); }
            long available = status.get(JAVA_LONG, AVAILABLE);
            return new Memory(status.get(JAVA_LONG, TOTAL), available,
                    Math.max(available, status.get(JAVA_LONG, UNCOMMITTED)));
        }
    }

    @Override public Resident resident() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment counters = arena.allocate(COUNTERS_BYTES, Long.BYTES);
            return kernel.call("K32GetProcessMemoryInfo", THIS_PROCESS, counters, COUNTERS_BYTES) == 0
                    ? new Resident(0, 0)
                    : new Resident(counters.get(JAVA_LONG, WORKING_SET), counters.get(JAVA_LONG, PEAK));
        }
    }

    @Override public Processor processor() { return new Processor(System.getProperty("os.arch"), Set.of()); }

    @Override public int fastCores(int processors) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment cores = arena.allocate(CORES_BYTES, Long.BYTES);
            MemorySegment length = arena.allocateFrom(JAVA_INT, CORES_BYTES);
            if (kernel.call("GetLogicalProcessorInformationEx", RELATION_CORE, cores, length) == 0) {
                return processors;
            }
            NavigableMap<Byte, Integer> classes = new TreeMap<>();
            for (long at = 0; at < length.get(JAVA_INT, 0); at += cores.get(JAVA_INT, at + ENTRY_SIZE)) {
                classes.merge(cores.get(ValueLayout.JAVA_BYTE, at + EFFICIENCY_CLASS), 1, Integer::sum);
            }
            return classes.isEmpty() ? processors : Math.min(processors, classes.lastEntry().getValue());
        }
    }

    @Override public ThreadPool threadPool() { return ThreadPool.MICROSOFT; }
}
