package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class CLibraryTest {
    /** Blocks that are freed between others that stay cannot go back in the usual way. */
    @Test
    void largeBlocksGoBackToTheSystemWhereverTheyLie() {
        Assumptions.assumeTrue(CLibrary.returnLargeBlocks(8 << 20), "another C library than glibc");
        Assumptions.assumeTrue(Machine.resident() > 0, "a system that does not tell its memory");
        List<Tensor> all = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            all.add(Scope.owned(() -> Tensors.full(1, DType.FLOAT32, 3 << 20))); // 12 MiB
        }
        long before = Machine.resident();
        for (int i = 0; i < 16; i += 2) { all.get(i).close(); }
        assertThat(before - Machine.resident()).isGreaterThan(80L << 20);
        for (int i = 1; i < 16; i += 2) { all.get(i).close(); }
    }

    /** Many small blocks, as a model has them: the C library keeps them when they are freed. */
    @Test
    void freedMemoryGoesBackToTheSystem() {
        Assumptions.assumeTrue(Machine.resident() > 0, "a system that does not tell its memory");
        List<Tensor> all = Stream.generate(() -> Scope.owned(() -> Tensors.full(1, DType.FLOAT32, 4 << 10)))
                .limit(4096).toList(); // 64 MiB
        Tensor last = Scope.owned(() -> Tensors.full(1, DType.FLOAT32, 4 << 10));
        all.forEach(Tensor::close);
        long before = Machine.resident();
        CLibrary.returnFreed();
        assertThat(before - Machine.resident()).isGreaterThan(50L << 20);
        last.close();
    }
}
