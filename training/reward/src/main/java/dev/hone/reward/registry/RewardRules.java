package dev.hone.reward.registry;

import module java.base;

import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Nearest;
import dev.hone.config.Plugins;
import dev.hone.config.Problem;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Log;
import dev.hone.model.hub.Models;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardPlugin;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.RewardText;
import dev.hone.reward.code.CodeRewards;
import dev.hone.reward.judge.HttpReward;
import dev.hone.reward.judge.ImplicitReward;
import dev.hone.reward.judge.ModelReward;
import dev.hone.reward.judge.PersonReward;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.metric.BertScore;
import dev.hone.reward.metric.Bleurt;
import dev.hone.reward.metric.Cider;
import dev.hone.reward.metric.Comet;
import dev.hone.reward.metric.SummaC;
import dev.hone.reward.metric.SummaCConv;
import dev.hone.reward.metric.TableRow;
import dev.hone.reward.metric.TextMetric;
import dev.hone.reward.rule.AnswerRules;
import dev.hone.reward.rule.FieldMatch;
import dev.hone.reward.rule.FormRules;
import dev.hone.reward.rule.JsonRule;
import dev.hone.reward.rule.LengthRules;
import dev.hone.reward.rule.StepRules;

/**
 * The rewards that a configuration can select, and the parser for selections such as {@code numeric_match:2,
 * length(target=50):0.1}. A selection has the form {@code NAME} or {@code NAME(key=value, …)}, optionally with {@code
 * :WEIGHT}. The first setting needs no key: {@code compiles(java)}. Values with commas or parentheses need quotes, lists
 * need square brackets. {@code as=NAME} sets another name for logs, which is required for a second reward of the same
 * type. A {@link RewardPlugin} is selected in the same way.
 */
public final class RewardRules {
    /** The settings of each reward by its name, in the order of the documentation. */
    public static final Map<String, Class<? extends Record>> KINDS = kinds(AnswerRules.NumericMatch.class,
            AnswerRules.ExactMatch.class, AnswerRules.RegexMatch.class, JsonRule.class, FieldMatch.class,
            FormRules.FormatTags.class,
            FormRules.ThinkFormat.class, StepRules.TagCount.class, StepRules.ReasoningSteps.class,
            LengthRules.LengthTarget.class, LengthRules.LengthLimit.class, LengthRules.CosineScaled.class,
            LengthRules.SoftOverlongPunishment.class, LengthRules.RepetitionPenalty.class, AnswerRules.WordList.class,
            FormRules.ReadingEase.class, FormRules.IncreasingNumbers.class, FormRules.SentencesWithDates.class,
            CodeRewards.Compiles.class, CodeRewards.Runs.class,
            CodeRewards.PassesTests.class, TextMetric.class, BertScore.Settings.class, Cider.Settings.class,
            TableRow.Reward.class, SummaC.Settings.class, SummaCConv.Settings.class, Bleurt.Settings.class,
            Comet.Settings.class,
            ModelReward.Settings.class, ImplicitReward.Settings.class, HttpReward.Settings.class,
            JudgeReward.Settings.class, PersonReward.Settings.class);

    private RewardRules() {}

    /** @param types {@link RewardFunction}s or {@link RewardSpec}s */
    @SafeVarargs
    private static Map<String, Class<? extends Record>> kinds(Class<? extends Record>... types) {
        Map<String, Class<? extends Record>> kinds = new LinkedHashMap<>();
        for (var type : types) {
            kinds.put(Objects.requireNonNull(type.getAnnotation(SettingGroup.class)).value(), type);
        }
        return Collections.unmodifiableMap(kinds);
    }

    /**
     * A selected reward that is not open yet.
     *
     * @param name name in logs
     * @param settings a {@link RewardFunction} or a {@link RewardSpec}
     * @param weight factor in the sum
     */
    public record Chosen(String name, Record settings, double weight) {
        /**
         * Opens the reward. Resources are added to {@code owned}, which the caller closes.
         *
         * @param policy a model in memory that outlives the reward
         */
        public NamedReward open(List<AutoCloseable> owned, Optional<Models.Resident> policy) {
            Record here = Models.names(Log.NOTICES).resolve(settings);
            RewardFunction function = here instanceof RewardSpec spec
                    ? policy.map(spec::open).orElseGet(spec::open)
                    : (RewardFunction) here;
            if (function instanceof AutoCloseable closeable) { owned.add(closeable); }
            return new NamedReward(name, function, weight);
        }

