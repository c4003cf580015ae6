package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.UrlKeys;
import dev.hone.config.YamlFile.Section;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.StageRanks;
import dev.hone.pipeline.plan.StandIns;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.choice.RlhfChoice;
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
    private final RlhfStages stages;
    private final RlhfSettings settings;
    private final Map<String, Object> section;
    /** By key, existing files that replace the files that the stage will read. */
    private final Map<String, Object> standIns = new HashMap<>();
    private final Map<String, Object> chosen = new LinkedHashMap<>();
    private Set<String> inputKeys = Set.of();
    private Optional<RunEstimate> estimate = Optional.empty();
    private Section given;

    /**
     * The means to choose the settings of a new job.
     *
     * @param local the task with the folders of its models
     * @param rows they are not yet in their place
     */
    record Planning(RlhfSettings local, StageRows rows, Consumer<String> notes, StandIns models, PipelineSite site) {}

    /** A model as the file names it, and an existing one with the same shape and tokenizer. */
    record Model(String name, Path standIn) {
        Model trainedIn(String stage) { return new Model(PipelinePlan.reference(stage), standIn); }
    }

    StageDraft(String name, Stage kind, RlhfStages stages, Section given) {
        this.name = name;
        this.kind = kind;
        this.stages = stages;
        this.settings = stages.job().settings();
        this.section = Results.row("command", kind.name());
        this.given = given;
        standIns.put("out", settings.out().resolve(name));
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

    static Map<String, Map<String, Object>> chosen(List<StageDraft> stages) {
        return stages.stream().collect(Collectors.toMap(each -> each.name, each -> each.chosen));
    }

    /** The estimates that the choices of settings have made, by stage. */
    static Map<String, RunEstimate> estimates(List<StageDraft> stages) {
        Map<String, RunEstimate> estimates = new HashMap<>();
        stages.forEach(stage -> stage.estimate.ifPresent(estimate -> estimates.put(stage.name, estimate)));
        return estimates;
    }

    String name() { return name; }

    /** The values for the file. Paths inside the pipeline's folder are relative to it, and URLs have no keys. */
    Map<String, Object> section() {
        Map<String, Object> values = new LinkedHashMap<>(section);
        UnaryOperator<Object> relative = name -> PipelineFile.nameIn(settings.out(), name.toString());
        inputKeys.forEach(key -> values.computeIfPresent(key,
                (_, value) -> value instanceof List<?> list
                        ? list.stream().map(relative).toList()
                        : relative.apply(value)));
        return UrlKeys.masked(values);
    }

    /** The settings of a training after {@link #choose}. */
    JobSettings job() { return ((TrainingStage) kind).job(read(kind.reader())); }

    /** The settings of a stage after {@link #complete}. */
    <R extends Record> R settings(Class<R> type) { return read(kind.reader()).get(type); }

    /** The number of models in a completed comparison. */
    int comparedModels() { return CompareStage.compared(read(kind.reader())).size(); }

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

    boolean hasPtxSettings() { return Stream.of("ptx_data", "ptx_coef", "ptx_batch_size").anyMatch(this::gives); }

    void verdictAnswers(String rows) { if (isChecked()) { rows("verdict_answers", rows); } }

    /** The stage reads derived files, so it cannot find the model that has served a recorder's requests. */
    static void compareWithServed(List<StageDraft> stages, List<String> inputs, Consumer<String> notes) {
        List<StageDraft> open = stages.stream()
                .filter(each -> each.isChecked() && !each.given.keys().contains(BASELINE))
                .toList();
        if (open.isEmpty()) { return; }
        ReplacedModel
                .served(inputs, ReplacedModel.Kind.LANGUAGE_MODEL,
                        notice -> notice.sendTo(notes))
                .ifPresent(served -> open.forEach(each -> {
                    each.chosen.put(BASELINE, served.folder().toString());
                    each.section.putAll(each.chosen);
                }));
    }

    private boolean isChecked() {
        return !section.containsKey("verdict") && given.text("verdict").map(value -> !value.equalsIgnoreCase("false"))
                .orElseGet(() -> !given.text("samples").equals(Optional.of("0")));
    }

    StageDraft maxCompletionLength(int tokens) { return set("max_completion_length", tokens); }

    void plainText() { section.putIfAbsent("chat_template", "none"); }

    /** Completes a training with the settings that are chosen for its role. */
    StageDraft choose(RlhfStage role) {
        if (settings.skipBadRows()) { set("skip_bad_rows", true); }
        if (!(role instanceof RlhfStage.Policy)) {
            given = AdapterFlags.withoutCommonMerge(given, stages.overrides(), name, kind.reader());
        }
        standIns.put("overwrite", true); // a run in the stage's folder has no influence
        stages.planning().ifPresentOrElse(planning -> choose(role, planning),
                () -> chosen.putAll(stages.job().chosen().of(name)));
        chosen.keySet().removeIf(this::gives);
        section.keySet().removeAll(chosen.keySet());
        complete(kind.reader().preset(chosen, TrainingChoice.ORIGIN));
        StageRanks.KEYS.forEach(key -> given.text(key).ifPresent(value -> set(key, value)));
        if (stages.overrides().values(name, kind.reader(), List.of(TimeBudget.KEY)).text(TimeBudget.KEY).isEmpty()) {
            section.remove(TimeBudget.KEY); // the file has the budget of all stages at its top
        }
        section.putAll(chosen);
        return this;
    }

    private void choose(RlhfStage role, Planning planning) {
        int ranks = planning.site.ranks(StageRanks.of(List.of(given), _ -> {}).devices());
        TrainingChoice choice = TrainingChoice.of(((TrainingStage) kind).method(), role, this::read,
                new TrainingChoice.Site(planning.site.files(), model -> planning.site.hardware(model, ranks)));
        if (role instanceof RlhfStage.Sft && Boolean.FALSE.equals(choice.settings().get(AdapterFlags.MERGE))
                && !AdapterFlags.allowContinuing(given, stages.overrides(), kind.reader())) {
            planning.notes.accept("stage " + name + " merges its adapter, because another stage trains other weights");
            chosen.put(AdapterFlags.MERGE, true);
            set(AdapterFlags.MERGE, true).choose(role, planning);
            return;
        }
        planning.notes.accept("stage " + name + ": " + String.join(" ", choice.flags()));
        choice.notices().forEach(each -> each.sendTo(planning.notes));
        estimate = choice.estimate();
        estimate.ifPresent(run -> planning.models.add(PipelinePlan.reference(name), run.plan()));
        chosen.putAll(choice.settings());
    }

    /** Completes a stage without chosen settings. */
    StageDraft complete() { return complete(kind.reader()); }

    /** Checks and adds the user's values. Keys of other tools stay text. */
    private StageDraft complete(ConfigReader reader) {
        if (!settings.groupBy().isEmpty() && isChecked() && reader.keys().contains("group_by")) {
            set("group_by", RowGroups.COLUMN);
        }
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
        section.forEach((key, value) -> stages.planning().flatMap(planning -> planning.models.find(value.toString()))
                .ifPresent(model -> values.put(key, model)));
        return reader.preset(values, ORIGIN).bind(StageRanks.removeFrom(given), Section.of(Map.of(), ORIGIN));
    }

    /** Adds a file of {@link StageRows} to a key, if it has rows. */
    StageDraft rows(String key, String rows) {
        if (stages.job().rows().count(rows) == 0) { return this; }
        Path folder = stages.planning().map(planning -> planning.rows.folder())
                .orElse(settings.out().resolve(Rlhf.DATA));
        String file = StageRows.file(rows);
        return addRows(key, PipelineFile.FOLDER + "/" + folder.getFileName() + "/" + file, folder.resolve(file));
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
