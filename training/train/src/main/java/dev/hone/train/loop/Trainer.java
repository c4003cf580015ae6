package dev.hone.train.loop;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.backbone.RouterLoss;
import dev.hone.objective.MetricTotals;
import dev.hone.tensor.autograd.LossScale;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.optim.GradientClip;
import dev.hone.train.optim.GradientSum;
import dev.hone.train.optim.LisaLayers;
import dev.hone.train.optim.LossScaler;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.Schedule;
import dev.hone.train.optim.StepInBackward;

/** Performs optimizer steps. {@link RunLoop} handles everything between two steps. */
public final class Trainer {
    /** Metric for the megabytes that this rank has sent to others during a step. */
    private static final String SENT = "sent_mb";

    private final List<Parameter> parameters;
    /** The parameters, in groups that are clipped by their own norms. */
    private final List<List<Parameter>> clipGroups;
    private final TrainStep trainStep;
    private final List<StepCallback> callbacks;
    private final Optimizer optimizer;
    private final Plan plan;
    private final Optional<StepInBackward> inBackward;
    private final Optional<LisaLayers> draws;
    private final Optional<RouterLoss> routerLoss;
    private final LossScaler scaler;
    private final MemoryFallback fallback;
    private long stepsDone;
    private long tokensSeen;
    private int skippedInARow;

    /**
     * @param schedule factor of the learning rate at each step
     * @param maxGradientNorm maximum norm for gradient clipping; 0 disables clipping
     * @param seed seed for dropout and noise
     * @param maxSkipped number of successive steps without a finite loss and gradient after which training stops
     * @param gradients sums the gradients of several ranks
     */
    public record Plan(Schedule schedule, double learningRate, double maxGradientNorm, long seed, int maxSkipped,
            GradientSum gradients) {}

    /**
     * @param inBackward updates each parameter during backward, as soon as its gradient is complete
     * @param draws selects the layers to train
     * @param routerLoss auxiliary loss, reported as {@code aux_loss}; the forward pass has already added its gradient
     */
    public Trainer(List<Parameter> parameters, TrainStep trainStep, List<StepCallback> callbacks, Optimizer optimizer,
            Plan plan, Optional<StepInBackward> inBackward, Optional<LisaLayers> draws,
            Optional<RouterLoss> routerLoss, MemoryFallback fallback) {
        if (inBackward.isPresent() && plan.maxGradientNorm() > 0) {
            throw new IllegalArgumentException("optimizer steps during the backward pass with max_grad_norm "
                    + plan.maxGradientNorm()
                    + ", expected 0: the gradient norm is known only after all layers have been updated");
        }
        this.parameters = List.copyOf(parameters);
        this.clipGroups = GradientClip.groups(parameters,
                callbacks.stream().flatMap(callback -> callback.clippedSeparately().stream()).toList());
        this.trainStep = trainStep;
        this.callbacks = List.copyOf(callbacks);
        this.optimizer = optimizer;
        this.plan = plan;
        this.inBackward = inBackward;
        this.draws = draws;
        this.routerLoss = routerLoss;
        this.fallback = fallback;
        this.scaler = new LossScaler(parameters);
    }

    /** Returns the number of completed steps, including skipped ones. */
    public long stepsDone() { return stepsDone; }

    /** Returns the number of tokens processed in training. */
    public long tokensSeen() { return tokensSeen; }

    /** Resumes after the step of a checkpoint. */
    public void resumeAt(CheckpointState state) {
        stepsDone = state.step();
        tokensSeen = state.tokens();
        scaler.loadStateDict(state.dict());
    }

    /** Returns the values that {@link #resumeAt} reads besides step and tokens. */
    StateDict stateDict() { return scaler.stateDict(); }

    /** Returns the ranks that train together. */
    Collective ranks() { return plan.gradients().ranks(); }

    /** Returns whether {@link #rollBack} can return a request. */
    boolean canRollBack() { return callbacks.stream().anyMatch(StepCallback::canRollBack); }

    /** Returns whether a callback ends the run. */
    boolean endsRun() { return callbacks.stream().anyMatch(StepCallback::endsRun); }

    /** Returns a request to restore an earlier checkpoint instead of training on this batch. */
    Optional<StepCallback.RollBack> rollBack(Batch batch) {
        return callbacks.stream().flatMap(callback -> callback.before(batch, stepsDone).stream()).toList().stream()
                .findFirst();
    }

    /** @param skipped the reason if the weights were not updated because the loss or the gradient was not finite */
    public record Outcome(StepReport report, Optional<Notice> skipped, List<Notice> warnings) {}

    /**
     * Performs one optimizer step. If the loss or the gradient is not finite, the weights do not change.
     *
     * @throws StepMemoryException if the step does not fit the memory
     * @throws NonFiniteException after too many successive steps without a finite loss and gradient
     */
    public Outcome step(Batch batch) { return step(batch, stepsDone); }

