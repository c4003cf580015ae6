package dev.hone.config;

import module java.base;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Translates the keys of another tool, so that Hone can read its files without changes. A YAML file lists the names of
 * the keys, and for each of their values one of these:
 * <ul>
 * <li>the equivalent keys of Hone, with texts that {@link Places} fills in; of several texts, the first one counts
 * whose values exist; {@code {}} sets nothing
 * <li>a sentence that rejects the value
 * </ul>
 * Special words in place of a value: {@code else} matches any other value of a key that the reader does not have.
 * {@code note} and {@code later} do the same for values without effect; the user sees their text at the start or at the
 * end of the run. {@code each} translates the entries of a value. {@code rows} has the keys for each entry of a list of
 * sections, {@code pairs} those for each key of a section. A key in a section is written {@code section.key}. Keys
 * without a value are ignored. {@code same} marks a key with the same name and meaning in Hone.
 */
public final class Dialect {
    private static final Pattern NAMES = Pattern.compile("^([a-zA-Z][^:]*):", Pattern.MULTILINE);
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final String NOTHING = "null";
    private static final String NOTE = "note";
    private static final String LATER = "later";
    private static final String ELSE = "else";
    private static final String SAME = "same";
    static final Dialect NONE = new Dialect("", List.of());

    private final String yaml;
    private final List<String> order;
    private final List<ForeignTool> relatives;
    /**
     * Parsed YAML. It is parsed when the first of its keys occurs, because parsing takes longer than a short command.
     */
    private final Map<String, Map<String, Map<String, Object>>> parsed = new ConcurrentHashMap<>();

    private Dialect(String yaml, List<ForeignTool> relatives) {
        this.yaml = yaml;
        this.relatives = relatives;
        this.order = NAMES.matcher(yaml).results().flatMap(names -> BLANKS.splitAsStream(names.group(1)))
                .toList();
    }

    /**
     * A source's settings under the reader's keys, with notes about the other settings.
     *
     * @param later notes for the end of the run
     */
    record Translation(List<Raw> raws, List<Problem> refused, List<String> notes, List<String> later) {}

    /** @param yaml one key, or several with blanks between them, at the start of each line */
    public static Dialect of(String yaml) { return new Dialect(yaml, List.of()); }

    /** Adds tools whose files must be converted first, so that error messages can name them. */
    public Dialect withRelatives(List<ForeignTool> tools) { return new Dialect(yaml, List.copyOf(tools)); }

    List<ForeignTool> relatives() { return relatives; }

    private static Map<String, Map<String, Object>> parse(String yaml) {
        Map<String, Map<String, Object>> words = new LinkedHashMap<>();
        LoadSettings settings = LoadSettings.builder().setSchema(new CoreSchema()).build();
        ((Map<?, ?>) new Load(settings).loadFromString(yaml)).forEach((names, values) -> {
            Map<String, Object> meanings = new LinkedHashMap<>();
            if (values instanceof Map<?, ?> listed) {
                listed.forEach((value, meaning) -> meanings.put(String.valueOf(value), meaning));
            }
            for (String name : BLANKS.splitAsStream(names.toString()).toList()) {
                words.put(name, SAME.equals(values) ? Map.of(ELSE, Map.of(name, "{}")) : meanings);
            }
        });
        return words;
    }

    private Map<String, Object> values(String name) {
        return knows(name)
                ? parsed.computeIfAbsent(yaml, Dialect::parse).getOrDefault(name, Map.of())
                : Map.of();
    }

    boolean knows(String name) { return order.contains(name); }

    /**
     * The keys that are equivalent to a key for all of its values; empty if there are none or if they depend on the
     * value.
     */
    Optional<String> same(String name) {
        Object any = values(name).get(ELSE);
        return any instanceof Map<?, ?> here && !here.isEmpty()
                ? Optional.of(here.keySet().stream().map(String::valueOf).collect(Collectors.joining(" and ")))
                : Optional.empty();
    }

    /** The other tool's defaults, under its own keys. */
    Map<String, Object> defaults(String command) {
        Map<String, Object> all = parsed.computeIfAbsent(yaml, Dialect::parse).getOrDefault("_defaults", Map.of());
        Map<String, Object> merged = new LinkedHashMap<>();
        Stream.of("all", command).map(all::get).filter(Map.class::isInstance)
                .forEach(values -> ((Map<?, ?>) values).forEach((key, value) -> merged.put(key.toString(), value)));
        return merged;
    }

    /** Whether two names are synonyms, such as an old and a new name. */
    boolean synonyms(String name, String other) {
        return name.equals(other) || knows(name) && knows(other) && values(name) == values(other);
    }

    /** Whether a name is a known key or a section with known keys. */
    boolean meets(String name) { return knows(name) || opens(name); }

    /** Whether a section of this name has known keys. */
    private boolean opens(String name) { return order.stream().anyMatch(each -> each.startsWith(name + ".")); }

