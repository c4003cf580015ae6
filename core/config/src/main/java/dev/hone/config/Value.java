package dev.hone.config;

import module java.base;
import org.jspecify.annotations.Nullable;

/** A value without a type, from YAML, from a flag, or from a map of plain values. */
sealed interface Value {
    /** The types that a scalar can have: text from a command line (LOOSE) can have any type, quoted YAML only TEXT. */
    enum Kind {
        LOOSE, TEXT, NUMBER, TRUTH
    }

    record Scalar(Kind kind, String text) implements Value {}

    record Items(List<Value> values) implements Value {}

    /** @param places file and line of each key, if known */
    record Entries(Map<String, Value> values, Map<String, String> places) implements Value {}

    /** YAML's null, which is the same as a missing key. */
    record Nothing() implements Value {}

    /** A {@link Duration}, which only settings in seconds accept. */
    record Time(Duration duration) implements Value {
        Value seconds() { return of(duration.getSeconds() + duration.getNano() / 1e9); }
    }

    /** A value that no setting accepts. */
    record Foreign(String name) implements Value {}

    static Value loose(String text) { return new Scalar(Kind.LOOSE, text); }

    /**
     * Converts values from JSON parsers (null, Boolean, Number, String, List, Map) and from programs (paths, addresses,
     * enum constants, durations, collections and Optionals).
     */
    static Value of(@Nullable Object plain) {
        return switch (plain) {
            case null -> new Nothing();
            case Boolean truth -> new Scalar(Kind.TRUTH, truth.toString());
            case Number number -> new Scalar(Kind.NUMBER, number.toString());
            case CharSequence _,Path _,File _,URI _ -> new Scalar(Kind.TEXT, plain.toString());
            case Enum<?> constant -> new Scalar(Kind.TEXT, Show.choice(constant));
            case Duration duration -> new Time(duration);
            case Optional<?> optional -> of(optional.orElse(null));
            case Collection<?> list -> new Items(list.stream().map(each -> of(each)).toList());
            case Map<?, ?> map -> {
                Map<String, Value> values = new LinkedHashMap<>();
                map.forEach((key, each) -> values.put(String.valueOf(key), of(each)));
                yield new Entries(values, Map.of());
            }
            default -> new Foreign(plain.getClass().getSimpleName());
        };
    }

    default String display() {
        return switch (this) {
            case Scalar(Kind kind, String text) -> switch (kind) {
                case LOOSE -> Show.quoted(text);
                case TEXT -> "the text " + Show.quoted(text);
                case NUMBER, TRUTH -> Show.shorten(text);
            };
            case Items(List<Value> values) -> "a list of " + values.size();
            case Entries entries ->
                "a section with the keys " + Show.shorten(String.join(", ", entries.values().keySet()));
            case Nothing() -> "nothing";
            case Time(Duration duration) -> "the duration " + duration;
            case Foreign(String name) -> Show.shorten(name);
        };
    }
}
