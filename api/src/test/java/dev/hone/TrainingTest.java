package dev.hone;

import static dev.hone.Tiny.MODEL;
import static dev.hone.Tiny.steps;
import static dev.hone.Tiny.weights;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.Tiny.Order;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Control of a run, and the manners of a library. */
@Tag("slow")
class TrainingTest {
    @TempDir
    Path folder;

    @Test
    void isFollowedStoppedAndResumed() {
        Semaphore proceed = new Semaphore(1);
        Builders.Sft sft = sft("parts").onProgress(progress -> proceed.acquireUninterruptibly());
        Training training = sft.start();
        await().atMost(Duration.ofMinutes(2)).until(() -> training.progress().step() == 2);
        assertThat(training.progress().fraction()).isEqualTo(0.25);
        assertThat(training.progress().metrics()).containsKey("loss");
        assertThat(training.await(Duration.ofMillis(1))).isEmpty();
        training.requestStop();
        proceed.release(100);
        Trained stopped = training.stop();
        assertThat(stopped.end()).isEqualTo(Trained.End.STOPPED);
        assertThat(stopped.steps()).isBetween(2L, 3L);
        assertThat(stopped.checkpoint()).contains(folder.resolve("parts/checkpoint-" + stopped.steps()));
        assertThatIllegalStateException().isThrownBy(stopped::model).withMessageContaining("resume(true)");
        assertThat(training.result().toCompletableFuture()).isCompletedWithValue(stopped);

        assertThat(weights(sft.resume(true).run())).hasSameBinaryContentAs(weights(sft("whole").run()));
    }

    @Test
    void anInterruptStopsWithACheckpoint() {
        Thread caller = Thread.currentThread();
        Trained stopped = sft("run").maxSteps(1_000_000).onProgress(progress -> caller.interrupt()).run();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(stopped.end()).isEqualTo(Trained.End.STOPPED);
        assertThat(stopped.checkpoint()).isPresent();
    }

    @Test
    void aFailureReachesTheProgramOnce() {
        Builders.Sft sft = sft("run").model(folder);
        assertThatThrownBy(() -> sft.start().close()).hasMessageContaining(folder.toString());
        try (Training training = sft.start()) {
            assertThatThrownBy(training::await).hasMessageContaining(folder.toString());
        }
    }

    @Test
    void printsNothingAndLeavesNoThread() throws Exception {
        ChildJvm.Result result = ChildJvm.run(new ProcessBuilder(ClassArchive.addTo(ChildJvm.command(Host.class))));
        assertThat(result.exitCode()).as(result.errors()).isZero();
        // The JVM warns, and so does SLF4J in an application without a provider.
        assertThat(result.errors().lines().filter(line -> !line.matches("(WARNING|SLF4J\\(W\\)): .*"))).isEmpty();
        assertThat(result.output()).contains("INFO step 1/1: reward", "INFO settings: ", "threads: []")
                .containsPattern("WARNING .*unread");
    }

    /** A program that trains, evaluates and chats, and then lists the new threads outside the pools of the JDK. */
    static final class Host {
        private static final Logger LOGGER = Logger.getLogger("dev.hone");

        static void main() throws IOException, InterruptedException {
            LOGGER.setUseParentHandlers(false);
            LOGGER.addHandler(new Handler() {
                @Override
                public void publish(LogRecord line) { IO.println(line.getLevel() + " " + line.getMessage()); }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            });
            Set<Thread> before = Thread.getAllStackTraces().keySet();
            Path out = Files.createTempDirectory("host");
            Trained sft = steps(-1, Hone.sft(MODEL), out.resolve("sft")).data(Tiny.demonstrations(8)).threads(2)
                    .with("chat_template_kwargs", Map.of("unread", "1")).run();
            Trained grpo = steps(1, Hone.grpo(sft), out.resolve("grpo")).prompts(Tiny.orders(2), Order::question)
                    .maxCompletionLength(4).environment(ProgramDataTest.Desk::new)
                    .reward((order, reply) -> reply.raw().hashCode() % 100).run();
            Hone.evaluate(grpo).questions(Tiny.demonstrations(2).toList()).maxCompletionLength(4).run();
            try (LocalModel model = Hone.open(grpo)) {
                model.answer("Hi");
            }
            List<Thread> added = Thread.getAllStackTraces().keySet().stream().filter(thread -> !before.contains(thread)
                    && thread.getThreadGroup() == Thread.currentThread().getThreadGroup()).toList();
            for (Thread thread : added) { thread.join(Duration.ofSeconds(10)); } // it may be about to end
            IO.println("threads: " + added.stream().filter(Thread::isAlive).map(Thread::getName).toList());
            try (Stream<Path> files = Files.walk(out)) {
                for (Path file : files.toList().reversed()) { Files.delete(file); }
            }
        }
    }

    private Builders.Sft sft(String out) {
        return steps(8, Hone.sft(MODEL), folder.resolve(out)).data(Tiny.demonstrations(20));
    }
}
