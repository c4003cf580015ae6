package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import sun.misc.Signal;
import sun.misc.SignalHandler;

class InterruptsTest {
    private static final List<Signal> ENDING = List.of(new Signal("INT"), new Signal("TERM"), new Signal("HUP"));

    private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
    private final BlockingQueue<Integer> halted = new LinkedBlockingQueue<>();

    /**
     * A JVM that was started with a signal ignored, as jobs in the background of a shell or of nohup are, never
     * hears of it.
     */
    private static boolean ignored(Signal signal) {
        SignalHandler before = Signal.handle(signal, arrived -> {});
        Signal.handle(signal, before);
        return before.equals(SignalHandler.SIG_IGN);
    }

    private static List<Signal> heeded() {
        List<Signal> heeded = ENDING.stream().filter(signal -> !ignored(signal)).toList();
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
            Signal.raise(one);
            assertThat(told.poll(1, TimeUnit.MINUTES)).isEqualTo("SIG" + one.getName());
            assertThat(interrupts.requested()).isTrue();
            assertThat(interrupts.exitCode()).contains(128 + one.getNumber());
            assertThat(halted).isEmpty();
            Signal.raise(other);
            assertThat(halted.poll(1, TimeUnit.MINUTES)).isEqualTo(128 + other.getNumber());
            assertThat(interrupts.exitCode()).contains(128 + one.getNumber());
        }
    }

    @Test
    void closingGivesTheSignalsBack() throws InterruptedException {
        for (Signal signal : heeded()) {
            BlockingQueue<String> former = new LinkedBlockingQueue<>();
            SignalHandler before = Signal.handle(signal, arrived -> former.add(arrived.getName()));
            try {
                Interrupts.listen(told::add, halted::add).close();
                Signal.raise(signal);
                assertThat(former.poll(1, TimeUnit.MINUTES)).isEqualTo(signal.getName());
                assertThat(told).isEmpty();
            } finally {
                Signal.handle(signal, before);
            }
        }
    }
}
