package dev.hone.tensor.system;

import module java.base;

/** Reads the text files in which Linux describes the machine. */
public final class SystemFiles {
    private SystemFiles() {}

    /** The value after the colon in the first line that starts with the field name. */
    static String field(String text, String field, String otherwise) {
        return text.lines().filter(line -> line.startsWith(field) && line.contains(":")).findFirst()
                .map(line -> line.substring(line.indexOf(':') + 1).strip()).orElse(otherwise);
    }

    /** Reads a system file; empty if it does not exist. */
    public static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException unknown) {
            return "";
        }
    }
}
