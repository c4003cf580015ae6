package dev.hone.tensor;

import module java.base;

/**
 * The processor as Linux describes it. This is the only reader of {@code /proc/cpuinfo}.
 *
 * @param name the architecture if the name is unknown
 * @param flags the instruction sets of an x86 processor; empty on other systems
 */
record Processor(String name, Set<String> flags) {
    static final Processor HERE = parse(Machine.text(Path.of("/proc/cpuinfo")));

    static Processor parse(String cpuinfo) {
        String flags = Machine.field(cpuinfo, "flags", "");
        return new Processor(Machine.field(cpuinfo, "model name", System.getProperty("os.arch")),
                flags.isEmpty() ? Set.of() : Set.copyOf(List.of(flags.split(" "))));
    }

    boolean isX86() { return flags.contains("sse2"); }

    /** As {@link Machine#fastProcessor}. */
    boolean isFast() { return flags.contains("avx2") || !isX86(); }

    boolean hasBf16() { return flags.contains("amx_bf16") || flags.contains("avx512_bf16"); }

    /** The instruction set by which libraries select their kernels. */
    Optional<String> widest() {
        return Stream.of("amx_bf16", "avx512_bf16", "avx512f", "avx2", "avx").filter(flags::contains).findFirst();
    }
}
