package dev.hone.pipeline.resume;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.resume.PipelineState.Entry;
import dev.hone.train.run.ResumeRules.Effect;
import dev.hone.train.run.ResumeRules;

/** Compares a stage with its last run. A setting counts only if the user has given it, then or now: defaults can change. */
record StageChanges(PipelineStage stage, Entry entry) {
    /** The keys whose values or inputs have changed, and the earlier stages whose results have. */
    SortedMap<String, Effect> changes(Entry now) {
        Map<String, Effect> effects = ResumeRules.effects(stage.config());
        Map<String, String> last = entry.settings();
        Set<String> changed = changedValues(effects.keySet(), now.settings(), last);
        entry.contents().forEach((key, digest) -> {
            changed.remove(key);
            if (!digest.equals(now.contents().get(key))) { changed.add(key); }
        });
        if (rowsPerStep(last) == rowsPerStep(now.settings())) { ResumeRules.BATCH.forEach(changed::remove); }
        if (changed.contains("samples") && "0".equals(last.get("samples")) && !last.containsKey("verdict")) {
            changed.add("verdict"); // 0 samples had switched it off
        }
        SortedMap<String, Effect> changes = new TreeMap<>();
        changed.forEach(key -> changes.put(key, effects.getOrDefault(key, Effect.TRAINING)));
        return changes;
    }

    private Set<String> changedValues(Set<String> keys, Map<String, String> now, Map<String, String> last) {
        StoredManifest manifest = StoredManifest.read(stage.folder());
        Set<String> given = new HashSet<>(stage.config().origins().keySet());
        given.addAll(manifest.hasSettings() ? manifest.origins().keySet() : last.keySet());
        given.retainAll(keys);
        given.removeIf(key -> PipelineStage.same(now.getOrDefault(key, ""), last.getOrDefault(key, "")));
        return given;
    }

    private static double rowsPerStep(Map<String, String> settings) {
        return ResumeRules.BATCH.stream()
                .mapToDouble(key -> TryParse.number(settings.getOrDefault(key, "")).orElse(1.0))
                .reduce(1, (rows, factor) -> rows * factor);
    }
}
