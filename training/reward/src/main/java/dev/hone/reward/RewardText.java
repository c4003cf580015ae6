package dev.hone.reward;

import module java.base;
import dev.hone.config.Problem;
import dev.hone.config.io.TryParse;

/** Splits a selection of rewards into its parts. */
public final class RewardText {
    private static final Pattern CHOICE = Pattern
            .compile("\\s*([A-Za-z][\\w-]*)\\s*(?:\\((.*)\\))?\\s*(?::\\s*(\\S+))?\\s*", Pattern.DOTALL);
    private static final Pattern SETTING = Pattern.compile("\\s*([A-Za-z]\\w*)\\s*=(.*)", Pattern.DOTALL);
    private static final int EXCERPT_LENGTH = 60;
    /** Key of a value that belongs to the first setting of the reward. */
    public static final String FIRST = "";
    /** A key that the reader of flags would treat as a configuration file. */
    private static final String FILE_KEY = "config";

    private RewardText() {}

    /**
     * A selected reward.
     *
     * @param name type of the reward, in lower case with underscores
     * @param settings as written, without quotes and brackets; a first value without a key has the key {@link #FIRST}
     * @param where text of the selection, for messages
     */
    public record Part(String name, Map<String, String> settings, double weight, String where) {}

    /** @param problems receives all mistakes */
    public static List<Part> read(String text, List<Problem> problems) {
        List<Part> parts = new ArrayList<>();
        for (String choice : split(text)) { if (!choice.isBlank()) { part(choice, parts, problems); } }
        return parts;
    }

    private static void part(String choice, List<Part> parts, List<Problem> problems) {
        String where = "in " + choice.strip().substring(0, Math.min(EXCERPT_LENGTH, choice.strip().length()));
        Matcher form = CHOICE.matcher(choice);
        if (!form.matches()) {
            problems.add(new Problem("reward", choice.strip(), "NAME, NAME:WEIGHT or NAME(key=value, …):WEIGHT", "",
                    "Close every bracket and quote."));
            return;
        }
        Map<String, String> settings = settings(form.group(2) == null ? "" : form.group(2), where, problems);
        double weight = weight(form.group(3) == null ? "1" : form.group(3), where, problems);
        parts.add(new Part(form.group(1).replace('-', '_'), settings, weight, where));
    }

    private static double weight(String text, String where, List<Problem> problems) {
        double weight = TryParse.number(text).orElse(Double.NaN);
        if (Double.isFinite(weight)) { return weight; }
        problems.add(new Problem("reward", "the weight " + text, "a finite number after the colon", where, ""));
        return 1;
    }

    private static Map<String, String> settings(String text, String where, List<Problem> problems) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String each : split(text)) {
            Matcher form = SETTING.matcher(each);
            if (each.isBlank()) { continue; }
            if (!form.matches() && settings.isEmpty() && each.indexOf('=') < 0) {
                settings.put(FIRST, plain(each.strip()));
            } else if (!form.matches() || form.group(1).equals(FILE_KEY)) {
                problems.add(new Problem("reward", each.strip(), "key=value", where, ""));
            } else if (settings.put(form.group(1), plain(form.group(2).strip())) != null) {
                problems.add(new Problem("reward", form.group(1) + " twice", "each key once", where, ""));
            }
        }
        return settings;
    }

    /** Removes quotes, the square brackets of a list, and the quotes of its entries. */
    private static String plain(String value) {
        if (value.length() >= 2 && value.startsWith("[") && value.endsWith("]")) {
            return String.join(",", split(value.substring(1, value.length() - 1)).stream()
                    .map(entry -> plain(entry.strip())).toList());
        }
        boolean quoted = value.length() >= 2 && "\"'".indexOf(value.charAt(0)) >= 0
                && value.charAt(value.length() - 1) == value.charAt(0);
        return quoted ? value.substring(1, value.length() - 1) : value;
    }

    /** Splits at commas outside brackets and quotes. */
    private static List<String> split(String text) {
        List<String> parts = new ArrayList<>();
        int depth = 0;
        char quote = 0;
        int from = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (quote != 0) {
                quote = c == quote ? 0 : quote;
            } else if (c == '"' || c == '\'' && opens(text, i)) {
                quote = c;
            } else if (c == '(' || c == '[') {
                depth++;
            } else if (c == ')' || c == ']') {
                depth--;
            } else if (c == ',' && depth == 0) {
                parts.add(text.substring(from, i));
                from = i + 1;
            }
        }
        parts.add(text.substring(from));
        return parts;
    }

    /** An apostrophe inside a word is not a quote. */
    private static boolean opens(String text, int at) {
        return at == 0 || "=[, ".indexOf(text.charAt(at - 1)) >= 0;
    }
}
