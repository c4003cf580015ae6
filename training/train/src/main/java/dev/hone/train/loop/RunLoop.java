package dev.hone.train.loop;

import module java.base;
import dev.hone.config.io.Activity;
import dev.hone.config.io.Notice;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.LostPeerException;
import dev.hone.text.DataException;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.DiskSpace;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.optim.NoUpdateException;
import dev.hone.train.report.MetricWindow;
import dev.hone.train.report.Phases;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.TimeAccount.Part;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.settings.RunSettings;

/** Runs the training steps, and reports metrics, evaluates and saves checkpoints between them. */
public final class RunLoop {
    private static final String PHASES = "phases";
    private static final String SECONDS = "seconds";
    private static final String SAVING = "saving a checkpoint";
    private static final String EVALUATION_DUE = "evaluation_due";
    /** Longest wait for the other ranks to report the same error. */
    private static final Duration AGREEMENT = Duration.ofSeconds(10);
    /** The run ends if this many checkpoints fail in a row. */
    private static final int MOST_FAILED_SAVES = 3;
    private static final Duration SAVE_TIME = Duration.ofMinutes(15);

    private final Trainer trainer;
    private final BatchSource source;
    private final Watch watch;
    private final RunSettings settings;
    private final BestMetric best;
    private final KlDiscount discount;
    /** Whether the current weights still need their evaluation. */
    private boolean evaluationDue;
    /** Whether a step or a roll-back is changing the weights. */
    private boolean updating;
    private Optional<CheckpointException> unsaved = Optional.empty();
    private final List<String> warnings = new ArrayList<>();
    private final Phases phases = new Phases();
    private final MetricWindow window = new MetricWindow();
    private final RankPace pace;
    private final WeightUpdates updates = new WeightUpdates();
    private double epoch;
    private long logsEvery = 1;
    private long savedAt = -1;
    /** Checkpoints that have failed in a row, without the one that is being written. */
    private int failedSaves;
    private long savedNanos = System.nanoTime();
    private long begun = System.nanoTime();

    /** @param stop returns whether to end the run after the current step */
    public record Watch(Optional<ModelEvaluation> evaluation, Checkpointing checkpointing, RunListener listener,
            BooleanSupplier stop, TimeAccount time, Optional<BudgetClock> budget) {}

    /** Reason for the end of a run. */
    public enum End {
        FINISHED,
        /** The evaluations have stopped improving, the time is up, or the policy has collapsed. */
        EARLY_STOPPED,
        INTERRUPTED,
        /** The run was stopped by a {@link StepCallback} and has the weights of an earlier checkpoint. */
        ROLLED_BACK;

        /** Whether the run has done all the steps that it should. */
        public boolean isComplete() { return this == FINISHED || this == EARLY_STOPPED; }
    }

    /**
     * The action after a step.
     *
     * @param evaluated the result of the step's evaluation, if it had one
     * @param end empty if the run continues
     */
    private record Next(OptionalDouble evaluated, boolean saves, Optional<End> end) {}

    public RunLoop(Trainer trainer, BatchSource source, Watch watch, RunSettings settings, KlDiscount discount) {
        this.trainer = trainer;
        this.pace = new RankPace(trainer.ranks());
        this.source = source;
        this.watch = watch;
        this.settings = settings;
        this.discount = discount;
        this.best = new BestMetric(settings, watch.evaluation().map(ModelEvaluation::data).orElse(""));
    }

