package dev.hone.decision;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * The system properties that DJL reads while it opens a tokenizer. It has no other switch for its telemetry and its
 * download of a library for GPUs. The program may use DJL too, so the properties are removed afterwards.
 */
public final class TokenizerProperties {
    private TokenizerProperties() {}

    /** Loads DJL's native code, or opens a tokenizer. */
    public interface Opening<T, E extends Exception> {
        T run() throws E;
    }

    /** Runs a step with these properties. Values that the program has set stay. */
    public static <T, E extends Exception> T during(Opening<T, E> step) throws E {
        Map<String, String> added = new HashMap<>(Map.of("OPT_OUT_TRACKING", "true", "RUST_FLAVOR", "cpu"));
        // DJL logs through SLF4J, which warns about a missing provider although the program may never log.
        if (TokenizerProperties.class.getResource("/META-INF/services/org.slf4j.spi.SLF4JServiceProvider") == null) {
            added.put("slf4j.internal.verbosity", "ERROR");
        }
        synchronized (Properties.class) { // copies of this class in other class loaders share this lock
            Properties properties = System.getProperties();
            added.keySet().removeIf(properties::containsKey);
            properties.putAll(added);
            try {
                return step.run();
            } finally {
                added.forEach(properties::remove);
            }
        }
    }
}
