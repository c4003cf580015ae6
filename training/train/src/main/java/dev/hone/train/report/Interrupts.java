package dev.hone.train.report;

import module java.base;
import org.jspecify.annotations.Nullable;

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

    /** Each entry puts back the former handler of a signal. */
    private final List<Runnable> restorers = new ArrayList<>();
    private final AtomicReference<@Nullable Integer> exitCode = new AtomicReference<>();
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
            // javac warns at each use of this class, so only this method has it.
            var signal = new sun.misc.Signal(name);
            int code = SIGNALLED + signal.getNumber();
            var former = sun.misc.Signal.handle(signal, _ -> arrived(name, code));
            restorers.add(() -> sun.misc.Signal.handle(signal, former));
        } catch (IllegalArgumentException unknown) {
            // The operating system does not have this signal, or the JVM runs with -Xrs.
        }
    }

    private void arrived(String name, int code) {
        if (exitCode.compareAndSet(null, code)) {
            onSignal.accept("SIG" + name);
        } else {
            halt.accept(code);
        }
    }

    /** Returns whether the job should end. */
    public boolean requested() { return exitCode.get() != null; }

    /** Returns the usual exit code for the received signal, such as 130 for Ctrl-C. */
    public Optional<Integer> exitCode() { return Optional.ofNullable(exitCode.get()); }

    /** Restores the previous signal handlers. */
    @Override public void close() {
        restorers.forEach(Runnable::run);
        restorers.clear();
    }
}
