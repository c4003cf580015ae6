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
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;

/** Checks data files and their columns without a model, so that a mistake costs no download. */
public final class DataCheck {
    /** Settings that name several kinds of data. */
    public interface Source {
        List<Reading> readings();
    }

    public record Reading(DataSettings data, DataKind kind, ReadMode mode) {}

    private DataCheck() {}

    /** Like {@link Hub#resolve(Config)}, but fetches and checks the data before it fetches a model. */
    public static Config resolve(Config config, Hub given) {
        Hub hub = config.find(RunSettings.class).map(run -> given.resuming(run.earlier().manifest().settingsByWord()))
                .orElse(given);
        List<String> remote = names(config, kind -> kind != Setting.Names.DATASET && kind != Setting.Names.OTHER)
                .filter(Hub::isRemote).toList();
        if (remote.isEmpty()) { return hub.resolve(config); }
        Config withData = hub.resolveData(config);
        require(withData, remote.stream().anyMatch(name -> Hub.cached(name).isEmpty()));
        return hub.resolve(withData);
    }

    /**
     * Checks the first rows of the local data of any command. Data sets on the hub are left out.
     *
     * @throws dev.hone.text.DataException if a file is missing or unreadable, or if its columns do not fit the command
     */
    public static void require(Config config) { require(config, false); }

    /** @param whole whether to check all rows */
    private static void require(Config config, boolean whole) {
        local(names(config, Setting.Names.DATASET::equals).toList()).forEach(input -> DataFiles.find(List.of(input)));
        config.records().stream().filter(Source.class::isInstance).flatMap(each -> ((Source) each).readings().stream())
                .forEach(each -> require(DataFolder.forTraining(local(each.data().inputs())),
                        List.of(each.data().readOptions(each.kind())), each.mode(), whole));
        Optional<DataSettings> settings = config.find(DataSettings.class).or(() -> asDataSettings(config));
        if (settings.isEmpty() || settings.get().hasStreams()) { return; }
        // A resumed run keeps its own reading, which today's detection may refuse.
        if (config.find(RunSettings.class).filter(run -> !run.resumedSettings().isEmpty()).isPresent()) { return; }
        DataSettings data = settings.get();
        if (mayBeClasses(config, data, whole)) { return; }
        List<ReadOptions> readings = kinds(config, data).stream()
                .map(kind -> data.readOptions(kind).withFields(data.fields())).toList();
        ReadMode mode = config.find(RunSettings.class).isPresent() ? ReadMode.COMBINED : ReadMode.EACH;
        require(DataFolder.forTraining(local(data.inputs())), readings, mode, whole);
        require(DataFolder.forEvaluation(local(data.evalInputs())), readings, mode, whole);
    }

    private static void require(List<String> inputs, List<ReadOptions> readings, ReadMode mode, boolean whole) {
        if (!inputs.isEmpty()) { DatasetReader.requireAny(inputs, readings, mode, whole); }
    }

    /** Whether the command is {@code hone train}. */
    private static boolean chooses(Config config) {
        return config.find(LabelledSettings.class).isPresent() && config.find(RunSettings.class).isPresent()
                && config.find(Objective.class).isEmpty();
    }

    /** For {@code hone train}, the model decides whether two columns with other names are a text and its class. */
    private static boolean mayBeClasses(Config config, DataSettings data, boolean whole) {
        boolean certain = config.find(ClassObjective.class).isPresent();
        List<String> inputs = DataFolder.forTraining(local(data.inputs()));
        if (!certain && !chooses(config)) { return false; }
        if (data.promptField().isEmpty() != data.completionField().isEmpty()) { return false; }
        ReadOptions options = data.readOptions(DataKind.GRADED);
        if (inputs.isEmpty()) { return true; }
        Optional<ClassColumns> found = ClassColumns.find(inputs, options, certain);
        found.filter(_ -> whole).ifPresent(columns -> columns.read(inputs, options.withCharacters(1)));
        if (found.isPresent()) { return true; }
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
        if (objective.isEmpty() && data.promptField().isEmpty() != data.completionField().isEmpty()) {
            return List.of(DataKind.PROMPTS);
        }
        if (objective.isEmpty()) {
            TaskReader reader = new TaskReader(data.with(local(data.inputs())), false);
            boolean onlyData = chooses(config) && !local(data.inputs()).isEmpty() && Stream
                    .of("reward", "reward_model", "environment", "teacher_model", "teacher_url", "privileged_context")
                    .noneMatch(config.origins()::containsKey);
            return Optional.of(reader).filter(_ -> onlyData).flatMap(each -> each.supervision(true))
                    .map(found -> List.of(reader.options(found).kind())).orElse(List.of(DataKind.values()));
        }
        if (objective.get() instanceof ClassObjective classes) {
            return List.of(classes.ofSteps() ? DataKind.STEPS : DataKind.GRADED);
        }
        MethodKind method = MethodKind.of(objective.get().getClass(), config.find(RolloutSettings.class).isPresent());
        if (method == MethodKind.DISTILLATION) { return List.of(DataKind.DEMONSTRATIONS); }
        return TaskReader.supervision(method).map(found -> List.of(new TaskReader(data, false).options(found).kind()))
                .orElse(List.of(DataKind.PREFERENCES, DataKind.RANKED, DataKind.GRADED, DataKind.SAFETY));
    }

    /** Commands such as {@code generate} and {@code score} declare the keys for files and columns in other records. */
    private static Optional<DataSettings> asDataSettings(Config config) {
        Map<String, Object> values = new HashMap<>(config.toMap());
        if (values.get("columns") instanceof Map<?, ?> roles && !roles.isEmpty()) { // these commands allow both
            Stream.of("prompt", "completion").filter(roles::containsKey)
                    .forEach(role -> values.replace(role + "_field", ""));
        }
        values.keySet().retainAll(DataSettings.READING);
        boolean readsRows = values.containsKey("prompt_field") && values.get("data") instanceof List<?> files
                && !files.isEmpty();
        return readsRows ? Optional.of(ConfigReader.record(DataSettings.class, values)) : Optional.empty();
    }

    private static List<String> local(List<String> inputs) {
        return inputs.stream().filter(input -> !Hub.isRemote(Described.of(input).name())).toList();
    }

    private static Stream<String> names(Config config, Predicate<Setting.Names> kinds) {
        return config.inputs(kinds).values().stream().flatMap(List::stream).map(text -> Described.of(text).name());
    }
}
