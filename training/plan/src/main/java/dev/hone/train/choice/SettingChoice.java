package dev.hone.train.choice;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.TrainingRecord;
import dev.hone.model.family.Families;
import dev.hone.model.head.SentenceModules;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.hub.WeightScale;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.rollout.ModelText;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.DataException;
import dev.hone.text.data.guess.RowCache;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.choice.SettingRules.ModelProfile;
import dev.hone.train.choice.SettingRules.Stacks;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.task.Task;
import dev.hone.train.task.TaskReader;

/** Chooses the settings for a known method and task: by the rules, then the lengths, then the steps of a time budget. */
public final class SettingChoice {
    /** The share of the host's memory that merging an adapter may take. */
    private static final double MERGE_SHARE = 0.8;
    private final Objectives.Entry entry;
    private final Function<ConfigReader, Config> read;
    private final Hardware hardware;
    /** The local paths that replace hub names, by key. With them, no name is looked up again. */
    private final Map<String, Object> paths;
    /** Values that follow from the purpose of the run. The rules treat them like the user's. */
    private final Map<String, Object> presets = new LinkedHashMap<>();
    private final List<Notice> notices = new ArrayList<>();
    private Config config;
    private Optional<RlhfStage> stage = Optional.empty();

    /**
     * @param read reads the user's settings
     * @param fetched local paths that are known already, by key
     */
    public SettingChoice(Objectives.Entry entry, Function<ConfigReader, Config> read, TrainingChoice.Site site,
            Map<String, Object> fetched) {
        this.entry = entry;
        this.read = read;
        Config named = read.apply(Methods.reader(entry));
        config = site.files().apply(named.with(fetched));
        hardware = site.hardware().apply(config.get(ModelSettings.class));
        paths = config.given();
        paths.entrySet().removeAll(named.toMap().entrySet());
    }

    TrainingChoice ofStage(RlhfStage role) {
        stage = Optional.of(role);
        if (continuesQlora()) { presets.put(SettingRules.MODE, "qlora"); }
        return with(role.settings(config.given(), hardware.onHost()), role.supervision());
    }

    /** A stage that continues a QLoRA adapter keeps its quantised base, unless the user has chosen another form. */
    private boolean continuesQlora() {
        return !config.given().containsKey(SettingRules.MODE) && config.get(AdapterSettings.class)
                .former(config.get(ModelSettings.class)).map(TrainingRecord::read).filter(TrainingRecord::isQlora)
                .isPresent();
    }

    /** Chooses for demonstrations that a program will request by chat. They need a chat template. */
    public TrainingChoice ofChats() {
        boolean missing = !config.origins().containsKey("chat_template")
                && ModelText.open(config.get(ModelSettings.class).text(), "").template().isEmpty();
        if (missing) { notices.add(Notice.info("the model has no chat template, which answers need: using chatml")); }
        return with(missing ? Map.of("chat_template", "chatml") : Map.of(), Supervision.DEMONSTRATIONS);
    }

    private TrainingChoice with(Map<String, Object> values, Supervision supervision) {
        presets.putAll(values);
        config = completed(Map.of());
        return of(supervision, new TaskReader(config.get(DataSettings.class), false));
    }

    /** Reads the task, and chooses for it. A resumed run keeps its stored settings. */
    public TrainingChoice of(Supervision supervision, TaskReader reader) {
        RunSettings run = config.get(RunSettings.class);
        EarlierRun earlier = run.earlier();
        RowCache rows = new RowCache();
        return rows.during(() -> {
            Task task = reader.read(supervision, config.get(ModelSettings.class).text(), run);
            task.kindNote().map(Notice::info).ifPresent(notices::add);
            Sized sized = earlier.manifest().hasSettings() ? resumed(earlier.given()) : fresh(task);
            return new TrainingChoice(entry, task, joined(presets, sized.settings()), sized.byBudget(), notices,
                    sized.estimate(), rows, earlier);
        });
    }

    private record Sized(Map<String, Object> settings, boolean byBudget, Optional<RunEstimate> estimate) {}

    /** The job takes the steps of a time budget from the manifest. */
    private Sized resumed(Map<String, Object> stored) {
        Map<String, Object> chosen = SettingRules.open(stored, config.origins().keySet());
        return new Sized(chosen, false, unlessRefused(() -> {
            RunPlan plan = plan(chosen);
            return TimeBudget.applied(RunEstimate.of(plan, hardware), plan.settings(), _ -> {});
        }));
    }

