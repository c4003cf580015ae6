package dev.hone.train.optim;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Settings of the optimizer and the learning rate schedule, named as in transformers' TrainingArguments. */
@SettingGroup("Optimizer and learning rate")
public record LearningSettings(
        @Setting(value = "2e-5", min = 0, max = 1000, needs = "STEPS", doc = "Peak learning rate. With train_mode lora"
                + " or qlora, the default is ten times as high.")
        double learningRate,
        @Setting(value = "adamw", doc = "Optimizer: adamw (also adamw_torch, adamw_torch_fused), adamw_8bit"
                + " (also adamw_bnb_8bit, paged_adamw_8bit), schedule_free_adamw, muon, adam, sgd, adafactor, lion,"
                + " rmsprop, adagrad or adopt_atan2.")
        String optim,
        @Setting(value = "false", freeOnResume = true, doc = "Keep the optimizer state in a memory-mapped file in"
                + " --out, which can exceed RAM (CPU), or in the regular host memory, where the CPU updates it (CUDA)."
                + " Slower, same result.")
        boolean optimOffload,
        @Setting(value = "0", min = 0, needs = "STEPS", doc = "Weight decay of matrices and embeddings, not of biases"
                + " and norms.")
        double weightDecay,
        @Setting(value = "0.9", min = 0, below = 1, needs = "MOMENTS", doc = "Decay rate of the first moment (adamw,"
                + " adam, lion, adopt_atan2).")
        double adamBeta1,
        @Setting(value = "0.999", min = 0, below = 1, needs = "MOMENTS", doc = "Decay rate of the second moment"
                + " (adamw, adam, lion, adopt_atan2).")
        double adamBeta2,
        @Setting(value = "1e-8", above = 0, needs = "EPSILON", doc = "Added to the square root of the second moment.")
        double adamEpsilon,
        @Setting(value = "0", min = 0, below = 1, needs = "optim sgd", doc = "Momentum of sgd.")
        double momentum,
        @Setting(value = "false", needs = "optim sgd", doc = "Use Nesterov momentum with sgd.")
        boolean nesterov,
        @Setting(value = "linear", doc = "Learning rate schedule.")
        Schedule.Kind lrSchedulerType,
        @Setting(value = "0", min = 0, needs = "WARMUP", doc = "Steps in which the learning rate rises from 0; below"
                + " 1, a share of all steps.")
        double warmupSteps,
        @Setting(value = "0", min = 0, max = 1, needs = {
                "WARMUP", "warmup_steps 0"}, doc = "Warmup as a share of all"
                        + " steps, if warmup_steps is 0.")
        double warmupRatio,
        @Setting(doc = "Schedule options, such as min_lr_rate (cosine_with_min_lr), num_cycles, or num_decay_steps"
                + " (warmup_stable_decay).")
        Map<String, String> lrSchedulerKwargs,
        @Setting(value = "1", above = 0, max = 1, doc = "Learning rate factor from each layer to the one below. Heads"
                + " have the full rate, embeddings the lowest.")
        double layerwiseLrDecay,
        @Setting(value = "0", min = 0, max = 1000, doc = "Learning rate of the score head or of an untied"
                + " language-model head; 0 = learning_rate.")
        double headLearningRate,
        @Setting(value = "-1", min = -1, doc = "Top layers to train, with the final norm and the head; the rest is"
                + " frozen, including embeddings and a tied head. -1 = train everything.")
        int numLayersUnfrozen,
        @Setting(value = "0", min = 0, doc = "Random layers to train at a time, with embeddings and heads (LISA, arXiv"
                + " 2403.17919); 0 = all.")
        int lisaActivatedLayers,
        @Setting(value = "20", min = 1, needs = "lisa_activated_layers", doc = "Steps after which LISA selects new"
                + " layers.")
        int lisaIntervalSteps,
        @Setting(value = "none", doc = "Also save an average of the weights, as model-averaged/: ema, or bema (with bias"
                + " correction, arXiv 2508.00180).")
        Averaging weightAveraging,
        @Setting(value = "0", min = 0, doc = "Step at which the average starts.")
        int emaUpdateAfter,
        @Setting(value = "1", min = 1, doc = "Steps between two updates of the average.")
        int emaUpdateFreq,
        @Setting(value = "0.99", min = 0, below = 1, doc = "ema: share of the old average in each update.")
        double emaDecay,
        @Setting(value = "0.5", min = 0, doc = "bema: the weights of step t get the share (bema_lag + bema_multiplier·t)"
                + " to the power of −ema_power.")
        double emaPower,
        @Setting(value = "0.2", min = 0, doc = "bema: the same power for the factor of the bias correction.")
        double biasPower,
        @Setting(value = "10", min = 1, doc = "bema: offset of the step in both powers.")
        double bemaLag,
        @Setting(value = "1", min = 0, doc = "bema: factor of the step in both powers.")
        double bemaMultiplier,
        @Setting(value = "0", min = 0, max = 1, doc = "bema: least share of the new weights in an update.")
        double minEmaMultiplier) {
    /** Kinds of averaged weights. */
    public enum Averaging {
        NONE, EMA, BEMA
    }

    private static final double MUON_MOMENTUM = 0.95;

    public LearningSettings {
        lrSchedulerKwargs = Map.copyOf(lrSchedulerKwargs);
        boolean sgd = OptimizerKind.of(optim) == OptimizerKind.SGD;
        Set<String> known = new TreeSet<>(lrSchedulerType.options());
        Set<String> unknown = new TreeSet<>(lrSchedulerKwargs.keySet());
        unknown.removeAll(known);
        new Checks().require(headLearningRate == 0 || learningRate > 0, "learning_rate", learningRate,
                "above 0 with head_learning_rate", "To train only the head, set num_layers_unfrozen 0.")
                .require(lisaActivatedLayers == 0 || numLayersUnfrozen == -1, "lisa_activated_layers",
                        lisaActivatedLayers, "0 with num_layers_unfrozen",
                        "Both settings select the layers to train.")
                .require(lisaActivatedLayers == 0 || weightAveraging == Averaging.NONE, "weight_averaging",
                        weightAveraging, "none with lisa_activated_layers",
                        "LISA keeps no state of the layers that it does not train.")
                .require(!(sgd && nesterov) || momentum > 0, "momentum", momentum, "a number above 0 with nesterov")
                .require(warmupSteps < 1 || warmupSteps == Math.rint(warmupSteps), "warmup_steps", warmupSteps,
                        "a whole number, or a share of all steps below 1")
                .require(unknown.isEmpty(), "lr_scheduler_kwargs", unknown,
                        (known.isEmpty() ? "none" : "only " + String.join(", ", known)) + " with "
                                + lrSchedulerType.name().toLowerCase(Locale.ROOT))
                .done();
    }

    /** Creates the optimizer for the trainable parameters. */
    public Optimizer optimizer(ParameterGroups parameters) {
        AdamW adam = new AdamW(adamBeta1, adamBeta2, adamEpsilon, weightDecay);
        return new Optimizer(parameters, switch (OptimizerKind.of(optim)) {
            case ADAMW -> adam;
            case ADAMW_8BIT -> new AdamW8bit(adam);
            case MUON -> new Muon(MUON_MOMENTUM, adam);
            case SCHEDULE_FREE_ADAMW -> new ScheduleFreeAdamW(adam);
            case ADAM -> new AdamW(adamBeta1, adamBeta2, adamEpsilon, weightDecay, false, false);
            case SGD -> new UpdateRule.Sgd(momentum, nesterov, weightDecay);
            case ADAFACTOR -> new Adafactor(weightDecay);
            case LION -> new UpdateRule.Lion(adamBeta1, adamBeta2, weightDecay);
            case RMSPROP -> new UpdateRule.RmsProp(0.99, 1e-8, weightDecay);
            case ADAGRAD -> new UpdateRule.Adagrad(1e-10, weightDecay);
            case ADOPT_ATAN2 -> new UpdateRule.AdoptAtan2(adamBeta1, adamBeta2, weightDecay);
        }, WeightAverage.of(this));
    }

    /**
     * Checks that a run of this number of steps updates the average, and that no setting of an average is unused.
     *
     * @throws dev.hone.config.ConfigException with all mistakes
     */
    public void requireAveraging(long total) {
        Map<String, Object> usual = ConfigWriter.toMap(ConfigReader.record(LearningSettings.class, Map.of()));
        Checks checks = new Checks();
        ConfigWriter.toMap(this).forEach((key, value) -> {
            String needed = switch (key) {
                case "ema_update_after", "ema_update_freq" -> weightAveraging == Averaging.NONE ? "ema or bema" : "";
                case "ema_decay" -> weightAveraging == Averaging.EMA ? "" : "ema";
                case "ema_power", "bias_power", "bema_lag", "bema_multiplier", "min_ema_multiplier" ->
                    weightAveraging == Averaging.BEMA ? "" : "bema";
                default -> "";
            };
            checks.require(needed.isEmpty() || value.equals(usual.get(key)), key, value, "its default",
                    "This setting needs weight_averaging " + needed + ".");
        });
        long first = (long) emaUpdateAfter + emaUpdateFreq;
        checks.require(weightAveraging == Averaging.NONE || first <= total, "ema_update_after", emaUpdateAfter,
                "a first update within the run's " + total + " steps",
                "With ema_update_freq " + emaUpdateFreq + ", the first update follows step " + first + ".").done();
    }

    /**
     * The learning rate schedule of a run.
     *
     * @param total steps of the run
     * @throws dev.hone.config.ConfigException if an option is out of range, missing or of the wrong type
     */
    public Schedule schedule(long total) { return new ScheduleMaker(this, total).make(); }
}
