package dev.hone.train.run;

import static dev.hone.objective.registry.SettingCondition.of;

import dev.hone.train.choice.MainSettings;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.settings.ScoreSettings;
import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.objective.Need;
import dev.hone.objective.registry.SettingCondition;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.optim.Schedule;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.KlSettings;
import dev.hone.train.settings.ProtectionSettings;
import dev.hone.train.settings.PtxSettings;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TeacherServer;
import dev.hone.train.settings.TeacherSettings;

/**
 * Warns of the settings that the user has given and that have no effect in a run. This class has the conditions of the
 * trainer's settings, and {@link SettingCondition#within} has the conditions of the objectives.
 */
final class UnusedSettings {
    private static final String CODE = "unused_setting";
    /** Values that switch something off, so no effect is expected. */
    private static final Set<String> OFF = Set.of("", "{}", "0", "false", "none", "no", "auto");

    private final RunPlan plan;
    private final JobSettings settings;
    private final RunFacts facts;

    /** The warnings of a run whose data is read and whose policy is open. */
    static List<Notice> warnings(OpenedRun<?> run, RunHost host) {
        JobSettings settings = run.settings();
        boolean heldOut = settings.data().evalSplit() > 0 || !settings.data().evalData().isEmpty();
        boolean evaluates = settings.run().evaluates() && (heldOut || !host.context().evaluators().isEmpty());
        return new UnusedSettings(run.plan(),
                new RunFacts(host.ranks().size(), settings.training().dropout(run.recipe().dropout()), evaluates,
                        run.recipe().hasImages(), run.policy().backbone().spec().feedForward().experts().isPresent()))
                .warnings();
    }

    /** Facts about a run that its settings do not contain. */
    record RunFacts(int ranks, boolean dropout, boolean evaluates, boolean images, boolean experts) {}

    UnusedSettings(RunPlan plan, RunFacts facts) {
        this.plan = plan;
        this.settings = plan.settings();
        this.facts = facts;
    }

    /** One warning for each condition that the run does not meet, with the given settings that need it. */
    List<Notice> warnings() {
        Map<String, Object> given = given();
        List<Notice> warnings = new ArrayList<>();
        for (SettingCondition condition : conditions()) {
            List<String> keys = condition.keys().stream().filter(given::containsKey).toList();
            if (condition.met() || keys.isEmpty()) { continue; }
            keys.forEach(given::remove);
            warnings.add(Notice.warning(CODE, String.join(", ", keys)
                    + (keys.size() == 1 ? " has no effect. It needs " : " have no effect. They need ")
                    + condition.needed() + "."));
        }
        settings.ignoredAdapterSettings().forEach(text -> warnings.add(Notice.warning(CODE, text)));
        return warnings;
    }

    private Map<String, Object> given() {
        Map<String, Object> values = new HashMap<>(settings.toMap());
        if (settings.origins().isEmpty()) {
            values.entrySet().removeAll(defaults(values).entrySet());
        } else {
            values.keySet().retainAll(settings.origins().keySet());
            values.keySet().removeIf(key -> TrainingChoice.isChosen(settings.origins().getOrDefault(key, "")));
        }
        values.values().removeIf(value -> OFF.contains(MainSettings.formatValue(value)));
        return values;
    }

    /** Records that were made in code do not record which of their values were given. */
    private Map<String, Object> defaults(Map<String, Object> values) {
        List<Class<? extends Record>> types = settings.own().stream().<Class<? extends Record>>map(Record::getClass)
                .toList();
        try {
            return ConfigReader.of(JobSettings.types(types))
                    .bind(Map.of("model", "unread", "data", List.of("unread"), "out", "unwritten"), "").toMap();
        } catch (ConfigException required) { // the objective of a plug-in can lack defaults
            return Map.copyOf(values);
        }
    }

    /** All conditions. If a setting fails several of them, its warning names the first. */
    List<SettingCondition> conditions() {
        List<SettingCondition> all = new ArrayList<>(ofTraining());
        all.addAll(ofLearning(settings.learning()));
        all.addAll(ofRun(settings.run()));
        for (Record record : settings.own()) {
            all.addAll(SettingCondition.within(record));
            all.addAll(ofMethod(record));
        }
        plan.online().ifPresent(online -> all.addAll(ofRollouts(online)));
        all.add(of(plan.model(PlannedModel.Use.REFERENCE).isPresent(),
                "a loss or a KL limit that reads a reference model",
                "ref_model", "reference_cache"));
        all.add(of(settings.objective().needs().contains(Need.REFERENCE), "a loss that reads a reference model",
                "sync_ref_model", "ref_model_mixup_alpha", "ref_model_sync_steps", "ref_model_from_average"));
        all.add(of(plan.online().isEmpty() && plan.referenceSync().isEmpty(),
                "pairs or labels from files, and sync_ref_model false", "reference_cache"));
        return all;
    }

