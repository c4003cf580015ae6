package dev.hone.tensor.system;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import module java.base;

/** Asks the C library of macOS. The JVM's free memory leaves out inactive pages, so it is always small there. */
final class MacFacts implements SystemFacts {
    private static final int HOST_VM_INFO64 = 4;
    /** The size of {@code vm_statistics64} in words, and offsets in it. Free pages include speculative ones. */
    private static final int VM_WORDS = 38;
    private static final int FREE = 0;
    private static final int INACTIVE = 8;
    private static final int MACH_TASK_BASIC_INFO = 20;
    /** The same for {@code mach_task_basic_info}. */
    private static final int TASK_WORDS = 12;
    private static final int RESIDENT = 8;
    private static final int PEAK = 16;
    private static final int LONGEST_NAME = 256;

    private final NativeFunctions system;
    /** Each call of {@code mach_host_self} adds a reference to this port, so it is cached. */
    private final int host;

    MacFacts(NativeFunctions system) {
        this.system = system;
        this.host = system.call("mach_host_self");
    }

    /** macOS compresses memory and adds swap files on demand. Hone counts on the size of the memory for both. */
    @Override public Memory memory() {
        long total = number("hw.memsize").orElseGet(Memory::totalOfJvm);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment pages = info(arena, "host_statistics64", host, HOST_VM_INFO64, VM_WORDS);
            long free = number("hw.pagesize").orElse(0) * (pages.get(JAVA_INT, FREE) + pages.get(JAVA_INT, INACTIVE));
            return free > 0 ? new Memory(total, free, free + total) : Memory.guessed(total);
        }
    }

    @Override public Resident resident() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment task = info(arena, "task_info", system.call("mach_task_self"), MACH_TASK_BASIC_INFO,
                    TASK_WORDS);
            return new Resident(task.get(JAVA_LONG, RESIDENT), task.get(JAVA_LONG, PEAK));
        }
    }

    @Override public Processor processor() {
        String name = text("machdep.cpu.brand_string");
        return new Processor(name.isEmpty() ? Platform.HERE.arch() : name,
                number("hw.optional.arm64").isPresent() ? Set.of(Processor.NEON) : Set.of());
    }

    /** An M5 Pro has two fast levels, "Super" and "Performance". A lower level without a name counts as slow. */
    @Override public int fastCores(int processors) {
        long lower = LongStream.range(1, number("hw.nperflevels").orElse(1)).mapToObj(level -> "hw.perflevel" + level)
                .filter(level -> !Set.of("Efficiency", "").contains(text(level + ".name")))
                .mapToLong(level -> number(level + ".physicalcpu").orElse(0)).sum();
        return Math.clamp(number("hw.perflevel0.physicalcpu").orElse(processors) + lower, 1, processors);
    }

    @Override public ThreadPool threadPool() { return ThreadPool.LLVM; }

    /** A structure of Mach; zeros if the call fails. */
    private MemorySegment info(Arena arena, String function, int port, int flavor, int words) {
        MemorySegment info = arena.allocate((long) words * Integer.BYTES, Long.BYTES);
        int failure = system.call(function, port, flavor, info, arena.allocateFrom(JAVA_INT, words));
        return failure == 0 ? info : info.fill((byte) 0);
    }

    private String text(String name) {
        try (Arena arena = Arena.ofConfined()) {
            return sysctl(arena, name, LONGEST_NAME).getString(0);
        }
    }

    /** A positive number of 32 or 64 bits. */
    private OptionalLong number(String name) {
        try (Arena arena = Arena.ofConfined()) {
            long number = sysctl(arena, name, Long.BYTES).get(JAVA_LONG, 0);
            return number > 0 ? OptionalLong.of(number) : OptionalLong.empty();
        }
    }

    /** Zeros if the name is unknown. */
    private MemorySegment sysctl(Arena arena, String name, long bytes) {
        MemorySegment value = arena.allocate(bytes, Long.BYTES);
        int failure = system.call("sysctlbyname", arena.allocateFrom(name), value, arena.allocateFrom(JAVA_LONG, bytes),
                MemorySegment.NULL, 0L);
        return failure == 0 ? value : value.fill((byte) 0);
    }
}
