package dev.hone.train.choice;

import static dev.hone.train.choice.SettingRules.MERGE;
import static dev.hone.train.choice.SettingRules.MODE;
import static dev.hone.train.choice.SettingRules.SHARDING;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.objective.registry.Supervision;

/** Chooses the weights that train, the form of the frozen ones, and whether a run saves an adapter or a whole model. */
final class WeightRules {
    /** Settings that only full training has. */
    private static final String OF_FULL_TRAINING = "num_layers_unfrozen|lisa_activated_layers";
    /** Settings that a user usually means for all weights, unless another setting names an adapter. */
    private static final List<String> FOR_FULL_TRAINING = List.of("optim", "optim_offload", "optim_fused_backward",
            SHARDING, "freeze_vision_tower", "freeze_multi_modal_projector");
    /** An adapter has too little capacity for more demonstrations. */
    private static final int FULL_TRAINING_ROWS = 50_000;
    /** Bytes of a weight with its gradient, Adam's moments and a reference model, in float32. */
    private static final double FULL_BYTES = 20;
    /** The share of a device for weights. The rest is for activations. */
    private static final double SHARE = 0.7;

    private final SettingRules run;
    private final SettingRules.ModelProfile model;
    private final double room;

    private WeightRules(SettingRules run) {
        this.run = run;
        this.model = run.model;
        this.room = SHARE * model.memory();
    }

    static void choose(SettingRules run) {
        if (ClassRules.fitsOnlyHead(run)) { return; }
        WeightRules rules = new WeightRules(run);
        boolean open = !run.gives(MODE);
        if (open) { rules.mode(); }
        if (run.mode().matches("q?lora")) { rules.adapter(open); }
    }

    private void mode() {
        boolean quantises = run.gives("quantisation|double_quant|quant_block_size");
        boolean adapts = model.adapted() || quantises || run.gives(".*lora.*|use_dora");
        boolean prefersFull = !adapts && (model.encoder() || model.parameters() < SettingRules.TINY_PARAMETERS
                || run.task.supervision() == Supervision.DEMONSTRATIONS && run.task.rows() >= FULL_TRAINING_ROWS);
        double full = FULL_BYTES * model.parameters();
        if (!adapts && run.gives(OF_FULL_TRAINING) || prefersFull && full <= room) { return; }
        Optional<String> forFull = FOR_FULL_TRAINING.stream().filter(key -> !adapts && run.gives(key)).findFirst();
        if (forFull.isPresent()) {
            requireNoLoraRate(forFull.get());
            return;
        }
        boolean mayShard = SettingRules.isOpen(SHARDING, run.given.keySet());
        // Rehearsal and the verdict generate text, for which a device gathers all weights.
        if (prefersFull && !model.encoder() && mayShard && fitsSharded(full, room - model.frozenBytes())) {
            run.chosen.put(SHARDING, "zero3");
            return;
        }
        boolean fits = model.frozenBytes() <= room;
        // A pipeline also opens its models on a single device, so it quantises a base that is too large for one.
        boolean shards = !fits && !quantises && fitsSharded(model.frozenBytes(), room)
                && (mayShard && run.stage.isEmpty() || "zero3".equals(run.given.get(SHARDING)));
        if (shards) { run.chosen.put(SHARDING, "zero3"); }
        run.chosen.put(MODE, !quantises && (fits || shards) ? "lora" : "qlora");
    }

    /** @param key the setting that suggests all weights, while the user's rate may be meant for an adapter */
    private void requireNoLoraRate(String key) {
        double rate = run.number(SettingRules.RATE, 0);
        new Checks().require(rate < MainSettings.USUAL_LORA_RATE || !run.usesAdam() || model.encoder(), MODE, "nothing",
                "lora or full", "learning_rate " + MainSettings.formatValue(rate) + " is usual for LoRA, but " + key
                        + " selects all weights. Set train_mode to the one that you mean.")
                .done();
    }

    private boolean fitsSharded(double bytes, double free) { return model.gpus() > 1 && bytes / model.gpus() <= free; }

    /** @param open whether the user has left {@code train_mode} open */
    private void adapter(boolean open) {
        boolean quantised = run.mode().equals("qlora");
        // The stages hand on their adapters, and the pipeline merges only its result. A merged model would take the disk
        // space of another base, and quantising it again would round its update away.
        boolean handsOn = run.stage.isPresent() && model.stacks() == SettingRules.Stacks.DECODER
                && (quantised || model.parameters() >= LearningRate.LARGE_PARAMETERS);
        if (!model.adapted() && (open || handsOn && model.parameters() >= SettingRules.TINY_PARAMETERS)) {
            run.chosen.put("lora_r", SettingRules.LORA_RANK);
            run.chosen.put("lora_dropout", 0.0);
        }
        // The reward model of a pipeline stays an adapter, so that the policy can share its base.
        if (isStage(RlhfStage.RewardModel.class) || !open && !handsOn && !isStage(RlhfStage.Sft.class)) { return; }
        if (model.mergeable() || quantised && !handsOn) {
            run.chosen.put(MERGE, !handsOn);
        } else if (!run.gives(MERGE)) {
            run.notices.add(Notice.info("the result is an adapter, because this machine has too little memory to merge"
                    + " it; hone merge does that on a larger one"));
        }
    }

    private boolean isStage(Class<? extends RlhfStage> kind) { return run.stage.filter(kind::isInstance).isPresent(); }
}
