package dev.hone.tensor.threads;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.Engine;
import dev.hone.tensor.system.SystemFacts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The pool of macOS and Windows, with the OpenMP runtime of this system. */
class JavaPoolTest {
    private LoopPool pool;
    private int before;

    @BeforeEach
    void twoThreads() {
        before = Engine.threads();
        Engine.threads(2);
        pool = LoopPool.of(new SystemFacts.ThreadPool(SystemFacts.LOCAL.threadPool().library(), false));
    }

    @AfterEach
    void restore() {
        Engine.threads(before);
        Helpers.release();
    }

    @Test
    void opsInsideALoopGetOneThreadEach() {
        Map<String, Integer> teams = new ConcurrentHashMap<>();
        Phaser both = new Phaser(2);
        pool.run(new SharedLoop(2, _ -> {
            teams.put(Thread.currentThread().getName(), Engine.threads());
            both.arriveAndAwaitAdvance();
        }), 2);
        assertThat(teams).isEqualTo(Map.of(Thread.currentThread().getName(), 1, "hone-helper-0", 1));
        assertThat(Engine.threads()).isEqualTo(2);
    }

    @Test
    void aLoopEndsWhileAnotherHasTheHelpers() {
        AtomicInteger sum = new AtomicInteger();
        Runnable other = () -> pool.run(new SharedLoop(5, sum::addAndGet), 2);
        pool.run(new SharedLoop(1, _ -> CompletableFuture.runAsync(other).join()), 2);
        assertThat(sum).hasValue(10);
    }
}
