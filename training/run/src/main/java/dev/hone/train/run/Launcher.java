package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.YamlFile.Section;
import dev.hone.environment.EnvironmentFactory;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodePlayer;
import dev.hone.hub.Hub;
import dev.hone.model.StoredManifest;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.reward.NamedReward;
import dev.hone.stored.StoredRun;
import dev.hone.text.data.guess.RowCache;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.choice.SettingChoice;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.loop.Recipe;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.task.DataCheck;
import dev.hone.train.task.TaskReader;

/**
 * Starts a run for the command line, a pipeline, the server or a Java program. It resolves hub names, and reads the
 * rows and the earlier run once. {@link #choose} first finds the method and the settings that the user has left open.
 */
public final class Launcher {
    /** The records of the settings that do not depend on the method. */
    public static final List<Class<? extends Record>> COMMON = List
            .copyOf(JobSettings.types(List.of(MethodChoice.Given.class, LabelledSettings.class)));
    private final Objectives.Entry method;
    private final Config config;
    private final Optional<TrainingChoice> choice;
    private List<NamedReward> rewards = List.of();
    private List<NamedReward> costs = List.of();
    private Optional<EnvironmentFactory> environments = Optional.empty();
    private UnaryOperator<JobSettings> placement = UnaryOperator.identity();

    /** A program's additions to its settings: a reward or an environment, or answers that it will request by chat. */
    public enum Program {
        NONE, REWARDS, CHATS
    }

    /** @param config from the reader of the choice, if there is one */
    public Launcher(Objectives.Entry method, Config config, Optional<TrainingChoice> choice) {
        this.method = method;
        this.config = config;
        this.choice = choice;
    }

    /** A run whose open settings have the method's defaults. */
    public static Launcher of(Objectives.Entry method, Config config) {
        return new Launcher(method, config, Optional.empty());
    }

    /** A run with a program's values and the settings that were chosen for them. */
    public static Launcher of(TrainingChoice choice, Map<String, ?> values, String origin) {
        return new Launcher(choice.entry(), choice.methodReader().bind(values, origin), Optional.of(choice));
    }

    public static ConfigReader commonReader() { return Methods.reader(COMMON); }

    /** @param bare keys that words without a flag fill */
    public static TrainingChoice choose(List<String> words, List<String> bare, TrainingChoice.Site site) {
        Config common = common(commonReader().given(words, bare));
        return choose(site.files().apply(common), Program.NONE, reader -> reader.parse(words, bare), site);
    }

    public static TrainingChoice choose(Map<String, ?> values, Program program, Consumer<String> notes) {
        return choose(common(values, notes), program, reader -> reader.bind(values, ""),
                TrainingChoice.Site.local(1, notes));
    }

    /** Reads the settings that determine the method, and resolves their hub names. */
    static Config common(Map<String, ?> values, Consumer<String> notes) {
        ConfigReader plain = ConfigReader.of(MethodChoice.SETTINGS); // without the keys of other tools
        Map<String, Object> known = new LinkedHashMap<>(values);
        known.keySet().removeIf(key -> !plain.knows(key));
        return DataCheck.resolve(common(reader -> reader.bind(known, ""), () -> Section.of(values, "")),
                Models.names(notes));
    }

    /** Reads the settings that determine the method, and ignores the others. */
    public static Config common(Section given) { return common(reader -> reader.pick(given), () -> given); }

    /** A misspelt key often causes the mistake, so the message also has the keys that no method knows. */
    private static Config common(Function<ConfigReader, Config> read, Supplier<Section> all) {
        try {
            return read.apply(Methods.reader(MethodChoice.SETTINGS));
        } catch (ConfigException wrong) {
            List<ConfigReader> methods = Objectives.commands().stream().map(Methods::reader).toList();
            throw new ConfigException(Stream.concat(commonReader().unknown(all.get()).stream()
                    .filter(unknown -> methods.stream().noneMatch(method -> method.knows(unknown.key()))),
                    wrong.problems().stream()).distinct().toList());
        }
    }

    /** A resumed run keeps its method and its columns, because today's rules may choose others. */
    private static TrainingChoice choose(Config common, Program program, Function<ConfigReader, Config> read,
            TrainingChoice.Site site) {
        EarlierRun earlier = common.get(RunSettings.class).earlier();
        Optional<Objectives.Entry> stored = Optional.of(earlier.manifest()).filter(StoredManifest::hasSettings)
                .map(StoredRun::method);
        Map<String, Object> columns = earlier.given();
        columns.keySet().removeIf(key -> !DataSettings.MAPPING.contains(key) || common.origins().containsKey(key));
        Map<String, Object> fetched = common.given();
        fetched.keySet().retainAll(Set.of("model", "data", "eval_data")); // a method may read other keys differently
        return TimeAccount.planning(() -> earlier.during(() -> RunRules.of(earlier).during(() -> {
            TaskReader rows = MethodChoice.reader(common.with(columns));
            Supervision signal = stored.flatMap(Launcher::supervision)
                    .orElseGet(() -> MethodChoice.ofRun(common, program, rows, read));
            SettingChoice settings = new SettingChoice(stored.or(() -> Objectives.find(signal.method())).orElseThrow(),
                    read, site, fetched);
            boolean chats = program == Program.CHATS && signal == Supervision.DEMONSTRATIONS;
            return chats ? settings.ofChats() : settings.of(signal, rows);
        })));
    }

    private static Optional<Supervision> supervision(Objectives.Entry method) {
        return Stream.of(Supervision.values()).filter(each -> each.method().equals(method.name())).findFirst()
                .or(() -> TaskReader.supervision(method.kind()));
    }

    public Config config() { return config; }

    /** Adds the functions of a program. */
    public Launcher with(List<NamedReward> rewards, List<NamedReward> costs,
            Optional<EnvironmentFactory> environments) {
        this.rewards = rewards;
        this.costs = costs;
        this.environments = environments;
        return this;
    }

    /** Runs on this CUDA device of the host, unless the settings name one. */
    public Launcher onDevice(int index) {
        placement = settings -> settings.on(index);
        return this;
    }

    public RunSummary run(TrainingJob.RunContext context) { return run(context, context.out()::println); }

    /** @param downloads receives messages about the hub */
    public RunSummary run(TrainingJob.RunContext given, Consumer<String> downloads) {
        Hub hub = Models.names(downloads);
        JobSettings settings = placement.apply(JobSettings.of(DataCheck.resolve(config, hub), Methods.settings(method)))
                .resolved(hub);
        EpisodeLimits limits = settings.find(RolloutSettings.Environment.class).map(RolloutSettings.Environment::limits)
                .orElse(EpisodeLimits.DEFAULT);
        TrainingJob.RunContext context = environments.map(each -> given.with(new EpisodePlayer(each, limits)))
                .orElse(given);
        RowCache rows = choice.map(TrainingChoice::rows).orElseGet(RowCache::new);
        EarlierRun earlier = choice.map(TrainingChoice::earlier).orElseGet(settings.run()::earlier);
        return earlier.during(() -> {
            RunPlan plan = RunRules.of(earlier)
                    .during(() -> rows.during(() -> Recipes.plan(settings, context, rewards, costs)));
            TrainingJob<?> job = new TrainingJob<>(plan, () -> recipe(plan, rows), context, Optional.of(method.name()),
                    choice.map(TrainingChoice::task));
            return job.run();
        });
    }

    private static Recipe<?> recipe(RunPlan plan, RowCache rows) {
        Recipe<?> recipe = rows.during(() -> Recipes.recipe(plan));
        rows.clear();
        return recipe;
    }
}
