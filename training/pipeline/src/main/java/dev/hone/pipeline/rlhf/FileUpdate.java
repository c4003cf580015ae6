package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.YamlFile.Staged;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.StageRanks;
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
    /** This value shows which keys of a stage the changed flags reach. */
    private static final String MARK = "<changed>";

    /** Empty if Hone must choose the settings again. */
    Optional<PipelineFile.Content> content(Path file) {
        if (flags.contains(TimeBudget.KEY)) { return Optional.empty(); }
        Staged staged = new PipelineFile(file).relative();
        List<String> names = staged.sections().stream()
                .map(section -> section.text("name").or(() -> section.text("command")).orElse("")).toList();
        List<Map<String, Object>> sections = new ArrayList<>();
        for (Section section : staged.sections()) {
            String name = names.get(sections.size());
            Map<String, Object> values = section.toMap();
            values.replaceAll((key, value) -> key.matches("model|rival|reward_model|chat_template")
                    ? moved.getOrDefault(value.toString(), value.toString())
                    : value);
            sections.add(values);
            Stage kind = kinds.get(name);
            if (kind != null && !update(kind, values, of -> RlhfStages.flags(of, name, kind, names::contains, false))) {
                return Optional.empty();
            }
        }
        return Optional.of(new PipelineFile.Content(staged.shared().toMap(), sections, file.toString()));
    }

    /** @return whether the stage's chosen settings also hold for the new values */
    private boolean update(Stage kind, Map<String, Object> section, Function<Overrides, Section> routing) {
        Section given = routing.apply(overrides);
        Section marked = routing
                .apply(overrides.with(flags.stream().collect(Collectors.toMap(flag -> flag, _ -> MARK))));
        Set<String> keys = new TreeSet<>(marked.keys());
        keys.removeIf(key -> !marked.texts(key).contains(MARK));
        for (String key : StageRanks.KEYS) {
            if (keys.remove(key) && kind instanceof TrainingStage) {
                section.remove(key);
                given.text(key).ifPresent(value -> section.put(key, value));
            }
        }
        Map<String, Object> others = new LinkedHashMap<>(section);
        others.keySet().removeIf(
                key -> keys.contains(key) || !kind.reader().knows(key) || key.equals(PipelineStage.THRESHOLD));
        others.put("out", kind.name());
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
            boolean same = PipelineStage.same(value.toString(), String.valueOf(section.put(key, value)));
            if (!same && !harmless && !acceptsAll && !mayResume(key, config)) { return false; }
        }
        return true;
    }

    /** For these keys, the pipeline compares the new value with the stage's checkpoint. */
    private static boolean mayResume(String key, Config config) {
        return key.matches("max_steps|update_share") || ResumeRules.BATCH.contains(key)
                || config.inputs().containsKey(key)
                || key.equals("num_train_epochs") && config.get(TrainingSettings.class).maxSteps() <= 0;
    }
}
