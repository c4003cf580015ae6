package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.system.SystemFacts;
import dev.hone.testkit.ChildJvm;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CLibraryTest {
    /** In a new process, because the C library would serve the blocks from memory that other tests have freed. */
    @Test
    void freedMemoryGoesBackToTheSystem() throws Exception {
        Assumptions.assumeTrue(SystemFacts.current().resident().now() > 0, "a system that does not report its memory");
        ChildJvm.Result result = ChildJvm.run(Program.class);
        assertThat(result.exitCode()).as(result.errors()).isZero();
    }

    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            if (CLibrary.returnLargeBlocks(8 << 20)) { largeBlocks(); } // only glibc can
            smallBlocks();
        }

        /** Blocks that are freed between others that stay cannot go back in the usual way. */
        private static void largeBlocks() {
            List<Tensor> all = Stream.generate(() -> Scope.owned(() -> Tensors.full(1, DType.FLOAT32, 3 << 20)))
                    .limit(16).toList(); // 12 MiB each
            long before = SystemFacts.current().resident().now();
            for (int i = 0; i < 16; i += 2) { all.get(i).close(); }
            assertThat(before - SystemFacts.current().resident().now()).isGreaterThan(80L << 20);
            for (int i = 1; i < 16; i += 2) { all.get(i).close(); }
        }

        /** Many small blocks, as a model has them: the C library keeps them when they are freed. */
        private static void smallBlocks() {
            List<Tensor> all = Stream.generate(() -> Scope.owned(() -> Tensors.full(1, DType.FLOAT32, 4 << 10)))
                    .limit(4096).toList(); // 64 MiB
            Tensor last = Scope.owned(() -> Tensors.full(1, DType.FLOAT32, 4 << 10));
            all.forEach(Tensor::close);
            long before = SystemFacts.current().resident().now();
            CLibrary.returnFreed();
            assertThat(before - SystemFacts.current().resident().now()).isGreaterThan(50L << 20);
            last.close();
        }
    }
}
