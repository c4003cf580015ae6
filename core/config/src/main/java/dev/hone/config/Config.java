package dev.hone.config;

import module java.base;

/** The records that a {@link ConfigReader} has read, one of each type. */
public final class Config {
    private final Map<Class<? extends Record>, Record> records;
    private final List<String> notes;
    private final List<String> later;
    private final Map<String, String> origins;

    Config(Map<Class<? extends Record>, Record> records, List<String> notes, List<String> later,
            Map<String, String> origins) {
        this.records = records;
        this.notes = List.copyOf(notes);
        this.later = List.copyOf(later);
        this.origins = Collections.unmodifiableMap(new LinkedHashMap<>(origins));
    }

    /** The source of each key that the user has set, such as {@code lora.yaml:3} or {@code flag --learning_rate}. */
    public Map<String, String> origins() { return origins; }

    /** Keys of another tool that were ignored, each with the reason: see {@link Dialect}. */
    public List<String> notes() { return notes; }

    /** Hints for the end of a run: actions that another tool would take, with the Hone command for each. */
    public List<String> later() { return later; }

    /** @throws IllegalArgumentException if the reader did not have this type */
    public <R extends Record> R get(Class<R> type) {
        Record record = records.get(type);
        if (record == null) {
            throw new IllegalArgumentException(type.getSimpleName() + " was not read: expected one of "
                    + records.keySet().stream().map(Class::getSimpleName).collect(Collectors.joining(", ")));
        }
        return type.cast(record);
    }

    /** All records, in the order of the reader. */
    @Internal
    public List<Record> records() { return List.copyOf(records.values()); }

    /** Replaces each record by another one of the same type. */
    public Config map(UnaryOperator<Record> each) {
        Map<Class<? extends Record>, Record> mapped = new LinkedHashMap<>();
        records.forEach((type, record) -> mapped.put(type, each.apply(record)));
        return new Config(mapped, notes, later, origins);
    }

    /** The record of a type, if the reader had it. */
    @Internal
    public <T> Optional<T> find(Class<T> type) {
        return records.values().stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** Replaces values and keeps their origins. Unknown keys are ignored. */
    @Internal
    public Config with(Map<String, ?> values) { return map(record -> with(record, values)); }

    /** Replaces values and their origins. */
    @Internal
    public Config with(Map<String, ?> values, String origin) {
        Config changed = with(values);
        Map<String, String> all = new LinkedHashMap<>(origins);
        values.keySet().stream().filter(changed.toMap()::containsKey).forEach(key -> all.put(key, origin));
        return new Config(changed.records, notes, later, all);
    }

    /** Replaces values in one record. Unknown keys are ignored. A text stays a text, because it can come from a stranger's model. */
    @Internal
    @SuppressWarnings("unchecked") // the class of a record instance
    public static <R extends Record> R with(R record, Map<String, ?> changes) {
        Map<String, Object> known = new HashMap<>(changes);
        known.keySet().retainAll(declarations(record).keySet());
        if (known.isEmpty()) { return record; }
        Map<String, Object> values = ConfigWriter.toMap(record);
        values.putAll(known);
        return ScopedValue.where(TextFile.LITERAL, true)
                .call(() -> ConfigReader.record((Class<R>) record.getClass(), values));
    }

    /** The declaration of each key of a record, in order. */
    @Internal
    public static Map<String, Setting> declarations(Record record) {
        Map<String, Setting> all = new LinkedHashMap<>();
        new Keys(List.of(record.getClass())).all().forEach(key -> all.put(key.name(), key.setting()));
        return all;
    }

    /** The plain values of the keys that have an origin. */
    @Internal
    public Map<String, Object> given() {
        Map<String, Object> values = toMap();
        values.keySet().retainAll(origins.keySet());
        return values;
    }

    /** The models, data sets and other input files that the settings name, by key. */
    @Internal
    public Map<String, List<String>> inputs() { return inputs(_ -> true); }

    /** The inputs of some kinds. {@link Setting#files} has the kind {@code OTHER}. */
    @Internal
    public Map<String, List<String>> inputs(Predicate<Setting.Names> kinds) {
        Map<String, Object> values = toMap();
        Map<String, List<String>> inputs = new LinkedHashMap<>();
        records.values().forEach(record -> declarations(record).forEach((key, setting) -> {
            Object value = values.getOrDefault(key, "");
            List<String> names = (value instanceof List<?> list ? list : List.of(value)).stream()
                    .map(Object::toString).filter(name -> !name.isEmpty()).toList();
            boolean input = setting.files() || setting.names() != Setting.Names.OTHER;
            if (input && kinds.test(setting.names()) && !names.isEmpty()) { inputs.put(key, names); }
        }));
        return inputs;
    }

    /** All keys with their plain values, in the order of the records; see {@link ConfigWriter#toMap}. */
    public Map<String, Object> toMap() { return ConfigWriter.toMap(List.copyOf(records.values())); }
}
