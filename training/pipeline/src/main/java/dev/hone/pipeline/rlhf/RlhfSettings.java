package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.pipeline.rater.Rater;
import dev.hone.reward.registry.Judges;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ReadMode;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.task.DataCheck;

/** The task of {@code hone rlhf}. Other flags set the keys of its stages. */
@SettingGroup("RLHF")
public record RlhfSettings(
        @Setting(names = Setting.Names.MODEL, required = true, doc = "Model to start from: a folder or a name on the hub.")
        Path model,
        @Setting(names = Setting.Names.DATASET, doc = "Files with pairs, rankings or ratings of answers, or"
                + " a folder of hone annotate.")
        List<String> preferences,
        @Setting(required = true, doc = "Folder for pipeline.yaml, the stages and the final model.")
        Path out,
        @Setting(names = Setting.Names.DATASET, doc = "Files with prompts and good answers, which SFT learns before the preferred answers.")
        List<String> demonstrations,
        @Setting(names = Setting.Names.DATASET, doc = "Files with prompts for the rater and for reinforcement learning."
                + " Default: the prompts of the preferences.")
        List<String> prompts,
        @Setting(doc = "Who rates the model's own answers and chooses the result: people, a judge, or another reward.")
        String rater,
        @Setting(min = 1, doc = "Most answers that the rater rates for the training, in all rounds; a pair has two."
                + " Default: " + RlhfSettings.RATINGS
                + "; with the rater as the reward, enough for the usual steps on a GPU.")
        Optional<Integer> ratings,
        @Setting(min = 1, max = 6, doc = "Rounds of ratings, reward model and reinforcement learning. Default: "
                + RlhfSettings.ROUNDS + ".")
        Optional<Integer> rounds,
        @Setting(doc = "Use an automatic rater as the reward, without rounds and without training a reward model."
                + " Default: only with guidelines.")
        Optional<Boolean> raterAsReward,
        @Setting(doc = "Add SFT on the answers that the rater prefers in the first round. Default: in each round in"
                + " which people have written answers.")
        Optional<Boolean> imitateRated,
        @Setting(doc = "Folder of the last run. The reward model also learns its ratings, and its held-out prompts stay"
                + " held out.")
        Optional<Path> previous,
        @Setting(value = "false", doc = "Continue with people's ratings so far, instead of waiting for the open ones.")
        boolean enoughRatings,
        @Setting(doc = "Markdown file with a list of guidelines, which the model learns; docs/guidelines.md describes it."
                + " People as raters see any text.")
        Optional<Path> guidelines,
        @Setting(names = Setting.Names.MODEL, others = "teacher_url", doc = "Model that writes the first replies by the guidelines: a"
                + " URL, judge(url=…), a folder or a name on the hub. Default: the model's own samples.")
        Optional<Path> teacher,
        @Setting(doc = "The teacher, if it is a service.")
        String teacherUrl,
        @Setting(min = 1, max = 100, doc = "Number of people who rate each pair. Default: 1. The folder stores it,"
                + " like the next five settings.")
        Optional<Integer> annotatorsPerRecord,
        @Setting(doc = "Address of the rating page, such as 0.0.0.0 for the whole network. Default: only this machine.")
        Optional<String> host,
        @Setting(min = 0, max = 65535, doc = "Port of the rating page. Default: a free one, which then stays.")
        Optional<Integer> port,
        @Setting(doc = "Further host names by which people reach the page.")
        List<String> allowedHosts,
        @Setting(doc = "Address at which a proxy or a tunnel offers the page, such as https://example.org/rate.")
        Optional<String> publicUrl,
        @Setting(doc = "Environment variable with the page's key. Default: HONE_RATER_KEY, or else a random key.")
        Optional<String> apiKeyEnv,
        @Setting(names = Setting.Names.MODEL, doc = "Your reward model, which replaces the stage reward. The gate tests it"
                + " if there are preferences.")
        Optional<Path> rewardModel,
        @Setting(doc = "Further rewards of reinforcement learning, such as length(target=50):0.1; docs/rewards.md lists them.")
        List<String> reward,
        @Setting(doc = "Stages to leave out. With sft, the later stages start from your model.")
        List<String> skip,
        @Setting(names = Setting.Names.MODEL, doc = "Model that the reward model starts from, such as a small encoder."
                + " Default: " + RewardEncoder.NAME
                + " for a small model and short English pairs, otherwise the SFT model.")
        Optional<Path> rewardBase,
        @Setting(value = "false", doc = "Start the reward model from the SFT model, even if an encoder suits the task.")
        boolean rewardFromSft,
        @Setting(doc = "Method of reinforcement learning. Default: ppo-lag if the preferences have safety labels, otherwise grpo.")
        Optional<Method> method,
        @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain text; empty = the model's template.")
        String chatTemplate,
        @Setting(min = 1, doc = "Maximum tokens of an answer in reinforcement learning. Default: room for the preferred answers.")
        Optional<Integer> maxCompletionLength,
        @Setting(above = 0, doc = "Number of pairs whose prompts all stages hold out, or of prompts without pairs; below 1,"
                + " a share. Default: a fifth of the prompts, or a third for people, and less of large data.")
        Optional<Double> evalSplit,
        @Setting(doc = "Columns of the preferences by role, such as chosen=better_answer; other columns are detected.")
        Map<String, String> columns,
        @Setting(doc = DataSettings.SCALES)
        Map<String, String> ratingScale,
        @Setting(doc = DataSettings.MEANINGS)
        Map<String, String> meanings,
        @Setting(doc = DataSettings.IGNORED)
        List<String> ignoreColumns,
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
        boolean overwrite,
        @Setting(value = "false", doc = "Print the whole log instead of writing it to pipeline.log.")
        boolean verbose) implements DataCheck.Source {
    /** The keys that do not determine the pipeline, so each call may change them. */
    static final List<String> OF_CALL = List.of("resume", "overwrite", "write_only", "verbose", "enough_ratings",
            "guidelines", "annotators_per_record", "host", "port", "allowed_hosts", "public_url", "api_key_env");
    /** The defaults for a rater. The settings are optional, so that a pipeline's first line has only given values. */
    static final int RATINGS = 600;
    static final int ROUNDS = 1;

    public RlhfSettings {
        reward = List.copyOf(reward);
        allowedHosts = List.copyOf(allowedHosts);
        skip = List.copyOf(skip);
        preferences = List.copyOf(preferences);
        demonstrations = List.copyOf(demonstrations);
        prompts = List.copyOf(prompts);
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        ratingScale = Collections.unmodifiableMap(new TreeMap<>(ratingScale));
        meanings = Collections.unmodifiableMap(new TreeMap<>(meanings));
        DataSettings.requireMapping(columns, ratingScale, meanings).done();
    }

    /** The settings for reading some files. The options of a data set apply to an epoch of a single run, so they are refused. */
    DataSettings data(List<String> files, Map<String, Object> more) {
        Map<String, Object> values = new HashMap<>(more);
        values.putAll(
                Map.of("data", files, "chat_template", chatTemplate, "skip_bad_rows", skipBadRows, "meanings", meanings,
                        "ignore_columns", ignoreColumns, "rating_scale", ratingScale));
        DataSettings data = ConfigReader.record(DataSettings.class, values);
        new Checks().require(data.parts().stream().allMatch(DataPart::isWhole) && !data.hasStreams(), "data", files,
                "files without the options share, size, weight, priority and stream",
                "Use --write_only, and add the options to the data of a stage in pipeline.yaml.").done();
        return data;
    }

    /** Without preferences, {@code columns} describes the demonstrations. */
    DataSettings demonstrationData() {
        return data(demonstrations, Map.of("prompt_field", promptField, "completion_field", completionField, "columns",
                preferences.isEmpty() ? columns : Map.of()));
    }

    @Override public List<DataCheck.Reading> readings() {
        List<DataCheck.Reading> all = new ArrayList<>();
        if (resume) { return all; } // the folder has its rows
        if (!preferences.isEmpty()) {
            all.add(new DataCheck.Reading(data(preferences, Map.of("columns", columns)), DataKind.PREFERENCES,
                    ReadMode.UNPAIRED));
        }
        if (!demonstrations.isEmpty()) {
            all.add(new DataCheck.Reading(demonstrationData(), DataKind.DEMONSTRATIONS, ReadMode.COMBINED));
        }
        if (!prompts.isEmpty()) {
            all.add(new DataCheck.Reading(data(prompts, Map.of()), DataKind.PROMPTS, ReadMode.COMBINED));
        }
        return all;
    }

    int ratedAnswers() { return ratings.orElse(RATINGS); }

    /** Whether the policy learns from the rater's scores directly. */
    boolean raterRewards() { return followsGuidelines() || !rater.isEmpty() && raterAsReward.orElse(false); }

    /** Whether the guidelines are the reward. People only read them. */
    public boolean followsGuidelines() { return guidelines.isPresent() && !byPeople(); }

    boolean hasTeacher() { return teacher.isPresent() || !teacherUrl.isEmpty(); }

    /** Whether a stage writes replies for SFT. */
    boolean teaches() { return followsGuidelines() && skip.isEmpty(); }

    public boolean byPeople() { return rater.equals(Rater.PEOPLE); }

    boolean trainsRewardModel() { return rewardModel.isEmpty() && !raterRewards(); }

    boolean hasGate(boolean hasPairs) { return trainsRewardModel() || rewardModel.isPresent() && hasPairs; }

    /** Whether the preferences are the only source of the reward. */
    boolean needsPairs() { return rater.isEmpty() && rewardModel.isEmpty() && guidelines.isEmpty(); }

    /** 0 if no reward model learns from the rater. */
    int ratingRounds() { return !rater.isEmpty() && trainsRewardModel() ? rounds.orElse(ROUNDS) : 0; }

    /** An even number. */
    int answersPerRound() { return ratedAnswers() / ratingRounds() / 2 * 2; }

    boolean imitates() { return ratingRounds() > 0 && imitateRated.orElse(false); }

    boolean hasSft() { return teaches() || skip.isEmpty() && !(preferences.isEmpty() && demonstrations.isEmpty()); }

    /** Whether the stages get the columns of the user's prompts, and held-out rows from them. */
    boolean dividesPrompts() { return !prompts.isEmpty() && !(needsPairs() && reward.isEmpty()); }

    /** The policy's rewards besides the reward model and the functions of a program. */
    List<String> rules() {
        Stream<String> ofRater = raterRewards() && !followsGuidelines()
                ? Stream.of(Judges.spelled(rater))
                : Stream.empty();
        return Stream.concat(ofRater, reward.stream()).filter(each -> !each.equals(Rater.PROGRAM)).toList();
    }

    /** The methods for which Hone chooses settings. Each has the name of its command. */
    public enum Method {
        GRPO, PPO, RLOO, RAFT, PPO_LAG;

        String command() { return name().toLowerCase(Locale.ROOT).replace('_', '-'); }

        boolean limitsCosts() { return this == PPO_LAG; }
    }
}
