package dev.hone.train.report;

import module java.base;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.hone.config.Internal;
import dev.hone.config.io.AtomicFiles;
import dev.hone.hub.Hub;
import dev.hone.tensor.Machine;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.HoneVersion;
import tools.jackson.databind.node.ObjectNode;

/**
 * Describes a run so that it can be identified and repeated; stored as {@code manifest.json}. Secrets in settings and
 * in the command line are masked. Models and data from the hub are listed by hub name and commit.
 *
 * @param command arguments of the command line
 * @param ended end of the run; empty while it is running
 * @param configuration all settings including defaults, as JSON values
 * @param origins source of each setting without its default value: a line in a file, or a flag
 * @param versions versions of Hone, the JDK, the tensor library and its Java binding
 * @param schema detected format of the data and its size per epoch
 * @param data digests of the data files
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record RunManifest(List<String> command, long seed, Instant started, Optional<Instant> ended,
        Map<String, Object> configuration, Map<String, String> origins, Map<String, String> versions, String schema,
        List<FileDigest> data, Machine machine) {
    public RunManifest {
        command = Secrets.masked(command);
        configuration = Hub.named(Secrets.masked(configuration));
        origins = Collections.unmodifiableMap(new LinkedHashMap<>(origins));
        versions = Collections.unmodifiableMap(new LinkedHashMap<>(versions));
        data = data.stream().map(file -> new FileDigest(Hub.named(file.path()), file.bytes(), file.sha256())).toList();
    }

    public static String version() { return HoneVersion.here(); }

    /** Returns a copy with the end time. */
    public RunManifest ended(Instant end) {
        return new RunManifest(command, seed, started, Optional.of(end), configuration, origins, versions, schema, data,
                machine);
    }

    /**
     * Writes the manifest atomically, so that readers never see an incomplete file.
     *
     * @throws java.io.UncheckedIOException if the file cannot be written
     */
    public void write(Path path) { write(path, Optional.empty(), Map.of()); }

    /**
     * Also stores the name of the method, which a program's run does not have in its command.
     *
     * @param seconds of a {@link TimeAccount}; empty while the run has not ended
     */
    @Internal
    public void write(Path path, Optional<String> method, Map<String, Double> seconds) {
        AtomicFiles.replace(path, json(method, seconds).getBytes(StandardCharsets.UTF_8));
    }

    String json(Optional<String> method, Map<String, Double> seconds) {
        ObjectNode json = CheckpointJson.MAPPER.valueToTree(this);
        method.ifPresent(name -> json.put("method", name));
        if (!seconds.isEmpty()) { json.putPOJO(TimeAccount.KEY, seconds); }
        return CheckpointJson.MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(json) + "\n";
    }
}
