package dev.hone.text.data.file;

import module java.base;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * How a run has read its files. A resumed run takes their columns and ratings from here, and does not detect them again.
 * A file is identified by its first rows, so it can be moved or renamed.
 */
public final class StoredSchemas {
    /** The key among the data settings of a checkpoint. */
    public static final String KEY = "schemas";

    /** The entry with the column of each part, for files without an entry of their own. */
    public static final String COLUMNS = "columns";

    private final JsonNode earlier;
    private final Map<String, JsonNode> entries = new TreeMap<>();

    /** @param earlier the {@link #json} of the run that is resumed; a missing node for a new run */
    public StoredSchemas(JsonNode earlier) {
        this.earlier = earlier.isObject() ? earlier : JsonText.MAPPER.createObjectNode();
        this.earlier.forEachEntry(entries::put);
    }

    /** Identifies the rows from which a schema is detected, together with the settings that affect it. */
    public static String key(List<Row> rows, String settings) {
        return digest(settings + rows.stream().map(row -> digest(row.fields().toString())).toList());
    }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    public JsonNode earlier() { return earlier; }

    /** An entry of the resumed run. A damaged one counts as missing; the digest of the tokens guards the result. */
    public <T> Optional<T> find(String key, Class<T> type) {
        try {
            return Optional.ofNullable(earlier.get(key))
                    .map(entry -> JsonText.MAPPER.readValue(entry.toString(), type));
        } catch (JacksonException damaged) {
            return Optional.empty();
        }
    }

    /** The columns of the resumed run, by part, if it has no schemas. */
    public Map<String, String> columns() {
        return earlier.path(COLUMNS).propertyStream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().asString("")));
    }

    public void put(String key, Object entry) { entries.put(key, JsonText.MAPPER.valueToTree(entry)); }

    public void putAll(StoredSchemas other) { entries.putAll(other.entries); }

    public ObjectNode json() { return JsonText.MAPPER.createObjectNode().setAll(entries); }
}
