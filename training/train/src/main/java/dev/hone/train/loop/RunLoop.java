package dev.hone.train.loop;

import module java.base;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.data.WeightUpdates;
import dev.hone.train.optim.NoUpdateException;
import dev.hone.train.report.MetricWindow;
import dev.hone.train.report.Phases;
import dev.hone.train.report.RunListener;
import dev.hone.train.settings.RunSettings;

/** Runs the training steps, and reports metrics, evaluates and saves checkpoints between them. */
public final class RunLoop {
    private static final String PHASES = "phases";
    private static final String SECONDS = "seconds";
    private static final String PATIENCE_USED = "evaluations_without_gain";

    private final Trainer trainer;
    private final BatchSource source;
    private final Watch watch;
    private final RunSettings settings;
    private OptionalDouble best = OptionalDouble.empty();
    private long bestStep = -1;
    private long withoutGain;
    private Optional<CheckpointException> unsaved = Optional.empty();
    private final List<String> warnings = new ArrayList<>();
    private final Phases phases = new Phases();
    private final MetricWindow window = new MetricWindow();
    private final RankPace pace;
    private final WeightUpdates updates = new WeightUpdates();
    private double epoch;
    private long logsEvery = 1;
    private long savedAt = -1;
    private long begun = System.nanoTime();

    /** @param stop returns whether to end the run after the current step */
    public record Watch(Optional<ModelEvaluation> evaluation, Checkpointing checkpointing, RunListener listener,
            BooleanSupplier stop) {}

    /** Reason for the end of a run. */
    public enum End {
        FINISHED,
        /** The evaluations have stopped improving, or {@code max_time} has passed. */
        EARLY_STOPPED,
        INTERRUPTED,
        /** The run was stopped by a {@link StepCallback} and has the weights of an earlier checkpoint. */
        ROLLED_BACK
    }

    public RunLoop(Trainer trainer, BatchSource source, Watch watch, RunSettings settings) {
        this.trainer = trainer;
        this.pace = new RankPace(trainer.ranks());
        this.source = source;
        this.watch = watch;
        this.settings = settings;
    }

    /** Resumes from a checkpoint. */
    public void resume(CheckpointState state) {
        trainer.resumeAt(state);
        best = state.bestMetric();
        StateDict own = state.dict();
        withoutGain = own.whole(PATIENCE_USED);
        epoch = state.epoch();
        begun = System.nanoTime() - Math.round(1e9 * own.number(SECONDS));
        window.loadStateDict(own.part(MetricWindow.KEY));
        phases.loadStateDict(own.part(PHASES));
        updates.loadStateDict(own);
    }

    /** Returns the warnings of the run. */
    public List<String> warnings() { return List.copyOf(warnings); }

    /**
     * Returns the share of time for rollouts, rewards, experience and optimisation; empty if the steps have only one
     * phase.
     */
    public Map<String, Double> phases() { return phases.shares(); }

    /** Returns the duration of the run, without the time between an interruption and a resume. */
    public Duration time() { return Duration.ofNanos(System.nanoTime() - begun); }

    /** Returns the error if the last checkpoint could not be saved. */
    public Optional<CheckpointException> unsaved() { return unsaved; }

    /**
     * Returns whether a checkpoint contains the best weights. If not, the run ends with the weights of the last step.
     */
    public boolean keepsBest() { return best.isPresent() && (unsaved.isEmpty() || bestStep != trainer.stepsDone()); }

    /**
     * Waits for the last checkpoint. If saving fails, for example because the disk is full, the run can still save its
     * model, which needs less space.
     */
    private void settle() {
        try {
            watch.checkpointing().awaitIdle();
        } catch (CheckpointException noRoom) {
            unsaved = Optional.of(noRoom);
        }
    }

    /**
     * Runs steps until {@code total} or until the run is stopped, and saves a final checkpoint. If that fails,
     * {@link #unsaved} returns the error.
     *
     * @throws NoUpdateException if the run is complete, but no step has changed a weight
     */
    public End run(long total) {
        try {
            End end = steps(total);
            if (end == End.FINISHED || end == End.EARLY_STOPPED) { updates.require(); }
            return end;
        } catch (UnavailableException away) {
            throw kept(away);
        } finally {
            row();
        }
    }

    private End steps(long total) {
        long started = System.nanoTime();
        if (trainer.canRollBack() && trainer.stepsDone() == 0) { save(0, OptionalDouble.empty(), false); }
        // Evaluating first also reports an unknown metric early.
        boolean evaluatesFirst = settings.evalOnStart() || settings.metricForBestModel().isPresent();
        if (trainer.stepsDone() == 0 && evaluatesFirst && evaluates()) { measure(0); }
        long savesEvery = settings.savesEvery(total, source.stepsPerEpoch());
        logsEvery = settings.logsEvery(total, source.stepsPerEpoch());
        long until = settings.stopsAt(total);
        while (trainer.stepsDone() < until) {
            Batch batch = source.batch(trainer.stepsDone());
            Optional<StepCallback.RollBack> rollBack = trainer.rollBack(batch);
            if (rollBack.isPresent()) {
                rollBack(rollBack.get());
                return End.ROLLED_BACK;
            }
            Trainer.Outcome outcome = trainer.step(batch);
            epoch = outcome.report().epoch();
            reportStep(outcome);
            updates.add(outcome.report().metrics(trainer.tokensSeen()), batch).ifPresent(this::warn);
            long step = trainer.stepsDone();
            boolean late = step < until && isLate(started);
            if (late) {
                warn("max_time has passed after step " + step + " of " + total + ", so the run ends; --resume true"
                        + " continues it.");
            }
            OptionalDouble evaluated = evaluatesAt(step, late ? step : total) ? evaluate(step) : OptionalDouble.empty();
            boolean exhausted = late
                    || settings.earlyStoppingPatience() > 0 && withoutGain >= settings.earlyStoppingPatience();
            boolean ends = step == until && until < total;
            // This evaluation is only reported and does not affect the best checkpoint.
            if (ends && evaluated.isEmpty() && evaluates()) { measure(step); }
            boolean stopped = watch.stop().getAsBoolean() || ends && !exhausted;
            boolean isBest = evaluated.isPresent() && evaluated.equals(best);
            if (step % savesEvery == 0 || isBest || exhausted || stopped || step == total) {
                save(step, evaluated, stopped || exhausted || step == total);
            }
            if (stopped || exhausted) {
                settle();
                return stopped ? End.INTERRUPTED : End.EARLY_STOPPED;
            }
        }
        settle();
        return trainer.stepsDone() < total ? End.INTERRUPTED : End.FINISHED;
    }

