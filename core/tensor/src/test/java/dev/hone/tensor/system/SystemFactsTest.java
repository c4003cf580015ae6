package dev.hone.tensor.system;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemFactsTest {
    @TempDir
    Path folder;

    @Test
    void aMacUsesAllCoresExceptThoseForEfficiency() {
        assertThat(Stream.of("Performance", "Efficiency", "").map(name -> SimulatedSystems.mac(0, name).fastCores(16)))
                .containsExactly(14, 4, 4);
    }

    @Test
    void allSystemsDescribeOneMachineAlike() throws IOException {
        assertThat(SimulatedSystems.all(folder, 9L << 30)).allSatisfy(facts -> {
            assertThat(facts.memory().total()).isEqualTo(SimulatedSystems.TOTAL);
            assertThat(facts.memory().available()).isEqualTo(9L << 30);
            assertThat(facts.memory().left()).isBetween(9L << 30, 25L << 30);
            assertThat(facts.resident())
                    .isEqualTo(new SystemFacts.Resident(SimulatedSystems.RESIDENT, SimulatedSystems.PEAK));
            assertThat(facts.fastCores(8)).isEqualTo(4);
            assertThat(facts.fastCores(1)).isOne();
        });
    }

    @Test
    void appleSiliconHasNeon() {
        assertThat(SimulatedSystems.mac(1L << 30).processor()).isEqualTo(new Processor("Apple M2", Set.of("asimd")));
        assertThat(Platform.of("Mac OS X", "aarch64", "26.1").obstacle()).isEmpty();
    }

    @Test
    void aSystemThatDoesNotAnswerGetsHalfOfItsMemory() {
        long total = SystemFacts.Memory.totalOfJvm();
        assertThat(List.of(new LinuxFacts(folder, () -> total), new MacFacts((_, _) -> -1),
                new WindowsFacts((_, _) -> 0))).allSatisfy(facts -> {
                    assertThat(facts.memory()).isEqualTo(new SystemFacts.Memory(total, total / 2, Long.MAX_VALUE));
                    assertThat(facts.resident().peak()).isZero();
                    assertThat(facts.fastCores(8)).isEqualTo(8);
                });
    }

    @Test
    void thisSystemAnswers() {
        SystemFacts.Memory memory = SystemFacts.LOCAL.memory();
        assertThat(memory.total()).isEqualTo(SystemFacts.Memory.totalOfJvm());
        assertThat(memory.available()).isBetween(1L, memory.total());
        assertThat(memory.left()).isLessThan(Long.MAX_VALUE);
        SystemFacts.Resident resident = SystemFacts.LOCAL.resident();
        assertThat(resident.now()).isBetween(1L << 20, resident.peak());
    }

    @Test
    void aBoundProcessCountsTheCoresOfItsProcessors() throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve("sys/devices/system/cpu/cpu8/topology"))
                .resolve("thread_siblings_list"), "8,40\n");
        Path status = Files.createDirectories(folder.resolve("proc/self")).resolve("status");
        Files.writeString(status, "Cpus_allowed_list:\t8-15\n");
        assertThat(new LinuxFacts(folder, () -> 1).fastCores(8)).isEqualTo(8);
        Files.writeString(status, "Cpus_allowed_list:\t8-11,40-43\n");
        assertThat(new LinuxFacts(folder, () -> 1).fastCores(8)).isEqualTo(4);
    }
}
