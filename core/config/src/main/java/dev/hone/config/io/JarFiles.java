package dev.hone.config.io;

import module java.base;

/** Reads the files that Hone's jars contain. */
public final class JarFiles {
    private JarFiles() {}

    /** @param name of a UTF-8 file; relative to the package of the owner unless it begins with a slash */
    public static String text(Class<?> owner, String name) {
        try (InputStream file = owner.getResourceAsStream(name)) {
            if (file == null) { throw new IllegalStateException("the file " + name + " is missing from the jar"); }
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException("the resource " + name + " of this program cannot be read", failure);
        }
    }
}