    private Sized fresh(Task task) {
        Map<String, Object> given = config.given();
        RunSettings run = config.get(RunSettings.class);
        ModelProfile profile = profile(config.get(ModelSettings.class), config.get(AdapterSettings.class), hardware,
                otherModels(), given);
        SettingRules.Chosen rules = SettingRules.choose(entry, task, profile, given, run.hasVerdict(), stage);
        ClassRules.requireSteps(given, rules.settings());
        Map<String, Object> ofData = columns(task, given);
        Optional<RunEstimate> estimate = unlessRefused(() -> {
            RunPlan plan = plan(joined(rules.settings(), ofData));
            LengthRules.Chosen lengths = LengthRules.choose(plan, hardware, given.keySet());
            ofData.putAll(lengths.settings());
            return new RunEstimate(plan.with(lengths.settings()), hardware, lengths.lengths());
        });
        // A stage learns its share of the time when it begins.
        if (run.timeBudget().isEmpty() || stage.isPresent() || estimate.isEmpty() || estimate.get().steps() == 0) {
            notices.addAll(rules.notices());
            return new Sized(joined(rules.settings(), ofData), false, estimate);
        }
        RunEstimate within = TimeBudget.applied(estimate.get(), plan(rules.settings()).settings(), notices::add);
        // Several ranks must agree on their steps, and the user's max_steps has a separate origin: the job sizes these.
        boolean sizes = hardware.devices() == 1 && !given.containsKey(SettingRules.STEPS);
        Map<String, Object> steps = Map.of(SettingRules.STEPS, within.steps());
        SettingRules.Chosen shorter = SettingRules.choose(entry, task, profile, joined(given, steps), run.hasVerdict(),
                Optional.empty());
        notices.addAll((sizes ? shorter : rules).notices());
        Map<String, Object> chosen = joined(sizes ? joined(shorter.settings(), steps) : rules.settings(), ofData);
        return new Sized(chosen, sizes, Optional.of(within));
    }

    private static Map<String, Object> columns(Task task, Map<String, Object> given) {
        Map<String, Object> chosen = new LinkedHashMap<>();
        task.columns().filter(_ -> !given.containsKey("columns")).ifPresent(columns -> {
            Map<String, String> roles = columns.roles();
            if (given.containsKey("prompt_field")) { roles.keySet().removeAll(List.of("prompt", "completion")); }
            chosen.put("columns", roles);
        });
        return chosen;
    }

    /** Leaves out the keys that the method does not have. */
    private Map<String, Object> joined(Map<String, Object> first, Map<String, Object> second) {
        Map<String, Object> all = new LinkedHashMap<>(first);
        all.putAll(second);
        all.keySet().retainAll(Methods.reader(entry).keys());
        return all;
    }

    private Config completed(Map<String, Object> chosen) {
        return read.apply(Methods.reader(entry).preset(joined(presets, chosen), TrainingChoice.ORIGIN)).with(paths);
    }

    private RunPlan plan(Map<String, Object> chosen) {
        return RunPlan.of(JobSettings.of(completed(chosen), Methods.settings(entry)));
    }

    /** The run reports its own refusals, in their usual order. */
    private static Optional<RunEstimate> unlessRefused(Supplier<RunEstimate> estimate) {
        try {
            return Optional.of(estimate.get());
        } catch (ConfigException | DataException | ModelException refused) {
            return Optional.empty();
        }
    }

    /** Bytes of the teacher and of the reward models, which stay on each device with the policy. */
    private double otherModels() {
        double teacher = config.find(TeacherSettings.class).filter(given -> given.teacherTopK() == 0)
                .flatMap(given -> given.teacherModel().map(folder -> otherModel(folder, given.codes()))).orElse(0.0);
        return teacher + config.find(RewardSettings.class).stream()
                .flatMap(rewards -> RewardPlan.models(rewards.chosen()).stream())
                .mapToDouble(folder -> otherModel(folder, WeightFormat.trained(folder))).sum();
    }

    /** An adapter on the policy's dense base takes no memory. The run reports a missing model. */
    private double otherModel(Path folder, Quantisation codes) {
        Path base = AdapterFolder.weights(config.get(ModelSettings.class).model());
        return Models.sharesBase(folder, base, Quantisation.NONE) || !GpuWeights.isWhole(AdapterFolder.weights(folder))
                ? 0
                : GpuWeights.bytes(GpuWeights.count(folder), hardware.computed(), codes);
    }

    /**
     * @param others bytes of the other models on a device
     * @param given the user's values; with a learning rate among them, the weights are not read
     */
    static ModelProfile profile(ModelSettings model, AdapterSettings adapter, Hardware hardware, double others,
            Map<String, Object> given) {
        ParameterCount count = GpuWeights.count(model.model());
        double frozen = GpuWeights.bytes(count, hardware.computed(), Quantisation.NONE);
        double resident = hardware.onHost() ? GpuWeights.bytes(count, hardware.computed(), adapter.codes()) : 0;
        double merging = mergingBytes(count) + resident;
        return new ModelProfile(count.parameters(), count.load().hidden(), stacks(model.model()), frozen,
                hardware.memory() - others, hardware.onHost() ? 0 : hardware.devices(), hardware.devices(),
                adapter.former(model).isPresent(),
                merging <= MERGE_SHARE * hardware.mainMemory(), count.load().layers(),
                TextClassifier.classes(model.model()),
                given.containsKey(SettingRules.RATE) ? OptionalDouble.empty() : WeightScale.of(model.model()));
    }

    /** Merging holds the tables and the codes of a quantised folder, and up to three copies of the tensor that it writes. */
    static double mergingBytes(ParameterCount count) {
        long largest = count.matrices().stream().reduce(Math.max(count.tables(), count.head()), Math::max);
        return (count.parameters() - count.projected() + 3.0 * largest) * Float.BYTES
                + count.projected() * count.frozenBytes(0);
    }

    private static Stacks stacks(Path model) {
        HubConfig config = HubConfig.read(AdapterFolder.weights(model));
        if (SentenceModules.embeds(config)) { return Stacks.ENCODER; }
        return Families.of(config).spec().apply(config).architecture() instanceof ModelSpec.Architecture.EncoderDecoder
                ? Stacks.ENCODER_DECODER
                : Stacks.DECODER;
    }
}
