package dev.hone.train.run;

import module java.base;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.CheckpointStore;
import dev.hone.train.loop.Checkpointing;
import dev.hone.train.optim.Schedule;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RunSettings;

/**
 * The checkpoint from which a run resumes, if there is one. The settings and data that determine the result must be
 * unchanged, unless the user sets {@code resume_anyway}.
 */
final class Resumption implements AutoCloseable {
    private final JobSettings job;
    private final RunSettings settings;
    private Optional<Checkpoint> checkpoint;

    private Resumption(JobSettings job, Optional<Checkpoint> checkpoint) {
        this.job = job;
        this.settings = job.run();
        this.checkpoint = checkpoint;
    }

    /**
     * Opens the newest valid checkpoint if the run resumes.
     *
     * @throws CheckpointException if there are checkpoints but all are damaged, because a new run would replace them
     */
    static Resumption open(JobSettings job, CheckpointStore store) {
        RunSettings settings = job.run();
        Optional<Checkpoint> newest = settings.resume() ? store.newestGood() : Optional.empty();
        long there = settings.resume() ? new CheckpointFolder(settings.out(), warning -> {}).steps().size() : 0;
        if (newest.isEmpty() && there > 0) {
            throw CheckpointException.of(there + " checkpoints of which none can be read, as told above",
                    "one to go on from", settings.out(), "Nothing was changed there. Put the missing or changed files"
                            + " back, or start anew with another --out or with --overwrite true.");
        }
        return new Resumption(job, newest);
    }

    /**
     * Returns the identity of the resumed run. Empty for a new run, and for a checkpoint without an identity if
     * {@code resume_anyway} is set.
     */
    Optional<RunIdentity> former() {
        return checkpoint.filter(former -> !settings.resumeAnyway()
                || Files.exists(former.folder().resolve(RunIdentity.FILE)))
                .map(former -> RunIdentity.of(former).inTermsOf(job));
    }

    /** Returns the number of completed steps. */
    long step() { return checkpoint.map(each -> each.state().step()).orElse(0L); }

    /**
     * Checks that the settings and data match the resumed run.
     *
     * @param schedule creates the learning rate schedule for a total number of steps
     * @param warned receives the differences as a warning if {@code resume_anyway} is set
     * @throws CheckpointException with the old and the new value of each differing key
     */
    void requireSame(RunIdentity now, LongFunction<Schedule> schedule, Consumer<String> warned) {
        List<String> arithmetic = former().map(now::otherArithmetic).orElse(List.of());
        if (!arithmetic.isEmpty()) {
            warned.accept(
                    "the run goes on with other arithmetic than it began with, so that its numbers may differ from"
                            + " those of an unbroken run:\n  " + String.join("\n  ", arithmetic));
        }
        if (former().filter(RunIdentity::countsRows).isPresent()) {
            warned.accept(
                    "the checkpoint of an older version knows the number of rows and not what they hold: take care"
                            + " that the data is that of the run");
        }
        List<String> differences = former().map(former -> differences(now, former, schedule)).orElse(List.of());
        if (differences.isEmpty()) { return; }
        String list = "\n  " + String.join("\n  ", differences) + "\n";
        if (!settings.resumeAnyway()) {
            throw new CheckpointException("The settings or the data are not those of the run to resume, in "
                    + checkpoint.map(Checkpoint::folder).orElseThrow() + ":" + list
                    + "Give what is expected, or another --out for a new run, or --resume_anyway true to go on with what"
                    + " was found: the result is then another than that of an unbroken run.");
        }
        warned.accept(
                "warning: the run goes on with other settings or data than it began with:" + list.stripTrailing());
    }

    private List<String> differences(RunIdentity now, RunIdentity former, LongFunction<Schedule> schedule) {
        List<String> differences = now.differences(former);
        if (!differences.isEmpty()
                || sameRates(schedule.apply(now.totalSteps()), schedule.apply(former.totalSteps()))) {
            return differences;
        }
        return List.of("max_steps or num_train_epochs: found " + now.totalSteps() + " steps in all, expected "
                + former.totalSteps() + ", for which the learning rates so far were made");
    }

    /**
     * Returns whether both schedules have the same factors for all completed steps. If so, the total number of steps
     * can change.
     */
    private boolean sameRates(Schedule now, Schedule former) {
        return LongStream.range(0, step()).allMatch(step -> now.factor(step) == former.factor(step));
    }

    /** Loads the checkpoint and closes it. */
    Optional<CheckpointState> restore(Checkpointing checkpointing) {
        Optional<CheckpointState> state = checkpoint.map(checkpointing::restore);
        close();
        return state;
    }

    @Override public void close() {
        checkpoint.ifPresent(Checkpoint::close);
        checkpoint = Optional.empty();
    }
}
