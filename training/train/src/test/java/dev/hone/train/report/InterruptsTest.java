package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class InterruptsTest {
    private static final List<Signal> ENDING = List.of(new Signal("INT", 2), new Signal("TERM", 15),
            new Signal("HUP", 1));

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final BlockingQueue<Integer> halted = new LinkedBlockingQueue<>();

    /** Calls {@code sun.misc.Signal} by reflection, because javac warns at each use of that class. */
    private record Signal(String name, int number) {
        private static final Class<?> TYPE = reflect(() -> Class.forName("sun.misc.Signal"));
        private static final Class<?> HANDLER = reflect(() -> Class.forName("sun.misc.SignalHandler"));

        private static <T> T reflect(Callable<T> call) {
            try {
                return call.call();
            } catch (Exception failure) {
                throw new AssertionError(failure);
            }
        }

        private Object instance() { return reflect(() -> TYPE.getConstructor(String.class).newInstance(name)); }

        void raise() { reflect(() -> TYPE.getMethod("raise", TYPE).invoke(null, instance())); }

        /** Returns the former handler. */
        Object handle(Object handler) {
            return reflect(() -> TYPE.getMethod("handle", TYPE, HANDLER).invoke(null, instance(), handler));
        }

        /** Adds the name to a queue when the signal arrives. Returns the former handler. */
        Object report(Queue<String> arrived) {
            return handle(Proxy.newProxyInstance(null, new Class<?>[]{HANDLER}, (_, _, _) -> arrived.add(name)));
        }

        /** A JVM that was started with a signal ignored never gets it. Shells and nohup start background jobs so. */
        boolean isIgnored() {
            Object before = report(new ConcurrentLinkedQueue<>());
            handle(before);
            return reflect(() -> HANDLER.getField("SIG_IGN").get(null)).equals(before);
        }
    }

    private static List<Signal> heeded() {
        List<Signal> heeded = ENDING.stream().filter(signal -> !signal.isIgnored()).toList();
        assertThat(heeded).as("signals that this process was not started to ignore").isNotEmpty();
        return heeded;
    }

    @Test
    void theFirstSignalIsAWishAndTheSecondAnEnd() throws InterruptedException {
        List<Signal> heeded = heeded();
        Signal one = heeded.get(0);
        Signal other = heeded.getLast(); // the same, where nohup and the shell leave only one
        try (Interrupts interrupts = Interrupts.listen(told::add, halted::add)) {
            assertThat(interrupts.requested()).isFalse();
            assertThat(interrupts.exitCode()).isEmpty();
            ENDING.stream().filter(signal -> !heeded.contains(signal)).forEach(Signal::raise);
            one.raise();
            assertThat(told.poll(1, TimeUnit.MINUTES)).isEqualTo("SIG" + one.name());
            assertThat(interrupts.requested()).isTrue();
            assertThat(interrupts.exitCode()).contains(128 + one.number());
            assertThat(halted).isEmpty();
            other.raise();
            assertThat(halted.poll(1, TimeUnit.MINUTES)).isEqualTo(128 + other.number());
            assertThat(interrupts.exitCode()).contains(128 + one.number());
        }
    }

    @Test
    void closingGivesTheSignalsBack() throws InterruptedException {
        for (Signal signal : heeded()) {
            BlockingQueue<String> former = new LinkedBlockingQueue<>();
            Object before = signal.report(former);
            try {
                Interrupts.listen(told::add, halted::add).close();
                signal.raise();
                assertThat(former.poll(1, TimeUnit.MINUTES)).isEqualTo(signal.name());
                assertThat(told).isEmpty();
            } finally {
                signal.handle(before);
            }
        }
    }
}
