package dev.hone.train.report;

import module java.base;
import dev.hone.config.Plugin;
import dev.hone.train.settings.RunSettings;

/**
 * An experiment tracker for the setting {@code report_to}. Hone finds implementations with {@link ServiceLoader}, so
 * you can add your own.
 */
public interface Tracker extends Plugin {
    /** Returns the value of {@code report_to} that selects this tracker. */
    @Override String name();

    /** Returns whether the user has configured the tracker, so that {@code report_to all} includes it. */
    boolean configured();

    /**
     * Called before the first step, on the training thread. If it throws an exception, the run continues without the
     * tracker and prints a warning.
     *
     * @param messages prints a line for the user; call it only from methods of the returned listener
     */
    RunListener open(RunSettings settings, Consumer<String> messages);
}
