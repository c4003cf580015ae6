package dev.hone.train.run;

import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.train.choice.MainSettings;
import dev.hone.train.choice.TrainingChoice;
import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.objective.Need;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.optim.Schedule;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;

/** Warns of the settings that the user has given, and whose {@link dev.hone.config.Setting#needs} the run fails. */
final class UnusedSettings {
    private static final String CODE = "unused_setting";
    /** Values that switch something off, so no effect is expected. */
    private static final Set<String> OFF = Set.of("", "{}", "0", "false", "none", "no", "auto");

    static final Pattern CONDITION = Pattern.compile("(a run without )?(\\w+)(?: (above |below |other than |)(.+))?");
    private final JobSettings settings;
    private final Map<String, Object> values;
    private final Map<String, Setting> declared = new LinkedHashMap<>();
    /** For each fact, the end of the sentence "It needs …" if the run lacks it. */
    final Map<String, Optional<String>> facts = new HashMap<>();

    /** The warnings of a run whose data is read and whose policy is open. */
    static List<Notice> warnings(OpenedRun<?> run, RunHost host) {
        JobSettings settings = run.settings();
        boolean evaluates = evaluates(settings, !host.context().evaluators().isEmpty());
        return new UnusedSettings(run.plan(),
                new RunFacts(host.ranks().size(), settings.training().dropout(run.recipe().dropout()), evaluates,
                        run.recipe().hasImages(), run.policy().backbone().spec().feedForward().experts().isPresent()))
                .warnings();
    }

    /** @param evaluators whether a program adds its own evaluations */
    static boolean evaluates(JobSettings settings, boolean evaluators) {
        boolean heldOut = settings.data().evalSplit() > 0 || !settings.data().evalData().isEmpty();
        boolean validates = settings.find(RolloutSettings.class).map(RolloutSettings::validationPrompts).orElse(0) > 0;
        return settings.run().evaluates() && (evaluators || heldOut || validates);
    }

    /** Facts about a run that its settings do not contain. */
    record RunFacts(int ranks, boolean dropout, boolean evaluates, boolean images, boolean experts) {}

    UnusedSettings(RunPlan plan, RunFacts run) {
        settings = plan.settings();
        values = settings.toMap();
        settings.records().forEach(record -> declared.putAll(Config.declarations(record)));
        addTraining(run);
        addReports(settings.run(), run);
        addModels(plan);
        plan.online().ifPresent(online -> addRollouts(online, run));
    }

    /** One warning for each condition that the run does not meet, with the given settings that need it. */
    List<Notice> warnings() {
        Map<String, List<String>> unused = new LinkedHashMap<>();
        for (String key : given().keySet()) {
            Stream.of(Objects.requireNonNull(declared.get(key)).needs()).flatMap(need -> unmet(need).stream())
                    .findFirst().ifPresent(need -> unused.computeIfAbsent(need, _ -> new ArrayList<>()).add(key));
        }
        List<Notice> warnings = new ArrayList<>();
        unused.forEach((need, keys) -> warnings.add(Notice.warning(CODE, String.join(", ", keys)
                + (keys.size() == 1 ? " has no effect. It needs " : " have no effect. They need ") + need + ".")));
        settings.ignoredAdapterSettings().forEach(text -> warnings.add(Notice.warning(CODE, text)));
        return warnings;
    }

    private Map<String, Object> given() {
        Map<String, Object> given = new LinkedHashMap<>(values);
        if (settings.origins().isEmpty()) {
            given.entrySet().removeAll(defaults().entrySet());
        } else {
            given.keySet().retainAll(settings.origins().keySet());
            given.keySet().removeIf(key -> TrainingChoice.isChosen(settings.origins().getOrDefault(key, "")));
        }
        given.values().removeIf(value -> OFF.contains(MainSettings.formatValue(value)));
        return given;
    }

    /** Records that were made in code do not record which of their values were given. */
    private Map<String, Object> defaults() {
        List<Class<? extends Record>> types = settings.own().stream().<Class<? extends Record>>map(Record::getClass)
                .toList();
        try {
            return ConfigReader.of(JobSettings.types(types))
                    .bind(Map.of("model", "unread", "data", List.of("unread"), "out", "unwritten"), "").toMap();
        } catch (ConfigException required) { // the objective of a plug-in can lack defaults
            return values;
        }
    }

