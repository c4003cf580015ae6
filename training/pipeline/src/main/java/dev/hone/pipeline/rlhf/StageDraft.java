package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.train.choice.RlhfChoice;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.YamlFile.Section;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.ChosenSettings;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.StageRanks;
import dev.hone.pipeline.plan.StandIns;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.choice.RlhfStage;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.data.RowGroups;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.verdict.ReplacedModel;

/** Builds one stage of a pipeline file. The user's values come before those set here, and those before chosen ones. */
final class StageDraft {
    static final String ORIGIN = "hone rlhf";
    private static final String BASELINE = "verdict_baseline";

    private final String name;
    private final Stage kind;
    private final Common common;
    private final Map<String, Object> section;
    /** By key, existing files that replace the files that the stage will read. */
    private final Map<String, Object> standIns = new HashMap<>();
    private final Map<String, Object> chosen = new LinkedHashMap<>();
    private Set<String> inputKeys = Set.of();
    private Optional<RunEstimate> estimate = Optional.empty();
    private Section given;

    /** @param kept the name in the file for the folder in which the stages will find the rows */
    record Common(RlhfSettings settings, Overrides overrides, StageRows rows, String kept, Consumer<String> notes,
            StandIns models, PipelineSite site) {}

    /** A model as the file names it, and an existing one with the same shape and tokenizer. */
    record Model(String name, Path standIn) {
        Model trainedIn(String stage) { return new Model(PipelinePlan.reference(stage), standIn); }
    }

    StageDraft(String name, Stage kind, Common common, Section given) {
        this.name = name;
        this.kind = kind;
        this.common = common;
        this.section = Results.row("command", kind.name());
        this.given = given;
        if (!name.equals(kind.name())) { set("name", name); }
    }

    /** The overrides that none of these stages accepts. */
    static List<Problem> problems(Overrides overrides, Map<String, Stage> stages) {
        List<Problem> problems = new ArrayList<>(overrides.refuse(
                List.of("data", "eval_data", "safety_data", "cost_model"),
                "hone rlhf takes --preferences, --demonstrations, --prompts, --reward_model and --reward_base."));
        problems.addAll(overrides.refuse(List.of("judge", "judge_url"), "Give the judge as --rater."));
        stages.forEach((name, kind) -> overrides.values(name, kind.reader(), List.of()));
        problems.addAll(overrides.problems(stages.keySet()));
        return problems;
    }

    static ChosenSettings chosen(List<StageDraft> stages) {
        return new ChosenSettings(stages.stream().collect(Collectors.toMap(each -> each.name, each -> each.chosen)));
    }

    /** The estimates that the choices of settings have made, by stage. */
    static Map<String, RunEstimate> estimates(List<StageDraft> stages) {
        Map<String, RunEstimate> estimates = new HashMap<>();
        stages.forEach(stage -> stage.estimate.ifPresent(estimate -> estimates.put(stage.name, estimate)));
        return estimates;
    }

    String name() { return name; }

    /** The values for the file. Paths inside the pipeline's folder are relative to it. */
    Map<String, Object> section() {
        Map<String, Object> values = new LinkedHashMap<>(section);
        UnaryOperator<Object> relative = name -> PipelineFile.nameIn(common.settings().out(), name.toString());
        inputKeys.forEach(key -> values.computeIfPresent(key,
                (_, value) -> value instanceof List<?> list
                        ? list.stream().map(relative).toList()
                        : relative.apply(value)));
        return values;
    }

    /** The settings of a training after {@link #choose}. */
    JobSettings job() { return ((TrainingStage) kind).job(read(kind.reader())); }

    StageDraft model(Model model) { return model("model", model); }

    StageDraft model(String key, Model model) { return input(key, model.name(), model.standIn()); }

    StageDraft models(String key, List<Model> models) {
        return input(key, models.stream().map(Model::name).toList(), models.stream().map(Model::standIn).toList());
    }

    /** Adds rewards to those that the user has given to this stage. */
    void addRewards(List<String> rules) {
        if (rules.isEmpty()) { return; }
        set("reward", Stream.concat(rules.stream(), given.texts("reward").stream()).toList());
        given = given.without("reward");
    }

    /** Takes the values of a completed stage, unless the user has given others to this one. */
    StageDraft copy(List<String> keys, StageDraft other) {
        other.section.forEach((key, value) -> {
            if (keys.contains(key) && kind.reader().keys().contains(key) && !gives(key)) { set(key, value); }
        });
        return this;
    }

    StageDraft rewardModel(Model model) { return model("reward_model", model); }

    StageDraft costModel(Model model) { return model("cost_model", model); }

    void thresholdFrom(String gate) { input(PipelineStage.THRESHOLD, PipelinePlan.reference(gate), 0); }

    /** Sets a file of {@link StageRows} as the data, and its held-out rows if it has any. */
    StageDraft data(String rows) { return rows("data", rows).rows("eval_data", StageRows.heldOut(rows)); }

    boolean gives(String key) { return given.keys().contains(key); }

    /** Whether the user has set a key such as {@code ptx_coef}. */
    boolean hasPtxSettings() { return given.keys().stream().anyMatch(key -> key.startsWith("ptx")); }

