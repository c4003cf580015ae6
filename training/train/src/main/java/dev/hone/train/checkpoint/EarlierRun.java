package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.StoredManifest;
import dev.hone.runtime.classify.TextClassifier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The stored description of the run that is resumed. Damaged files count as missing here. The run reports them when it
 * opens its checkpoint.
 *
 * @param checkpoints their folders, newest first
 * @param identities the {@code run.json} of these checkpoints, if it matches its digest
 */
public record EarlierRun(Path folder, StoredManifest manifest, List<Path> checkpoints, List<JsonNode> identities) {
    /** For a new run. */
    public static final EarlierRun NONE = new EarlierRun(Path.of(""), StoredManifest.NONE, List.of(), List.of());
    private static final ScopedValue<EarlierRun> CURRENT = ScopedValue.newInstance();

    /** The run in a folder. Within {@link #during}, the folder is not read again. */
    public static EarlierRun in(Path folder) {
        return known(folder).orElseGet(() -> {
            List<Path> checkpoints = new RunFolder(folder).checkpoints();
            return new EarlierRun(folder, StoredManifest.read(folder), checkpoints, checkpoints.stream()
                    .flatMap(each -> intact(() -> CheckpointJson.MAPPER.readTree(Checkpoint.run(each))))
                    .toList());
        });
    }

    /** Like {@link #in}, but without the checkpoints. */
    public static StoredManifest manifest(Path folder) {
        return known(folder).map(run -> run.manifest).orElseGet(() -> StoredManifest.read(folder));
    }

    private static Optional<EarlierRun> known(Path folder) {
        return Optional.of(CURRENT.orElse(NONE)).filter(run -> !run.equals(NONE) && run.folder.equals(folder));
    }

    /** Passes this run to all parts of a launch. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }

    /** The settings that were not left to their defaults. */
    public Map<String, Object> given() {
        Map<String, Object> settings = manifest.settings();
        settings.keySet().retainAll(manifest.origins().keySet());
        return settings;
    }

    /** The newest checkpoint that names the classes of a classifier. */
    public Optional<Path> classifier() {
        return checkpoints.stream()
                .filter(each -> intact(() -> TextClassifier.classes(each)).anyMatch(names -> !names.isEmpty()))
                .findFirst();
    }

    private static <T> Stream<T> intact(Supplier<T> reader) {
        try {
            return Stream.of(reader.get());
        } catch (JacksonException | CheckpointException | ModelException
                | IllegalArgumentException damaged) {
            return Stream.empty();
        }
    }
}
