package dev.hone.cli.quickstart;

import module java.base;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Generates texts from rules. Each name has alternatives, and {@code {name}} in a text is replaced by one of them.
 * {@code {x:name}} stores the choice as {@code x}; {@code {x.part}} is one of its fields, and {@code {x}} its {@code
 * name}; {@code {^x}} begins with a capital letter. Two names never store the same choice.
 */
record Grammar(Map<?, ?> rules) {
    private static final Pattern SLOT = Pattern.compile("\\{(\\^?)(?:(\\w+):)?(\\w+)(?:\\.(\\w+))?}");

    /** Reads a YAML resource. */
    static Grammar resource(String name) {
        return new Grammar((Map<?, ?>) new Load(LoadSettings.builder().build())
                .loadFromString(QuickstartFiles.text(name)));
    }

    /** The named alternatives of a rule. */
    Grammar part(String name) { return new Grammar((Map<?, ?>) Objects.requireNonNull(rules.get(name), name)); }

    List<?> alternatives(String name) {
        if (rules.get(name) instanceof List<?> found) { return found; }
        throw new IllegalArgumentException("no alternatives for '" + name + "', expected one of " + rules.keySet());
    }

    Object draw(String name, Random random) {
        List<?> all = alternatives(name);
        return all.get(random.nextInt(all.size()));
    }

    /** Generates a text from the rule {@code name}. */
    String write(String name, Random random) {
        return fill(String.valueOf(draw(name, random)), new HashMap<>(), random);
    }

    /** @param kept stored choices by name; new ones are added */
    String fill(String text, Map<String, Object> kept, Random random) {
        Matcher slots = SLOT.matcher(text);
        return slots.replaceAll(slot -> Matcher.quoteReplacement(slot(slot, kept, random)));
    }

    private String slot(MatchResult slot, Map<String, Object> kept, Random random) {
        String name = slot.group(3);
        Object choice = kept.containsKey(name) && slot.group(2) == null ? kept.get(name) : fresh(name, kept, random);
        if (slot.group(2) != null) { kept.put(slot.group(2), choice); }
        Object part = choice instanceof Map<?, ?> fields
                ? fields.get(slot.group(4) == null ? "name" : slot.group(4))
                : choice;
        String text = fill(String.valueOf(part), kept, random);
        return slot.group(1).isEmpty() ? text : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    private Object fresh(String name, Map<String, Object> kept, Random random) {
        Object choice = draw(name, random);
        while (kept.containsValue(choice)) { choice = draw(name, random); }
        return choice;
    }
}
