package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.registry.Objectives;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.text.DataException;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.run.SettingRules.ModelProfile;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.task.Task;
import dev.hone.train.task.TaskReader;

/** Chooses the settings for a known method and task: by the rules, then the lengths, then the steps of a time budget. */
final class SettingChoice {
    private final Objectives.Entry entry;
    private final Task task;
    private final Config config;
    private final Hardware hardware;
    private final Function<Map<String, Object>, Config> completed;
    private final Map<String, Object> given;
    private final List<Notice> notices = new ArrayList<>();

    /**
     * @param config the user's settings
     * @param completed reads the user's settings together with chosen ones
     */
    SettingChoice(Objectives.Entry entry, Task task, Config config, Hardware hardware,
            Function<Map<String, Object>, Config> completed) {
        this.entry = entry;
        this.task = task;
        this.config = config;
        this.hardware = hardware;
        this.completed = completed;
        this.given = new HashMap<>(config.toMap());
        given.keySet().retainAll(config.origins().keySet());
        task.kindNote().map(Notice::info).ifPresent(notices::add);
    }

    /** Keeps the stored settings. The job takes the steps of a time budget from the manifest. */
    TrainingChoice resumed(Map<String, Object> stored) {
        Map<String, Object> chosen = known(SettingRules.open(stored, given.keySet()));
        return new TrainingChoice(entry, task, chosen, false, notices, unlessRefused(() -> {
            RunPlan plan = plan(chosen);
            return TimeBudget.applied(RunEstimate.of(plan, hardware), plan.settings(), _ -> {});
        }));
    }

    TrainingChoice fresh() {
        RunSettings run = config.get(RunSettings.class);
        ModelProfile profile = profile(config.get(ModelSettings.class), config.get(AdapterSettings.class), hardware,
                otherModels());
        SettingRules.Chosen rules = SettingRules.choose(entry, task, profile, given, run.hasVerdict());
        Map<String, Object> ofData = columns();
        Optional<RunEstimate> estimate = unlessRefused(() -> {
            RunPlan plan = plan(joined(rules.settings(), ofData));
            LengthRules.Chosen lengths = LengthRules.choose(plan, hardware, given.keySet());
            ofData.putAll(lengths.settings());
            return new RunEstimate(plan.with(lengths.settings()), hardware, lengths.lengths());
        });
        if (run.timeBudget().isEmpty() || estimate.isEmpty() || estimate.get().steps() == 0) {
            notices.addAll(rules.notices());
            return new TrainingChoice(entry, task, joined(rules.settings(), ofData), false, notices, estimate);
        }
        RunEstimate within = TimeBudget.applied(estimate.get(), plan(rules.settings()).settings(), notices::add);
        // Several ranks must agree on their steps, and the user's max_steps has a separate origin: the job sizes these.
        boolean sizes = hardware.devices() == 1 && !given.containsKey(SettingRules.STEPS);
        Map<String, Object> steps = Map.of(SettingRules.STEPS, within.steps());
        SettingRules.Chosen shorter = SettingRules.choose(entry, task, profile, joined(given, steps), run.hasVerdict());
        notices.addAll((sizes ? shorter : rules).notices());
        Map<String, Object> chosen = joined(sizes ? joined(shorter.settings(), steps) : rules.settings(), ofData);
        return new TrainingChoice(entry, task, chosen, sizes, notices, Optional.of(within));
    }

    private Map<String, Object> columns() {
        Map<String, Object> chosen = new LinkedHashMap<>();
        task.columns().filter(_ -> !given.containsKey("columns")).ifPresent(columns -> {
            Map<String, String> roles = columns.roles();
            if (given.containsKey("prompt_field")) { roles.keySet().removeAll(List.of("prompt", "completion")); }
            chosen.put("columns", roles);
        });
        return chosen;
    }

    private Map<String, Object> joined(Map<String, Object> first, Map<String, Object> second) {
        Map<String, Object> all = new LinkedHashMap<>(first);
        all.putAll(second);
        return known(all);
    }

    /** Removes the keys that the method does not have. */
    private Map<String, Object> known(Map<String, Object> values) {
        values.keySet().retainAll(Methods.reader(entry).keys());
        return values;
    }

    private RunPlan plan(Map<String, Object> chosen) {
        return RunPlan.of(JobSettings.of(completed.apply(known(new LinkedHashMap<>(chosen))), Methods.settings(entry)));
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
        double bytes = 0;
        for (Record settings : config.records()) {
            if (settings instanceof TeacherSettings teacher && teacher.teacherTopK() == 0) {
                double each = teacher.codes().equals(Quantisation.NONE) ? hardware.computed().bytes() : 1;
                bytes += teacher.teacherModel().map(folder -> otherModel(folder, each)).orElse(0.0);
            } else if (settings instanceof RewardSettings rewards) {
                bytes += RewardPlan.models(rewards.chosen()).stream()
                        .mapToDouble(folder -> otherModel(folder, hardware.computed().bytes())).sum();
            }
        }
        return bytes;
    }

    /** A model on the policy's own weights takes no memory. The run reports a missing one. */
    private double otherModel(Path folder, double each) {
        Path weights = AdapterFolder.weights(folder);
        boolean shared = weights.equals(AdapterFolder.weights(config.get(ModelSettings.class).model()))
                && AdapterFolder.isAdapter(folder);
        return shared || !GpuWeights.isWhole(weights) ? 0 : weightBytes(GpuWeights.count(folder), each);
    }

    /** @param others bytes of the other models on a device */
    static ModelProfile profile(ModelSettings model, AdapterSettings adapter, Hardware hardware, double others) {
        ParameterCount count = GpuWeights.count(model.model());
        double frozen = weightBytes(count, hardware.computed().bytes());
        double merging = weightBytes(count, Float.BYTES) + (hardware.onHost() ? frozen : 0);
        return new ModelProfile(count.parameters(), count.load().hidden(), TaskReader.isEncoder(model.model()), frozen,
                hardware.memory() - others, hardware.onHost() ? 0 : hardware.devices(), hardware.devices(),
                adapter.former(model).isPresent(),
                merging <= RuleNumber.MERGE_MEMORY_SHARE.value() * Machine.memory(Device.CPU), count.load().layers(),
                TextClassifier.classes(model.model()));
    }

    private static double weightBytes(ParameterCount count, double each) {
        return (count.parameters() - count.projected()) * each + count.projected() * count.frozenBytes(each);
    }
}
