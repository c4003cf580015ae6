package dev.hone.config.io;

/** Sends messages for the user to the {@link System.Logger} {@code dev.hone}. */
public final class Log {
    private static final System.Logger LOGGER = System.getLogger("dev.hone");
    private static final String WARNING = "warning: ";

    private Log() {}

    /** Logs a failure that no caller receives. */
    public static void error(String text, Throwable failure) {
        LOGGER.log(System.Logger.Level.ERROR, text, failure);
    }

    /** Logs a message: as a warning if it begins with {@code warning:}, otherwise as information. */
    public static void message(String text) {
        if (text.startsWith(WARNING)) {
            LOGGER.log(System.Logger.Level.WARNING, text.substring(WARNING.length()));
        } else {
            LOGGER.log(System.Logger.Level.INFO, text);
        }
    }
}
