package dev.hone.eval;

import module java.base;
import dev.hone.runtime.JarModels;

/**
 * Finds models that the Maven plugin has added to the resources of a program. A model in a jar is unpacked once into a
 * temporary folder, which is deleted when the JVM ends.
 */
public final class PackagedModel {
    /** Resource folder of the models. */
    public static final String ROOT = JarModels.ROOT;
    /** Lists the files of a model, one per line. */
    public static final String INDEX = JarModels.INDEX;

    private PackagedModel() {}

    /** Whether the resources contain a model with this name. */
    public static boolean exists(String name) { return JarModels.exists(name); }

    /**
     * Returns the folder of a model, for use in other methods.
     *
     * @param name of its settings file in {@code src/main/model}, without the extension
     */
    public static Path folder(String name) { return JarModels.folder(name); }
}
