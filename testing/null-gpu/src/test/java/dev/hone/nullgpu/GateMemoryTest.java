package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.tensor.Gpu;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(NullDevice.class)
class GateMemoryTest {
    @Test
    void theGateLeavesNoMemoryInTheAllocatorsCache(@TempDir Path folder) throws Throwable {
        Path pairs = Files.writeString(folder.resolve("pairs.csv"), "prompt,chosen,rejected\nhouse,red,green\n");
        NullDevice.Ran gate = NullDevice.run(NullDevice.words("gate --device cuda --reward_model %s --data %s",
                Golden.path("scorers", "gpt2"), pairs), "");
        assertThat(gate.text()).contains("gate_accuracy");
        assertThat(gate.code()).as("equal scores fail the gate").isEqualTo(2);

        long afterGate = freeBytes();
        Gpu.releaseMemory(NullDevice.GPU);

        assertThat(afterGate).isPositive().isEqualTo(freeBytes());
    }

    /** The memory that another process could get. */
    private static long freeBytes() throws Throwable {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment free = arena.allocate(ValueLayout.JAVA_LONG);
            Linker.nativeLinker()
                    .downcallHandle(SymbolLookup.libraryLookup("libcudart.so.13", arena).findOrThrow("cudaMemGetInfo"),
                            FunctionDescriptor.ofVoid(ValueLayout.ADDRESS, ValueLayout.ADDRESS))
                    .invoke(free, arena.allocate(ValueLayout.JAVA_LONG));
            return free.get(ValueLayout.JAVA_LONG, 0);
        }
    }
}
