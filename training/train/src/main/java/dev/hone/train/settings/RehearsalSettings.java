package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.JarFiles;

/** The initial model's own answers to unrelated prompts, which a run also trains on, so that the model forgets less. */
@SettingGroup("Rehearsal")
public record RehearsalSettings(
        @Setting(value = "0", min = 0, doc = "Answers of the initial model to unrelated prompts that each step also"
                + " trains on, so that the model keeps what it knew. 0 = no rehearsal.")
        int rehearsalRows,
        @Setting(value = "0.3", above = 0, needs = "rehearsal_rows", doc = "Weight of their loss, which is in nats per"
                + " trained token.")
        double rehearsalCoef,
        @Setting(names = Setting.Names.DATASET, needs = "rehearsal_rows", doc = "Files with the prompts to rehearse."
                + " Without them, Hone uses its own questions and everyday requests, in English and Chinese.")
        List<String> rehearsalPrompts,
        @Setting(needs = "rehearsal_rows", files = true, doc = "The file rehearsed-answers.json of an earlier run. Its answers replace"
                + " those of the initial model. A pipeline gives later stages the file of its first one.")
        Optional<Path> rehearsalAnswers,
        @Setting(value = "false", needs = "rehearsal_rows", doc = "Also rehearse 150 built-in everyday requests, and no"
                + " refusal, so that a model that learns to refuse still answers harmless requests.")
        boolean rehearsalRequests) {
    public RehearsalSettings { rehearsalPrompts = List.copyOf(rehearsalPrompts); }

    /** Model-written prompts. A resumed run answers them again, so they must not change. */
    public static List<String> builtInPrompts() {
        return JarFiles.text(RehearsalSettings.class, "rehearsal.txt").lines().toList();
    }

    /** The prompts of {@code rehearsal_requests}. They are model-written, and must not change either. */
    public static List<String> everydayRequests() {
        return JarFiles.text(RehearsalSettings.class, "everyday.txt").lines().toList();
    }

    /** The settings of a run that rehearses. */
    public static Optional<RehearsalSettings> of(JobSettings settings) {
        return settings.find(RehearsalSettings.class).filter(rehearsal -> rehearsal.rehearsalRows > 0);
    }
}
