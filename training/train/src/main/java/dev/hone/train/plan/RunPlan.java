package dev.hone.train.plan;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.objective.Need;
import dev.hone.objective.PairInputs;
import dev.hone.objective.ScoreInputs.CostInputs;
import dev.hone.objective.ScoreInputs.ScorePairInputs;
import dev.hone.objective.ScoreInputs.TokenScoreInputs;
import dev.hone.objective.XpoInputs;
import dev.hone.objective.advantage.ReferenceSync;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.TeacherSettings;

/**
 * What the settings of a run mean: its models, the source of its completions and their corrections. Recipes, checks and
 * {@code hone plan} read these decisions and do not repeat them. Resolving a plan reads no data and no weights.
 *
 * @param models the policy, then all other models that the method reads
 * @param online empty for methods on labelled data
 * @param distillation empty for methods without a teacher of demonstrations
 * @param referenceSync present if the reference follows the policy
 */
public record RunPlan(JobSettings settings, MethodKind kind, List<PlannedModel> models, Optional<OnlinePlan> online,
        Optional<TeacherSettings> distillation, Optional<ReferenceSync> referenceSync) {
    private static final Set<Class<?>> PAIRS = Set.of(PairInputs.class, XpoInputs.class, ScorePairInputs.class,
            TokenScoreInputs.class, CostInputs.class);

    /** The plan of a run whose rewards and environment are all in its settings. */
    public static RunPlan of(JobSettings settings) { return of(settings, ProgramInputs.NONE); }

    /** Resolves the settings. {@link #require} reports their conflicts. */
    public static RunPlan of(JobSettings settings, ProgramInputs program) {
        return of(settings, program, Optional.empty());
    }

    /** The plan of the run that the flags of {@code hone plan} describe. Other settings have the defaults of the method. */
    public static RunPlan of(ForecastSettings forecast) {
        List<Class<? extends Record>> records = Methods.settings(Objectives.find(forecast.objective())
                .orElseThrow(() -> new IllegalArgumentException("objective is " + forecast.objective())));
        ConfigReader reader = ConfigReader.of(JobSettings.types(records));
        Map<String, Object> values = new HashMap<>(ConfigWriter.toMap(forecast));
        values.keySet().retainAll(Set.of("model", "train_mode", "num_generations", "max_staleness", "reward_model",
                "critic", "value_model", "num_value_layers_unfrozen", "optim", "microbatch_tokens"));
        if (forecast.trainMode().ranked()) {
            values.putAll(Map.of("lora_r", forecast.loraR(), "lora_dropout", forecast.loraDropout()));
        }
        if (forecast.trainMode().virtual()) { values.put("num_virtual_tokens", forecast.numVirtualTokens()); }
        values.put("gradient_checkpointing", forecast.gradientCheckpointing() ? "on" : "auto");
        values.put("save_strategy", forecast.checkpoints() ? "steps" : "no");
        forecast.rewardModel().ifPresent(folder -> values.put("teacher_model", folder.toString()));
        if (!forecast.trainMode().adapts()) { values.put("num_layers_unfrozen", forecast.numLayersUnfrozen()); }
        if (forecast.reference().isEmpty()) { values.put("kl_samples", Methods.klSamples(forecast.objective())); }
        values.putAll(Map.of("data", List.of("unread.jsonl"), "out", "unwritten"));
        values.keySet().removeIf(key -> !reader.knows(key));
        return of(JobSettings.of(reader.bind(values, ""), records), ProgramInputs.NONE, forecast.reference());
    }

    /** @param reference whether an online method reads a reference; empty if its settings decide */
    private static RunPlan of(JobSettings settings, ProgramInputs program, Optional<Boolean> reference) {
        Optional<RolloutSettings> rollouts = settings.find(RolloutSettings.class);
        MethodKind kind = MethodKind.of(settings.objective().getClass(), rollouts.isPresent());
        Optional<OnlinePlan> online = rollouts.map(chosen -> OnlinePlan.of(settings, kind, chosen, program));
        Optional<TeacherSettings> distillation = settings.find(TeacherSettings.class);
        boolean compares = settings.objective().needs().contains(Need.REFERENCE);
        Optional<ReferenceSync> sync = settings.find(ReferenceSync.class)
                .filter(each -> compares && each.syncRefModel());
        ModelPlanner planner = new ModelPlanner(settings);
        if (online.isPresent()) {
            boolean measures = online.get().limitsKl() || online.get().klSamples() > 0;
            planner.addOnline(online.get(), reference.orElse(compares || measures));
        } else if (distillation.isPresent()) {
            planner.addTeacher(distillation.get());
        } else if (compares) { planner.addReference(sync.isPresent()); }
        return new RunPlan(settings, kind, planner.models(), online, distillation, sync);
    }

    /**
     * The plan with some other settings.
     *
     * @throws dev.hone.config.ConfigException if they do not fit the remaining ones
     */
    public RunPlan with(Map<String, ?> changes) { return with(changes, "estimate"); }

    /** @param origin the source of the new values, for messages and the manifest */
    public RunPlan with(Map<String, ?> changes, String origin) {
        Map<String, String> origins = new LinkedHashMap<>(settings.origins());
        changes.keySet().forEach(key -> origins.put(key, origin));
        JobSettings changed = new JobSettings(Config.with(settings.model(), changes),
                Config.with(settings.data(), changes), Config.with(settings.training(), changes),
                Config.with(settings.learning(), changes), Config.with(settings.adapter(), changes),
                Config.with(settings.run(), changes),
                settings.own().stream().map(each -> Config.with(each, changes)).toList(), origins);
        return of(changed, online.map(each -> each.rewards().program()).orElse(ProgramInputs.NONE));
    }

    /** The plan with only some of its models. */
    public RunPlan keeping(Predicate<PlannedModel> kept) {
        return new RunPlan(settings, kind, models.stream().filter(kept).toList(), online, distillation, referenceSync);
    }

    /** @throws dev.hone.config.ConfigException with all conflicts that can be found without reading data */
    public void require() { PlanChecks.require(this); }

    /** The first model with this use. */
    public Optional<PlannedModel> model(Use use) {
        return models.stream().filter(model -> model.use() == use).findFirst();
    }

    /** Whether the reference reads all completions, and not only a sample for the KL metric. */
    public boolean referenceReadsAll() {
        return settings.objective().needs().contains(Need.REFERENCE)
                || online.filter(each -> each.limitsKl() || each.klSamples() == 0).isPresent();
    }

    /** The share of this number of completions that a model reads. */
    public double readShare(PlannedModel model, int completions) {
        if (model.use() == Use.POLICY && online.filter(OnlinePlan::keepsSampledLogProbs).isPresent()) { return 0; }
        return model.use() != Use.REFERENCE || referenceReadsAll()
                ? 1
                : Math.min(1, online.orElseThrow().klSamples() / (double) completions);
    }

    /** The folder from which a model starts. */
    public Path folder(PlannedModel model) { return model.named().orElse(settings.model().model()); }

    /** The models that {@code model_placement} can name. */
    public Set<ModelRole> placeable() {
        Set<ModelRole> roles = EnumSet.of(ModelRole.POLICY);
        if (kind == MethodKind.POLICY_GRADIENT) { models.forEach(model -> roles.add(model.role())); }
        return roles;
    }

    /** The share of steps whose completions are generated. */
    public double generatedShare() {
        return online.isPresent() ? 1 : distillation.map(each -> each.seqKd() ? 1 : each.lmbda()).orElse(0.0);
    }

    /** Completions that are generated for each prompt. */
    public int samples() { return online.map(OnlinePlan::samples).orElse(1); }

    /** Completions in a training row, which can share their prompt. */
    public int completionsPerRow() {
        if (kind == MethodKind.POLICY_GRADIENT) { return samples(); }
        return PAIRS.contains(Objectives.inputs(settings.objective().getClass())) ? 2 : 1;
    }

    /** The most training rows that a generation makes of one prompt. */
    public int rowsPerPrompt() {
        return switch (kind) {
            case SELECTION -> samples() * online.orElseThrow().cycle();
            case ONLINE_PAIRS -> online.orElseThrow().rival() ? samples() : 1;
            default -> 1;
        };
    }

    /** The training rows that a step is expected to make of this number of completions, or of rows of data. */
    public int trainedRows(int rows) {
        int prompts = Math.max(1, rows / samples());
        return kind == MethodKind.SELECTION ? online.orElseThrow().selected(prompts) : prompts * rowsPerPrompt();
    }
}
