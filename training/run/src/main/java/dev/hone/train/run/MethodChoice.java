package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.AdapterFolder;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.guess.SchemaDetector;
import dev.hone.train.plan.SharedVocabulary;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.task.TaskReader;

/** Chooses the training method from the reward, the teacher or the columns of the data. */
public final class MethodChoice {
    /** Settings that influence the choice. */
    public static final List<Class<? extends Record>> SETTINGS = List.of(ModelSettings.class, DataSettings.class,
            LabelledSettings.class, RunSettings.class, Given.class);

    /** Sources of supervision other than the data. Each component is also a setting of the corresponding method. */
    @SettingGroup("Rewards and teacher")
    public record Given(
            @Setting(aliases = "reward_funcs", doc = "Reward functions, such as numeric_match; docs/rewards.md"
                    + " lists them.")
            List<String> reward,
            @Setting(names = Setting.Names.MODEL, aliases = {
                    "reward_model_path",
                    "reward_model_name_or_path"}, doc = "Folder of a reward model.")
            Optional<Path> rewardModel,
            @Setting(files = true, doc = "Markdown file with guidelines, which are the reward; docs/guidelines.md describes it.")
            Optional<Path> guidelines,
            @Setting(doc = "Environment with tools and a reward; docs/rewards.md#tools-and-environments describes them.")
            Optional<String> environment,
            @Setting(names = Setting.Names.MODEL, aliases = "teacher_model_name_or_path", doc = "Folder of a teacher.")
            Optional<Path> teacherModel,
            @Setting(doc = "Address of a server with the teacher.")
            String teacherUrl,
            @Setting(doc = "Column with a hint for self-distillation: only the teacher's prompt has it.")
            String privilegedContext) {
    }

    private MethodChoice() {}

    /**
     * Detects the kind of supervision, which determines the method.
     *
     * @param given configuration with the records of {@link #SETTINGS}, in which hub names are already resolved
     * @param rewarded whether the program adds a reward function
     * @throws ConfigException if there is no supervision, or if there are several kinds that cannot be combined; the
     *     message lists the possible methods
     */
    public static Supervision of(Config given, boolean rewarded) { return of(given, rewarded, reader(given)); }

    /** A reader of the data that a configuration with the records of {@link #SETTINGS} names. */
    static TaskReader reader(Config given) {
        return new TaskReader(given.get(DataSettings.class),
                TaskReader.isEncoder(given.get(ModelSettings.class).model()));
    }

    static Supervision of(Config given, boolean rewarded, TaskReader rows) {
        List<Supervision> found = new ArrayList<>(configuredSignals(given, rewarded));
        rows.supervision(found.isEmpty()).ifPresent(found::add);
        if (found.size() == 1) { return found.getFirst(); }
        DataSettings data = given.get(DataSettings.class);
        List<String> columns = found.isEmpty()
                ? SchemaDetector.requireUsable(data.inputs(), data.readOptions())
                : List.of();
        String names = (found.isEmpty() ? Arrays.stream(Supervision.values()) : found.stream())
                .map(each -> "hone " + each.method() + " (" + each.title() + ")").collect(Collectors.joining(", "));
        throw new ConfigException(new Problem("train", found.isEmpty()
                ? "rows without completions, and no reward or teacher (the columns are " + String.join(", ", columns)
                        + ")"
                : found.stream().map(Supervision::title).collect(Collectors.joining(" and ")),
                "exactly one training signal", "", (found.isEmpty()
                        ? "Give a reward for the model's completions (reward, reward_model, guidelines), or a teacher_model; if"
                                + " a column has the completions, name it with prompt_field and completion_field. "
                        : "") + "Or call the method by its name: " + names + "."));
    }

    /**
     * Like {@link #of}, but a recorder's thumbs count like a table's ratings, unless a setting fits only SFT.
     *
     * @param read reads the user's settings
     */
    static Supervision ofRun(Config given, Launcher.Program program, TaskReader rows,
            Function<ConfigReader, Config> read) {
        Supervision found = of(given, program == Launcher.Program.REWARDS, rows);
        if (found != Supervision.DEMONSTRATIONS || program == Launcher.Program.CHATS || !rows.hasBadReplies()) {
            return found;
        }
        try {
            Config judged = read.apply(Methods.reader(Objectives.find(Supervision.VERDICTS.method()).orElseThrow()));
            judged.get(LabelledSettings.class).requireFor(DataKind.JUDGED, judged.get(DataSettings.class));
            return Supervision.VERDICTS;
        } catch (ConfigException ofSft) {
            return found;
        }
    }

    private static List<Supervision> configuredSignals(Config config, boolean rewarded) {
        Given given = config.get(Given.class);
        List<Supervision> found = new ArrayList<>();
        if (rewarded || !given.reward().isEmpty() || given.rewardModel().isPresent()
                || given.guidelines().isPresent() || given.environment().isPresent()) {
            found.add(Supervision.REWARD);
        }
        if (given.teacherModel().isPresent() && SharedVocabulary
                .difference(config.get(ModelSettings.class).text(), AdapterFolder.text(given.teacherModel().get()),
                        true)
                .isPresent()) {
            found.add(Supervision.FOREIGN_TEACHER);
        } else if (given.teacherModel().isPresent() || !given.teacherUrl().isEmpty()) {
            found.add(Supervision.TEACHER);
        } else if (!given.privilegedContext().isEmpty()) { found.add(Supervision.HINT); }
        return found;
    }
}
