package dev.hone.tensor;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Restores libtorch's number of threads after a test class, so that later classes in the JVM do not inherit it. */
public final class ThreadsReset implements BeforeAllCallback, AfterAllCallback {
    private static final ExtensionContext.Namespace SPACE = ExtensionContext.Namespace.create(ThreadsReset.class);

    @Override
    public void beforeAll(ExtensionContext context) { context.getStore(SPACE).put("before", Engine.threads()); }

    @Override public void afterAll(ExtensionContext context) {
        Engine.threads(context.getStore(SPACE).get("before", Integer.class));
    }
}
