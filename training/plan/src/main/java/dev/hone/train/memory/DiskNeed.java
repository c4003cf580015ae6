package dev.hone.train.memory;

import module java.base;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RunSettings;

/**
 * The disk space of a run, in bytes.
 *
 * @param checkpoint size of one checkpoint
 * @param model size of the final model
 */
public record DiskNeed(JobSettings settings, long checkpoint, long model) {
    public static final String REMEDY = "Free some space, give another --out, or keep fewer checkpoints"
            + " (--save_total_limit 1, --save_steps 0).";

    /** The most checkpoints that the remaining steps add to the existing ones. The oldest is deleted after a save. */
    public long mostCheckpoints(long steps, long existing) { return added(steps, existing, 1); }

    /** The most space that the remaining steps and the model take at one time. */
    public long peak(long steps, long existing) {
        return Math.max(mostCheckpoints(steps, existing) * checkpoint, added(steps, existing, 0) * checkpoint + model);
    }

    /** The space of the finished run, if its best checkpoint is among the last ones. */
    public long finished(long steps) {
        RunSettings run = settings.run();
        return Math.min(run.saveTotalLimit(), Math.ceilDiv(steps, run.savesEvery(steps, steps))) * checkpoint + model;
    }

    private long added(long steps, long existing, int temporary) {
        RunSettings run = settings.run();
        boolean evaluates = !settings.data().evalData().isEmpty() || settings.data().evalSplit() > 0;
        long kept = run.saveTotalLimit() + (evaluates ? 1 : 0);
        long saves = evaluates ? steps : Math.min(steps, 1 + steps / run.savesEvery(steps, 1));
        return Math.max(0, Math.min(existing + saves, kept + temporary) - existing);
    }

    public static String megabytes(long bytes) { return String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6); }
}