    private List<SettingCondition> ofTraining() {
        boolean budgeted = settings.run().timeBudget().isPresent(); // then Hone sets max_steps
        return List.of(of(settings.training().maxSteps() <= 0 || budgeted, "max_steps -1", "num_train_epochs"),
                of(settings.data().packing(), "packing true", "packing_strategy"),
                of(!settings.data().properties().isEmpty(), "properties", "property_dropout"),
                of(settings.data().evalData().isEmpty(), "a run without eval_data", "eval_split"),
                of(facts.images(), "rows with images", "image_folder"),
                of(facts.dropout(), "dropout: set disable_dropout false", "lora_dropout"),
                of(facts.experts(), "a mixture of experts", "router_aux_loss_coef"),
                of(facts.ranks() > 1, "several devices: start the run with hone launch --devices", "sharding",
                        "model_placement"));
    }

    private static List<SettingCondition> ofLearning(LearningSettings learning) {
        OptimizerKind optimizer = OptimizerKind.of(learning.optim());
        boolean moments = !EnumSet.of(OptimizerKind.SGD, OptimizerKind.ADAFACTOR, OptimizerKind.RMSPROP,
                OptimizerKind.ADAGRAD).contains(optimizer);
        boolean epsilon = moments && optimizer != OptimizerKind.LION && optimizer != OptimizerKind.ADOPT_ATAN2;
        String adam = "another optim, such as adamw";
        return List.of(of(optimizer == OptimizerKind.SGD, "optim sgd", "momentum", "nesterov"),
                of(moments, adam, "adam_beta1", "adam_beta2"), of(epsilon, adam, "adam_epsilon"),
                of(learning.lrSchedulerType() != Schedule.Kind.CONSTANT,
                        "another lr_scheduler_type, such as constant_with_warmup", "warmup_steps", "warmup_ratio"),
                of(learning.warmupSteps() == 0, "warmup_steps 0", "warmup_ratio"),
                of(learning.lisaActivatedLayers() > 0, "lisa_activated_layers", "lisa_interval_steps"));
    }

    private List<SettingCondition> ofRun(RunSettings run) {
        boolean evaluatesBySteps = run.evalStrategy().orElse(RunSettings.Rhythm.STEPS) == RunSettings.Rhythm.STEPS;
        boolean pacesEvaluations = run.evalStrategy().isPresent() && evaluatesBySteps && run.evalSteps() == 0;
        boolean tracked = run.reportTo().stream().anyMatch(name -> !name.equals("none") && !name.equals("tensorboard"));
        return List.of(
                of(facts.evaluates(), "an evaluation: set eval_data, eval_split or eval_questions, and an eval_strategy"
                        + " other than no", "eval_strategy", "eval_steps", "eval_on_start", "metric_for_best_model",
                        "greater_is_better", "early_stopping_patience", "early_stopping_threshold",
                        "load_best_model_at_end"),
                of(run.evaluates(), "an eval_strategy other than no", "eval_questions"),
                of(evaluatesBySteps, "eval_strategy steps", "eval_steps"),
                of(run.earlyStoppingPatience() > 0, "early_stopping_patience", "early_stopping_threshold"),
                of(run.metricForBestModel().isPresent(), "metric_for_best_model", "greater_is_better"),
                of(run.saveStrategy() == RunSettings.Rhythm.STEPS, "save_strategy steps", "save_steps"),
                of(run.loggingStrategy() == RunSettings.Rhythm.STEPS || pacesEvaluations, "logging_strategy steps",
                        "logging_steps"),
                of(run.resume(), "resume true", "resume_anyway"),
                of(run.hasVerdict() || run.updateShare().equals("auto"), "verdict true", "verdict_time"),
                of(run.hasVerdict(), "verdict true", "samples"),
                of(!run.reportTo().contains("none"), "a report_to without none", "tensorboard"),
                of(tracked, "a tracker in report_to", "project", "run_name"));
    }

