package dev.hone.config;

import module java.base;

/** Replaces the defaults of a reader's records. */
@FunctionalInterface
public interface Defaults {
    Defaults NONE = given -> Map.of();

    /**
     * Defaults by key, in the form of the command line.
     *
     * @param given returns the user's value of a key, or empty if the user has not set it
     */
    Map<String, String> of(Function<String, Optional<String>> given);
}
