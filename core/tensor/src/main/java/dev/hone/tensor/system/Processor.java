package dev.hone.tensor.system;

import module java.base;

/**
 * The name and the features of a processor.
 *
 * @param name the architecture if the name is unknown
 * @param flags the instruction sets by their names in Linux; empty if they are unknown
 */
public record Processor(String name, Set<String> flags) {
    public static final String NEON = "asimd";
    public static final Processor HERE = SystemFacts.LOCAL.processor();

    /** Reads the text of {@code /proc/cpuinfo}. */
    public static Processor parse(String cpuinfo) {
        String flags = SystemFiles.field(cpuinfo, "flags", SystemFiles.field(cpuinfo, "Features", ""));
        return new Processor(SystemFiles.field(cpuinfo, "model name", System.getProperty("os.arch")),
                flags.isEmpty() ? Set.of() : Set.copyOf(List.of(flags.split(" "))));
    }

    public boolean isX86() { return flags.contains("sse2"); }

    /** Only an x86 processor without AVX2 lacks fast kernels. */
    public boolean isFast() { return flags.contains("avx2") || !isX86(); }

    public boolean hasBf16() { return flags.contains("amx_bf16") || flags.contains("avx512_bf16"); }

    /** The instruction set by which libraries select their kernels. */
    public Optional<String> widest() {
        return Stream.of("amx_bf16", "avx512_bf16", "avx512f", "avx2", "avx").filter(flags::contains).findFirst();
    }
}
