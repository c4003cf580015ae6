package dev.hone.testkit;

import module java.base;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The exit code of a command that a test ran. A code other than 0 fails the test, unless the test asks for it. */
public final class ExitCode {
    private static final Queue<ExitCode> IGNORED = new ConcurrentLinkedQueue<>();

    private final int value;
    private final String output;
    private final Throwable call = new Throwable("the command ran here");

    /** The output of the command becomes part of the failure's message. */
    public ExitCode(int value, String output) {
        this.value = value;
        this.output = output;
        if (value != 0) { IGNORED.add(this); }
    }

    /** Returns the code. The caller must check it. */
    public int value() {
        IGNORED.removeIf(code -> code.call == call);
        return value;
    }

    @Override
    public boolean equals(@Nullable Object other) { return other instanceof ExitCode code && code.value == value; }

    @Override public int hashCode() { return value; }

    static void failIfIgnored() {
        if (IGNORED.isEmpty()) { return; }
        AssertionError failure = new AssertionError("the test ignores the exit code of a command that failed");
        for (ExitCode code = IGNORED.poll(); code != null; code = IGNORED.poll()) {
            failure.addSuppressed(new AssertionError("exit code " + code.value + ": " + code.output, code.call));
        }
        throw failure;
    }

    /** Looks for ignored codes after every test of every module. */
    public static final class Check implements AfterEachCallback, AfterAllCallback {
        @Override public void afterEach(ExtensionContext context) { failIfIgnored(); }

        @Override public void afterAll(ExtensionContext context) { failIfIgnored(); }
    }
}
