package dev.hone.tensor;

import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Selects the reference kernels for a test. They give the same bits with and without the Vector API. So a test's
 * processes need no optimising compiler, which costs a short process more time than it saves.
 */
public final class WithReferenceKernels implements BeforeEachCallback, AfterEachCallback {
    public static final String PROPERTY = "hone.kernels";

    public static void select() {
        NativeKernels.choice(); // the library is chosen once, and later tests need it
        System.setProperty(PROPERTY, "reference");
    }

    public static boolean isSelected() { return "reference".equals(System.getProperty(PROPERTY)); }

    public static void reset() { System.clearProperty(PROPERTY); }

    @Override public void beforeEach(ExtensionContext context) { select(); }

    @Override public void afterEach(ExtensionContext context) { reset(); }
}
