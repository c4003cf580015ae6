package dev.hone.config.io;

import java.util.function.Supplier;

/** Sends messages for the user to the {@link System.Logger} {@code dev.hone}. */
public final class Log {
    /** Logs each notice at its level. */
    public static final Notices NOTICES = Log::notice;

    private static final System.Logger LOGGER = System.getLogger("dev.hone");
    private static final ScopedValue<Notices> RECEIVER = ScopedValue.newInstance();

    private Log() {}

    /** Logs a failure that no caller receives. */
    public static void error(String text, Throwable failure) {
        LOGGER.log(System.Logger.Level.ERROR, text, failure);
    }

    /** Logs information. */
    public static void message(String text) { notice(Notice.info(text)); }

    /** Runs work whose notices on this thread go to a receiver instead of the logger. */
    public static <T> T divertedTo(Notices receiver, Supplier<T> work) {
        return ScopedValue.where(RECEIVER, receiver).call(work::get);
    }

    public static void notice(Notice notice) { RECEIVER.orElse(Log::write).notice(notice); }

    private static void write(Notice notice) {
        LOGGER.log(notice.isWarning() ? System.Logger.Level.WARNING : System.Logger.Level.INFO, notice.text());
    }
}
