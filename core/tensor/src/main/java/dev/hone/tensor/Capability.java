package dev.hone.tensor;

import module java.base;
import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import dev.hone.tensor.system.Processor;
import java.lang.management.ManagementFactory;

/**
 * Properties of a device that determine the fastest way to compute. They are read from the system, not measured.
 *
 * @param kernels identifies the set of kernels that libraries select; another set may change the last bits of sums
 * @param bf16 whether matrix products are faster in bfloat16 than in float32
 * @param reason explanation of {@code bf16}, a clause
 */
public record Capability(String kernels, boolean bf16, String reason) {
    /** Values of ONEDNN_MAX_CPU_ISA that disable the bf16 instructions. */
    private static final Set<String> WITHOUT_BF16 = Set.of("SSE41", "AVX", "AVX2", "AVX2_VNNI", "AVX2_VNNI_2",
            "AVX512_CORE", "AVX512_CORE_VNNI");
    /** The lowest value of the JVM option {@code UseAVX} that allows AVX-512. */
    private static final int AVX512 = 3;
    /** The first compute capability of CUDA devices that supports bfloat16 products. */
    private static final int AMPERE = 8;

    /** Whether float16 is the only narrow type with fast matrix products, as on a T4. */
    public boolean onlyFp16() { return !bf16 && kernels.startsWith("CUDA"); }

    /** The capability of a device of this machine. */
    public static Capability of(Device device) {
        return device.isCpu()
                ? processor(System.getProperty("os.name"), Processor.HERE,
                        limit(Optional.ofNullable(System.getenv("ONEDNN_MAX_CPU_ISA")), useAvx()))
                : cuda(CudaDriver.computeCapability(device.index()));
    }

    /**
     * The capability of a processor.
     *
     * @param system the operating system, as in Java's {@code os.name}
     * @param limit user setting that disables bf16 instructions, if any
     */
    static Capability processor(String system, Processor processor, Optional<String> limit) {
        String kernels = processor.name() + ", " + limit.or(processor::widest).orElse(system);
        if (!processor.isX86()) {
            return new Capability(kernels, false, "bf16 has not been measured faster on this kind of machine");
        }
        if (!processor.hasBf16()) { return new Capability(kernels, false, "this processor has no bf16 instructions"); }
        return limit.map(given -> new Capability(kernels, false, given + " disables the bf16 instructions"))
                .orElseGet(() -> new Capability(kernels, true, "this processor has bf16 instructions"));
    }

    /** The user setting that disables bf16 instructions, if any. */
    static Optional<String> limit(Optional<String> oneDnn, OptionalInt useAvx) {
        return oneDnn.filter(isa -> WITHOUT_BF16.contains(isa.toUpperCase(Locale.ROOT)))
                .map(isa -> "ONEDNN_MAX_CPU_ISA=" + isa).or(() -> useAvx.stream().filter(level -> level < AVX512)
                        .mapToObj(level -> "-XX:UseAVX=" + level).findFirst());
    }

    /** The value of UseAVX if the user has set it; empty if the JVM chose it. */
    private static OptionalInt useAvx() {
        try {
            VMOption option = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).getVMOption("UseAVX");
            return Set.of(VMOption.Origin.DEFAULT, VMOption.Origin.ERGONOMIC).contains(option.getOrigin())
                    ? OptionalInt.empty()
                    : OptionalInt.of(Integer.parseInt(option.getValue()));
        } catch (IllegalArgumentException otherProcessor) {
            return OptionalInt.empty();
        }
    }

    static Capability cuda(CudaDriver.Version version) {
        boolean fast = version.major() >= AMPERE;
        return new Capability("CUDA " + version, fast, "this device has compute capability " + version
                + (fast ? "" : ", and bf16 needs " + AMPERE + ".0"));
    }
}
