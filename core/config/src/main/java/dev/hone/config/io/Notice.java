package dev.hone.config.io;

import java.util.function.Consumer;

/**
 * A message for the user.
 *
 * @param code identifies the kind of a warning, such as {@code step_skipped}. It stays the same when the text is
 *         reworded. Information has the code {@value #NO_CODE}.
 * @param text the message, without a prefix for the level
 */
public record Notice(Level level, String code, String text) {
    /** The code of information, and of warnings that arrived as text. */
    public static final String NO_CODE = "message";

    private static final String PREFIX = "warning: ";

    /** How important a notice is. */
    public enum Level {
        INFO, WARNING
    }

    public static Notice info(String text) { return new Notice(Level.INFO, NO_CODE, text); }

    public static Notice warning(String code, String text) { return new Notice(Level.WARNING, code, text); }

    /** Reads a {@link #line} from a stored log or from a plug-in. */
    public static Notice parse(String line) {
        return line.startsWith(PREFIX) ? warning(NO_CODE, line.substring(PREFIX.length())) : info(line);
    }

    public boolean isWarning() { return level == Level.WARNING; }

    /** The notice as a terminal shows it. */
    public String line() { return isWarning() ? PREFIX + text : text; }

    /** Sends this value if the receiver is a {@link Notices}, and otherwise its {@link #line}. */
    public void sendTo(Consumer<String> receiver) {
        if (receiver instanceof Notices notices) {
            notices.notice(this);
        } else {
            receiver.accept(line());
        }
    }
}
