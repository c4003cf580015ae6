package dev.hone.train.run;

import module java.base;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.task.Task;

/** Chooses the settings that the user has left open. {@code docs/choosing.md} has the rules and their results. */
final class SettingRules {
    static final String RATE = "learning_rate";
    static final String BATCH = "per_device_train_batch_size";
    static final String EPOCHS = "num_train_epochs";
    static final String STEPS = "max_steps";
    static final String MODE = "train_mode";
    /** All keys that the rules can choose. */
    static final List<String> KEYS = List.of(MODE, "merge_adapter", "lora_r", "lora_dropout", RATE, BATCH, EPOCHS,
            STEPS,
            "warmup_ratio", "beta", "eval_split", "eval_steps", "load_best_model_at_end", "update_share");
    /** Settings with which the user also decides a key. */
    private static final Map<String, List<String>> DECIDED_BY = Map.of(
            EPOCHS, List.of(STEPS), STEPS, List.of(EPOCHS), BATCH, List.of("gradient_accumulation_steps"),
            "warmup_ratio", List.of("warmup_steps", "lr_scheduler_type"),
            "eval_split", List.of("eval_data", "eval_questions", "eval_strategy"),
            "eval_steps", List.of("eval_strategy"),
            "load_best_model_at_end", List.of("metric_for_best_model", "early_stopping_patience"),
            "update_share", List.of("sharding", "weight_averaging", "lisa_activated_layers"));
    /** Settings that a user means for all weights, unless another setting names an adapter. */
    private static final List<String> OF_FULL_TRAINING = List.of(RATE, "optim", "optim_offload", "optim_fused_backward",
            "sharding", "num_layers_unfrozen", "lisa_activated_layers", "layerwise_lr_decay", "freeze_vision_tower",
            "freeze_multi_modal_projector");
    /** Hidden size of the model on which the rates were measured. Wider models need lower rates. */
    private static final double WIDTH = 576;
    private static final int RANK = 32;
    /** Bytes per parameter for weights, gradients, Adam's moments and a reference model. */
    private static final int FULL_BYTES = 20;
    /** The rest of the memory is for activations. */
    private static final double MEMORY_SHARE = 0.7;

    /**
     * The model and its device.
     *
     * @param frozenBytes memory of the weights if they do not train
     * @param memory all bytes of the device, so that other processes do not change the choice
     * @param adapted whether the run continues a saved adapter
     * @param mergeable whether the host has the memory to merge an adapter into dense float32 weights
     */
    record ModelProfile(long parameters, int width, boolean encoder, double frozenBytes, long memory,
            boolean adapted, boolean mergeable) {}

    private final ModelProfile model;
    private final Task task;
    private final Map<String, Object> given;
    private final boolean checked;
    /** The rows that remain for the training. */
    private final int rows;
    private final Map<String, String> chosen = new HashMap<>();

    private SettingRules(Task task, ModelProfile model, Map<String, Object> given, boolean checked) {
        this.model = model;
        this.task = task;
        this.given = given;
        this.checked = checked;
        this.rows = Math.max(1, task.rows() - heldOut());
    }

    /**
     * @param given the user's values, by the main names of their keys
     * @param checked whether the run has a verdict
     */
    static Map<String, String> choose(Task task, ModelProfile model,
            Map<String, Object> given, boolean checked) {
        SettingRules rules = new SettingRules(task, model, given, checked);
        rules.weights();
        rules.steps();
        return open(rules.chosen, given.keySet());
    }

    /** Keeps the values whose keys the user has not decided, in the order of {@link #KEYS}. */
    static Map<String, String> open(Map<String, String> values, Set<String> given) {
        Map<String, String> open = new LinkedHashMap<>();
        for (String key : KEYS) {
            if (isOpen(key, given) && values.containsKey(key)) { open.put(key, values.get(key)); }
        }
        return open;
    }

    private static boolean isOpen(String key, Set<String> given) {
        return !given.contains(key) && Collections.disjoint(given, DECIDED_BY.getOrDefault(key, List.of()));
    }

    private void weights() {
        if (given.containsKey(MODE)) { return; }
        double room = MEMORY_SHARE * model.memory();
        boolean quantises = gives("quantisation|double_quant|quant_block_size");
        boolean adapts = model.adapted() || quantises || gives(".*lora.*|use_dora");
        // An adapter has too little capacity for a tiny model or for much data.
        boolean prefersFull = model.encoder() || model.parameters() < 50_000_000
                || (task.supervision() == Supervision.DEMONSTRATIONS && task.rows() >= 50_000);
        if (!adapts && (OF_FULL_TRAINING.stream().anyMatch(given::containsKey)
                || (prefersFull && (double) FULL_BYTES * model.parameters() <= room))) {
            return;
        }
        chosen.put(MODE,
                quantises || model.frozenBytes() > room || (!model.mergeable() && !given.containsKey("merge_adapter"))
                        ? "qlora"
                        : "lora");
        chosen.put("merge_adapter", "true");
        if (!model.adapted()) {
            put("lora_r", RANK);
            put("lora_dropout", 0);
        }
    }

