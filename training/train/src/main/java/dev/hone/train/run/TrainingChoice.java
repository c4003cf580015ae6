package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Internal;
import dev.hone.config.io.Notice;
import dev.hone.model.ModelException;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.run.SettingRules.ModelProfile;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.task.DataCheck;
import dev.hone.train.task.Task;
import dev.hone.train.task.TaskReader;

/**
 * The method and the settings that {@code hone train} chooses. A resumed run gets its stored ones.
 *
 * @param settings typed values for the keys that the user has left open
 * @param sized whether {@code time_budget} has set the steps
 * @param notices about the kind of the rows and about the chosen values
 * @param estimate empty if the run will refuse its settings or its data
 */
public record TrainingChoice(Objectives.Entry entry, Task task, Map<String, Object> settings, boolean sized,
        List<Notice> notices,
        Optional<RunEstimate> estimate) {
    /** The records of the settings that do not depend on the method. */
    public static final List<Class<? extends Record>> TYPES = List
            .copyOf(JobSettings.types(List.of(MethodChoice.Given.class, LabelledSettings.class)));
    /** The origin of chosen settings, in messages and in the manifest. */
    public static final String ORIGIN = "chosen by hone train";
    private static final String COLUMNS = "columns";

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
    @Internal
    public static List<String> choosableKeys() { return SettingRules.KEYS; }

    /** A reader of {@link #TYPES}. */
    public static ConfigReader reader() { return Methods.reader(TYPES); }

    /** Chooses for a command line that runs on one device. */
    public static TrainingChoice of(List<String> words, List<String> bare, Consumer<String> notes) {
        return of(words, bare, Site.local(1, notes));
    }

    /** @param bare keys that words without a flag fill */
    public static TrainingChoice of(List<String> words, List<String> bare, Site site) {
        Config common = site.files().apply(Methods.reader(MethodChoice.SETTINGS).pick(reader().given(words, bare)));
        return choose(common, false, reader -> reader.parse(words, bare), site);
    }

    /**
     * Chooses for settings by key.
     *
     * @param rewarded whether the program adds a reward function or an environment
     */
    public static TrainingChoice of(Map<String, ?> given, boolean rewarded, Consumer<String> notes) {
        return choose(common(given, notes), rewarded, reader -> reader.bind(given, ""), Site.local(1, notes));
    }

    /**
     * Chooses the settings of a given method for a new run.
     *
     * @param supervision of the method's rows
     * @param read reads the given settings
     */
    public static TrainingChoice of(Objectives.Entry method, Supervision supervision,
            Function<ConfigReader, Config> read, Site site) {
        Config named = read.apply(Methods.reader(method));
        Config config = site.files().apply(named);
        Map<String, Object> paths = paths(named, config);
        ModelSettings model = config.get(ModelSettings.class);
        LabelledSettings labelled = JobSettings.of(config, Methods.settings(method)).find(LabelledSettings.class)
                .orElseGet(LabelledSettings::defaults);
        Task task = new TaskReader(config.get(DataSettings.class), labelled, false).read(supervision, model.text(),
                config.get(RunSettings.class));
        return new SettingChoice(method, task, config, site.hardware().apply(model),
                values -> withValues(read.apply(Methods.reader(method).preset(values, ORIGIN)), paths)).fresh();
    }

    /** Reads the settings that determine the method, and resolves hub names. */
    static Config common(Map<String, ?> given, Consumer<String> notes) {
        ConfigReader plain = ConfigReader.of(MethodChoice.SETTINGS); // without the keys of other tools
        Map<String, Object> known = new LinkedHashMap<>(given);
        known.keySet().removeIf(key -> !plain.knows(key));
        return DataCheck.resolve(Methods.reader(MethodChoice.SETTINGS).bind(known, ""), Models.names(notes));
    }

    private static TrainingChoice choose(Config common, boolean rewarded, Function<ConfigReader, Config> read,
            Site site) {
        Optional<StoredChoice> stored = StoredChoice.of(common.get(RunSettings.class));
        TaskReader rows = MethodChoice.reader(withStoredColumns(common, stored));
        Supervision signal = stored.flatMap(StoredChoice::supervision)
                .orElseGet(() -> MethodChoice.of(common, rewarded, rows));
        Objectives.Entry entry = stored.map(StoredChoice::method)
                .orElseGet(() -> Objectives.find(signal.method()).orElseThrow());
        Config named = read.apply(Methods.reader(entry));
        Map<String, Object> fetched = paths(named, common);
        fetched.keySet().retainAll(Set.of("model", "data", "eval_data")); // a method may read other keys differently
        Config config = site.files().apply(withValues(named, fetched));
        Map<String, Object> paths = paths(named, config);
        ModelSettings model = config.get(ModelSettings.class);
        Task task = rows.read(signal, model.text(), config.get(RunSettings.class));
        SettingChoice choice = new SettingChoice(entry, task, config, site.hardware().apply(model),
                values -> withValues(read.apply(Methods.reader(entry).preset(values, ORIGIN)), paths));
        return stored.isPresent() ? choice.resumed(stored.get().settings()) : choice.fresh();
    }

    /** The local paths that have replaced hub names, by key. With them, no name is looked up again. */
    private static Map<String, Object> paths(Config named, Config resolved) {
        Map<String, Object> before = named.toMap();
        Map<String, Object> paths = new HashMap<>(resolved.toMap());
        paths.keySet().retainAll(named.origins().keySet());
        paths.entrySet().removeAll(before.entrySet());
        return paths;
    }

    private static Config withValues(Config config, Map<String, Object> values) {
        return values.isEmpty() ? config : config.map(record -> RunPlan.changed(record, values));
    }

    private static Config withStoredColumns(Config common, Optional<StoredChoice> stored) {
        Optional<Object> columns = stored.map(each -> each.settings().get(COLUMNS));
        if (columns.isEmpty() || common.origins().containsKey(COLUMNS)) { return common; }
        return common.map(record -> record instanceof LabelledSettings
                ? RunPlan.changed(record, Map.of(COLUMNS, columns.get()))
                : record);
    }

    /**
     * The settings for rate and length that the rules choose for a run's model, task and {@code train_mode}, without
     * those that the run has already. Empty if the model's files are gone.
     */
    public static Map<String, Object> changes(JobSettings job, Task task) {
        Map<String, Object> values = job.toMap();
        Map<String, Object> kept = new HashMap<>(values);
        kept.keySet()
                .removeAll(List.of(SettingRules.RATE, SettingRules.BATCH, SettingRules.EPOCHS, SettingRules.STEPS));
        kept.remove("gradient_accumulation_steps", 1);
        kept.remove("beta", 0.0);
        Map<String, Object> chosen;
        try {
            ModelProfile profile = SettingChoice.profile(job.model(), job.adapter(), Hardware.local(job.model(), 1), 0);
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
