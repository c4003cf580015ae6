package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.Config;
import dev.hone.pipeline.io.Results;
import dev.hone.train.choice.RlhfStage;
import dev.hone.train.settings.AdapterSettings;

/** The values in a pipeline file that Hone has chosen, by stage and key. Advice distinguishes them from the user's. */
public record ChosenSettings(Map<String, Map<String, Object>> stages) {
    static final String FILE = "chosen.json";

    public ChosenSettings { stages = new TreeMap<>(stages); }

    public void write(Path out) { Results.replace(out.resolve(FILE), this); }

    /** Adds the values of one stage to those in a folder. */
    public void addTo(Path out, String stage) {
        Map<String, Map<String, Object>> all = new HashMap<>();
        Results.read(out.resolve(FILE), ChosenSettings.class).ifPresent(stored -> all.putAll(stored.stages));
        all.put(stage, stages.getOrDefault(stage, Map.of()));
        new ChosenSettings(all).write(out);
    }

    /** A stage's settings with their origins. A chosen value that the user has edited keeps its place in the file. */
    public static Config marked(PipelineStage stage) {
        Map<String, Object> chosen = Results.read(stage.folder().resolveSibling(FILE), ChosenSettings.class)
                .map(file -> file.stages.get(stage.name())).orElse(Map.of());
        Map<String, Object> kept = stage.config().given();
        kept.entrySet().removeIf(
                each -> !PipelineStage.same(each.getValue().toString(), String.valueOf(chosen.get(each.getKey()))));
        return stage.config().with(kept, RlhfStage.ORIGIN);
    }

    /** Whether Hone has chosen to leave a stage's adapter unmerged until it becomes the result. */
    public static boolean merges(PipelineStage stage) {
        return stage.config().find(AdapterSettings.class)
                .filter(adapter -> adapter.trainMode().ranked() && !adapter.mergeAdapter()).isPresent()
                && RlhfStage.ORIGIN.equals(marked(stage).origins().get("merge_adapter"));
    }
}
