package dev.hone.testkit;

import module java.base;

/**
 * Public sample files, such as published chat templates. They are not part of the project: they are in the folder
 * {@code shared} next to the clone, or in the folder that {@code HONE_SHARED} names. Tests that need them are skipped if
 * they are missing.
 */
public final class Shared {
    private Shared() {}

    /** A file or folder below the root, for example {@code path("golden/templates")}; empty if it does not exist. */
    public static Optional<Path> path(String name) {
        String chosen = System.getenv("HONE_SHARED");
        if (chosen != null && !chosen.isBlank()) { return existing(Path.of(chosen).resolve(name)); }
        return existing(Clone.root().resolveSibling("shared").resolve(name));
    }

    private static Optional<Path> existing(Path path) { return Optional.of(path).filter(Files::exists); }
}
