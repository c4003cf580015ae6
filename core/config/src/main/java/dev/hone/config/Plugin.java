package dev.hone.config;

/**
 * An extension in a jar on the class path, such as a reward or a tracker. {@link Plugins} finds it through {@link
 * java.util.ServiceLoader}, so it needs a public constructor without parameters.
 */
public interface Plugin {
    /** The name that selects it in settings: letters, digits, {@code _}, {@code +} and {@code -}. */
    String name();

    /** One line for {@code hone help}. */
    default String summary() { return ""; }
}
