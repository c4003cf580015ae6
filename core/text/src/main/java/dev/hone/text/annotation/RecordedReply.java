package dev.hone.text.annotation;

import module java.base;
import tools.jackson.databind.JsonNode;

/**
 * A row in the {@linkplain AnnotationFolder#records records} of a recorder.
 *
 * @param redacted whether the redactor has changed the answer
 * @param declined whether the classifier was too unsure, so that the answer is only its guess
 * @param first whether this is the version's first record since the recorder was opened
 */
public record RecordedReply(Item item, Source source, Instant time, boolean isClass, boolean redacted, boolean declined,
        boolean first) {
    /** The version of records that name none. */
    public static final String UNKNOWN = "unknown";

    /**
     * The version of the model that has answered. All texts but the version can be empty.
     *
     * @param digest of the model's files
     * @param candidate whether this version got a share of another version's requests
     * @param caller a hash of the key that has chosen this version
     */
    public record Source(String version, String location, String digest, boolean candidate, String caller) {}

    /** Reads a row that {@link #json} wrote. */
    public static RecordedReply of(JsonNode row) {
        Source source = new Source(version(row), row.path("location").asString(""), row.path("digest").asString(""),
                row.path("candidate").asBoolean(false), row.path("caller").asString(""));
        return new RecordedReply(Item.of(row), source, Instant.parse(row.path("time").asString("1970-01-01T00:00:00Z")),
                row.path(AnnotationFolder.CLASS).asBoolean(false), row.path(AnnotationFolder.REDACTED).asBoolean(false),
                row.path("declined").asBoolean(false), row.path("first").asBoolean(false));
    }

    /** The version of a row, without the cost of reading its texts. */
    public static String version(JsonNode row) {
        String version = row.path("version").asString("");
        return version.isBlank() ? UNKNOWN : version;
    }

    /** The row, without the keys that are empty or false. */
    public Map<String, Object> json() {
        Map<String, Object> more = new LinkedHashMap<>();
        more.put("time", time.toString());
        more.put(AnnotationFolder.CLASS, isClass);
        more.put(AnnotationFolder.REDACTED, redacted);
        more.put("declined", declined);
        more.put("version", source.version);
        more.put("location", source.location);
        more.put("digest", source.digest);
        more.put("candidate", source.candidate);
        more.put("caller", source.caller);
        more.put("first", first);
        more.values().removeAll(Set.of("", false));
        Map<String, Object> row = item.json();
        row.putAll(more);
        return row;
    }
}