    /** @param scheduled the step of the schedule that gives the learning rate */
    Outcome step(Batch batch, long scheduled) {
        long begun = System.nanoTime();
        long sent = plan.gradients().sentBytes();
        trainStep.shortenedBy(scheduled - stepsDone);
        double rate = plan.learningRate() * plan.schedule().factor(scheduled) * trainStep.rateFactor(stepsDone);
        draws.ifPresent(each -> each.before(stepsDone, optimizer));
        Gradients found = inBackward.map(steps -> during(steps, batch, rate)).orElseGet(() -> after(batch, rate));
        TrainStep.Result result = found.result();
        double norm = found.norm();
        boolean finite = found.finite();
        stepsDone++;
        tokensSeen += batch.tokens();
        if (finite) {
            trainStep.stepped(stepsDone);
            optimizer.average(stepsDone);
            callbacks.forEach(callback -> callback.stepped(stepsDone, optimizer));
        }
        Map<String, Double> metrics = new LinkedHashMap<>(batch.metrics());
        metrics.putAll(result.metrics().reported());
        if (plan.gradients().ranks().size() > 1) { metrics.put(SENT, (plan.gradients().sentBytes() - sent) / 1e6); }
        if (scaler.isEnabled()) { metrics.put(LossScaler.SCALE, scaler.scale()); }
        StepReport report = new StepReport(stepsDone, batch.epoch(), result.loss(), norm, rate, metrics, batch.tokens(),
                (System.nanoTime() - begun) / 1e9);
        if (finite) {
            skippedInARow = 0;
            scaler.stepped();
        }
        return new Outcome(report, finite ? Optional.empty() : Optional.of(skipped(report, batch)),
                callbacks.stream().flatMap(callback -> callback.warning(report.more()).stream()).toList());
    }

    /** Runs forward and backward without updating the weights, to test whether there is enough memory. */
    public void rehearse(Batch batch) {
        fittingPass("the dry run", batch, 0);
        batch.gradients().forget(parameters);
    }

    /** A pass that changes weights cannot be repeated. */
    private TrainStep.Result fittingPass(String name, Batch batch, long step) {
        return inBackward.isPresent() || trainStep.changesWeights()
                ? pass(batch, step)
                : fallback.run(name, batch, parameters, fitted -> pass(fitted, step));
    }

    private TrainStep.Result pass(Batch batch, long step) {
        routerLoss.ifPresent(loss -> loss.begin(Math.toIntExact(batch.tokens())));
        TrainStep.Result result = trainStep.train(batch, plan.seed(), step);
        return routerLoss.map(loss -> result
                .plus(MetricTotals.mean("aux_loss", batch.ranks().sum(loss.value())[0], 1))).orElse(result);
    }

    private TrainStep.Result learn(Batch batch) {
        boolean learns = callbacks.stream().allMatch(callback -> callback.learns(stepsDone));
        TrainStep.Result result = learns
                ? fittingPass("step " + (stepsDone + 1), batch, stepsDone)
                : TrainStep.Result.NONE;
        for (StepCallback callback : callbacks) { result = callback.after(batch, stepsDone, result); }
        return result;
    }

    /** The result of a forward and backward pass with the norm of the gradients. */
    private record Gradients(TrainStep.Result result, double norm) {
        boolean finite() { return Double.isFinite(result.loss()) && Double.isFinite(norm); }
    }

    private Gradients after(Batch batch, double rate) {
        GradientSum gradients = plan.gradients();
        double scale = scaler.scale();
        TrainStep.Result result = LossScale.with(scale, () -> learn(batch.among(gradients.peers(), gradients)));
        double[] squares = Arrays.stream(gradients.finishGroups(clipGroups)).map(sum -> sum / (scale * scale))
                .toArray();
        Gradients found = new Gradients(result, Math.sqrt(Arrays.stream(squares).sum()));
        if (found.finite()) {
            optimizer.stepGroups(clipGroups, rate,
                    Arrays.stream(squares)
                            .map(sum -> GradientClip.factor(Math.sqrt(sum), plan.maxGradientNorm()) / scale)
                            .toArray());
        }
        parameters.forEach(Parameter::clearGradient);
        return found;
    }

    private Gradients during(StepInBackward steps, Batch batch, double rate) {
        if (batch.microbatches().size() != 1) {
            throw new IllegalArgumentException("optimizer steps during the backward pass with "
                    + batch.microbatches().size()
                    + " micro-batches, expected 1: the weights would be updated with the gradients of the first"
                    + " micro-batch alone");
        }
        steps.begin(rate, scaler.scale());
        TrainStep.Result result = LossScale.with(scaler.scale(), () -> learn(batch));
        return new Gradients(result, steps.end(parameters));
    }

    /** Runs an evaluation with the current weights. */
    public <T> T evaluating(Supplier<T> body) {
        optimizer.finished(true);
        try {
            return body.get();
        } finally {
            optimizer.finished(false);
        }
    }

    /** Handles a step that was not finite. An overflow that a smaller loss scale can prevent does not count as a failure. */
    private Notice skipped(StepReport report, Batch batch) {
        if (Double.isFinite(report.loss()) && scaler.lower()) {
            return Notice.info("step " + report.step() + ": a gradient overflowed in fp16, so "
                    + (inBackward.isPresent() ? "the rest of " : "") + "the step was skipped; the loss scale is now "
                    + (long) scaler.scale());
        }
        skippedInARow++;
        String description = "step " + report.step() + ": loss " + report.loss() + ", gradient norm "
                + report.gradientNorm()
                + "; no step was taken. Rows: " + String.join(", ", batch.names());
        if (skippedInARow < plan.maxSkipped()) { return Notice.warning("step_skipped", description); }
        throw new NonFiniteException(skippedInARow + " consecutive steps were not finite, expected fewer than "
                + plan.maxSkipped() + ". The last one was " + description
                + ". Lower learning_rate, check those rows, or train in dtype fp32. The weights from before these"
                + " steps are intact.");
    }
}
