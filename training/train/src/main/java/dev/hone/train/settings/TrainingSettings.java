package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Number and size of the steps, regularisation, memory use and parallelism. */
@SettingGroup("Steps")
public record TrainingSettings(
        @Setting(value = "8", min = 1, freeOnResume = true, needs = "STEPS", doc = "Rows per step, multiplied by"
                + " gradient_accumulation_steps. Several devices share these rows.")
        int perDeviceTrainBatchSize,
        @Setting(value = "1", min = 1, freeOnResume = true, doc = "Factor for the rows per step; equivalent to one"
                + " large batch.")
        int gradientAccumulationSteps,
        @Setting(value = "3", above = 0, freeOnResume = true, needs = {
                "EPOCHS", "STEPS"}, doc = "Passes over the"
                        + " data; can be a fraction.")
        double numTrainEpochs,
        @Setting(value = "-1", min = -1, freeOnResume = true, needs = "STEPS", doc = "Number of steps; -1 = use"
                + " num_train_epochs.")
        long maxSteps,
        @Setting(value = "1", min = 0, doc = "Maximum gradient norm; 0 = no clipping.")
        double maxGradNorm,
        @Setting(value = "0", min = 0, doc = "Strength of the noise on embeddings (NEFTune, arXiv 2310.05914); 0 = off.")
        double neftuneNoiseAlpha,
        @Setting(min = 0, needs = "EXPERTS", doc = "Mixture of experts: weight of the load-balancing loss; 0 = off."
                + " Default: the model's value.")
        Optional<Double> routerAuxLossCoef,
        @Setting(doc = "Turn off the model's dropout and lora_dropout. Default: true, except for sft.")
        Optional<Boolean> disableDropout,
        @Setting(min = 0, below = 1, doc = "Dropout on the output of each attention and feed-forward block. A value"
                + " above 0 turns dropout on for every method. Default: the model's value.")
        Optional<Double> residualDropout,
        @Setting(value = "42", doc = "Seed of row order, dropout and noise.")
        long seed,
        @Setting(value = "0", min = 0, freeOnResume = true, doc = "Tokens per forward pass; 0 = chosen to fit the"
                + " memory. Changes memory and speed, not the result, except for dropout masks and the load-balancing"
                + " loss of experts.")
        int microbatchTokens,
        @Setting(value = "auto", aliases = "activation_checkpointing", freeOnResume = true, doc = "Recompute layers in"
                + " the backward pass to save memory; feed_forward recomputes only the feed-forward blocks.")
        Recompute gradientCheckpointing,
        @Setting(value = "-1", min = -1, freeOnResume = true, doc = "Layers to recompute completely, starting at the"
                + " lowest trained one; -1 = set by gradient_checkpointing. auto recomputes as few layers as the"
                + " memory allows.")
        int gradientCheckpointingLayers,
        @Setting(value = "false", freeOnResume = true, doc = "Keep the inputs of recomputed layers in a memory-mapped"
                + " file (CPU) or page-locked host memory (CUDA). Slower, same result.")
        boolean activationOffloading,
        @Setting(value = "false", aliases = "optimizer_in_bwd", doc = "Update each layer during the backward"
                + " pass and free its gradients at once. Requires gradient_accumulation_steps 1, microbatch_tokens 0"
                + " and max_grad_norm 0.")
        boolean optimFusedBackward,
        @Setting(value = "none", freeOnResume = true, needs = "RANKS", doc = "Distribute over the devices: zero1 ="
                + " optimizer state; zero2 = also gradients; zero3 = also weights. Changes memory and speed, not the"
                + " result.")
        ForecastSettings.Sharding sharding,
        @Setting(value = "1", min = 1, freeOnResume = true, doc = "Devices that split each sequence, for long rows."
                + " Changes memory and speed, not the result.")
        int contextParallelSize,
        @Setting(freeOnResume = true, needs = "RANKS", doc = "RL methods: the models of each device, such as"
                + " policy+reference,critic+reward; empty = all models on each. Each such group of devices processes"
                + " the same rows. Changes memory and speed, not the result.")
        List<String> modelPlacement,
        @Setting(value = "3", min = 1, freeOnResume = true, doc = "Stop after this many consecutive steps with a"
                + " non-finite loss or gradient.")
        int maxSkippedSteps) {
    public TrainingSettings {
        modelPlacement = List.copyOf(modelPlacement);
        boolean apart = ModelRole.parse(modelPlacement).size() > 1;
        String advice = "With optim_fused_backward, ";
        new Checks().require(!optimFusedBackward || gradientAccumulationSteps == 1, "gradient_accumulation_steps",
                gradientAccumulationSteps, "1",
                advice + "each gradient is applied at once and cannot be accumulated; raise"
                        + " per_device_train_batch_size.")
                .require(residualDropout.orElse(0.0) == 0 || !disableDropout.orElse(false), "residual_dropout",
                        residualDropout.orElse(0.0), "0 with disable_dropout", "Remove one of the two settings.")
                .require(!optimFusedBackward || microbatchTokens == 0, "microbatch_tokens", microbatchTokens, "0",
                        advice + "all rows of a step must be in one forward pass.")
                .require(!optimFusedBackward || maxGradNorm == 0, "max_grad_norm", maxGradNorm, "0",
                        advice + "the gradient norm is known only after all layers have been updated.")
                .require(gradientCheckpointingLayers < 0 || gradientCheckpointing.counted(),
                        "gradient_checkpointing_layers", gradientCheckpointingLayers,
                        "-1 with gradient_checkpointing " + gradientCheckpointing.name().toLowerCase(Locale.ROOT),
                        "This mode already determines the number of layers: set gradient_checkpointing auto, or"
                                + " feed_forward for the remaining layers.")
                .require(sharding != ForecastSettings.Sharding.ZERO3 || gradientCheckpointing.whole(),
                        "gradient_checkpointing", gradientCheckpointing.name().toLowerCase(Locale.ROOT),
                        "auto or on with sharding zero3", "zero3 gathers a layer's weights only while it runs, so the"
                                + " backward pass must recompute the layer.")
                .require(!apart || sharding != ForecastSettings.Sharding.NONE, "sharding", "none",
                        "zero1, zero2 or zero3 with model_placement",
                        "With zero3 a model's weights are sharded over the devices that it is placed on.")
                .require(!apart || contextParallelSize == 1, "context_parallel_size", contextParallelSize,
                        "1 with model_placement")
                .require(!activationOffloading || gradientCheckpointingLayers > 0 || gradientCheckpointingLayers < 0
                        && !gradientCheckpointing.never() && !gradientCheckpointing.inner(),
                        "activation_offloading", true, "false if no layer is recomputed completely",
                        "Offloading moves the inputs of recomputed layers: set gradient_checkpointing on or auto.")
                .done();
    }

    /** Which activations are recomputed in the backward pass instead of stored. */
    public enum Recompute {
        AUTO, ON, OFF, TRUE, FALSE, FEED_FORWARD;

        public boolean inner() { return this == FEED_FORWARD; }

        public boolean always() { return this == ON || this == TRUE; }

        /** Whether whole layers can be recomputed. */
        boolean whole() { return always() || this == AUTO; }

        /** Whether the number of recomputed layers can be set. */
        boolean counted() { return this == AUTO || this == FEED_FORWARD; }

        public boolean never() { return this == OFF || this == FALSE; }
    }

    /** The models of each device in a group that processes the same rows; empty if each device has all models. */
    public List<Set<ModelRole>> placed() { return ModelRole.parse(modelPlacement); }

    /** Rows per optimizer step. */
    public int rowsPerStep() { return Math.multiplyExact(perDeviceTrainBatchSize, gradientAccumulationSteps); }

    /**
     * Whether dropout applies.
     *
     * @param usual the default of the method
     */
    public boolean dropout(boolean usual) {
        return disableDropout.map(disabled -> !disabled).orElse(usual || residualDropout.orElse(0.0) > 0);
    }

    /** Optimizer steps of the whole run. */
    public long totalSteps(long stepsPerEpoch) {
        return maxSteps > 0 ? maxSteps : Math.max(1, (long) Math.ceil(numTrainEpochs * stepsPerEpoch));
    }
}
