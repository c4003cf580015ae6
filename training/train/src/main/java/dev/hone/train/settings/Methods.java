package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Dialect;
import dev.hone.config.ForeignTool;
import dev.hone.config.io.JarFiles;
import dev.hone.objective.Need;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.advantage.Advantage.GroupRelative;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.advantage.ReferenceSync;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.policy.KlPenaltyObjective;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;

/** The settings of each training method. */
public final class Methods {
    /** Tools whose configurations {@code hone config import} converts. */
    public static final List<ForeignTool> TOOLS = resource("tools.txt").lines()
            .map(table -> ForeignTool.of(resource(table))).toList();
    private static final Dialect TRL = Dialect.of(resource("trl.yaml")).withRelatives(TOOLS);

    private Methods() {}

    static String resource(String name) { return JarFiles.text(Methods.class, name); }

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
        Class<? extends Record> objective = entry.type();
        Class<? extends Record> questions = ComparisonSettings.Questions.class;
        return switch (entry.kind()) {
            case DEMONSTRATIONS -> List.of(objective, RehearsalSettings.class, questions);
            case DISTILLATION -> List.of(objective, TeacherSettings.class, TeacherServer.class, questions);
            case PAIRS ->
                List.of(LabelledSettings.class, objective, ImitationSettings.class, ReferenceSettings.class,
                        ReferenceSync.class, RehearsalSettings.class, questions);
            case LABELS ->
                List.of(LabelledSettings.class, objective, ImitationSettings.class, ReferenceSettings.class,
                        RehearsalSettings.class, questions);
            case OFFLINE_RL -> List.of(LabelledSettings.class, objective, ImitationSettings.class, QHeadSettings.class);
            case REWARD_MODEL -> List.of(LabelledSettings.class, objective, ScoreSettings.class);
            case POLICY_GRADIENT, SELECTION, ONLINE_PAIRS -> online(entry);
        };
    }

    /** The default of {@code kl_samples} in a new run of a method. */
    public static int klSamples(String method) {
        return Integer.parseInt(MethodDefaults.of(method).of(_ -> Optional.empty()).getOrDefault("kl_samples", "0"));
    }

    private static List<Class<? extends Record>> online(Objectives.Entry entry) {
        List<Class<? extends Record>> records = new ArrayList<>(List.of(entry.type(), RolloutSettings.class,
                RewardSettings.class, RolloutSettings.Environment.class));
        records.addAll(entry.extraSettings());
        if (!ConfigReader.of(records).knows("missing_eos_penalty")) { records.add(MissingEosPenalty.class); }
        records.addAll(List.of(ProtectionSettings.class, SamplerSettings.class));
        if (entry.kind() != MethodKind.SELECTION) { records.add(FrozenReference.class); }
        if (entry.kind() == MethodKind.POLICY_GRADIENT) {
            records.addAll(List.of(PtxSettings.class, RolloutSettings.Asynchronous.class));
        }
        records.add(entry.extraSettings().contains(RewardShaping.class) ? KlSettings.class : KlSettings.KlBound.class);
        records.add(KlSettings.KlMetric.class);
        if (entry.extraSettings().contains(Gae.class) || entry.make().needs().contains(Need.VALUES)) {
            records.add(CriticSettings.class);
        }
        if (entry.extraSettings().contains(GroupRelative.class)) { records.add(GroupSettings.class); }
        if (KlPenaltyObjective.class.isAssignableFrom(entry.type())) { records.add(BetaSettings.class); }
        if (entry.extraSettings().contains(Lagrangian.class)) { records.add(CostSettings.class); }
        records.addAll(List.of(RehearsalSettings.class, ComparisonSettings.Questions.class));
        return records;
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
                        + Objectives.commands().stream().map(Objectives.Entry::name)
                                .collect(Collectors.joining(", "))));
        return JobSettings.of(values.apply(reader(entry)), settings(entry));
    }
}
