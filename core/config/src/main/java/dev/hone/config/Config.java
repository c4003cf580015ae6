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

    /** All keys with their plain values, in the order of the records; see {@link ConfigWriter#toMap}. */
    public Map<String, Object> toMap() { return ConfigWriter.toMap(List.copyOf(records.values())); }
}
