package dev.hone.pipeline.plan;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.io.AtomicFiles;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.stored.StoredJob;
import dev.hone.train.choice.RlhfStage;
import dev.hone.train.run.ResumeRules;
import dev.hone.train.run.ResumeRules.Effect;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TrainingSettings;

/**
 * The choices of {@code hone rlhf} for a job. Advice distinguishes them from the user's values.
 *
 * @param stages the chosen values by stage and key
 * @param encoder whether the reward model starts from an encoder
 * @param encoderName the encoder, if Hone has chosen it
 * @param quantised whether all stages train with QLoRA, because LoRA would not fit
 * @param baseReplaced true if the reward model starts from the language model, although there is an encoder for it
 */
public record ChosenSettings(Map<String, Map<String, Object>> stages, boolean encoder, Optional<String> encoderName,
        boolean quantised,
        Optional<Boolean> baseReplaced) {
    public ChosenSettings { stages = new TreeMap<>(stages); }

    /** @throws dev.hone.config.ConfigException if the folder's job is damaged, or of a newer version */
    public static Optional<ChosenSettings> in(Path out) { return StoredJob.chosen(out, ChosenSettings.class); }

    public Map<String, Object> of(String stage) { return stages.getOrDefault(stage, Map.of()); }

    public ChosenSettings with(String stage, Map<String, Object> values) {
        Map<String, Map<String, Object>> all = new HashMap<>(stages);
        all.put(stage, values);
        return new ChosenSettings(all, encoder, encoderName, quantised, baseReplaced);
    }

    /** The choice of the reward model's start, before all others. */
    public static ChosenSettings ofBase(boolean encoder, boolean replaced) {
        return new ChosenSettings(Map.of(), encoder, Optional.empty(), false, Optional.of(true).filter(_ -> replaced));
    }

    /** The same for Hone's own encoder. */
    public static ChosenSettings ofEncoder(String name) {
        return new ChosenSettings(Map.of(), true, Optional.of(name), false, Optional.empty());
    }

    /** Other choices for the same start of the reward model. */
    public ChosenSettings with(Map<String, Map<String, Object>> others, boolean withQlora) {
        return new ChosenSettings(others, encoder, encoderName, withQlora, baseReplaced);
    }

    /** A stage's settings with their origins. A chosen value that the user has edited keeps its place in the file. */
    public static Config marked(PipelineStage stage) {
        Map<String, Object> chosen = in(AtomicFiles.folderOf(stage.folder()))
                .map(all -> all.of(stage.name())).orElse(Map.of());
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

    /**
     * Whether a stage's chosen values still hold after a key has changed. For the length, the batch and the inputs, the
     * pipeline compares the new value with the stage's checkpoint.
     */
    public static boolean holdAfter(String key, PipelineStage stage) {
        if (!(stage.kind() instanceof TrainingStage) || StageRanks.KEYS.contains(key)) { return true; }
        Config config = stage.config();
        if (!ResumeRules.effects(config).getOrDefault(key, Effect.TRAINING).exceeds(Effect.SAVING)) { return true; }
        return stage.section().keys().contains(key) && (config.get(RunSettings.class).resumeAnyway()
                || List.of("max_steps", "update_share").contains(key) || ResumeRules.BATCH.contains(key)
                || config.inputs().containsKey(key)
                || key.equals("num_train_epochs") && config.get(TrainingSettings.class).maxSteps() <= 0);
    }
}
