package dev.hone.serve.files;

import module java.base;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A file uploaded by a client or created by a job.
 *
 * @param filename label from the client, never used as a path
 * @param createdAt unix seconds
 * @param expiresAt unix seconds, after which the file is deleted
 */
public record StoredFile(String id, String filename, String purpose, long bytes, long createdAt,
        OptionalLong expiresAt) {
    /** Purpose of training and validation files. */
    public static final String FINE_TUNE = "fine-tune";
    /** Purpose of files that a job creates. */
    public static final String RESULTS = "fine-tune-results";

    static StoredFile of(JsonNode json) {
        return new StoredFile(json.get("id").stringValue(), json.get("filename").stringValue(),
                json.get("purpose").stringValue(), json.get("bytes").longValue(), json.get("created_at").longValue(),
                json.has("expires_at") ? OptionalLong.of(json.get("expires_at").longValue()) : OptionalLong.empty());
    }

    /** Returns the file object in OpenAI's format. */
    public ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("id", id).put("object", "file").put("bytes", bytes)
                .put("created_at", createdAt);
        expiresAt.ifPresent(time -> json.put("expires_at", time));
        return json.put("filename", filename).put("purpose", purpose).put("status", "processed");
    }
}
