package dev.hone.train.run;

import module java.base;
import dev.hone.model.backbone.Backbone;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.stored.StoredIdentity;
import dev.hone.config.io.Notice;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.CheckpointStore;
import dev.hone.train.data.DataPosition;
import dev.hone.train.data.EpochSteps;
import dev.hone.train.loop.Checkpointing;
import dev.hone.train.loop.StepSize;
import dev.hone.train.optim.Schedule;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;

/**
 * The checkpoint from which a run resumes, if there is one. The settings and data that determine the result must be
 * unchanged, unless the user sets {@code resume_anyway}.
 */
final class Resumption implements AutoCloseable {
    private final JobSettings job;
    private final RunSettings settings;
    private final long step;
    private Optional<Checkpoint> checkpoint;
    private Optional<StoredIdentity.Converted> converted = Optional.empty();

    private Resumption(JobSettings job, Optional<Checkpoint> checkpoint) {
        this.job = job;
        this.settings = job.run();
        this.checkpoint = checkpoint;
        this.step = checkpoint.map(each -> each.state().step()).orElse(0L);
    }

    /**
     * Opens the newest valid checkpoint if the run resumes.
     *
     * @throws CheckpointException if there are checkpoints but all are damaged, because a new run would replace them
     */
    static Resumption open(JobSettings job, CheckpointStore store) {
        RunSettings settings = job.run();
        Optional<Checkpoint> newest = settings.resume() ? store.newestGood() : Optional.empty();
        int there = settings.earlier().checkpoints().size();
        if (newest.isEmpty() && there > 0) {
            throw CheckpointException.of(there + " checkpoints, none of which can be read (see above)",
                    "a checkpoint to resume from",
                    settings.out(), "The folder was not changed. Restore the missing or changed"
                            + " files, or start a new run with another --out or with --overwrite true.");
        }
        return new Resumption(job, newest);
    }

    /**
     * Returns the identity of the resumed run. Empty for a new run, and for a checkpoint without an identity if
     * {@code resume_anyway} is set.
     */
    Optional<RunIdentity> former() {
        return converted.map(StoredIdentity.Converted::identity).or(() -> stored().map(StoredIdentity::json))
                .map(json -> CheckpointJson.read(CheckpointJson.bytes(json), RunIdentity.class,
                        checkpoint.orElseThrow().folder().resolve(RunIdentity.FILE)).inTermsOf(job));
    }

    private Optional<StoredIdentity> stored() {
        return checkpoint
                .filter(former -> !settings.resumeAnyway() || Files.exists(former.folder().resolve(RunIdentity.FILE)))
                .map(StoredIdentity::new);
    }

    /** Makes the stored identity comparable with the present one. */
    void convert(RunIdentity now, Backbone model, boolean drops) {
        converted = stored().map(stored -> stored.convertedFor(new StoredIdentity.Present(job, now.tree(),
                () -> RunStart.digests(job.data()), model, drops), former().orElseThrow().tree()));
    }

    private boolean isRecounted() { return converted.filter(StoredIdentity.Converted::recounted).isPresent(); }

    /** Returns the number of completed steps. */
    long step() { return step; }

    /**
     * Adds what a run takes over from the resumed one. If the size of the steps has changed, the run keeps its place in
     * the data, and a run by epochs gets the steps that the remaining rows need.
     */
    RunIdentity continued(RunIdentity now, StepSize size, Consumer<String> warned) {
        if (former().isEmpty()) { return now; }
        RunIdentity former = former().orElseThrow();
        EpochSteps steps = size.epochs().orElseGet(() -> new EpochSteps(Math.toIntExact(size.stepsPerEpoch()), 1, 1));
        DataPosition start = former.start();
        if (isRecounted() || settings.resumeAnyway() && now.hasOtherSteps(former)) {
            double epoch = checkpoint.orElseThrow().state().epoch();
            // The first epoch's fraction is not exact if the run has read only a part of the data.
            long read = epoch < 1 && size.epochs().isPresent()
                    ? start.row() + (step() - start.step()) * former.rowsPerStep()
                    : (long) (epoch % 1 * steps.rows() + 1e-6);
            start = steps.after(step(), (long) epoch, read);
            if (size.epochs().isEmpty() && job.find(RolloutSettings.class).isEmpty()) {
                Notice.warning("resume_differs",
                        String.format(Locale.ROOT, "with num_iterations above 1, the run continues at"
                                + " epoch %.2f instead of %.2f: the rows between are skipped or repeated",
                                (double) step() / size.stepsPerEpoch(), epoch))
                        .sendTo(warned);
            }
        }
        long surplus = job.training().maxSteps() > 0 ? 0 : steps.surplus(start);
        return now.continuing(start, Math.max(1, now.totalSteps() + surplus));
    }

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
                    "the run resumes with different arithmetic, so its results may differ from those of an"
                            + " uninterrupted run:\n  " + String.join("\n  ", arithmetic));
        }
        List<String> differences = former().map(former -> differences(now, former, schedule)).orElse(List.of());
        if (step < now.totalSteps() && (differences.isEmpty() || settings.resumeAnyway())) {
            converted.flatMap(StoredIdentity.Converted::notice).ifPresent(notice -> notice.sendTo(warned));
        }
        if (differences.isEmpty()) { return; }
        String list = "\n  " + String.join("\n  ", differences) + "\n";
        if (!settings.resumeAnyway()) {
            throw new CheckpointException("The settings or the data differ from those of the run to resume, in "
                    + checkpoint.map(Checkpoint::folder).orElseThrow() + ":" + list
                    + "Restore the expected values, or choose another --out for a new run. --resume_anyway true"
                    + " continues with the new values; the result then differs from an uninterrupted run.");
        }
        Notice.warning("resume_differs", "the run resumes with different settings or data:" + list.stripTrailing())
                .sendTo(warned);
    }

    private List<String> differences(RunIdentity now, RunIdentity former, LongFunction<Schedule> schedule) {
        List<String> differences = now.differences(
                former.withPathsOf(now));
        if (!differences.isEmpty() || isRecounted()
                || ResumeRules.sameRates(schedule.apply(now.totalSteps()), schedule.apply(former.totalSteps()), step)) {
            return differences;
        }
        return List.of("max_steps or num_train_epochs: found " + now.totalSteps() + " steps in total, expected "
                + former.totalSteps() + ", on which the learning rate schedule so far was based");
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
