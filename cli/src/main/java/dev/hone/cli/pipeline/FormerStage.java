package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.FileDigest;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * Compares a stage with its last run, possibly by an older version of Hone. A setting that this version did not have,
 * or had another default for, counts as unchanged unless the user sets it now.
 */
record FormerStage(PipelineStage stage, PipelineState.Entry entry) {
    /** Renamed settings. */
    private static final Map<String, String> RENAMED = Map.of("steps_per_generation", "num_mini_batches");

    /** @param before digests of earlier stages */
    boolean isSame(Map<String, String> before) {
        return changed().isEmpty()
                && (entry.digest().equals(stage.digest(entry.settings(), before)) || hasSameData());
    }

    /** The changed settings. */
    Set<String> changed() {
        Map<String, String> former = new HashMap<>();
        entry.settings().forEach((name, value) -> former.put(RENAMED.getOrDefault(name, name), value));
        Map<String, String> now = stage.settings();
        JsonNode manifest = manifest();
        Set<String> changed = new TreeSet<>();
        now.forEach((name, value) -> {
            boolean given = stage.config().origins().containsKey(name) || manifest.path("origins").has(name)
                    || former.containsKey(name) && !manifest.has("configuration");
            if (given && !same(value, former.getOrDefault(name, ""))) { changed.add(name); }
        });
        return changed;
    }

    /** Integers equal their decimal form: 500 and 500.0. */
    private static boolean same(String value, String other) {
        if (value.equals(other)) { return true; }
        try {
            return Double.parseDouble(value) == Double.parseDouble(other);
        } catch (NumberFormatException texts) {
            return false;
        }
    }

    /**
     * Whether the data equals that in the run's manifest. Only needed for the first version, whose digests included all
     * files in the working directory.
     */
    private boolean hasSameData() {
        JsonNode manifest = manifest();
        return manifest.has("data") && !manifest.has("origins") && manifest.get("data").valueStream().allMatch(file -> {
            Path path = Path.of(file.path("path").asString(""));
            return Files.isRegularFile(path) && FileDigest.of(path).sha256().equals(file.path("sha256").asString(""));
        });
    }

    private JsonNode manifest() {
        Path file = stage.folder().resolve("manifest.json");
        try {
            return Files.isRegularFile(file)
                    ? CheckpointJson.MAPPER.readTree(Files.readAllBytes(file))
                    : CheckpointJson.MAPPER.createObjectNode();
        } catch (IOException | JacksonException damaged) {
            return CheckpointJson.MAPPER.createObjectNode();
        }
    }
}
