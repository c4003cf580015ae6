package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigWriter;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.YamlFile.Staged;
import dev.hone.pipeline.FormerStage;
import dev.hone.pipeline.Overrides;
import dev.hone.pipeline.PipelineFile;
import dev.hone.pipeline.PipelineStage;
import dev.hone.pipeline.StageRanks;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.run.ResumeRules.Effect;
import dev.hone.train.run.ResumeRules;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TrainingSettings;

/**
 * Puts changed flags into the file of a pipeline that continues. The chosen settings and the user's edits stay.
 *
 * @param kinds the stages that {@code hone rlhf} writes, by name
 * @param flags the names of the stages' flags that are new, gone or different
 * @param moved the new paths of models and templates, by their former ones
 */
record FileUpdate(Map<String, Stage> kinds, Overrides overrides, Set<String> flags, Map<String, String> moved) {
    private static final Section NONE = Section.of(Map.of(), "");

    /** The file after its first line; empty if Hone must choose the settings again. */
    Optional<String> text(Path file) {
        if (flags.contains(TimeBudget.KEY)) { return Optional.empty(); }
        Staged staged = new PipelineFile(file).relative();
        List<String> names = staged.sections().stream()
                .map(section -> section.text("name").or(() -> section.text("command")).orElse("")).toList();
        if (!names.contains(RlhfStages.DEMONSTRATIONS) // then the stage sft has its flags
                && flags.stream().anyMatch(flag -> flag.startsWith(RlhfStages.DEMONSTRATIONS + "."))) {
            return Optional.empty();
        }
        List<Map<String, Object>> sections = new ArrayList<>();
        for (Section section : staged.sections()) {
            String name = names.get(sections.size());
            Map<String, Object> values = section.toMap();
            values.replaceAll((key, value) -> key.matches("model|rival|reward_model|chat_template")
                    ? moved.getOrDefault(value.toString(), value.toString())
                    : value);
            sections.add(values);
            Stage kind = kinds.get(name);
            if (kind != null && !update(name, kind, values)) { return Optional.empty(); }
        }
        Map<String, Object> all = staged.shared().toMap();
        all.put(PipelineFile.STAGES, sections);
        return Optional.of(Results.text(file).lines().skip(1).filter(line -> line.startsWith("#"))
                .map(comment -> comment + "\n").collect(Collectors.joining()) + ConfigWriter.yaml(all));
    }

    /** @return whether the stage's chosen settings also hold for the new values */
    private boolean update(String name, Stage kind, Map<String, Object> section) {
        Set<String> keys = changedKeys(name, kind, section);
        Section given = overrides.values(name, kind.reader(), List.of());
        for (String key : StageRanks.KEYS) {
            if (keys.remove(key) && kind instanceof TrainingStage) {
                section.remove(key);
                given.text(key).ifPresent(value -> section.put(key, value));
            }
        }
        Map<String, Object> others = new LinkedHashMap<>(section);
        others.keySet().removeIf(
                key -> keys.contains(key) || !kind.reader().knows(key) || key.equals(PipelineStage.THRESHOLD));
        others.put("out", name);
        Config config = kind.reader().preset(others, StageDraft.ORIGIN)
                .bind(given.without(given.keys().stream().filter(key -> !keys.contains(key)).toArray(String[]::new)),
                        NONE);
        Map<String, Effect> effects = ResumeRules.effects(config);
        Map<String, Object> values = config.toMap();
        boolean acceptsAll = config.find(RunSettings.class).map(RunSettings::resumeAnyway).orElse(true);
        for (String key : keys) {
            boolean harmless = !effects.getOrDefault(key, Effect.TRAINING).exceeds(Effect.SAVING);
            if (!given.keys().contains(key)) {
                if (!harmless) { return false; }
                section.remove(key);
                continue;
            }
            Object value = values.getOrDefault(key, String.join(",", given.texts(key)));
            boolean same = FormerStage.same(value.toString(), String.valueOf(section.put(key, value)));
            if (!same && !harmless && !acceptsAll && !mayResume(key, config)) { return false; }
        }
        return true;
    }

    /** Leaves out the flags that {@link RlhfStages} keeps from a stage. */
    private Set<String> changedKeys(String name, Stage kind, Map<String, Object> section) {
        Overrides changed = Overrides.of(flags.stream().collect(Collectors.toMap(flag -> flag, _ -> "changed")));
        boolean gates = kind instanceof Gate || section.containsKey("gate_data");
        Set<String> keys = new TreeSet<>(
                changed.values(name, kind.reader(), gates ? List.of() : List.of("gate_accuracy")).keys());
        keys.removeIf(key -> List.of(RlhfStages.DEMONSTRATIONS, RlhfStages.IMITATE).contains(name)
                && key.contains("verdict"));
        return keys;
    }

    /** For these keys, the pipeline compares the new value with the stage's checkpoint. */
    private static boolean mayResume(String key, Config config) {
        return key.matches("max_steps|update_share") || ResumeRules.BATCH.contains(key)
                || config.inputs().containsKey(key)
                || key.equals("num_train_epochs") && config.get(TrainingSettings.class).maxSteps() <= 0;
    }
}