    /** Replaces sections by separate keys, and {@code no_x} by x: false. */
    private void flatten(Raw raw, Predicate<String> here, Consumer<Raw> flat) {
        boolean isSetting = here.test(raw.name());
        if (!isSetting && raw.value() instanceof Value.Entries section && !knows(raw.name()) && opens(raw.name())) {
            section.values().forEach((name, value) -> flatten(
                    new Raw(raw.name() + "." + name, value, section.places().getOrDefault(name, raw.where())), here,
                    flat));
            return;
        }
        if (!isSetting && values(raw.name()).get("rows") instanceof Map<?, ?> rows
                && raw.value() instanceof Value.Items(List<Value> items)) {
            List<String> texts = rows.values().stream()
                    .flatMap(text -> text instanceof List<?> several ? several.stream() : Stream.of(text))
                    .map(String::valueOf).toList();
            items.stream().filter(Value.Entries.class::isInstance).map(Value.Entries.class::cast)
                    .forEach(entry -> entry.values().forEach((name, value) -> {
                        if (texts.stream().noneMatch(text -> Places.names(text, name::equals))) {
                            flat.accept(new Raw(raw.name() + "." + name, value,
                                    entry.places().getOrDefault(name, raw.where())));
                        }
                    }));
        }
        String positive = raw.name().startsWith("no_") ? raw.name().substring("no_".length()) : "";
        boolean negated = !isSetting && !knows(raw.name()) && text(raw.value()).equalsIgnoreCase("true")
                && (knows(positive) || here.test(positive));
        flat.accept(negated ? new Raw(positive, Value.loose("false"), raw.where()) : raw);
    }

    /**
     * Translates a source. A key of the reader overrides an equivalent key of the other tool, and of several such keys
     * the last one in the file counts. If a translation reads the key that it sets, it changes that key's value,
     * regardless of its source.
     *
     * @param before values of earlier sources, by keys of the reader
     */
    Translation interpret(List<Raw> source, Keys keys, Map<String, Raw> before) {
        return interpret(source, keys, before, false);
    }

    /**
     * Translates only the other tool's keys: a key that has the same name in Hone can have another meaning. Unknown
     * keys are rejected, and keys without a meaning for this reader are ignored.
     */
    Translation translate(List<Raw> source, Keys keys) { return interpret(source, keys, Map.of(), true); }

    private Translation interpret(List<Raw> source, Keys keys, Map<String, Raw> before, boolean foreign) {
        List<Raw> flat = new ArrayList<>();
        source.forEach(raw -> flatten(raw, name -> !foreign && keys.find(name).isPresent(), flat::add));
        Translation result = new Translation(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(),
                new ArrayList<>());
        Lookup lookup = new Lookup(flat, keys, before);
        Map<String, Raw> same = new LinkedHashMap<>();
        Set<String> changed = new HashSet<>();
        for (Raw raw : flat.stream().sorted(Comparator.comparingInt(raw -> order.indexOf(raw.name()))).toList()) {
            Map<String, Object> values = values(raw.name());
            boolean known = !foreign && keys.find(raw.name()).isPresent();
            Object meaning = meaning(values, raw.value(), known);
            if (foreign && meaning == null) {
                if (!(raw.value() instanceof Value.Nothing)) { result.refused.add(unknown(raw)); }
                continue;
            }
            switch (meaning) {
                case null -> result.raws.add(values.get("each") instanceof Map<?, ?> other ? renamed(raw, other) : raw);
                case Map<?, ?> here when !foreign && !here.keySet().stream()
                        .allMatch(key -> keys.find(key.toString()).isPresent()) ->
                    result.raws.add(raw);
                case Map<?, ?> here -> here.forEach((key, text) -> lookup.of(raw, text).filter(
                        value -> keys.find(key.toString()).isPresent()).ifPresent(value -> {
                            same.put(key.toString(), new Raw(key.toString(), value, raw.where()));
                            if (lookup.reads(text.toString(), key.toString())) { changed.add(key.toString()); }
                        }));
                case Object note when note == values.get(NOTE) ->
                    result.notes.add(raw.name() + ": " + lookup.text(raw, note.toString()));
                case Object later when later == values.get(LATER) ->
                    result.later.add(raw.name() + ": " + lookup.text(raw, later.toString()));
                case Object advice -> result.refused.add(new Problem(raw.name(), raw.value().display(),
                        known ? "another value" : accepted(values), raw.where(), lookup.text(raw, advice.toString())));
            }
        }
        result.raws.removeIf(raw -> changed.stream().anyMatch(key -> keys.find(key).equals(keys.find(raw.name()))));
        Set<Optional<KeySpec>> setKeys = result.raws.stream().filter(raw -> !(raw.value() instanceof Value.Nothing))
                .map(raw -> keys.find(raw.name())).collect(Collectors.toSet());
        same.values().stream().filter(raw -> !setKeys.contains(keys.find(raw.name()))).forEach(result.raws::add);
        return result;
    }

    private Problem unknown(Raw raw) {
        return new Problem(raw.name(), raw.value().display(), "a known key", raw.where(),
                Nearest.of(raw.name(), order).map(near -> "Did you mean " + near + "? ").orElse("")
                        + "Without it the result may differ.");
    }