    /** Resumes from a checkpoint. */
    public void resume(CheckpointState state) {
        trainer.resumeAt(state);
        savedAt = state.step();
        StateDict stored = state.dict();
        Optional<String> changed = best.resume(state);
        changed.ifPresent(text -> warn("best_metric", text));
        evaluationDue = changed.isPresent() || stored.has(EVALUATION_DUE);
        epoch = state.epoch();
        begun = System.nanoTime() - Math.round(1e9 * stored.number(SECONDS));
        window.loadStateDict(stored.part(MetricWindow.KEY));
        phases.loadStateDict(stored.part(PHASES));
        watch.time().loadStateDict(stored.part(TimeAccount.KEY));
        updates.loadStateDict(stored);
        discount.loadStateDict(stored.part(KlDiscount.KEY));
        watch.budget().ifPresent(clock -> clock.loadStateDict(stored.part(BudgetClock.KEY)));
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
    public boolean keepsBest() {
        return best.value().isPresent() && (unsaved.isEmpty() || best.step() != trainer.stepsDone());
    }

    /**
     * Restores the best weights, and returns their step.
     *
     * @throws CheckpointException if their checkpoint is missing or damaged
     */
    public long restoreBest() {
        return watch.checkpointing().best().filter(state -> state.bestMetric().equals(best.value()))
                .orElseThrow(() -> CheckpointException.of("no intact checkpoint of the best evaluation",
                        "the weights that the run has chosen", settings.out().toString(),
                        "Restore that checkpoint, or save the last weights with --resume true"
                                + " --load_best_model_at_end false."))
                .step();
    }

    /**
     * Waits for the last checkpoint. If saving fails, for example because the disk is full, the run can still save its
     * model, which needs less space.
     */
    private void settle() {
        try {
            watch.time().during(Part.SAVING, SAVING, watch.checkpointing()::awaitIdle);
        } catch (CheckpointException noRoom) {
            unsaved = Optional.of(noRoom);
        }
    }

    /**
     * Runs steps until {@code total} or until the run is stopped, and saves a final checkpoint. If that fails,
     * {@link #unsaved} returns the error. An error between two steps also saves a checkpoint.
     *
     * @throws NoUpdateException if the run is complete, but no step has changed a weight
     */
    public End run(long total) {
        if (total == 0) { return End.FINISHED; }
        End end;
        try {
            end = steps(total);
        } catch (RuntimeException failure) {
            throw advised(failure);
        } catch (OutOfMemoryError failure) {
            saveAfter(failure).ifPresent(watch.listener().notices());
            throw failure;
        } finally {
            row();
        }
        if (end.isComplete()) { updates.require().ifPresent(text -> warn("no_update", text)); }
        return end;
    }

    private End steps(long total) {
        long started = System.nanoTime();
        if (evaluationDue && evaluates()) { saveStart(); }
        if (trainer.canRollBack() && trainer.stepsDone() == 0) { save(0, OptionalDouble.empty(), false); }
        // Evaluating first also reports an unknown metric early.
        boolean evaluatesFirst = settings.evalOnStart() || settings.metricForBestModel().isPresent() || discount.isOn();
        if (trainer.stepsDone() == 0 && evaluates() && watch.evaluation().orElseThrow().countsStart()) {
            if (savedAt < 0) { saveStart(); }
        } else if (trainer.stepsDone() == 0 && evaluatesFirst && evaluates()) { discount.start(measure(0)); }
        logsEvery = settings.logsEvery(total, source.stepsPerEpoch());
        boolean ended = best.isPatienceUsed() || trainer.endsRun() || isBudgetUsed(); // before the run was resumed
        if (trainer.stepsDone() < total && ended) { return End.EARLY_STOPPED; }
        watch.budget().ifPresent(BudgetClock::beforeSteps);
        while (trainer.stepsDone() < settings.stopsAt(total)) {
            String phase = "in step " + (trainer.stepsDone() + 1) + " of " + total;
            Batch batch = Activity.during(phase, () -> source.batch(trainer.stepsDone()));
            Optional<StepCallback.RollBack> rollBack = trainer.rollBack(batch);
            updating = true;
            if (rollBack.isPresent()) {
                rollBack(rollBack.get());
                return End.ROLLED_BACK;
            }
            Trainer.Outcome outcome = Activity.during(phase, () -> step(batch));
            reportStep(outcome);
            updates.add(outcome.report().metrics(trainer.tokensSeen()), batch)
                    .ifPresent(text -> warn("no_update", text));
            Next next = next(total, started);
            if (next.saves()) { save(trainer.stepsDone(), next.evaluated(), next.end().isPresent()); }
            if (next.end().isPresent()) {
                settle();
                // A scheduler kills all ranks when one ends with a signal's code, so they wait for the checkpoint.
                if (next.end().get() == End.INTERRUPTED) { trainer.ranks().sum(0); }
                return next.end().get();
            }
            if (losesBest(next.evaluated())) {
                warn("not_saved", "the run ends after step " + trainer.stepsDone() + " of " + total
                        + ", because the next step would lose its best weights. Continue it with --resume true.");
                return End.INTERRUPTED;
            }
            if (next.saves() && keepsFailingToSave()) {
                warn("not_saved", "the run ends after step " + trainer.stepsDone() + " of " + total + ", because "
                        + MOST_FAILED_SAVES + " checkpoints in a row were not saved.");
                return End.INTERRUPTED;
            }
        }
        settle();
        return trainer.stepsDone() < total ? End.INTERRUPTED : End.FINISHED;
    }

    /** Evaluates and saves the weights with which the steps begin. */
    private void saveStart() {
        OptionalDouble evaluated = evaluate(trainer.stepsDone());
        save(trainer.stepsDone(), evaluated, false);
        if (losesBest(evaluated)) {
            throw unsaved.orElseGet(() -> new CheckpointException("The first rank could not save a checkpoint."));
        }
    }

    /** Waits for the checkpoint of the best weights, and on a full disk for space. Returns whether it has failed. */
    private boolean losesBest(OptionalDouble evaluated) {
        if (evaluated.isEmpty() || !evaluated.equals(best.value()) || !settings.loadBestModelAtEnd()) { return false; }
        settle();
        if (unsaved.isPresent() && trainer.ranks().size() == 1) { saveNow(trainer.stepsDone()); }
        return trainer.ranks().sum(unsaved.isPresent() ? 1 : 0)[0] > 0;
    }

    /** Only the first rank knows of failures. It waits for the current checkpoint only if that one decides. */
    private boolean keepsFailingToSave() {
        if (failedSaves >= MOST_FAILED_SAVES - 1) { settle(); }
        return trainer.ranks().sum(unsaved.isPresent() ? 1 : 0)[0] > 0;
    }

    /** Evaluates if that is due, and decides whether the run continues, saves or ends. */
    private Next next(long total, long started) {
        long step = trainer.stepsDone();
        long until = settings.stopsAt(total);
        boolean late = step < until && hasPassed(settings.timeLimit(), started);
        if (late) {
            warn("max_time", "max_time has passed after step " + step + " of " + total
                    + ", so the run ends; --resume true continues it.");
        }
        watch.budget().ifPresent(clock -> clock.afterStep(step, total));
        if (isBudgetUsed()) {
            late = true;
            watch.listener().message("time_budget ends the run after step " + step + " of " + total);
        }
        OptionalDouble evaluated = evaluatesAt(step, late ? step : total) ? evaluate(step) : OptionalDouble.empty();
        if (best.isPatienceUsed() && step < total) {
            warn("early_stop",
                    "the run stops early after step " + step + " of " + total + ": early_stopping_patience is "
                            + settings.earlyStoppingPatience() + ", and so many evaluations showed no gain.");
        }
        // The evaluation at stop_at is only reported and does not affect the best checkpoint.
        if (step == until && until < total && evaluated.isEmpty() && evaluates()) { measure(step); }

        Optional<End> end = Optional.empty();
        if (watch.stop().getAsBoolean()) {
            end = Optional.of(End.INTERRUPTED);
        } else if (late || best.isPatienceUsed() || step < total && trainer.endsRun()) {
            end = Optional.of(End.EARLY_STOPPED);
        } else if (step == until) { end = Optional.of(step < total ? End.INTERRUPTED : End.FINISHED); }
        boolean isBest = evaluated.isPresent() && evaluated.equals(best.value());
        boolean due = step % settings.savesEvery(total, source.stepsPerEpoch()) == 0
                || hasPassed(saveInterval(settings, trainer.canRollBack()), savedNanos);
        return new Next(evaluated, end.isPresent() || isBest || due, end);
    }

    /** @param rollsBack whether the run can return to a checkpoint, which the clock must then not choose */
    static Optional<Duration> saveInterval(RunSettings settings, boolean rollsBack) {
        return settings.saveInterval()
                .or(() -> Optional.of(SAVE_TIME).filter(_ -> !rollsBack && settings.savesEvery(1, 1) < Long.MAX_VALUE));
    }

    private boolean isBudgetUsed() { return watch.budget().filter(BudgetClock::hasExpired).isPresent(); }

    private Trainer.Outcome step(Batch batch) {
        long before = trainer.stepsDone();
        try {
            return trainer.step(batch, watch.budget().map(clock -> clock.scheduled(before)).orElse(before));
        } finally {
            if (trainer.stepsDone() > before) {
                updating = false;
                epoch = batch.epoch();
            }
        }
    }

    /** Whether a time has passed on any rank. */
    private boolean hasPassed(Optional<Duration> limit, long started) {
        return limit.isPresent()
                && trainer.ranks().sum(System.nanoTime() - started >= limit.get().toNanos() ? 1 : 0)[0] > 0;
    }

    private void warn(String code, String text) { warn(Notice.warning(code, text)); }

    private void warn(Notice warning) {
        warnings.add(warning.text());
        watch.listener().notice(warning);
    }

    /** Saves a checkpoint and tells the user. The error keeps its class, because programs catch it. */
    private RuntimeException advised(RuntimeException failure) {
        Optional<String> advice = saveAfter(failure);
        if (failure instanceof StepMemoryException full) {
            advice.ifPresent(text -> full.reword(message -> message + ". " + text));
            return full;
        }
        boolean unavailable = failure instanceof UnavailableException;
        if (advice.isEmpty() || !unavailable && failure.getClass() != DataException.class) {
            advice.ifPresent(watch.listener().notices());
            return failure;
        }
        String message = String.valueOf(failure.getMessage()).replaceFirst("\\.$", "") + ". " + advice.get();
        return unavailable ? new UnavailableException(message) : new DataException(message, failure);
    }

    /**
     * Saves the completed steps before an error ends the run. Within a step, only errors of the data and a
     * {@link StepMemoryException} are known to leave the weights unchanged.
     *
     * @return what is saved, for the user
     */
    private Optional<String> saveAfter(Throwable failure) {
        long step = trainer.stepsDone();
        if (step == 0 || failure instanceof CheckpointException || failure instanceof LostPeerException) {
            return Optional.empty();
        }
        try {
            settle();
            boolean intact = !updating || failure instanceof DataException || failure instanceof StepMemoryException;
            boolean together = intact && (failure instanceof UnavailableException || allRanksFailed());
            // With rows from files and no sharding, the first rank has the whole state.
            if (together || intact && source.readsAhead() && watch.checkpointing().savesAlone()) {
                if (savedAt != step || unsaved.isPresent() && watch.checkpointing().savesAlone()) { saveNow(step); }
                if (together) { watch.checkpointing().meet(); }
            }
        } catch (RuntimeException further) {
            failure.addSuppressed(further);
            return Optional.of("The checkpoint of step " + step + " was not saved: " + further.getMessage());
        }
        return unsaved.map(CheckpointException::getMessage).or(() -> Optional.of(savedAt).filter(saved -> saved > 0)
                .map(saved -> "The progress of " + saved + " steps is saved: continue with --resume true"));
    }

    private void saveNow(long step) {
        do {
            unsaved = Optional.empty();
            save(step, best.step() == step ? best.value() : OptionalDouble.empty(), true);
            settle();
        } while (unsaved.isPresent() && trainer.ranks().size() == 1
                && new DiskSpace(settings.out(), watch.stop(), watch.listener().notices())
                        .await(watch.checkpointing().bytes()));
    }

    /** Asks through the store, because a rank without an error may be in any collective operation. */
    private boolean allRanksFailed() {
        Collective ranks = trainer.ranks();
        String key = "failed/" + trainer.stepsDone() + "/";
        ranks.publish(key + ranks.rank(), new byte[1]);
        long started = System.nanoTime();
        for (int rank = 0; rank < ranks.size(); rank++) {
            while (rank != ranks.rank() && ranks.published(key + rank).isEmpty()) {
                if (System.nanoTime() - started > AGREEMENT.toNanos()) { return false; }
                LockSupport.parkNanos(AGREEMENT.toNanos() / 100);
            }
        }
        return true;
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
        warn("rolled_back", "the run ends: " + wanted.reason() + "; " + back);
    }

    private void reportStep(Trainer.Outcome outcome) {
        StepReport report = outcome.report();
        outcome.skipped().ifPresent(watch.listener()::notice);
        outcome.warnings().forEach(this::warn);
        Map<String, Double> metrics = report.metrics(trainer.tokensSeen());
        phases.add(metrics);
        discount.add(metrics);
        if (outcome.skipped().isPresent()) {
            row(); // separate row, because it would distort the mean
            watch.listener().metrics(report.step(), metrics);
            watch.listener().step(report.step(), metrics);
            return;
        }
        window.add(report.step(), metrics);
        if (report.step() % logsEvery == 0 || report.step() == 1) {
            window.add(report.step(), pace.lap());
            pace.news().ifPresent(text -> warn("slow_rank", text));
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
        long started = System.nanoTime();
        ModelEvaluation.Result result = watch.time().during(Part.EVALUATIONS, "evaluating after step " + step,
                () -> trainer.evaluating(() -> watch.evaluation().orElseThrow().evaluate()));
        watch.budget().ifPresent(clock -> clock.evaluated((System.nanoTime() - started) / 1e9));
        watch.listener().metrics(step, result.metrics());
        return result.loss();
    }

    private OptionalDouble evaluate(long step) {
        evaluationDue = true;
        double loss = discount.discounted(measure(step));
        evaluationDue = false;
        best.add(step, loss);
        return OptionalDouble.of(loss);
    }

    private void save(long step, OptionalDouble evaluated, boolean last) {
        watch.time().during(Part.SAVING, SAVING, () -> write(step, evaluated, last));
    }

    private void write(long step, OptionalDouble evaluated, boolean last) {
        source.beforeCheckpoint();
        StateDict loopState = StateDict.ofValues(Map.of(SECONDS, time().toMillis() / 1e3)).and(best.stateDict())
                .and(evaluationDue ? StateDict.ofValues(Map.of(EVALUATION_DUE, true)) : StateDict.NONE)
                .with(PHASES, phases.stateDict()).with(MetricWindow.KEY, window.stateDict()).and(updates.stateDict())
                .and(trainer.stateDict()).with(KlDiscount.KEY, discount.stateDict())
                .with(TimeAccount.KEY, watch.time().stateDict())
                .with(BudgetClock.KEY, watch.budget().map(BudgetClock::stateDict).orElse(StateDict.NONE));
        CheckpointState state = new CheckpointState(step, trainer.tokensSeen(), epoch, evaluated, best.value(),
                loopState.values());
        try {
            watch.checkpointing().save(state, last);
            failedSaves = 0;
        } catch (CheckpointException lastOneFailed) {
            failedSaves++;
            // Try again, because the disk may have free space now.
            watch.listener().notice(Notice.warning("not_saved", lastOneFailed.getMessage() + " Training continues."));
            watch.checkpointing().save(state, last);
        }
        savedAt = step;
        savedNanos = System.nanoTime();
    }
}
