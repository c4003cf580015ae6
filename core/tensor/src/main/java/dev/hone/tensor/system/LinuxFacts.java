package dev.hone.tensor.system;

import module java.base;

/**
 * Reads {@code proc} and {@code sys} below a root.
 *
 * @param total the JVM's figure for the memory, which includes the limit of a container
 */
record LinuxFacts(Path root, LongSupplier total) implements SystemFacts {
    private static final String STATUS = "proc/self/status";

    /** The JVM reads several files for the limit of a container, which seldom changes. */
    static LongSupplier oncePerSecond(LongSupplier figure) {
        record Reading(long second, long value) {}
        AtomicReference<Reading> last = new AtomicReference<>(new Reading(Long.MIN_VALUE, 0));
        return () -> {
            long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
            return last.updateAndGet(
                    known -> known.second == second ? known : new Reading(second, figure.getAsLong())).value;
        };
    }

    @Override public Memory memory() {
        long all = total.getAsLong();
        String info = read("proc/meminfo");
        long free = bytes(info, "MemAvailable", -1);
        if (free < 0) { return Memory.guessed(all); }
        long used = bytes(read(STATUS), "RssAnon", 0);
        return new Memory(all, Math.min(free, all), Math.min(free, all - used) + bytes(info, "SwapFree", 0));
    }

    @Override public Resident resident() {
        String status = read(STATUS);
        return new Resident(bytes(status, "VmRSS", 0), bytes(status, "VmHWM", 0));
    }

    @Override public Processor processor() { return Processor.parse(read("proc/cpuinfo")); }

    /** A scheduler can bind the process to one thread of each core. */
    @Override public int fastCores(int processors) {
        List<Integer> allowed = SystemFiles.numbers(SystemFiles.allowedProcessors(root));
        int first = allowed.isEmpty() ? 0 : allowed.getFirst();
        long threads = SystemFiles
                .numbers(read("sys/devices/system/cpu/cpu" + first + "/topology/thread_siblings_list"))
                .stream().filter(sibling -> allowed.isEmpty() || allowed.contains(sibling)).count();
        return Math.max(1, processors / (int) Math.max(1, threads));
    }

    @Override public ThreadPool threadPool() { return ThreadPool.GNU; }

    private String read(String name) { return SystemFiles.text(root.resolve(name)); }

    private static long bytes(String text, String field, long otherwise) {
        String value = SystemFiles.field(text, field, "");
        return value.endsWith(" kB") ? Long.parseLong(value.substring(0, value.length() - 3).strip()) << 10 : otherwise;
    }
}
