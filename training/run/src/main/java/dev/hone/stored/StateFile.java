package dev.hone.stored;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON file with the state of a pipeline, a sweep or a job. Reading it changes nothing on the disk.
 *
 * @param format today's; a file without one has the first
 * @param remedy for a damaged file
 */
record StateFile(Path path, int format, String remedy) {
    static final JsonMapper JSON = JsonMapper.shared();

    /**
     * Empty if the file is missing.
     *
     * @param conversion brings the file's content into today's format
     * @throws ConfigException if the file is damaged, or of a newer version
     */
    <T> Optional<T> read(Class<T> type, Consumer<ObjectNode> conversion) {
        if (!Files.exists(path)) { return Optional.empty(); }
        try {
            if (!(JSON.readTree(AtomicFiles.read(path)) instanceof ObjectNode json)) { throw damaged("no object"); }
            if (formatOf(json) > format) {
                throw new ConfigException(new Problem("out", "the format " + formatOf(json) + " of a newer Hone",
                        "at most " + format, path.toString(), "Update Hone, or choose another --out."));
            }
            conversion.accept(json);
            return Optional.of(value(json, type));
        } catch (JacksonException wrong) {
            throw damaged("no valid JSON");
        }
    }

    <T> T value(JsonNode json, Class<T> type) {
        try {
            return JSON.readerFor(type).readValue(json);
        } catch (JacksonException wrong) {
            throw damaged(wrong.getCause() instanceof ConfigException refused
                    ? "a wrong value of " + refused.problems().getFirst().key()
                    : "missing or wrong values");
        }
    }

    static int formatOf(JsonNode json) { return json.path("format").asInt(1); }

    ConfigException damaged(String cause) {
        return new ConfigException(
                new Problem("out", "a damaged file (" + cause + ")", "the file that Hone has written",
                        path.toString(), "Restore it from a copy. " + remedy));
    }
}
