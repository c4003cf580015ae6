package dev.hone.tensor.threads;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.Engine;
import dev.hone.tensor.system.SystemFacts;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The pools of macOS and Windows, with the OpenMP runtime of this system. */
class JavaPoolTest {
    private int before;

    @BeforeEach
    void twoThreads() {
        before = Engine.threads();
        Engine.threads(2);
    }

    @AfterEach
    void restore() {
        Engine.threads(before);
        Helpers.release();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void opsInsideALoopGetOneThreadEach() { assertTeams(SystemFacts.ThreadPool.LLVM, 1); }

    @Test
    void theLimitOfTheWholeProcessStays() { assertTeams(SystemFacts.ThreadPool.MICROSOFT, Engine.threads()); }

    private static void assertTeams(SystemFacts.ThreadPool openMp, int size) {
        Helpers.release(); // older helpers have the limit of an earlier test
        int limit = Engine.threads();
        Map<String, Integer> teams = new ConcurrentHashMap<>();
        Phaser both = new Phaser(2);
        LoopPool.of(openMp).run(new SharedLoop(2, _ -> {
            teams.put(Thread.currentThread().getName(), Engine.threads());
            both.arriveAndAwaitAdvance();
        }), 2);
        assertThat(teams).isEqualTo(Map.of(Thread.currentThread().getName(), size, "hone-helper-0", size));
        assertThat(Engine.threads()).isEqualTo(limit);
    }

    @Test
    void theCallerSleepsWhileAHelperDoesNotRun() {
        Thread caller = Thread.currentThread();
        Phaser both = new Phaser(2);
        SharedLoop loop = new SharedLoop(2, _ -> {
            both.arriveAndAwaitAdvance();
            if (Thread.currentThread().equals(caller)) {
                caller.interrupt();
            } else {
                Awaitility.await().until(() -> LockSupport.getBlocker(caller) instanceof SharedLoop);
            }
        });
        assertThat(Helpers.run(loop, 1)).isTrue();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void aLoopEndsWhileAnotherHasTheHelpers() {
        LoopPool pool = LoopPool.of(SystemFacts.ThreadPool.MICROSOFT);
        AtomicInteger sum = new AtomicInteger();
        Runnable other = () -> pool.run(new SharedLoop(5, sum::addAndGet), 2);
        pool.run(new SharedLoop(1, _ -> CompletableFuture.runAsync(other).join()), 2);
        assertThat(sum).hasValue(10);
    }
}