    /** Whether {@code max_time} has passed on any rank. */
    private boolean isLate(long started) {
        Optional<Duration> limit = settings.timeLimit();
        return limit.isPresent()
                && trainer.ranks().sum(System.nanoTime() - started >= limit.get().toNanos() ? 1 : 0)[0] > 0;
    }

    private void warn(String warning) {
        warnings.add(warning);
        watch.listener().message("warning: " + warning);
    }

    /** Saves a checkpoint before the run ends because a service is unavailable. */
    private UnavailableException kept(UnavailableException away) {
        if (trainer.stepsDone() == 0) { return away; }
        if (savedAt != trainer.stepsDone()) { save(trainer.stepsDone(), OptionalDouble.empty(), true); }
        settle();
        watch.checkpointing().meet();
        if (unsaved.isPresent()) {
            return new UnavailableException(away.getMessage() + ". " + unsaved.get().getMessage());
        }
        return new UnavailableException(away.getMessage() + ". The progress of " + trainer.stepsDone()
                + " steps is saved: continue with --resume true");
    }

    private void rollBack(StepCallback.RollBack wanted) {
        row();
        if (!watch.checkpointing().restores()) { return; }
        CheckpointState state = watch.checkpointing().rollBack(wanted.lastGoodStep());
        trainer.resumeAt(state);
        String back = state.step() <= wanted.lastGoodStep()
                ? "restored the weights after step " + state.step() + ", which were within the limit"
                : "restored the oldest saved weights, from step " + state.step()
                        + ", which are not known to be within the limit: raise save_total_limit";
        String message = "the run ends: " + wanted.reason() + "; " + back;
        warnings.add(message);
        watch.listener().message(message);
    }

    private void reportStep(Trainer.Outcome outcome) {
        StepReport report = outcome.report();
        outcome.skipped().ifPresent(watch.listener()::message);
        outcome.warnings().forEach(warning -> {
            warnings.add(warning);
            watch.listener().message(warning);
        });
        Map<String, Double> metrics = report.metrics(trainer.tokensSeen());
        phases.add(metrics);
        if (outcome.skipped().isPresent()) {
            row(); // separate row, because it would distort the mean
            watch.listener().metrics(report.step(), metrics);
            watch.listener().step(report.step(), metrics);
            return;
        }
        window.add(report.step(), metrics);
        if (report.step() % logsEvery == 0 || report.step() == 1) {
            window.add(report.step(), pace.lap());
            pace.news().ifPresent(this::warn);
            row();
        }
        watch.listener().step(report.step(), metrics);
    }

    private void row() { window.close().ifPresent(metrics -> watch.listener().metrics(window.step(), metrics)); }

    private boolean evaluatesAt(long step, long total) {
        return evaluates() && (step == total || step % settings.evaluatesEvery(total, source.stepsPerEpoch()) == 0);
    }

    private boolean evaluates() { return settings.evaluates() && watch.evaluation().isPresent(); }

    private double measure(long step) {
        ModelEvaluation.Result result = trainer.evaluating(() -> watch.evaluation().orElseThrow().evaluate());
        watch.listener().metrics(step, result.metrics());
        return result.loss();
    }

    private OptionalDouble evaluate(long step) {
        double loss = measure(step);
        boolean better = best.isEmpty() || loss < best.getAsDouble() - settings.earlyStoppingThreshold();
        withoutGain = better ? 0 : withoutGain + 1;
        if (better && Double.isFinite(loss)) {
            best = OptionalDouble.of(loss);
            bestStep = step;
        }
        return OptionalDouble.of(loss);
    }

    private void save(long step, OptionalDouble evaluated, boolean last) {
        source.beforeCheckpoint();
        StateDict own = StateDict.ofValues(Map.of(PATIENCE_USED, withoutGain, SECONDS, time().toMillis() / 1e3))
                .with(PHASES, phases.stateDict()).with(MetricWindow.KEY, window.stateDict()).and(updates.stateDict());
        CheckpointState state = new CheckpointState(step, trainer.tokensSeen(), epoch, evaluated, best, own.values());
        try {
            watch.checkpointing().save(state, last);
            savedAt = step;
        } catch (CheckpointException lastOneFailed) {
            // Try again, because the disk may have free space now.
            watch.listener().message("warning: " + lastOneFailed.getMessage() + " Training continues.");
            watch.checkpointing().save(state, last);
        }
    }
}
