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

    /** The processors to which this process is bound, such as {@code 0-3,8}; empty on other systems. */
    public static String allowedProcessors() { return allowedProcessors(Path.of("/")); }

    static String allowedProcessors(Path root) {
        return field(text(root.resolve("proc/self/status")), "Cpus_allowed_list", "");
    }

    /** The numbers in a list such as {@code 0-3,8}. */
    static List<Integer> numbers(String list) {
        return Pattern.compile("(\\d+)(?:-(\\d+))?").matcher(list).results()
                .flatMap(range -> IntStream.rangeClosed(Integer.parseInt(range.group(1)),
                        Integer.parseInt(range.group(range.group(2) == null ? 1 : 2))).boxed())
                .toList();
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
