package dev.hone.config;

import module java.base;

/**
 * Fills templates with values: <code>{name}</code> is the value of a key, <code>{a|b|'text'}</code> the first one that
 * exists, <code>{name!x}</code> a value other than x, <code>{name~x}</code> the entries of a list that contain x. A
 * part in {@code <>} is omitted if one of its values is missing. <code>{?a}</code> is an empty text if a exists,
 * <code>{!a}</code> if it does not. <code>{}</code> is the key's own value, <code>{0}</code> its first entry,
 * <code>{*}</code> each of its entries, which may be separated by commas. A list produces one text per entry. A
 * template that begins with {@code =} is a product or quotient of numbers.
 */
final class Places {
    private static final Pattern NAME = Pattern.compile("([\\w.-]*)(?:([!~])(.+))?");

    private final String text;
    private final Function<String, List<String>> given;
    private int at;

    private Places(String text, Function<String, List<String>> given) {
        this.text = text;
        this.given = given;
    }

    /**
     * The resulting texts; empty if a value is missing.
     *
     * @param given returns the values of a key; empty if it has none
     */
    static List<String> fill(String text, Function<String, List<String>> given) {
        boolean number = text.startsWith("=");
        List<String> all = new Places(number ? text.substring(1) : text, given).part(false).orElse(List.of());
        return number ? all.stream().map(Places::product).toList() : all;
    }

    /** Whether a template contains a key. */
    static boolean names(String text, Predicate<String> key) {
        return Pattern.compile("\\{([^}]*)}").matcher(text).results()
                .flatMap(place -> Arrays.stream(place.group(1).split("\\|")))
                .map(each -> each.replaceAll("^[?!]|[!~].*", ""))
                .anyMatch(key);
    }

    private Optional<List<String>> part(boolean inside) {
        List<String> all = List.of("");
        boolean whole = true;
        while (at < text.length() && !(inside && text.charAt(at) == '>')) {
            char next = text.charAt(at++);
            List<String> piece = switch (next) {
                case '<' -> part(true).orElse(List.of(""));
                case '{' -> place();
                default -> List.of(String.valueOf(next));
            };
            whole &= !piece.isEmpty();
            all = all.stream().flatMap(begun -> piece.stream().map(begun::concat)).toList();
        }
        at++;
        return whole ? Optional.of(all) : Optional.empty();
    }

    private List<String> place() {
        int end = text.indexOf('}', at);
        String place = text.substring(at, end);
        at = end + 1;
        return Arrays.stream(place.split("\\|", -1)).map(this::values).filter(values -> !values.isEmpty()).findFirst()
                .orElse(List.of());
    }

    private List<String> values(String name) {
        if (name.startsWith("'")) { return List.of(name.substring(1, name.length() - 1)); }
        if (name.startsWith("?") || name.startsWith("!")) {
            return given.apply(name.substring(1)).isEmpty() == name.startsWith("!") ? List.of("") : List.of();
        }
        if (name.matches("\\*|\\d")) {
            List<String> entries = given.apply("").stream().flatMap(all -> Arrays.stream(all.split(",")))
                    .map(String::strip).toList();
            return name.equals("*") ? entries : entries.stream().skip(Integer.parseInt(name)).limit(1).toList();
        }
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) { throw new IllegalArgumentException("not a key name: " + name); }
        String word = parts.group(3);
        return given.apply(parts.group(1)).stream().filter(value -> word == null
                || (parts.group(2).equals("!") ? !same(value, word) : value.contains(word))).toList();
    }

    private static boolean same(String value, String word) {
        try {
            return value.equals(word) || Double.parseDouble(value) == Double.parseDouble(word);
        } catch (NumberFormatException text) {
            return false;
        }
    }

    /** A word that is not a number does not change, so that the setting rejects it. */
    private static String product(String terms) {
        String[] words = terms.strip().split("\\s+");
        try {
            double value = Double.parseDouble(words[0]);
            for (int i = 2; i < words.length; i += 2) {
                double next = Double.parseDouble(words[i]);
                value = words[i - 1].equals("*") ? value * next : value / next;
            }
            return Show.number(Math.abs(value) < 1 ? value : Math.round(value * 1e9) / 1e9);
        } catch (NumberFormatException noNumber) {
            return terms.strip();
        }
    }
}
