package dev.hone.environment;

import module java.base;
import dev.hone.config.Plugin;
import dev.hone.config.Plugins;

/**
 * An environment that the setting {@code environment} selects by its name. List the class in {@code
 * META-INF/services/dev.hone.environment.EnvironmentPlugin}.
 */
public interface EnvironmentPlugin extends Plugin {
    /** Creates the environments of the episodes, for example with {@link EnvironmentFactory#of(Class)}. */
    EnvironmentFactory factory();

    /** All environment plug-ins on the class path, by name. */
    static SortedMap<String, EnvironmentPlugin> all() {
        return Plugins.load(EnvironmentPlugin.class, Set.of("tools"));
    }
}
