package dev.hone.testkit;

import module java.base;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.PreInterruptCallback;
import org.junit.jupiter.api.extension.PreInterruptContext;

/**
 * Lets Awaitility wait long enough for a busy machine, and ends tests that hang.
 *
 * <p>At its time limit, JUnit only interrupts a test. A test that reads from a process or waits in native code does not
 * notice that. After a grace period, this extension prints the test's name and stack and ends the JVM with its child
 * processes.
 */
public final class TestTimes implements BeforeAllCallback, AfterAllCallback, AfterEachCallback, PreInterruptCallback {
    /** The configuration parameter for the grace period, in seconds. */
    public static final String GRACE = "hone.timeout.grace";
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(3);

    private final Map<String, Thread> watchdogs = new ConcurrentHashMap<>();

    @Override public void beforeAll(ExtensionContext context) { Awaitility.setDefaultTimeout(LONGEST_WAIT); }

    @Override public void afterEach(ExtensionContext context) { ended(context); }

    @Override public void afterAll(ExtensionContext context) { ended(context); }

    private void ended(ExtensionContext context) {
        Optional.ofNullable(watchdogs.remove(context.getUniqueId())).ifPresent(Thread::interrupt);
    }

    @Override public void beforeThreadInterrupt(PreInterruptContext interrupted, ExtensionContext context) {
        Duration grace = Duration.ofSeconds(context.getConfigurationParameter(GRACE, Long::valueOf).orElse(60L));
        String test = context.getRequiredTestClass().getName() + " " + context.getDisplayName();
        watchdogs.computeIfAbsent(context.getUniqueId(), _ -> Thread.ofPlatform().daemon()
                .start(() -> haltAfter(grace, test, interrupted.getThreadToInterrupt())));
    }

    private static void haltAfter(Duration grace, String test, Thread thread) {
        try {
            Thread.sleep(grace);
        } catch (InterruptedException testEnded) {
            return;
        }
        // Surefire buffers System.err, and a halt would lose that.
        PrintStream errors = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        errors.println(test + " passed its time limit and ignores the interrupt. The tests end here.");
        for (StackTraceElement frame : thread.getStackTrace()) { errors.println("    at " + frame); }
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }
}
