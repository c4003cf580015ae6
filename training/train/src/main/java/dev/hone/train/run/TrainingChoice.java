package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.model.ModelException;
import dev.hone.model.StoredManifest;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.ParameterCount;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.text.DataException;
import dev.hone.text.data.ClassColumns;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.run.SettingRules.ModelProfile;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.task.DataCheck;
import dev.hone.train.task.Task;
import dev.hone.train.task.TaskReader;

/**
 * The method and the settings that {@code hone train} chooses. A resumed run gets the settings that it has stored.
 *
 * @param settings values for the keys that the user has left open, as on the command line
 */
public record TrainingChoice(Task task, Map<String, String> settings) {
    /** The records of the settings that do not depend on the method. */
    public static final List<Class<? extends Record>> TYPES = List
            .copyOf(JobSettings.types(List.of(MethodChoice.Given.class, LabelledSettings.class)));

    public TrainingChoice { settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings)); }

    /** A reader of {@link #TYPES}. */
    public static ConfigReader reader() { return Methods.reader(TYPES); }

    /**
     * Chooses for a command line.
     *
     * @param bare keys that words without a flag fill
     * @param notes receives messages about downloads
     */
    public static TrainingChoice of(List<String> words, List<String> bare, Consumer<String> notes) {
        Config common = DataCheck.resolve(Methods.reader(MethodChoice.SETTINGS).pick(reader().given(words, bare)),
                Models.names(notes));
        return choose(common, false, reader -> reader.parse(words, bare));
    }

    /**
     * Chooses for settings by key.
     *
     * @param rewarded whether the program adds a reward function or an environment
     */
    public static TrainingChoice of(Map<String, ?> given, boolean rewarded, Consumer<String> notes) {
        return choose(common(given, notes), rewarded, reader -> reader.bind(given, ""));
    }

    /** Reads the settings that determine the method, and resolves hub names. */
    static Config common(Map<String, ?> given, Consumer<String> notes) {
        ConfigReader plain = ConfigReader.of(MethodChoice.SETTINGS); // without the keys of other tools
        Map<String, Object> known = new LinkedHashMap<>(given);
        known.keySet().removeIf(key -> !plain.knows(key));
        return DataCheck.resolve(Methods.reader(MethodChoice.SETTINGS).bind(known, ""), Models.names(notes));
    }

    private static TrainingChoice choose(Config common, boolean rewarded, Function<ConfigReader, Config> read) {
        TaskReader rows = MethodChoice.reader(common);
        Supervision signal = MethodChoice.of(common, rewarded, rows);
        ConfigReader reader = Methods.reader(Objectives.find(signal.method()).orElseThrow());
        Config config = read.apply(reader);
        Map<String, Object> given = new HashMap<>(config.toMap());
        given.keySet().retainAll(config.origins().keySet());
        ModelSettings model = common.get(ModelSettings.class);
        RunSettings run = config.get(RunSettings.class);
        Task task = rows.read(signal, model.text(), run);
        Map<String, String> chosen = stored(run)
                .map(values -> SettingRules.open(values, given.keySet()))
                .orElseGet(() -> SettingRules.choose(task,
                        profile(model, config.get(AdapterSettings.class)), given, run.hasVerdict()));
        if (signal == Supervision.CLASSES && !given.containsKey("columns")) {
            ClassColumns columns = rows.classes().orElseThrow();
            chosen.put("columns", (given.containsKey("prompt_field") ? "" : "completion=" + columns.text() + ",")
                    + "label=" + columns.label());
        }
        chosen.keySet().retainAll(reader.keys());
        return new TrainingChoice(task, chosen);
    }

    /** The values that a resumed run has set; empty for a new run. */
    private static Optional<Map<String, String>> stored(RunSettings run) {
        if (!run.resume()) { return Optional.empty(); }
        StoredManifest manifest = StoredManifest.read(run.out());
        Map<String, String> values = new HashMap<>();
        manifest.settings().forEach((key, value) -> values.put(key, MainSettings.formatValue(value)));
        values.keySet().retainAll(manifest.origins().keySet());
        return Optional.of(values).filter(_ -> manifest.hasSettings());
    }

    private static ModelProfile profile(ModelSettings model, AdapterSettings adapter) {
        ParameterCount count = GpuWeights.count(model.model());
        double frozen = weightBytes(count, model.computed().bytes());
        double merging = weightBytes(count, Float.BYTES) + (model.place().isCpu() ? frozen : 0);
        return new ModelProfile(count.parameters(), count.load().hidden(), TaskReader.isEncoder(model.model()), frozen,
                Machine.memory(model.place()),
                adapter.former(model).isPresent(), merging <= 0.8 * Machine.memory(Device.CPU));
    }

    private static double weightBytes(ParameterCount count, double each) {
        return (count.parameters() - count.projected()) * each + count.projected() * count.frozenBytes(each);
    }

    /**
     * The flags for rate and length that the rules choose for a run's model, data and {@code train_mode}. Empty if the
     * run has these values already, or if the rules do not cover its method.
     */
    public static Optional<String> advice(JobSettings job) {
        Optional<Supervision> signal = TaskReader.supervision(RunPlan.of(job).kind());
        if (signal.isEmpty()) { return Optional.empty(); }
        Map<String, Object> values = job.toMap();
        Map<String, Object> kept = new HashMap<>(values);
        kept.keySet()
                .removeAll(List.of(SettingRules.RATE, SettingRules.BATCH, SettingRules.EPOCHS, SettingRules.STEPS));
        kept.remove("gradient_accumulation_steps", 1);
        kept.remove("beta", 0.0);
        Map<String, String> chosen;
        Task task;
        try {
            task = new TaskReader(job.data(),
                    job.find(LabelledSettings.class).orElseGet(LabelledSettings::defaults), false)
                    .read(signal.get(), job.text(), job.run());
            chosen = SettingRules.choose(task, profile(job.model(), job.adapter()), kept, job.run().hasVerdict());
        } catch (DataException | ModelException | ConfigException unreadable) {
            return Optional.empty(); // the files may be gone at the end of a run
        }
        if (chosen.containsKey(SettingRules.EPOCHS)) { chosen.put(SettingRules.STEPS, "-1"); }
        chosen.keySet().retainAll(values.keySet());
        chosen.entrySet().removeIf(each -> each.getValue().equals(MainSettings.formatValue(values.get(each.getKey()))));
        return Optional.of(String.join(" ", new TrainingChoice(task, chosen).flags()))
                .filter(text -> !text.isEmpty());
    }

    public Supervision supervision() { return task.supervision(); }

    /** Name of the method's command. */
    public String method() { return supervision().method(); }

    /** The chosen settings as words of a command line. */
    public List<String> flags() {
        return settings.entrySet().stream().flatMap(each -> Stream.of("--" + each.getKey(), each.getValue())).toList();
    }

    /** The user's settings together with the chosen ones. */
    public Map<String, Object> addedTo(Map<String, ?> given) {
        Map<String, Object> all = new LinkedHashMap<>(given);
        settings.forEach((key, text) -> all.put(key, typed(key, text)));
        return all;
    }

    /** Settings by key refuse numbers and truth values as text. */
    private static Object typed(String key, String text) {
        if (key.equals("columns")) {
            return Stream.of(text.split(",(?=label=)")).map(role -> role.split("=", 2))
                    .collect(Collectors.toMap(role -> role[0], role -> role[1]));
        }
        if (text.matches("true|false")) { return Boolean.valueOf(text); }
        if (text.matches("-?\\d+")) { return Long.valueOf(text); }
        return text.matches("-?[\\d.]+([eE]-?\\d+)?") ? Double.valueOf(text) : text;
    }
}
