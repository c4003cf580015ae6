package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.system.Processor;
import dev.hone.tensor.system.SystemFacts;
import dev.hone.tensor.system.SystemFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineTest {
    @TempDir
    Path folder;

    @Test
    void theProcessorIsNamedWhereTheSystemTellsIt() throws IOException {
        Path cpuinfo = Files.writeString(folder.resolve("cpuinfo"),
                "processor\t: 0\nmodel\t: 1\nmodel name\t: AMD EPYC 9B14: fast \n");
        assertThat(Processor.parse(SystemFiles.text(cpuinfo)).name()).isEqualTo("AMD EPYC 9B14: fast");
        assertThat(Processor.parse(SystemFiles.text(folder.resolve("none"))).name())
                .isEqualTo(System.getProperty("os.arch"));
    }

    @Test
    void aProcessorWithoutAvx2IsSlow() {
        assertThat(Processor.parse("flags\t\t: fpu sse2 avx\n").isFast()).isFalse();
        assertThat(Processor.parse("flags\t\t: fpu sse2 avx avx2\n").isFast()).isTrue();
        assertThat(Processor.parse("Features\t: asimd\n").isFast()).isTrue();
    }

    @Test
    void whatIsReadFitsTogether() {
        Machine here = Machine.here();
        assertThat(here.processors()).isPositive();
        assertThat(Machine.cores()).isBetween(1, here.processors());
        assertThat(Machine.memoryAvailable()).isBetween(1L, here.memoryBytes());
        assertThat(SystemFacts.current().resident().now()).isLessThanOrEqualTo(Machine.peakResident());
        assertThat(here.os()).contains(System.getProperty("os.arch"));
        assertThat(here.java()).startsWith("2");
    }
}