        /** As {@link RewardSpec#requireAvailable}. */
        public void requireAvailable() {
            if (settings instanceof RewardSpec spec) { spec.requireAvailable(); }
        }

        public Chosen times(double factor) { return new Chosen(name, settings, weight * factor); }
    }

    /** A reward from a plug-in. */
    private record Plugged(RewardFunction function) implements RewardSpec {
        @Override public RewardFunction open() { return function; }
    }

    /** The reward plug-ins on the class path, by name. */
    public static SortedMap<String, RewardPlugin> plugins() {
        return Plugins.load(RewardPlugin.class, KINDS.keySet());
    }

    /**
     * Parses selections. A selection can be split over several texts, because list settings are split at commas.
     *
     * @throws ConfigException with all mistakes
     */
    public static List<Chosen> parse(List<String> texts) {
        List<Problem> problems = new ArrayList<>();
        List<Chosen> chosen = new ArrayList<>();
        Map<String, RewardPlugin> plugins = plugins();
        for (RewardText.Part part : RewardText.read(String.join(",", texts), problems)) {
            RewardPlugin plugin = plugins.get(part.name());
            (plugin == null ? choose(part, problems) : choose(plugin, part, problems)).ifPresent(chosen::add);
        }
        Set<String> names = new HashSet<>();
        for (Chosen each : chosen) {
            if (!names.add(each.name())) {
                problems.add(new Problem("reward", each.name() + " twice", "unique names", "",
                        "Give one of them another name, such as " + each.name() + "(as=second, …)."));
            }
        }
        if (chosen.isEmpty() && problems.isEmpty()) {
            problems.add(new Problem("reward", "nothing", "at least one reward", "", known()));
        }
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        return List.copyOf(chosen);
    }

    private static Optional<Chosen> choose(RewardPlugin plugin, RewardText.Part part, List<Problem> problems) {
        Map<String, String> options = new LinkedHashMap<>(part.settings());
        String name = Objects.requireNonNullElse(options.remove("as"), part.name());
        if (options.containsKey(RewardText.FIRST)) {
            problems.add(new Problem("reward", options.get(RewardText.FIRST), "key=value", part.where(),
                    "Each option of a plug-in needs its key."));
            return Optional.empty();
        }
        try {
            return Optional.of(new Chosen(name, new Plugged(plugin.with(options)), part.weight()));
        } catch (IllegalArgumentException refused) {
            problems.add(new Problem(part.name(), "the options " + options,
                    "options of the plug-in in " + Plugins.jar(plugin.getClass()), part.where(),
                    refused.getMessage() + "."));
            return Optional.empty();
        }
    }

    public static Optional<Chosen> choose(RewardText.Part part, List<Problem> problems) {
        Class<? extends Record> type = KINDS.get(part.name());
        if (type == null) {
            problems.add(new Problem("reward", part.name(), "the name of a reward", part.where(),
                    Nearest.of(part.name(), names())
                            .map(near -> "Did you mean " + near + "? ").orElse("") + known()));
            return Optional.empty();
        }
        List<String> flags = new ArrayList<>();
        for (Map.Entry<String, String> setting : part.settings().entrySet()) {
            String key = setting.getKey();
            if (key.equals(RewardText.FIRST)) {
                if (type.getRecordComponents().length == 0) {
                    problems.add(new Problem("reward", setting.getValue(), "key=value", part.where(),
                            part.name() + " has no settings."));
                    return Optional.empty();
                }
                key = snakeCase(type.getRecordComponents()[0].getName());
            }
            if (!key.equals("as")) { flags.add("--" + key + "=" + setting.getValue()); }
        }
        try {
            Record settings = ConfigReader.of(List.of(type))
                    .parseOptions(flags, key -> part.name() + "(" + key + "=…)").get(type);
            return Optional.of(new Chosen(part.settings().getOrDefault("as", part.name()), settings, part.weight()));
        } catch (ConfigException refused) {
            refused.problems().forEach(problem -> problems.add(new Problem(part.name() + "." + problem.key(),
                    problem.found(), problem.expected(), part.where(), problem.advice())));
            return Optional.empty();
        }
    }

    private static String snakeCase(String name) { return name.replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT); }

    /** The names of all rewards, with those of plug-ins. */
    public static List<String> names() {
        return Stream.concat(KINDS.keySet().stream(), plugins().keySet().stream()).toList();
    }

    private static String known() { return "There are " + String.join(", ", names()) + "."; }
}
