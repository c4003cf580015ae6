package dev.hone.train.report;

import module java.base;
import org.jspecify.annotations.Nullable;
import sun.misc.Signal;
import sun.misc.SignalHandler;

/**
 * Handles Ctrl-C, SIGTERM and SIGHUP during a long job. The first signal only sets a flag, so that the job can save a
 * checkpoint and end after the current step. A second signal ends the process immediately. Open this object before the
 * job and poll {@link #requested}; after {@link #close}, the signals end the process as usual.
 *
 * <p>A shutdown hook is not suitable: it would delay every exit of the process, could not distinguish a second Ctrl-C
 * from the first, and would need a time limit for the checkpoint.
 */
public final class Interrupts implements AutoCloseable {
    /** Signals from the keyboard, a supervisor and a closed terminal. */
    private static final List<String> NAMES = List.of("INT", "TERM", "HUP");
    private static final int SIGNALLED = 128;

    private final Map<Signal, SignalHandler> replaced = new HashMap<>();
    private final AtomicReference<@Nullable Signal> first = new AtomicReference<>();
    private final Consumer<String> onSignal;
    private final IntConsumer halt;

    private Interrupts(Consumer<String> onSignal, IntConsumer halt) {
        this.onSignal = onSignal;
        this.halt = halt;
    }

    /**
     * Starts to handle the signals.
     *
     * @param onSignal receives the name of the first signal on a JVM thread, to inform the user that the job will end
     */
    public static Interrupts listen(Consumer<String> onSignal) {
        return listen(onSignal, Runtime.getRuntime()::halt);
    }

    static Interrupts listen(Consumer<String> onSignal, IntConsumer halt) {
        Interrupts interrupts = new Interrupts(onSignal, halt);
        NAMES.forEach(interrupts::replace);
        return interrupts;
    }

    private void replace(String name) {
        try {
            Signal signal = new Signal(name);
            replaced.put(signal, Signal.handle(signal, this::arrived));
        } catch (IllegalArgumentException unknown) {
            // The operating system does not have this signal, or the JVM runs with -Xrs.
        }
    }

    private void arrived(Signal signal) {
        if (first.compareAndSet(null, signal)) {
            onSignal.accept("SIG" + signal.getName());
        } else {
            halt.accept(SIGNALLED + signal.getNumber());
        }
    }

    /** Returns whether the job should end. */
    public boolean requested() { return first.get() != null; }

    /** Returns the usual exit code for the received signal, such as 130 for Ctrl-C. */
    public Optional<Integer> exitCode() {
        return Optional.ofNullable(first.get()).map(signal -> SIGNALLED + signal.getNumber());
    }

    /** Restores the previous signal handlers. */
    @Override public void close() {
        replaced.forEach(Signal::handle);
        replaced.clear();
    }
}
