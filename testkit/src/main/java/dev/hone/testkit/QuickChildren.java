package dev.hone.testkit;

import module java.base;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives the ranks and jobs that Hone starts the options and the {@link ClassArchive} of a {@link ChildJvm}. */
public final class QuickChildren implements BeforeAllCallback, AfterAllCallback {
    private static final String OPTIONS = "hone.child.options";
    private static final String CLASS_PATH = "java.class.path";

    private final String usualClassPath = System.getProperty(CLASS_PATH);

    @Override public void beforeAll(ExtensionContext context) throws IOException {
        List<String> command = ClassArchive.addTo(ChildJvm.command(context.getRequiredTestClass()));
        int classPath = command.indexOf("-cp");
        System.setProperty(OPTIONS, String.join(" ", command.subList(1, classPath)));
        System.setProperty(CLASS_PATH, command.get(classPath + 1));
    }

    @Override public void afterAll(ExtensionContext context) {
        System.clearProperty(OPTIONS);
        System.setProperty(CLASS_PATH, usualClassPath);
    }
}
