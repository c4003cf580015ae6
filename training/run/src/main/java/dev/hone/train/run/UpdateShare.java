package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.choice.MainSettings;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.verdict.RunCheck;

/**
 * Moves the trained weights back towards the initial ones, which reduces forgetting (WiSE-FT, arXiv 2109.01903). The
 * result is {@code initial + share × (trained − initial)}. Checkpoints keep the whole update.
 */
final class UpdateShare implements AutoCloseable {
    private static final List<Double> SHARES = List.of(0.85, 0.7, 0.6);
    /** The part of the gain on the task that a smaller share must keep. */
    private static final double KEPT_GAIN = 0.95;
    /** A smaller fall of the general score is noise. */
    private static final double TOLERANCE = 0.04;

    private static final String AUTO = "auto";

    private final String setting;
    private final Optimizer optimizer;
    private final RunCheck check;
    private final Consumer<String> notes;
    private Optional<Score> general = Optional.empty();
    private final Map<Parameter, Parameter> initial = new LinkedHashMap<>();
    private final Map<Parameter, Parameter> trained = new HashMap<>();

    /**
     * A score for which higher is better.
     *
     * @param before of the initial model
     * @param now measures the weights in memory
     */
    record Score(double before, DoubleSupplier now) {}

    /** Copies the initial weights to host memory. Call it after the check has begun and before a checkpoint is restored. */
    UpdateShare(JobSettings settings, Model policy, Optimizer optimizer, RunCheck check, Consumer<String> notes) {
        this.setting = settings.run().updateShare();
        this.optimizer = optimizer;
        this.check = check;
        this.notes = notes;
        if (setting.equals(AUTO)) { general = generalScore(!(policy instanceof RewardModel)); }
        if (settings.run().savesWholeUpdate() || (setting.equals(AUTO) && general.isEmpty())) { return; }
        // One factor of a new LoRA adapter starts at zero, so scaling this factor alone scales the product exactly.
        boolean fromZero = settings.formerAdapter().isEmpty()
                && !settings.adapter().initLoraWeights().startsWith("pissa");
        for (Parameter parameter : policy.parts().getFirst().model().trainableParameters()) {
            if (!(fromZero && parameter.name().matches(".*\\.lora_(A|embedding_B)\\b.*"))) {
                initial.put(parameter, copy(parameter));
            }
        }
    }

    private Optional<Score> generalScore(boolean writes) {
        if (check.isSpecialist() || check.taskBefore().isEmpty() || !writes) { return Optional.empty(); }
        DoubleSupplier score = () -> measured(check.tuningScore());
        return Optional.of(new Score(score.getAsDouble(), score)).filter(each -> each.before() > 0);
    }

    private double measured(OptionalDouble score) {
        if (score.isEmpty()) { warnUnmeasured(check.reason()); }
        return score.orElse(Double.NaN);
    }

    private void warnUnmeasured(String reason) {
        Notice.warning("update_share",
                "update_share auto cannot measure the model, so it may save too much of the update: "
                        + reason)
                .sendTo(notes);
    }

    /** Gives the model in memory its final weights. */
    void apply() {
        if (setting.equals(AUTO) && check.taskBefore().isEmpty()) { warnUnmeasured(check.reason()); }
        if (initial.isEmpty()) { return; }
        double share = general.isEmpty()
                ? Double.parseDouble(setting)
                : search(this::scale,
                        new Score(check.taskBefore().orElseThrow(), () -> measured(check.task())),
                        general.get(), notes);
        scale(share);
        notes.accept("saving the model with --update_share " + MainSettings.formatValue(share));
    }

    private Parameter copy(Parameter parameter) {
        try (Scope scope = Scope.open()) {
            return new Parameter(parameter.name(), optimizer.weights(parameter).to(Device.CPU).copy());
        }
    }

    /** Sets the model's weights and the optimizer's master weights to a share of the update. */
    private void scale(double share) {
        initial.forEach((parameter, start) -> {
            Tensor end = trained.computeIfAbsent(parameter, this::copy).value();
            try (Scope scope = Scope.open()) {
                Tensor weights = end.mul(share).add(start.value().mul(1 - share));
                optimizer.weights(parameter).copyFrom(weights);
                parameter.value().copyFrom(weights);
            }
        });
    }

    /** Lowers the share while the model has forgotten general answers and keeps its gain on the task. */
    static double search(DoubleConsumer scale, Score task, Score general, Consumer<String> notes) {
        double whole = general.now().getAsDouble();
        if (!(whole < general.before() - TOLERANCE)) { return 1; }
        double gain = task.now().getAsDouble() - task.before();
        if (!(gain > 0)) { return 1; }
        notes.accept(String.format(Locale.ROOT,
                "right general answers fell from %.0f %% to %.0f %%. To forget less, Hone tries to save only a part of"
                        + " the change in the weights (update_share)",
                100 * general.before(), 100 * whole));
        double best = 1;
        double bestScore = whole;
        for (double share : SHARES) {
            scale.accept(share);
            double kept = (task.now().getAsDouble() - task.before()) / gain;
            double score = general.now().getAsDouble();
            notes.accept(String.format(Locale.ROOT,
                    "with %.0f %% of the change, the model keeps %.0f %% of its gain on the task, and %.0f %% of its"
                            + " general answers are right",
                    100 * share, 100 * kept, 100 * score));
            if (!(kept >= KEPT_GAIN)) { break; }
            if (score > whole && score >= bestScore - TOLERANCE) {
                best = share;
                bestScore = Math.max(score, bestScore);
            }
            if (score >= general.before() - TOLERANCE) { break; }
        }
        return best;
    }

    @Override public void close() {
        initial.values().forEach(Parameter::close);
        trained.values().forEach(Parameter::close);
    }
}
