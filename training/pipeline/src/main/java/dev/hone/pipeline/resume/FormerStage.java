package dev.hone.pipeline.resume;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.resume.PipelineState.Entry;
import dev.hone.train.run.ResumeRules.Effect;
import dev.hone.train.run.ResumeRules;

/**
 * Compares a stage with its last run, possibly by an older version of Hone. A setting that this version did not have,
 * or had another default for, counts as unchanged unless the user sets it now.
 */
record FormerStage(PipelineStage stage, Entry entry) {
    /**
     * The keys whose values or inputs have changed, and the earlier stages whose results have.
     *
     * @param before digests of earlier stages
     */
    SortedMap<String, Effect> changes(Entry now, Map<String, String> before) {
        Map<String, Effect> effects = ResumeRules.effects(stage.config());
        Map<String, String> former = entry.currentSettings();
        Set<String> changed = changedValues(effects.keySet(), now.settings(), former);
        if (entry.contents().isEmpty()) {
            changed = new LegacyDigest(stage).changes(entry, changed, before);
        } else {
            for (Map.Entry<String, String> input : entry.contents().entrySet()) {
                changed.remove(input.getKey());
                if (!input.getValue().equals(now.contents().get(input.getKey()))) { changed.add(input.getKey()); }
            }
        }
        if (rowsPerStep(former) == rowsPerStep(now.settings())) { ResumeRules.BATCH.forEach(changed::remove); }
        if (changed.contains("samples") && "0".equals(former.get("samples")) && !former.containsKey("verdict")) {
            changed.add("verdict"); // 0 samples had switched it off
        }
        SortedMap<String, Effect> changes = new TreeMap<>();
        changed.forEach(key -> changes.put(key, effects.getOrDefault(key, Effect.TRAINING)));
        return changes;
    }

    private Set<String> changedValues(Set<String> keys, Map<String, String> now, Map<String, String> former) {
        StoredManifest manifest = StoredManifest.read(stage.folder());
        Set<String> given = new HashSet<>(stage.config().origins().keySet());
        given.addAll(manifest.hasSettings() ? manifest.origins().keySet() : former.keySet());
        given.retainAll(keys);
        given.removeIf(key -> PipelineStage.same(now.getOrDefault(key, ""), former.getOrDefault(key, "")));
        return given;
    }

    private static double rowsPerStep(Map<String, String> settings) {
        return ResumeRules.BATCH.stream()
                .mapToDouble(key -> TryParse.number(settings.getOrDefault(key, "")).orElse(1.0))
                .reduce(1, (rows, factor) -> rows * factor);
    }
}
