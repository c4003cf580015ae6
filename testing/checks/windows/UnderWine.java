import module java.base;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs a command of Hone under Wine, or with {@code tests PATTERN} the quick tests whose class names match. */
final class UnderWine {
    static void main(String[] args) throws ReflectiveOperationException {
        // Wine 8 fails direct transfers between files.
        Field unsupported = Class.forName("sun.nio.ch.FileChannelImpl").getDeclaredField("transferToDirectNotSupported");
        unsupported.setAccessible(true);
        unsupported.setBoolean(null, true);
        if (!args[0].equals("tests")) {
            dev.hone.cli.main.Main.main(args);
            return;
        }
        boolean method = args[1].contains("#");
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                .selectors(method ? DiscoverySelectors.selectMethod(args[1]) : DiscoverySelectors.selectPackage("dev.hone"))
                .filters(ClassNameFilter.includeClassNamePatterns(method ? ".*" : args[1]), TagFilter.excludeTags("slow"))
                .build(), results);
        PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
        results.getSummary().printFailuresTo(out, 8);
        results.getSummary().printTo(out);
        System.exit(results.getSummary().getTestsSucceededCount() > 0 && results.getSummary().getTotalFailureCount() == 0 ? 0 : 1);
    }
}