    private Optional<String> unmet(String need) {
        Matcher parts = CONDITION.matcher(need);
        if (!parts.matches() || !declared.containsKey(parts.group(2))) {
            return facts.getOrDefault(need, Optional.empty());
        }
        String value = MainSettings.formatValue(values.getOrDefault(parts.group(2), ""));
        List<String> entries = List.of(value.split(","));
        boolean met = switch (parts.group(3)) {
            case null -> parts.group(1) == null ? !value.matches("0?") : value.isEmpty();
            case "above " -> Double.parseDouble(value) > Double.parseDouble(parts.group(4));
            case "below " -> Double.parseDouble(value) < Double.parseDouble(parts.group(4));
            case "other than " -> Collections.disjoint(entries, List.of(parts.group(4).split(", ")));
            default -> !values.containsKey(parts.group(2)) || entries.contains(parts.group(4));
        };
        return met ? Optional.empty() : Optional.of(need);
    }

    private void fact(String name, boolean met, String need) { facts.put(name, Optional.of(need).filter(_ -> !met)); }

    private void addTraining(RunFacts run) {
        fact("EPOCHS", settings.training().maxSteps() <= 0 || settings.run().timeBudget().isPresent(), "max_steps -1");
        fact("STEPS", settings.totalSteps(1) > 0, "steps: set head_fit first");
        fact("IMAGES", run.images(), "rows with images");
        fact("DROPOUT", run.dropout(), "dropout: set disable_dropout false");
        fact("EXPERTS", run.experts(), "a mixture of experts");
        fact("RANKS", run.ranks() > 1, "several devices: start the run with hone launch --devices");
        OptimizerKind optimizer = OptimizerKind.of(settings.learning().optim());
        boolean moments = !EnumSet.of(OptimizerKind.SGD, OptimizerKind.ADAFACTOR, OptimizerKind.RMSPROP,
                OptimizerKind.ADAGRAD).contains(optimizer);
        String adam = "another optim, such as adamw";
        fact("MOMENTS", moments, adam);
        fact("EPSILON", moments && optimizer != OptimizerKind.LION && optimizer != OptimizerKind.ADOPT_ATAN2, adam);
        fact("WARMUP", settings.learning().lrSchedulerType() != Schedule.Kind.CONSTANT,
                "another lr_scheduler_type, such as constant_with_warmup");
    }

    private void addReports(RunSettings reports, RunFacts run) {
        fact("EVALUATION", run.evaluates(),
                "an evaluation: set eval_data, eval_split or eval_questions, and an eval_strategy other than no");
        boolean paces = reports.evalStrategy().equals(Optional.of(RunSettings.Rhythm.STEPS))
                && reports.evalSteps() == 0;
        fact("LOGGING", reports.loggingStrategy() == RunSettings.Rhythm.STEPS || paces, "logging_strategy steps");
        fact("CHECKS", reports.hasVerdict() || reports.updateShare().equals("auto"), "verdict true");
        fact("VERDICT", reports.hasVerdict(), "verdict true");
        fact("TRACKER", !Set.of("none", "tensorboard").containsAll(reports.reportTo()), "a tracker in report_to");
    }

    private void addModels(RunPlan plan) {
        String reads = " that reads a reference model";
        fact("REFERENCE", plan.model(PlannedModel.Use.REFERENCE).isPresent(), "a loss or a KL limit" + reads);
        fact("REFERENCE_LOSS", settings.objective().needs().contains(Need.REFERENCE), "a loss" + reads);
        boolean costs = plan.model(PlannedModel.Use.COST_CRITIC).isPresent() && !values.containsKey("cost_value_model");
        fact("NEW_CRITIC", costs || !values.containsKey("value_model"), "a run without value_model");
        fact("GENERATION", plan.generatedShare() > 0, "generated completions: set lmbda above 0 or seq_kd true");
    }

    private void addRollouts(OnlinePlan online, RunFacts run) {
        fact("RATIOS", online.gradient().filter(each -> each.opponent().isEmpty()).isPresent(),
                "a method that compares the policy with the one that generated the completions. Use kl_limit instead");
        boolean reuses = online.rollouts().steps() > 1 || online.source() != OnlinePlan.Source.LOCAL
                || online.asynchronous().int8Rollouts() || run.dropout() || settings.training().neftuneNoiseAlpha() > 0;
        String several = "several steps for each generation: raise num_iterations or num_mini_batches";
        fact("OFF_POLICY", reuses, several);
        fact("CLIPPING", reuses || "cispo".equals(values.get("loss_type")), several); // CISPO can clip a ratio of 1
        fact("KL_METRIC", online.limitsKl() || online.klSamples() > 0, "kl_samples above 0");
        fact("SAMPLED_KL", !online.limitsKl(),
                "a run without kl_limit and a KL penalty, which measure all completions");
        fact("ENVIRONMENT", online.rewards().hasEnvironment(), "an environment");
        fact("NO_ENVIRONMENT", !online.rewards().hasEnvironment(), "a run without an environment");
        fact("IMPORTANCE", online.corrections().importance() != Correction.NONE, "importance_sampling_mode");
    }
}
