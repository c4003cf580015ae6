package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Dialect;
import dev.hone.config.ForeignTool;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.AlignedInputs;
import dev.hone.objective.Need;
import dev.hone.objective.TeacherInputs;
import dev.hone.objective.TokenInputs;
import dev.hone.objective.UnpairedObjective;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.advantage.ReferenceSync;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.objective.registry.Objectives;

/** The settings of each training method. */
public final class Methods {
    /** Tools whose configurations {@code hone config import} converts. */
    public static final List<ForeignTool> TOOLS = resource("tools.txt").lines()
            .map(table -> ForeignTool.of(resource(table))).toList();
    private static final Dialect TRL = Dialect.of(resource("trl.yaml")).withRelatives(TOOLS);

    private Methods() {}

    static String resource(String name) {
        try (InputStream yaml = Methods.class.getResourceAsStream(name)) {
            return new String(Objects.requireNonNull(yaml, name).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A reader of these records that also accepts TRL configurations. */
    public static ConfigReader reader(List<? extends Class<? extends Record>> records) {
        return ConfigReader.of(records).with(TRL);
    }

    /** A reader of all settings of a method's command, with the method's defaults. */
    public static ConfigReader reader(Objectives.Entry entry) {
        return reader(JobSettings.types(settings(entry))).with(MethodDefaults.of(entry.name()));
    }

    /** The records of a method's settings, including the objective. */
    public static List<Class<? extends Record>> settings(Objectives.Entry entry) {
        List<Class<? extends Record>> own = new ArrayList<>(ofMethod(entry));
        boolean answers = !own.contains(ScoreSettings.class) && !own.contains(QHeadSettings.class);
        if (answers) { own.add(ComparisonSettings.Questions.class); }
        return own;
    }

    private static List<Class<? extends Record>> ofMethod(Objectives.Entry entry) {
        if (!entry.extraSettings().isEmpty() || Objectives.inputs(entry.type()) == RolloutInputs.class) {
            return online(entry);
        }
        if (Objectives.inputs(entry.type()) == TokenInputs.class) { return List.of(entry.type()); }
        if (learnsFromTeacher(entry)) { return List.of(entry.type(), TeacherSettings.class, TeacherServer.class); }
        List<Class<? extends Record>> own = new ArrayList<>(List.of(LabelledSettings.class, entry.type()));
        if (PreferenceObjective.class.isAssignableFrom(entry.type())) {
            own.addAll(List.of(ReferenceSettings.class, ReferenceSync.class));
        } else if (UnpairedObjective.class.isAssignableFrom(entry.type())) {
            own.add(ReferenceSettings.class);
        } else if (Objectives.inputs(entry.type()) == IlqlInputs.class) {
            own.add(QHeadSettings.class);
        } else {
            own.add(ScoreSettings.class);
        }
        return own;
    }

    /** Whether the method learns from the predictions of a teacher. */
    public static boolean learnsFromTeacher(Objectives.Entry entry) {
        return List.of(TeacherInputs.class, AlignedInputs.class).contains(Objectives.inputs(entry.type()));
    }

    private static List<Class<? extends Record>> online(Objectives.Entry entry) {
        List<Class<? extends Record>> own = new ArrayList<>(List.of(entry.type(), RolloutSettings.class,
                RewardSettings.class, RolloutSettings.Environment.class));
        own.addAll(entry.extraSettings());
        if (Objectives.inputs(entry.type()) != TokenInputs.class) { own.add(FrozenReference.class); }
        if (Objectives.inputs(entry.type()) == RolloutInputs.class) {
            own.addAll(List.of(PtxSettings.class, RolloutSettings.Asynchronous.class));
        }
        if (entry.extraSettings().contains(RewardShaping.class)) { own.add(KlSettings.class); }
        if (entry.extraSettings().contains(Gae.class) || entry.make().needs().contains(Need.VALUES)) {
            own.add(CriticSettings.class);
        }
        if (entry.extraSettings().contains(Lagrangian.class)) { own.add(CostSettings.class); }
        return own;
    }

    /**
     * Creates the settings of a run from a map. The keys are the options of the objective's command; missing ones have
     * their defaults.
     *
     * @param objective name, such as {@code dpo}
     * @throws dev.hone.config.ConfigException if a key or value is invalid
     */
    public static JobSettings settings(String objective, Map<String, ?> values) {
        return settings(objective, reader -> reader.bind(values, ""));
    }

    /** As {@link #settings(String, Map)}, from command-line arguments. */
    public static JobSettings settings(String objective, List<String> words) {
        return settings(objective, reader -> reader.parse(words));
    }

    private static JobSettings settings(String objective, Function<ConfigReader, Config> values) {
        Objectives.Entry entry = Objectives.find(objective).orElseThrow(
                () -> new IllegalArgumentException("no objective is called " + objective + ", expected one of "
                        + Objectives.all().stream().map(Objectives.Entry::name).collect(Collectors.joining(", "))));
        return JobSettings.of(values.apply(reader(entry)), settings(entry));
    }
}