    private static @Nullable Object meaning(Map<String, Object> values, Value value, boolean known) {
        String text = text(value);
        Object listed = values.get(text.toLowerCase(Locale.ROOT));
        if (known) { return Map.of().equals(listed) ? null : listed; }
        if (listed != null || values.isEmpty()) { return listed; }
        if (text.equals(NOTHING)) { return Map.of(); }
        String form = value instanceof Value.Items(List<Value> items)
                && items.stream().anyMatch(Value.Entries.class::isInstance)
                        ? "rows"
                        : value instanceof Value.Entries ? "pairs" : ELSE;
        return Stream.of(form, ELSE, NOTE, LATER).map(values::get).filter(Objects::nonNull).findFirst().orElse(null);
    }

    private static String accepted(Map<String, Object> values) {
        String accepted = values.entrySet().stream().filter(each -> each.getValue() instanceof Map)
                .map(Map.Entry::getKey).filter(key -> !List.of("rows", "pairs", "each", ELSE).contains(key))
                .collect(Collectors.joining(" or "));
        return accepted.isEmpty() ? "nothing" : accepted;
    }

    private static Raw renamed(Raw raw, Map<?, ?> other) {
        return new Raw(raw.name(), Value.loose(Arrays.stream(text(raw.value()).split(",")).map(String::strip)
                .map(each -> other.containsKey(each) ? String.valueOf(other.get(each)) : each)
                .collect(Collectors.joining(","))), raw.where());
    }

    private static String text(Value value) {
        String text = switch (value) {
            case Value.Scalar scalar -> scalar.text();
            case Value.Items(List<Value> values) ->
                values.stream().map(each -> text(each)).collect(Collectors.joining(","));
            case Value.Entries entries -> String.join(",", entries.values().keySet());
            case Value.Nothing nothing -> "";
            case Value.Time time -> text(time.seconds());
            case Value.Foreign(String name) -> name;
        };
        return text.isBlank() ? NOTHING : text;
    }

    /** Finds the values for the places in a text. */
    private record Lookup(List<Raw> source, Keys keys, Map<String, Raw> before) {
        /**
         * Fills a text. The value itself is returned if the text is only a place for it. Of several texts, the first
         * one counts whose values all exist.
         */
        Optional<Value> of(Raw raw, Object text) {
            if (text.equals("{}")) { return Optional.of(raw.value()); }
            List<?> texts = text instanceof List<?> several ? several : List.of(text);
            List<String> all = parts(raw.value()).flatMap(part -> texts.stream()
                    .map(each -> Places.fill(each.toString(), name -> value(raw, part, name)))
                    .filter(made -> !made.isEmpty()).findFirst().stream().flatMap(List::stream)).distinct().toList();
            return all.isEmpty()
                    ? Optional.empty()
                    : Optional.of(all.size() == 1
                            ? Value.loose(all.getFirst())
                            : new Value.Items(all.stream().map(Value::loose).toList()));
        }

        private List<String> value(Raw raw, Map<String, Value> part, String name) {
            Value entry = part.get(name);
            return entry != null ? texts(entry) : name.isEmpty() ? texts(raw.value()) : given(name);
        }

        /** The entries of a list of sections, or the keys and values of a section. */
        private static Stream<Map<String, Value>> parts(Value value) {
            return switch (value) {
                case Value.Items(List<Value> items) when items.stream().anyMatch(Value.Entries.class::isInstance) ->
                    items.stream().map(item -> item instanceof Value.Entries entries
                            ? entries.values()
                            : Map.of("", item));
                case Value.Entries entries ->
                    entries.values().entrySet().stream()
                            .map(each -> Map.of("key", Value.loose(each.getKey()), "value", each.getValue()));
                default -> Stream.of(Map.of());
            };
        }

        private static List<String> texts(Value value) {
            return switch (value) {
                case Value.Scalar scalar -> scalar.text().isEmpty() ? List.of() : List.of(scalar.text());
                case Value.Items(List<Value> items) -> items.stream().flatMap(each -> texts(each).stream()).toList();
                default -> List.of();
            };
        }

        private List<String> given(String name) {
            Optional<KeySpec> key = keys.find(name);
            return source.stream().filter(raw -> raw.name().equals(name)
                    || key.isPresent() && keys.find(raw.name()).equals(key)).reduce((first, last) -> last)
                    .or(() -> key.map(KeySpec::name).map(before::get)).map(raw -> texts(raw.value())).orElse(List.of());
        }

        String text(Raw raw, String text) {
            return String.join(" ", Places.fill(text, name -> {
                List<String> values = name.isEmpty() ? texts(raw.value()) : given(name);
                return values.isEmpty() ? values : List.of(String.join(", ", values));
            }));
        }

        boolean reads(String text, String key) {
            return Places.names(text, name -> keys.find(name).isPresent() && keys.find(name).equals(keys.find(key)));
        }
    }
}
