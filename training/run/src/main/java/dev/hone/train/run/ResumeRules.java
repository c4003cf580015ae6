package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Setting;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.optim.Schedule;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RunSettings;

/** The changes that a run accepts on resume. A pipeline checks them without opening models or reading rows. */
public final class ResumeRules {
    /** These two may change if their product stays. */
    public static final List<String> BATCH = List.of("per_device_train_batch_size", "gradient_accumulation_steps");
    /** These may change if the run {@linkplain #keepsRates keeps its past learning rates}. */
    public static final Set<String> LENGTH = Set.of("max_steps", "num_train_epochs", "time_budget");
    private static final Set<String> MACHINE = Set.of("threads", "device", "dtype");
    private static final Set<String> OF_VERDICT = Set.of("group_by", "require_verdict", "task_kind");
    private static final Set<String> OF_SAVING = Set.of("save_dtype", "max_shard_size", "answer_schema", "max_time",
            "load_best_model_at_end", "metric_for_best_model", "greater_is_better", "early_stopping_patience",
            "early_stopping_threshold", "stop_on_collapse");
    private static final Set<String> OF_MODEL = Set.of("update_share", "merge_adapter");

    /** The effect of a changed setting, from the least to the most. */
    public enum Effect {
        /** Speed, memory, rounding, logs or checkpoints. */
        NONE,
        VERDICT,
        /** When the run ends early, and which weights it saves in which format. */
        SAVING,
        /** The saved model. The run can still continue from its last checkpoint. */
        MODEL,
        /** The steps that are done. A run refuses to resume. */
        TRAINING;

        public boolean exceeds(Effect other) { return compareTo(other) > 0; }
    }

    private ResumeRules() {}

    /** The effect of each key. A command that does not train depends on all settings except threads, device and dtype. */
    public static Map<String, Effect> effects(Config config) {
        Optional<RunSettings> run = config.find(RunSettings.class);
        Map<String, Effect> effects = new HashMap<>();
        for (Record record : config.records()) {
            Set<String> free = free(record);
            Config.declarations(record).keySet().forEach(key -> effects.put(key,
                    run.filter(_ -> free.contains(key)).map(each -> ofFree(key, each))
                            .orElse(MACHINE.contains(key) ? Effect.NONE : Effect.TRAINING)));
        }
        return effects;
    }

    /** The keys that {@link RunIdentity} compares neither by value nor by content. */
    private static Set<String> free(Record record) {
        if (record instanceof AdapterSettings adapter) {
            Set<String> unused = new HashSet<>(ConfigWriter.toMap(adapter).keySet());
            unused.removeAll(adapter.identity().keySet());
            unused.removeIf(key -> key.matches("adapter|train_mode|freeze_.*"));
            return unused;
        }
        Map<String, Setting> free = Config.declarations(record);
        free.values().removeIf(setting -> !(record instanceof RunSettings) && !setting.freeOnResume());
        BATCH.forEach(free::remove);
        return free.keySet();
    }

    private static Effect ofFree(String key, RunSettings run) {
        if (LENGTH.contains(key) || OF_MODEL.contains(key)) { return Effect.MODEL; }
        if (OF_SAVING.contains(key)) { return Effect.SAVING; }
        if (!run.hasVerdict() || !key.startsWith("verdict") && !OF_VERDICT.contains(key)) { return Effect.NONE; }
        // With update_share auto, the check chooses the weights. After max_time, a resumed run trains further.
        return run.updateShare().equals("auto") || run.maxTime().isPresent() ? Effect.SAVING : Effect.VERDICT;
    }

    /**
     * Whether the steps in the last checkpoint also begin a run of the length in these settings. A length in epochs is
     * estimated from the checkpoint; the resumed run checks the exact one.
     */
    public static boolean keepsRates(JobSettings job) {
        EarlierRun earlier = EarlierRun.in(job.run().out());
        Optional<CheckpointState> state = earlier.checkpoints().stream()
                .flatMap(each -> CheckpointJson.readIfValid(each.resolve("state.json"), CheckpointState.class).stream())
                .findFirst();
        if (state.isEmpty() || earlier.identities().isEmpty()) { return false; }
        long step = state.get().step();
        long former = earlier.identities().getFirst().path("total_steps").asLong(step);
        long total = job.totalSteps(state.get().epoch() > 0 ? Math.round(step / state.get().epoch()) : 1);
        if (job.run().timeBudget().isPresent()) { total = former + 1; } // only the run knows its steps
        return total >= step && sameRates(job.learning().schedule(total), job.learning().schedule(former), step);
    }

    /** Whether both schedules have the same factors in their first steps. */
    static boolean sameRates(Schedule now, Schedule former, long steps) {
        return LongStream.range(0, steps).allMatch(step -> now.factor(step) == former.factor(step));
    }
}
