package dev.hone.tensor.system;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

/** One machine under three systems: 16 GiB of memory, 4 fast cores, and a process of 100 MiB with a peak of 300. */
public final class SimulatedSystems {
    static final long TOTAL = 16L << 30;
    static final long RESIDENT = 100L << 20;
    static final long PEAK = 300L << 20;
    private static final long PAGE = 16_384;

    private SimulatedSystems() {}

    /** Linux, macOS and Windows. Linux gets its files in the folder. */
    public static List<SystemFacts> all(Path folder, long available) throws IOException {
        return List.of(linux(folder, available), mac(available), windows(available));
    }

    private static SystemFacts linux(Path root, long available) throws IOException {
        Files.writeString(Files.createDirectories(root.resolve("proc/self")).resolve("status"),
                "VmHWM:\t  307200 kB\nVmRSS:\t  102400 kB\n");
        Files.writeString(root.resolve("proc/meminfo"),
                "MemFree:  9 kB\nMemAvailable:  " + (available >> 10) + " kB\n");
        Files.writeString(Files.createDirectories(root.resolve("sys/devices/system/cpu/cpu0/topology"))
                .resolve("thread_siblings_list"), "0,4\n");
        return new LinuxFacts(root, () -> TOTAL);
    }

    /** As on a Mac that has run for a while, nearly all available pages are inactive. */
    static SystemFacts mac(long available) { return mac(available, "Efficiency"); }

    /** @param secondLevel the name of ten further cores */
    static SystemFacts mac(long available, String secondLevel) {
        Map<String, String> texts = Map.of("machdep.cpu.brand_string", "Apple M2", "hw.perflevel1.name", secondLevel);
        Map<String, Long> numbers = Map.of("hw.memsize", TOTAL, "hw.pagesize", PAGE, "hw.perflevel0.physicalcpu", 4L,
                "hw.optional.arm64", 1L, "hw.nperflevels", 2L, "hw.perflevel1.physicalcpu", 10L);
        return new MacFacts((name, arguments) -> {
            switch (name) {
                case "host_statistics64" ->
                    buffer(arguments[2]).putInt(4000).putInt(200_000).putInt((int) (available / PAGE) - 4000);
                case "task_info" -> buffer(arguments[2]).putLong(400L << 30).putLong(RESIDENT).putLong(PEAK);
                case "sysctlbyname" -> Optional.ofNullable(numbers.get(((MemorySegment) arguments[0]).getString(0)))
                        .ifPresentOrElse(buffer(arguments[1])::putLong,
                                () -> ((MemorySegment) arguments[1]).setString(0,
                                        texts.get(((MemorySegment) arguments[0]).getString(0))));
                default -> assertThat(name).isIn("mach_host_self", "mach_task_self");
            }
            return 0;
        });
    }

    /** It also has three efficiency cores. */
    private static SystemFacts windows(long available) {
        return new WindowsFacts((name, arguments) -> {
            switch (name) {
                case "GlobalMemoryStatusEx" -> buffer(arguments[0]).putInt(64).putInt(50).putLong(TOTAL)
                        .putLong(available).putLong(2 * TOTAL).putLong(available + TOTAL);
                case "K32GetProcessMemoryInfo" ->
                    buffer(arguments[1]).putInt(72).putInt(1).putLong(PEAK).putLong(RESIDENT);
                default -> {
                    for (int core = 0; core < 7; core++) {
                        buffer(arguments[1]).position(48 * core).putInt(0).putInt(48).put((byte) 0)
                                .put((byte) (core < 4 ? 1 : 0));
                    }
                    buffer(arguments[2]).putInt(7 * 48);
                }
            }
            return 1;
        });
    }

    private static ByteBuffer buffer(Object argument) {
        return ((MemorySegment) argument).asByteBuffer().order(ByteOrder.nativeOrder());
    }
}
