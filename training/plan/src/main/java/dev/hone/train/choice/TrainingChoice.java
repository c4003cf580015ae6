package dev.hone.train.choice;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.model.ModelException;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.data.guess.RowCache;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.choice.SettingRules.ModelProfile;
import dev.hone.train.memory.Hardware;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.task.DataCheck;
import dev.hone.train.task.Task;

/**
 * The method and the settings that {@code hone train} chooses. A resumed run gets its stored ones.
 *
 * @param settings typed values for the keys that the user has left open
 * @param sized whether {@code time_budget} has set the steps
 * @param notices about the kind of the rows and about the chosen values
 * @param estimate empty if the run will refuse its settings or its data
 * @param rows the data that the choice has read, for the run
 */
public record TrainingChoice(Objectives.Entry entry, Task task, Map<String, Object> settings, boolean sized,
        List<Notice> notices, Optional<RunEstimate> estimate, RowCache rows, EarlierRun earlier) {
    /** The origin of chosen settings, in messages and in the manifest. */
    public static final String ORIGIN = "chosen by hone train";

    public TrainingChoice {
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        notices = List.copyOf(notices);
    }

    /**
     * Where a run takes place.
     *
     * @param files replaces the hub names in a configuration by local paths
     */
    public record Site(UnaryOperator<Config> files, Function<ModelSettings, Hardware> hardware) {
        /** @param notes receives messages about downloads */
        public static Site local(int ranks, Consumer<String> notes) {
            return new Site(config -> DataCheck.resolve(config, Models.names(notes)),
                    model -> Hardware.local(model, ranks));
        }
    }

    /** The keys whose values {@code hone train} can choose. */
    public static List<String> choosableKeys() { return SettingRules.KEYS; }

    /** Whether Hone has chosen the settings of this origin. */
    public static boolean isChosen(String origin) {
        return origin.equals(ORIGIN) || origin.equals(RlhfStage.ORIGIN);
    }

    /** A run's learning rate. Empty if Hone has chosen it for the model, because advice must not raise such a rate. */
    public static OptionalDouble unmeasuredRate(JobSettings job) {
        return isChosen(job.origins().getOrDefault(SettingRules.RATE, ""))
                ? OptionalDouble.empty()
                : OptionalDouble.of(job.learning().learningRate());
    }

    /** @param read reads the user's settings for the stage */
    public static TrainingChoice of(Objectives.Entry method, RlhfStage stage, Function<ConfigReader, Config> read,
            Site site) {
        return new SettingChoice(method, read, site, Map.of()).ofStage(stage);
    }

    /**
     * The rate and length that the rules choose for a run, as far as they differ from its own. The choices for a stage of
     * RLHF stay. Empty if the model's files are gone.
     */
    public static Map<String, Object> changes(JobSettings job, Task task) {
        Map<String, Object> values = job.toMap();
        Map<String, Object> kept = new HashMap<>(values);
        Stream.of(SettingRules.RATE, SettingRules.BATCH, SettingRules.EPOCHS, SettingRules.STEPS)
                .filter(key -> !RlhfStage.ORIGIN.equals(job.origins().get(key))).forEach(kept::remove);
        kept.remove("gradient_accumulation_steps", 1);
        kept.remove("beta", 0.0);
        Map<String, Object> chosen;
        try {
            ModelProfile profile = SettingChoice.profile(job.model(), job.adapter(), Hardware.local(job.model(), 1), 0,
                    kept);
            chosen = SettingRules.choose(task, profile, kept, job.run().hasVerdict()).settings();
        } catch (ModelException | ConfigException unreadable) {
            return Map.of();
        }
        if (chosen.containsKey(SettingRules.EPOCHS)) { chosen.put(SettingRules.STEPS, -1); }
        chosen.keySet().retainAll(values.keySet());
        chosen.entrySet().removeIf(each -> MainSettings.formatValue(each.getValue())
                .equals(MainSettings.formatValue(values.get(each.getKey()))));
        return chosen;
    }

    public Supervision supervision() { return task.supervision(); }

    /** Name of the method's command. */
    public String method() { return entry.name(); }

    /** A reader of the method's settings that adds the chosen ones to the user's. */
    public ConfigReader methodReader() {
        Map<String, Object> chosen = new LinkedHashMap<>(settings);
        Map<String, Object> budgeted = new HashMap<>();
        if (sized) { budgeted.put(SettingRules.STEPS, chosen.remove(SettingRules.STEPS)); }
        return Methods.reader(entry).preset(chosen, ORIGIN).preset(budgeted, TimeBudget.ORIGIN);
    }

    /** The chosen settings as words of a command line. */
    public List<String> flags() { return flags(settings); }

    /** Typed settings as words of a command line. */
    public static List<String> flags(Map<String, Object> settings) {
        return settings.entrySet().stream()
                .flatMap(each -> Stream.of("--" + each.getKey(), MainSettings.formatValue(each.getValue()))).toList();
    }

    /** Sends the notices, and then the plan of the run. */
    public void report(Consumer<String> receiver) {
        notices.forEach(notice -> notice.sendTo(receiver));
        estimate.map(RunEstimate::notices).orElse(List.of()).forEach(notice -> notice.sendTo(receiver));
    }
}
