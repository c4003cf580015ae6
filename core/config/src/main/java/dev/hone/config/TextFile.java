package dev.hone.config;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.nio.file.Path;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;

/** Reads a text that a setting names by its file. */
public final class TextFile {
    /** While it is bound, no file is read. */
    static final ScopedValue<Boolean> LITERAL = ScopedValue.newInstance();
    private static final Pattern NAME = Pattern.compile("(?i).+\\.(txt|md)");
    private static final int MOST_BYTES = 1 << 20;

    private TextFile() {}

    /** A sentence can end with the name of a file, so a name with blanks counts only if the file exists. */
    static String read(String text) {
        File file = new File(ValueType.fromHome(text));
        if (LITERAL.isBound() || !NAME.matcher(text).matches() || text.contains(" ") && !file.exists()) { return text; }
        return content("", file.toPath()).replace("\r\n", "\n").strip();
    }

    /**
     * Reads a file in UTF-8 or with a byte-order mark.
     *
     * @throws ConfigException if it is missing or no text
     */
    public static String content(String key, Path file) {
        new Checks().require(Files.isRegularFile(file) && file.toFile().length() <= MOST_BYTES, key, file,
                "a text file of at most 1 MiB", "Check the path " + file.toAbsolutePath() + ".").done();
        try {
            byte[] bytes = Files.readAllBytes(file);
            boolean wide = HexFormat.of().formatHex(bytes, 0, Math.min(2, bytes.length)).matches("fffe|feff");
            return (wide ? new String(bytes, StandardCharsets.UTF_16) : Files.readString(file)).replaceFirst("^\uFEFF",
                    "");
        } catch (IOException unreadable) {
            throw new ConfigException(
                    new Problem(key, file.toString(), "a text file", "", "Save it as plain text in UTF-8."));
        }
    }
}
