package dev.hone.tensor;

import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Selects the reference kernels for a test. Tests that start processes use it for speed: in a new JVM, a step of a tiny
 * model takes ten times as long with the Vector API, until the optimising compiler has compiled the kernels.
 */
public final class WithReferenceKernels implements BeforeEachCallback, AfterEachCallback {
    public static final String PROPERTY = "hone.kernels";

    public static void select() {
        NativeKernels.choice(); // the library is chosen once, and later tests need it
        System.setProperty(PROPERTY, "reference");
    }

    public static void reset() { System.clearProperty(PROPERTY); }

    @Override public void beforeEach(ExtensionContext context) { select(); }

    @Override public void afterEach(ExtensionContext context) { reset(); }
}