    private void steps() {
        if (task.heldOutRows() > 0) { put("eval_split", task.heldOutRows()); }
        switch (task.supervision()) {
            case DEMONSTRATIONS -> demonstrations();
            case PAIRS, VERDICTS, SCORES -> epochs(0.2, Math.max(batch(), rows < 500 ? 8 : 16), toSee(1000, 3));
            case CLASSES -> classes();
            case REWARD -> rewards();
            case TEACHER, FOREIGN_TEACHER, HINT -> epochs(0.25, Math.max(8, batch()), toSee(1000, 3));
        }
    }

    private void demonstrations() {
        if (task.facts()) {
            epochs(1, batch(), toSee(6000, Math.max(12, toSee(240, 30))));
        } else {
            switch (task.answers()) {
                case LABELS, STRUCTURED -> {
                    epochs(1, batch(), toSee(Math.clamp(1200 * Math.pow(WIDTH / model.width(), 1.5), 200, 1200), 12));
                    // Exact answers still rise when the held-out loss has stopped falling.
                    chosen.put("load_best_model_at_end", "false");
                }
                case SHORT -> epochs(0.5, batch(), toSee(2000, 3));
                case LONG -> epochs(0.2, Math.max(8, batch()), toSee(5000, 2));
            }
        }
        if (!task.answers().isSpecialist() && mode().matches("full|q?lora") && checked) {
            chosen.put("update_share", "auto");
        }
    }

    private void classes() {
        int batch = rows < 300 ? 8 : rows < 2000 ? 16 : 32;
        int epochs = !model.encoder() ? 2 : rows < 5000 ? 4 : 3;
        epochs(model.encoder() ? 1 : 0.5, batch, Math.max(epochs, toSee(150.0 * batch, model.encoder() ? 20 : 6)));
        chosen.put("load_best_model_at_end", "false");
    }

    private void rewards() {
        int group = (int) number("num_generations", 8);
        int prompts = Math.min(rows, Math.max(Math.ceilDiv(32, group), batch() / 2));
        put(BATCH, prompts * group);
        int steps = Math.clamp(rows / prompts, 32, model.parameters() < 500_000_000 ? 48 : 500);
        put(STEPS, steps);
        put("eval_steps", Math.ceil(Math.max(1, number(STEPS, steps)) / 2));
        if (heldOut() > 0) { chosen.put("load_best_model_at_end", "false"); }
        rate(mode().equals("full") ? 0.1 : 0.35, 10.0 * steps);
        // A policy can exploit a learned reward, so it must stay near the initial model.
        if (given.containsKey("reward_model")
                || String.valueOf(given.get("reward")).matches(".*\\b(model|judge)\\(.*")) {
            put("beta", 0.05);
        }
    }

    private int batch() { return rows < 1000 ? 4 : rows < 5000 ? 8 : rows < 20_000 ? 16 : 32; }

    /** The epochs after which the model has seen about this number of rows. */
    private int toSee(double seen, int mostEpochs) { return Math.clamp(Math.round(seen / rows), 1, mostEpochs); }

    private void epochs(double rateFactor, int batch, int epochs) {
        put(BATCH, batch);
        put(EPOCHS, epochs);
        double steps = number(STEPS, -1) > 0
                ? number(STEPS, -1)
                : number(EPOCHS, epochs) * rows / number(BATCH, batch);
        if (heldOut() > 0 && number(EPOCHS, epochs) > 2) { put("eval_steps", 0.5); }
        if (steps >= 20) { put("warmup_ratio", 0.05); }
        rate(rateFactor, steps);
    }

    /** The rates are for Adam, on all weights or on LoRA. Other runs keep the method's default. */
    private void rate(double factor, double steps) {
        if (!given.getOrDefault("optim", "adamw").toString().contains("adam") || !mode().matches("full|q?lora")) {
            return;
        }
        double narrowness = Math.min(4, WIDTH / model.width());
        double rate;
        if (mode().equals("full")) {
            rate = model.encoder()
                    ? Math.clamp(9e-5 * narrowness * narrowness, 1e-5, 1e-3)
                    : 2e-4 * Math.pow(narrowness, 1.2);
        } else {
            double alpha = number("lora_alpha", RANK)
                    * (Boolean.TRUE.equals(given.get("use_rslora")) ? Math.sqrt(number("lora_r", RANK)) : 1);
            rate = 1.5e-3 * Math.pow(narrowness, 0.7) * Math.sqrt(RANK / alpha);
        }
        double longRun = model.encoder() ? 1 : Math.min(1, Math.cbrt(500 / steps));
        put(RATE, BigDecimal.valueOf(factor * rate * longRun).round(new MathContext(2)).doubleValue());
    }

    /** The rows that the user's {@code eval_split} or the chosen one takes from the training. */
    private int heldOut() {
        if (isOpen("eval_split", given.keySet())) { return task.heldOutRows(); }
        double split = number("eval_split", 0);
        return (int) (split < 1 ? split * task.rows() : split);
    }

    private String mode() { return given.getOrDefault(MODE, chosen.getOrDefault(MODE, "full")).toString(); }

    private boolean gives(String pattern) { return given.keySet().stream().anyMatch(key -> key.matches(pattern)); }

    private double number(String key, double otherwise) {
        return given.get(key) instanceof Number number ? number.doubleValue() : otherwise;
    }

    private void put(String key, double value) { chosen.put(key, MainSettings.formatValue(value)); }
}
