package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.tensor.system.Processor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CapabilityTest {
    private static final String ZEN_2 = "fpu sse sse2 avx avx2 fma";
    private static final String CASCADE_LAKE = ZEN_2 + " avx512f avx512_vnni";
    private static final String ZEN_4 = CASCADE_LAKE + " avx512_bf16";
    private static final String SAPPHIRE_RAPIDS = ZEN_4 + " amx_bf16 amx_tile amx_int8";

    private static Capability linux(String flags, Optional<String> limit) {
        return Capability.processor("Linux",
                Processor.parse("processor\t: 0\nmodel name\t: A chip\nflags\t\t: " + flags + "\nbugs\t\t: x\n"),
                limit);
    }

    private static Capability linux(String flags) { return linux(flags, Optional.empty()); }

    @ParameterizedTest
    @ValueSource(strings = {ZEN_4, SAPPHIRE_RAPIDS})
    void aProcessorWithTheInstructionsComputesInBf16(String flags) {
        assertThat(linux(flags).bf16()).isTrue();
        assertThat(ComputeDType.AUTO.settled(linux(flags))).isEqualTo(ComputeDType.BF16);
        assertThat(ComputeDType.AUTO.notice(linux(flags)).map(Notice::line))
                .contains("computing in bf16: this processor has bf16 instructions");
        assertThat(ComputeDType.BF16.notice(linux(flags)).map(Notice::line)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {ZEN_2, CASCADE_LAKE})
    void anotherInFp32(String flags) {
        assertThat(linux(flags).bf16()).isFalse();
        assertThat(ComputeDType.AUTO.settled(linux(flags))).isEqualTo(ComputeDType.FP32);
        assertThat(ComputeDType.AUTO.notice(linux(flags)).map(Notice::line))
                .contains("computing in fp32: this processor has no bf16 instructions");
    }

    @Test
    void whatIsAskedForByNameIsDoneWithAWarningWhereItIsSlow() {
        assertThat(ComputeDType.BF16.settled(linux(ZEN_2))).isEqualTo(ComputeDType.BF16);
        assertThat(ComputeDType.BF16.notice(linux(ZEN_2)).map(Notice::line).orElseThrow()).startsWith("warning: ")
                .contains("bf16 is slow", "no bf16 instructions", "--dtype auto");
        assertThat(ComputeDType.FP32.settled(linux(ZEN_4))).isEqualTo(ComputeDType.FP32);
        assertThat(ComputeDType.FP32.notice(linux(ZEN_4)).map(Notice::line)).isEmpty();
        assertThat(ComputeDType.BF16.on(Device.CPU)).isEqualTo(DType.BFLOAT16);
        assertThat(ComputeDType.FP32.on(Device.CPU)).isEqualTo(DType.FLOAT32);
    }

    @ParameterizedTest
    @CsvSource({"AVX2, , ONEDNN_MAX_CPU_ISA=AVX2", "avx512_core_vnni, , ONEDNN_MAX_CPU_ISA=avx512_core_vnni",
            ", 2, -XX:UseAVX=2", "AVX512_CORE_AMX, 1, -XX:UseAVX=1", "AVX512_CORE_BF16, 3, ", "ALL, , ", ", , "})
    void whoPlaysAnOlderProcessorGetsWhatItWouldTake(String oneDnn, Integer useAvx, String expected) {
        Optional<String> limit = Capability.limit(Optional.ofNullable(oneDnn),
                useAvx == null ? OptionalInt.empty() : OptionalInt.of(useAvx));
        assertThat(limit).isEqualTo(Optional.ofNullable(expected));
        Capability played = linux(ZEN_4, limit);
        assertThat(played.bf16()).isEqualTo(expected == null);
        if (expected != null) {
            assertThat(played.reason()).isEqualTo(expected + " disables the bf16 instructions");
            assertThat(linux(ZEN_2, limit).reason()).isEqualTo("this processor has no bf16 instructions");
        }
    }

    @Test
    void whereBf16WasNeverTriedItIsNotChosen() {
        String graviton = "processor\t: 0\nFeatures\t: fp asimd sve bf16 i8mm\nCPU implementer\t: 0x41\n";
        for (Capability untried : new Capability[]{
                Capability.processor("Linux", Processor.parse(graviton), Optional.empty()),
                Capability.processor("Mac OS X", Processor.parse(""), Optional.empty()),
                Capability.processor("Windows 11", Processor.parse(""), Optional.empty())}) {
            assertThat(untried.bf16()).isFalse();
            assertThat(untried.reason()).contains("not been measured");
        }
    }

    @Test
    void otherKernelsAreToldApart() {
        assertThat(linux(ZEN_2).kernels()).isEqualTo("A chip, avx2").isNotEqualTo(linux(ZEN_4).kernels())
                .isEqualTo(linux(ZEN_2).kernels());
        assertThat(linux(ZEN_4, Optional.of("-XX:UseAVX=2")).kernels()).isNotEqualTo(linux(ZEN_4).kernels());
        assertThat(Capability.of(Device.CPU)).isEqualTo(Capability.of(Device.CPU));
    }

    @Test
    void cudaDevicesMultiplyBf16FromAmpereOn() {
        assertThat(Capability.cuda(new CudaDriver.Version(8, 0)).bf16()).isTrue();
        assertThat(Capability.cuda(new CudaDriver.Version(12, 1)).bf16()).isTrue();
        Capability turing = Capability.cuda(new CudaDriver.Version(7, 5));
        assertThat(turing.bf16()).isFalse();
        assertThat(turing.reason()).contains("7.5", "8.0");
    }
}
