package dev.hone.train.task;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Described;
import dev.hone.config.Setting;
import dev.hone.hub.Hub;
import dev.hone.objective.ClassObjective;
import dev.hone.objective.Objective;
import dev.hone.objective.registry.MethodKind;
import dev.hone.text.data.ClassColumns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.SchemaDetector;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;

/** Checks data files and their columns without a model, so that a mistake costs no download. */
public final class DataCheck {
    private static final Set<String> READING_KEYS = Set.of("data", "dataset_text_field", "messages_field",
            "prompt_field",
            "completion_field");

    private DataCheck() {}

    /** Like {@link Hub#resolve(Config)}, but fetches and checks the data before it fetches a model. */
    public static Config resolve(Config config, Hub given) {
        Hub hub = config.find(RunSettings.class).map(run -> given.resuming(run.earlier().manifest().settingsByWord()))
                .orElse(given);
        Stream<String> models = names(config, kind -> kind != Setting.Names.DATASET && kind != Setting.Names.OTHER);
        if (models.noneMatch(Hub::isRemote)) { return hub.resolve(config); }
        Config withData = hub.resolveData(config);
        require(withData);
        return hub.resolve(withData);
    }

    /**
     * Checks the local data of any command. Data sets on the hub are left out.
     *
     * @throws dev.hone.text.DataException if a file is missing or unreadable, or if its columns do not fit the command
     */
    public static void require(Config config) {
        local(names(config, Setting.Names.DATASET::equals).toList()).forEach(input -> DataFiles.find(List.of(input)));
        Optional<DataSettings> settings = config.find(DataSettings.class).or(() -> asDataSettings(config));
        if (settings.isEmpty() || settings.get().hasStreams()) { return; }
        // A resumed run keeps its own reading, which today's detection may refuse.
        if (config.find(RunSettings.class).filter(run -> !run.resumedSettings().isEmpty()).isPresent()) { return; }
        DataSettings data = settings.get();
        LabelledSettings labelled = config.find(LabelledSettings.class).orElseGet(LabelledSettings::defaults);
        if (mayBeClasses(config, data, labelled)) { return; }
        List<ReadOptions> readings = kinds(config, data).stream()
                .map(kind -> kind == DataKind.DEMONSTRATIONS ? data.readOptions() : labelled.readOptions(data, kind))
                .toList();
        for (List<String> inputs : List.of(DataFolder.forTraining(local(data.inputs())),
                DataFolder.forEvaluation(local(data.evalInputs())))) {
            if (!inputs.isEmpty()) { SchemaDetector.requireAny(inputs, readings); }
        }
    }

    /** For {@code hone train}, the model decides whether two columns with other names are a text and its class. */
    private static boolean mayBeClasses(Config config, DataSettings data, LabelledSettings labelled) {
        boolean certain = config.find(ClassObjective.class).isPresent();
        List<String> inputs = DataFolder.forTraining(local(data.inputs()));
        boolean chooses = Stream.of(LabelledSettings.class, RunSettings.class)
                .allMatch(type -> config.find(type).isPresent())
                && config.find(Objective.class).isEmpty();
        if (!certain && !chooses) { return false; }
        if (data.promptField().isEmpty() != data.completionField().isEmpty()) { return false; }
        ReadOptions options = labelled.readOptions(data, DataKind.GRADED);
        if (inputs.isEmpty() || ClassColumns.find(inputs, options, certain).isPresent()) { return true; }
        Optional<ClassColumns> possible = ClassColumns.find(inputs, options, true);
        if (possible.isEmpty()) { return false; }
        ModelSettings model = config.find(ModelSettings.class).orElseThrow();
        if (Files.isDirectory(model.model())) { return TaskReader.isEncoder(model.model()); }
        List<Sample> rows = possible.get().read(inputs, options).samples();
        return rows.stream().map(row -> possible.get().cell(row)).distinct().count() * 2 <= rows.size(); // classes repeat
    }

    /** The kinds of data that the command may accept. If none fits, the message is about the first. */
    private static List<DataKind> kinds(Config config, DataSettings data) {
        Optional<Record> objective = config.records().stream().filter(Objective.class::isInstance).findFirst();
        if (objective.isEmpty()) {
            return data.promptField().isEmpty() == data.completionField().isEmpty()
                    ? List.of(DataKind.values())
                    : List.of(DataKind.PROMPTS);
        }
        if (objective.get() instanceof ClassObjective classes) {
            return List.of(classes.ofSteps() ? DataKind.STEPS : DataKind.GRADED);
        }
        return switch (MethodKind.of(objective.get().getClass(), config.find(RolloutSettings.class).isPresent())) {
            case DEMONSTRATIONS, DISTILLATION -> List.of(DataKind.DEMONSTRATIONS);
            case PAIRS -> List.of(DataKind.PREFERENCES);
            case LABELS -> List.of(DataKind.JUDGED);
            case OFFLINE_RL -> List.of(DataKind.GRADED);
            case REWARD_MODEL -> List.of(DataKind.PREFERENCES, DataKind.RANKED, DataKind.GRADED, DataKind.SAFETY);
            case POLICY_GRADIENT, SELECTION, ONLINE_PAIRS -> List.of(DataKind.PROMPTS);
        };
    }

    /** Commands such as {@code generate} and {@code score} declare the keys for files and columns in other records. */
    private static Optional<DataSettings> asDataSettings(Config config) {
        Map<String, Object> values = new HashMap<>(config.toMap());
        boolean namesRoles = values.get("columns") instanceof Map<?, ?> roles && !roles.isEmpty();
        values.keySet().retainAll(READING_KEYS);
        boolean readsRows = values.containsKey("prompt_field") && values.get("data") instanceof List<?> files
                && !files.isEmpty();
        return readsRows && !namesRoles
                ? Optional.of(ConfigReader.record(DataSettings.class, values))
                : Optional.empty();
    }

    private static List<String> local(List<String> inputs) {
        return inputs.stream().filter(input -> !Hub.isRemote(Described.of(input).name())).toList();
    }

    private static Stream<String> names(Config config, Predicate<Setting.Names> kinds) {
        return config.inputs(kinds).values().stream().flatMap(List::stream).map(text -> Described.of(text).name());
    }
}
