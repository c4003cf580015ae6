package dev.hone.config;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** Reads the file that a {@link Setting#textFile} names. */
final class TextFile {
    /** While it is bound, no file is read. */
    static final ScopedValue<Boolean> LITERAL = ScopedValue.newInstance();
    private static final Pattern NAME = Pattern.compile("(?i).+\\.(txt|md)");
    private static final int MOST_BYTES = 1 << 20;

    private TextFile() {}

    /** A sentence can end with the name of a file, so a name with blanks counts only if the file exists. */
    static String read(String text) {
        File file = new File(ValueType.fromHome(text));
        if (LITERAL.isBound() || !NAME.matcher(text).matches() || text.contains(" ") && !file.exists()) { return text; }
        if (!file.isFile() || file.length() > MOST_BYTES) {
            throw ValueType.refuse(text, "a text, or an existing file of at most 1 MiB",
                    "Check the path " + file.getAbsolutePath() + ".");
        }
        try {
            return Files.readString(file.toPath()).replace("\uFEFF", "").replace("\r\n", "\n").strip();
        } catch (IOException unreadable) {
            throw ValueType.refuse(text, "a readable file in UTF-8", "Save it as plain text in UTF-8.");
        }
    }
}
