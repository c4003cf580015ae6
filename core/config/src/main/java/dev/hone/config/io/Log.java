package dev.hone.config.io;

/** Sends messages for the user to the {@link System.Logger} {@code dev.hone}. */
public final class Log {
    /** Logs each notice at its level. */
    public static final Notices NOTICES = Log::notice;

    private static final System.Logger LOGGER = System.getLogger("dev.hone");

    private Log() {}

    /** Logs a failure that no caller receives. */
    public static void error(String text, Throwable failure) {
        LOGGER.log(System.Logger.Level.ERROR, text, failure);
    }

    /** Logs information. */
    public static void message(String text) { notice(Notice.info(text)); }

    public static void notice(Notice notice) {
        LOGGER.log(notice.isWarning() ? System.Logger.Level.WARNING : System.Logger.Level.INFO, notice.text());
    }
}
