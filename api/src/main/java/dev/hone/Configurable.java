package dev.hone;

/**
 * Something with settings. Each typed method of a builder calls {@link #with}.
 *
 * @param <B> type of the builder
 */
public interface Configurable<B> {
    /**
     * Sets a value by its key in the configuration file, and replaces an earlier value. Mistakes are reported together
     * when the run starts.
     *
     * @param value a number, boolean, text, path, enum constant, duration, collection or map
     */
    B with(String key, Object value);
}
