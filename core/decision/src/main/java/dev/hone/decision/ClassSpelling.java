package dev.hone.decision;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Decides whether two names are spellings of one class. */
public final class ClassSpelling {
    private static final Pattern BLANKS = Pattern.compile("(?U)\\s+");
    private static final Pattern INVISIBLE = Pattern.compile("[\\u00ad\\u200b\\u200e\\u200f\\u2060\\ufeff]");
    private static final Pattern WHOLE = Pattern.compile("(-?\\d{1,18})(?:\\.0+)?");

    private ClassSpelling() {}

    /** The name without invisible characters and extra blanks. A whole number loses its decimals. */
    public static String tidy(String name) {
        String visible = INVISIBLE.matcher(Normalizer.normalize(name, Normalizer.Form.NFC)).replaceAll("");
        String tidy = BLANKS.matcher(visible).replaceAll(" ").strip();
        Matcher number = WHOLE.matcher(tidy);
        return number.matches() ? number.group(1) : tidy;
    }

    /** Equal for the spellings of one class. */
    public static String key(String name) {
        return tidy(Normalizer.normalize(name, Normalizer.Form.NFKC)).toLowerCase(Locale.ROOT);
    }

    /** The index of a class, or -1. If no name is equal, case and blanks do not matter. */
    public static int index(List<String> classes, String name) {
        if (classes.contains(name)) { return classes.indexOf(name); }
        String key = key(name);
        return IntStream.range(0, classes.size()).filter(k -> key(classes.get(k)).equals(key)).findFirst().orElse(-1);
    }
}
