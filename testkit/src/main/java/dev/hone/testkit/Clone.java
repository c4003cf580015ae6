package dev.hone.testkit;

import module java.base;

/** The clone of the project in which the tests run. */
public final class Clone {
    private Clone() {}

    /** The folder with {@code mvnw}: the working directory or one above it. */
    public static Path root() {
        for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
            if (Files.exists(folder.resolve("mvnw"))) { return folder; }
        }
        throw new IllegalStateException("no folder with mvnw above this one: run the tests inside the project");
    }

    /** The runs that the last releases have stored, by commit, with their model and rows. */
    public static Path releases() { return path("testing/suite/src/test/resources/releases"); }

    /** A file or folder of the clone, for example {@code path("docs/shipping.md")}. */
    public static Path path(String name) { return root().resolve(name); }
}
