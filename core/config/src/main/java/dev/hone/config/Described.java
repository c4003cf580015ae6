package dev.hone.config;

import module java.base;

/**
 * A name with options in parentheses: {@code rows.jsonl(share=0.2, size=1000)}.
 *
 * @param name text before the parentheses
 * @param options options by key
 */
public record Described(String name, Map<String, String> options) {
    private static final Pattern FORM = Pattern.compile("(.+?)\\s*\\((\\s*\\w+\\s*=[^()]*)\\)\\s*", Pattern.DOTALL);

    public Described { options = Collections.unmodifiableMap(new LinkedHashMap<>(options)); }

    /**
     * Parses a text. Parentheses without {@code key=} belong to the name; an option without {@code =} has an empty
     * value.
     */
    public static Described of(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) { return new Described(text, Map.of()); }
        Map<String, String> options = new LinkedHashMap<>();
        for (String pair : form.group(2).split(",")) {
            String[] sides = pair.split("=", 2);
            options.merge(sides[0].strip(), sides.length == 1 ? "" : sides[1].strip(), (a, b) -> a + " and " + b);
        }
        return new Described(form.group(1), options);
    }

    /** The options as flags of a command line, in order: {@code --share=0.2}, {@code --size=1000}. */
    public List<String> flags() {
        return options.entrySet().stream().map(option -> "--" + option.getKey() + "=" + option.getValue()).toList();
    }

    /** The same options for another name. */
    Described with(String other) { return new Described(other, options); }

    @Override public String toString() {
        return options.isEmpty()
                ? name
                : name + options.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining(", ", "(", ")"));
    }
}
