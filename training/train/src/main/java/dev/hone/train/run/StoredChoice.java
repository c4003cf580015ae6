package dev.hone.train.run;

import module java.base;
import dev.hone.model.StoredManifest;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.task.TaskReader;

/**
 * The method and settings that an earlier {@code hone train} chose for the run that is resumed. Today's rules may choose otherwise.
 *
 * @param settings the values that were not left to their defaults
 */
record StoredChoice(Objectives.Entry method, Optional<Supervision> supervision, Map<String, Object> settings) {
    /** Empty for a new run. */
    static Optional<StoredChoice> of(RunSettings run) {
        StoredManifest manifest = run.resume() ? StoredManifest.read(run.out()) : StoredManifest.NONE;
        if (!manifest.hasSettings()) { return Optional.empty(); } // a checkpoint still refuses other settings
        Map<String, Object> settings = manifest.settings();
        Objectives.Entry method = manifest.method().flatMap(Objectives::find).orElseGet(() -> nearest(settings));
        settings.keySet().retainAll(manifest.origins().keySet());
        Optional<Supervision> supervision = Stream.of(Supervision.values())
                .filter(each -> each.method().equals(method.name())).findFirst()
                .or(() -> TaskReader.supervision(method.kind()));
        return Optional.of(new StoredChoice(method, supervision, settings));
    }

    /**
     * A program's run stores no command. Its method is the one whose keys differ least from the stored ones.
     */
    private static Objectives.Entry nearest(Map<String, Object> stored) {
        return Stream.of(Supervision.values()).map(each -> Objectives.find(each.method()).orElseThrow())
                .min(Comparator.comparingLong(method -> {
                    List<String> keys = Methods.reader(method).keys();
                    return keys.size() - 2 * keys.stream().filter(stored::containsKey).count();
                })).orElseThrow();
    }
}
