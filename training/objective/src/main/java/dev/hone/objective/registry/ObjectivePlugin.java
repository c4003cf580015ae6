package dev.hone.objective.registry;

import module java.base;
import dev.hone.config.Plugin;

/**
 * A training method with a loss of your own. Its name becomes a command. List the class in {@code
 * META-INF/services/dev.hone.objective.registry.ObjectivePlugin}.
 */
public interface ObjectivePlugin extends Plugin {
    /**
     * A record that implements {@link dev.hone.objective.Objective}. Its components are settings, and the type of its
     * inputs determines the data that the method reads.
     */
    Class<? extends Record> type();

    /**
     * Further records with settings. A method on rewards needs one that computes advantages, such as {@link
     * dev.hone.objective.advantage.Advantage.GroupRelative}.
     */
    default List<Class<? extends Record>> extraSettings() { return List.of(); }
}
