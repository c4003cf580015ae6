package dev.hone.cli;

import module java.base;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * The help text of a command, from {@code manuals.yaml}.
 *
 * @param usage arguments, without {@code hone} and the command's name
 * @param examples complete command lines
 * @param evidence empty unless the command is one of Hone's training methods
 */
public record Manual(String name, String summary, String usage, String purpose, List<String> examples,
        Optional<Evidence> evidence) {
    private static final Map<?, ?> PAGES = (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromInputStream(
            Objects.requireNonNull(Manual.class.getResourceAsStream("manuals.yaml"), "manuals.yaml is missing"));

    /**
     * The evidence that a training method learns.
     *
     * @param result the section with a learning result, as a link from the folder {@code docs}
     * @param optimum whether a test trains the method to a known optimum
     */
    public record Evidence(Optional<String> result, boolean optimum) {}

    /** Whether this is a training method without any evidence. */
    public boolean experimental() {
        return evidence.filter(found -> found.result().isEmpty() && !found.optimum()).isPresent();
    }

    /** The summary, with a mark if the method is experimental. */
    public String markedSummary() { return summary + (experimental() ? " (experimental)" : ""); }

    /** Names of commands by section of the command list. */
    static Map<String, List<String>> sections() { return lists("help", "sections"); }

    /** The settings of a command's short help by heading; empty if its help always has all settings. */
    static Map<String, List<String>> mainSettings(String command) {
        return PAGES.containsKey(command) ? lists(command, "main_settings") : Map.of();
    }

    /** The text of {@code hone help}, which fits one screen. */
    static String overview() { return String.valueOf(section("help").get("overview")); }

    private static Map<String, List<String>> lists(String page, String key) {
        Map<String, List<String>> lists = new LinkedHashMap<>();
        if (section(page).get(key) instanceof Map<?, ?> found) {
            found.forEach((title, names) -> lists.put(String.valueOf(title),
                    ((List<?>) names).stream().map(String::valueOf).toList()));
        }
        return lists;
    }

    /** @param page entry in {@code manuals.yaml}; several commands can share one, with {@code {name}} for their name */
    public static Manual of(String page, String name, Optional<String> summary) {
        Map<?, ?> found = section(page);
        Map<String, String> places = places(name);
        Function<@Nullable Object, String> text = value -> places.entrySet().stream().reduce(String.valueOf(value),
                (filled, place) -> filled.replace("{" + place.getKey() + "}", place.getValue()), (a, b) -> b);
        return new Manual(name, summary.orElseGet(() -> text.apply(found.get("summary"))),
                text.apply(found.get("usage")),
                text.apply(found.get("purpose")),
                ((List<?>) Objects.requireNonNull(found.get("examples"))).stream().map(text).toList(),
                evidence(name));
    }

    private static Optional<Evidence> evidence(String name) {
        if (!(section("methods").get(name) instanceof Map<?, ?> method)) { return Optional.empty(); }
        return Optional.of(new Evidence(Optional.ofNullable(method.get("result")).map(String::valueOf),
                Boolean.TRUE.equals(method.get("optimum"))));
    }

    private static Map<?, ?> section(String name) { return (Map<?, ?>) Objects.requireNonNull(PAGES.get(name), name); }

    /** Values of the places in the texts of a command. */
    private static Map<String, String> places(String name) {
        Map<String, String> places = new LinkedHashMap<>(Map.of("name", name, "flags", ""));
        if (section("methods").get(name) instanceof Map<?, ?> method) {
            method.forEach((key, value) -> places.put(String.valueOf(key), String.valueOf(value)));
            places.put("row", String.valueOf(section("rows").get(method.get("data"))));
        }
        return places;
    }
}