    void verdictAnswers(String rows) { if (isChecked()) { rows("verdict_answers", rows); } }

    /** The stage reads derived files, so it cannot find the model that has served a recorder's requests. */
    static void compareWithServed(List<StageDraft> stages, List<String> inputs) {
        List<StageDraft> open = stages.stream()
                .filter(each -> each.isChecked() && !each.given.keys().contains(BASELINE))
                .toList();
        if (open.isEmpty()) { return; }
        ReplacedModel
                .served(inputs, ReplacedModel.Kind.LANGUAGE_MODEL,
                        notice -> notice.sendTo(open.getFirst().common.notes()))
                .ifPresent(served -> open.forEach(each -> each.set(BASELINE, served.folder().toString())));
    }

    private boolean isChecked() {
        return !section.containsKey("verdict") && given.text("verdict").map(value -> !value.equalsIgnoreCase("false"))
                .orElseGet(() -> !given.text("samples").equals(Optional.of("0")));
    }

    StageDraft maxCompletionLength(int tokens) { return set("max_completion_length", tokens); }

    void plainText() { section.putIfAbsent("chat_template", "none"); }

    /** Completes a training with the settings that the rules choose for its role. */
    StageDraft choose(RlhfStage role) {
        if (common.settings().skipBadRows()) { set("skip_bad_rows", true); }
        if (!(role instanceof RlhfStage.Policy)) {
            given = AdapterFlags.withoutCommonMerge(given, common.overrides(), name, kind.reader());
        }
        // a former run has no influence
        standIns.putAll(Map.of("out", common.settings().out().resolve(name), "overwrite", true));
        int ranks = common.site().ranks(StageRanks.of(List.of(given), _ -> {}).devices());
        TrainingChoice choice = TrainingChoice.of(((TrainingStage) kind).method(), role, this::read,
                new TrainingChoice.Site(common.site().files(), model -> common.site().hardware(model, ranks)));
        if (role instanceof RlhfStage.Sft && Boolean.FALSE.equals(choice.settings().get(AdapterFlags.MERGE))
                && !AdapterFlags.allowContinuing(given, common.overrides(), kind.reader())) {
            common.notes().accept("stage " + name + " merges its adapter, because another stage trains other weights");
            return set(AdapterFlags.MERGE, true).choose(role);
        }
        common.notes().accept("stage " + name + ": " + String.join(" ", choice.flags()));
        choice.notices().forEach(each -> each.sendTo(common.notes()));
        estimate = choice.estimate();
        estimate.ifPresent(run -> common.models().add(PipelinePlan.reference(name), run.plan()));
        complete(choice.methodReader());
        StageRanks.KEYS.forEach(key -> given.text(key).ifPresent(value -> set(key, value)));
        if (common.overrides().values(name, kind.reader(), List.of(TimeBudget.KEY)).text(TimeBudget.KEY).isEmpty()) {
            section.remove(TimeBudget.KEY); // the file has the budget of all stages at its top
        }
        chosen.putAll(choice.settings());
        section.putAll(chosen);
        return this;
    }

    /** Completes a stage without chosen settings. */
    StageDraft complete() { return complete(kind.reader()); }

    /** Checks and adds the user's values. Keys of other tools stay text. */
    private StageDraft complete(ConfigReader reader) {
        if (!common.settings().groupBy().isEmpty() && isChecked() && reader.keys().contains("group_by")) {
            set("group_by", RowGroups.COLUMN);
        }
        standIns.putIfAbsent("out", common.settings().out().resolve(name));
        Config config = read(reader);
        inputKeys = config.inputs().keySet();
        Map<String, Object> values = config.toMap();
        StageRanks.removeFrom(given).keys()
                .forEach(key -> set(key, values.getOrDefault(key, String.join(",", given.texts(key)))));
        return this;
    }

    private Config read(ConfigReader reader) {
        Map<String, Object> values = new LinkedHashMap<>(section);
        values.keySet().removeAll(List.of("command", "name"));
        values.putAll(standIns);
        section.forEach(
                (key, value) -> common.models().find(value.toString()).ifPresent(model -> values.put(key, model)));
        return reader.preset(values, ORIGIN).bind(StageRanks.removeFrom(given), Section.of(Map.of(), ORIGIN));
    }

    /** Adds a file of {@link StageRows} to a key, if it has rows. */
    StageDraft rows(String key, String rows) {
        if (common.rows().count(rows) == 0) { return this; }
        String file = StageRows.file(rows);
        return addRows(key, common.kept() + "/" + file, common.rows().folder().resolve(file));
    }

    StageDraft addRows(String key, String file, Path standIn) {
        return input(key, plus(section.getOrDefault(key, List.of()), file),
                plus(standIns.getOrDefault(key, List.of()), standIn));
    }

    private static List<Object> plus(Object list, Object entry) {
        return Stream.concat(((List<?>) list).stream(), Stream.of(entry)).toList();
    }

    private StageDraft input(String key, Object value, Object standIn) {
        standIns.put(key, standIn);
        return set(key, value);
    }

    StageDraft set(RlhfChoice row) {
        section.putAll(RlhfChoice.settings(row));
        return this;
    }

    StageDraft set(String key, Object value) {
        section.put(key, value);
        return this;
    }
}