    private List<SettingCondition> ofMethod(Record record) {
        return switch (record) {
            case KlSettings kl -> List.of(of(kl.klCoef() > 0, "kl_coef above 0", "kl_target", "kl_horizon"),
                    of(kl.klTarget() > 0, "kl_target", "kl_horizon"));
            case CriticSettings critic -> ofCritic(critic);
            case ProtectionSettings _ ->
                List.of(of(plan.online().filter(online -> online.rewards().hasEnvironment()).isEmpty(),
                        "a run without an environment", "outlier_penalty"));
            case CostSettings costs -> List.of(of(costs.bounded(), "a run without cost_penalty", "lambda_init",
                    "lambda_max", "lambda_lr", "lambda_update_delay_steps"));
            case ScoreSettings head ->
                List.of(of(head.targetAccuracy().isPresent(), "target_accuracy", "target_confidence"),
                        of(head.headFit() != ScoreSettings.HeadFit.ONLY, "steps: set head_fit first", "learning_rate",
                                "num_train_epochs",
                                "max_steps", "per_device_train_batch_size", "label_smoothing", "weight_decay"));
            case PtxSettings ptx -> List.of(of(!ptx.ptxData().isEmpty(), "ptx_data", "ptx_coef", "ptx_batch_size"));
            case TeacherSettings teacher -> List.of(
                    of(teacher.writes(), "generated completions: set lmbda above 0 or seq_kd true", "temperature",
                            "max_new_tokens"),
                    of(teacher.lmbda() < 1, "lmbda below 1", "seq_kd"),
                    of(teacher.teacherUpdateRate() > 0, "teacher_update_rate above 0", "teacher_sync_steps"));
            case TeacherServer server -> List.of(
                    of(server.named(), "teacher_url", "teacher_timeout", "teacher_retries", "teacher_concurrency"),
                    of(!server.named(), "a teacher without teacher_url", "teacher_dtype", "teacher_quantisation"));
            case ComparisonSettings.Questions questions -> List.of(
                    of(!questions.evalQuestions().isEmpty(), "eval_questions", "eval_max_completion_length"),
                    of(!questions.evalJudgeUrl().isEmpty(), "eval_judge_url", "eval_judge_name",
                            "eval_judge_token_env"));
            default -> List.of();
        };
    }

    private List<SettingCondition> ofCritic(CriticSettings critic) {
        boolean separate = critic.critic() == CriticSettings.Kind.SEPARATE;
        boolean costCritic = plan.model(PlannedModel.Use.COST_CRITIC).filter(model -> settings.find(CostSettings.class)
                .flatMap(CostSettings::costValueModel).isEmpty()).isPresent();
        return List.of(of(separate, "critic separate", "value_model", "cost_value_model", "critic_init"),
                of(critic.valueModel().isEmpty() || costCritic, "a run without value_model", "critic_init"),
                of(settings.training().maxGradNorm() > 0, "max_grad_norm above 0", "clip_critic_separately"));
    }

    private List<SettingCondition> ofRollouts(OnlinePlan online) {
        boolean comparesPolicies = online.gradient().filter(each -> each.opponent().isEmpty()).isPresent();
        boolean reuses = online.rollouts().steps() > 1 || online.source() != OnlinePlan.Source.LOCAL
                || online.asynchronous().int8Rollouts() || facts.dropout()
                || settings.training().neftuneNoiseAlpha() > 0;
        String several = "several steps for each generation: raise num_iterations or num_mini_batches";
        return List.of(
                of(comparesPolicies, "a method that compares the policy with the one that generated the completions."
                        + " Use kl_limit instead", "generation_kl_limit"),
                of(reuses, several, "generation_kl_limit"),
                new SettingCondition(reuses, several, SettingCondition.offPolicyKeys(settings.objective())),
                of(!online.limitsKl(), "a run without kl_limit and a KL penalty, which measure all completions",
                        "kl_samples"),
                of(!online.rewards().settings().gateData().isEmpty(), "gate_data", "gate_accuracy"),
                of(online.rewards().hasEnvironment(), "an environment", "max_turns", "max_tool_calls",
                        "max_tool_result",
                        "tool_timeout", "episode_timeout", "max_environments"),
                of(online.corrections().importance() != Correction.NONE,
                        "importance_sampling_mode", "importance_sampling_cap"),
                of(online.samplers().isOn(), "samplers", "sampler_timeout", "sampler_request_timeout",
                        "sampler_concurrency"));
    }
}
