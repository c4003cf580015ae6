package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.text.data.rating.RatingScale;

/** The task of {@code hone rlhf}. Other flags set the keys of its stages. */
@SettingGroup("RLHF")
public record RlhfSettings(
        @Setting(names = Setting.Names.MODEL, required = true, doc = "Model to start from: a folder or a name on the hub.")
        Path model,
        @Setting(names = Setting.Names.DATASET, required = true, doc = "Files with pairs, rankings or ratings of answers.")
        List<String> preferences,
        @Setting(required = true, doc = "Folder for pipeline.yaml, the stages and the final model.")
        Path out,
        @Setting(names = Setting.Names.DATASET, doc = "Files with prompts and good answers, which SFT learns before the preferred answers.")
        List<String> demonstrations,
        @Setting(names = Setting.Names.DATASET, doc = "Files with prompts for reinforcement learning. Default: the prompts of the preferences.")
        List<String> prompts,
        @Setting(names = Setting.Names.MODEL, doc = "Model that the reward model starts from, such as a small encoder. Default: the SFT model.")
        Optional<Path> rewardBase,
        @Setting(doc = "Method of reinforcement learning. Default: ppo-lag if the preferences have safety labels, otherwise grpo.")
        Optional<Method> method,
        @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain text; empty = the model's template.")
        String chatTemplate,
        @Setting(min = 1, doc = "Maximum tokens of an answer in reinforcement learning. Default: room for the preferred answers.")
        Optional<Integer> maxCompletionLength,
        @Setting(above = 0, doc = "Number of pairs whose prompts all stages hold out; below 1, a share. Default: as in hone train.")
        Optional<Double> evalSplit,
        @Setting(doc = "Columns of the preferences by role, such as chosen=better_answer; other columns are detected.")
        Map<String, String> columns,
        @Setting(doc = "Worst and best rating by column, such as stars=1..10, grade=6..1 or is_spam=true..false."
                + " Default: from the column's name and cells.")
        Map<String, String> ratingScale,
        @Setting(doc = "Column of the preferences that divides the prompts into groups, for the gate, the curves and the verdict.")
        String groupBy,
        @Setting(doc = "Column with the prompts of the demonstrations; empty = detected.")
        String promptField,
        @Setting(doc = "Column with the answers of the demonstrations; empty = detected.")
        String completionField,
        @Setting(value = "false", doc = "Skip and count unusable rows instead of stopping.")
        boolean skipBadRows,
        @Setting(value = "false", doc = "Write pipeline.yaml and the data of the stages, and stop, so that you can edit them.")
        boolean writeOnly,
        @Setting(value = "false", doc = "Continue the interrupted stage from its last checkpoint.")
        boolean resume,
        @Setting(value = "false", doc = "Replace the pipeline in --out. Only stages whose settings or data have changed run again.")
        boolean overwrite) {
    public RlhfSettings {
        preferences = List.copyOf(preferences);
        demonstrations = List.copyOf(demonstrations);
        prompts = List.copyOf(prompts);
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        ratingScale = Collections.unmodifiableMap(new TreeMap<>(ratingScale));
        RatingScale.require(ratingScale, new Checks()).done();
    }

    /** The methods for which Hone chooses settings. Each has the name of its command. */
    public enum Method {
        GRPO, PPO, RLOO, RAFT, PPO_LAG;

        String command() { return name().toLowerCase(Locale.ROOT).replace('_', '-'); }

        boolean limitsCosts() { return this == PPO_LAG; }
    }
}
