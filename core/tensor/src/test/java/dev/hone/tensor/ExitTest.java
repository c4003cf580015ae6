package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program that used Hone ends, even if a thread that computed has ended before. */
@Tag("slow")
class ExitTest {
    private static final int STATUS = 7;

    @Test
    void aProcessEndsAfterAThreadThatComputed() throws Exception {
        ChildJvm.Result result = ChildJvm.run(Program.class);
        assertThat(result.output().lines()).first().isEqualTo("2 threads computed");
        assertThat(result.exitCode()).isEqualTo(STATUS);
    }

    /** Runs Java code on the threads of libtorch, and a product on those of MKL. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) throws InterruptedException {
            Engine.threads(2);
            Set<Thread> threads = ConcurrentHashMap.newKeySet();
            CountDownLatch both = new CountDownLatch(2);
            Thread computing = new Thread(() -> {
                ParallelFor.each(2, index -> {
                    threads.add(Thread.currentThread());
                    both.countDown();
                    await(both);
                });
                try (Scope scope = Scope.open()) {
                    Tensor x = Tensors.full(0.5, DType.FLOAT32, 256, 256);
                    x.matmul(x).sum().item();
                }
            });
            computing.start();
            computing.join();
            System.out.println(threads.size() + " threads computed");
            System.out.flush();
            System.exit(STATUS);
        }

        private static void await(CountDownLatch latch) {
            try {
                latch.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
