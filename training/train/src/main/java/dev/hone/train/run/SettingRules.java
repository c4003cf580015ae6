package dev.hone.train.run;

import static dev.hone.train.run.RuleNumber.CLASSES_STEPS;
import static dev.hone.train.run.RuleNumber.DECODER_CLASSES_EPOCHS;
import static dev.hone.train.run.RuleNumber.DECODER_CLASSES_FACTOR;
import static dev.hone.train.run.RuleNumber.ENCODER_EPOCHS;
import static dev.hone.train.run.RuleNumber.ENCODER_EPOCHS_ON_MANY_ROWS;
import static dev.hone.train.run.RuleNumber.ENCODER_RATE;
import static dev.hone.train.run.RuleNumber.ENCODER_WIDTH_EXPONENT;
import static dev.hone.train.run.RuleNumber.FACTS_EPOCHS;
import static dev.hone.train.run.RuleNumber.FACTS_SEEN;
import static dev.hone.train.run.RuleNumber.FEW_FACTS_EPOCHS;
import static dev.hone.train.run.RuleNumber.FEW_FACTS_SEEN;
import static dev.hone.train.run.RuleNumber.FULL_BYTES;
import static dev.hone.train.run.RuleNumber.FULL_RATE;
import static dev.hone.train.run.RuleNumber.FULL_REWARD_FACTOR;
import static dev.hone.train.run.RuleNumber.FULL_TRAINING_ROWS;
import static dev.hone.train.run.RuleNumber.FULL_WIDTH_EXPONENT;
import static dev.hone.train.run.RuleNumber.LEARNED_REWARD_BETA;
import static dev.hone.train.run.RuleNumber.LEAST_ENCODER_RATE;
import static dev.hone.train.run.RuleNumber.LEAST_REWARD_STEPS;
import static dev.hone.train.run.RuleNumber.LEAST_TUNED_CLASS_ROWS;
import static dev.hone.train.run.RuleNumber.LEAST_TUNED_ROWS;
import static dev.hone.train.run.RuleNumber.LEAST_TUNED_ROWS_FOR_PROMISE;
import static dev.hone.train.run.RuleNumber.LEAST_TUNED_SEEN;
import static dev.hone.train.run.RuleNumber.LEAST_WARMUP_STEPS;
import static dev.hone.train.run.RuleNumber.LONG_EPOCHS;
import static dev.hone.train.run.RuleNumber.LONG_FACTOR;
import static dev.hone.train.run.RuleNumber.LONG_RUN_STEPS;
import static dev.hone.train.run.RuleNumber.LONG_SEEN;
import static dev.hone.train.run.RuleNumber.LORA_RANK;
import static dev.hone.train.run.RuleNumber.LORA_RATE;
import static dev.hone.train.run.RuleNumber.LORA_WIDTH_EXPONENT;
import static dev.hone.train.run.RuleNumber.MANY_PAIRS;
import static dev.hone.train.run.RuleNumber.MANY_ROWS;
import static dev.hone.train.run.RuleNumber.MANY_TEXTS;
import static dev.hone.train.run.RuleNumber.MEASURED_PARAMETERS;
import static dev.hone.train.run.RuleNumber.MEASURED_WIDTH;
import static dev.hone.train.run.RuleNumber.MEMORY_SHARE;
import static dev.hone.train.run.RuleNumber.MOST_DECODER_CLASSES_EPOCHS;
import static dev.hone.train.run.RuleNumber.MOST_ENCODER_EPOCHS;
import static dev.hone.train.run.RuleNumber.MOST_ENCODER_RATE;
import static dev.hone.train.run.RuleNumber.MOST_EVALUATED_EPOCHS;
import static dev.hone.train.run.RuleNumber.MOST_HELD_OUT_FOR_PROMISE;
import static dev.hone.train.run.RuleNumber.MOST_NARROWNESS;
import static dev.hone.train.run.RuleNumber.MOST_REWARD_STEPS;
import static dev.hone.train.run.RuleNumber.OUTLIER_PENALTY;
import static dev.hone.train.run.RuleNumber.PAIRS_EPOCHS;
import static dev.hone.train.run.RuleNumber.PAIRS_FACTOR;
import static dev.hone.train.run.RuleNumber.PAIRS_SEEN;
import static dev.hone.train.run.RuleNumber.PUBLISHED_FULL_RATE;
import static dev.hone.train.run.RuleNumber.PUBLISHED_LONG_RATE;
import static dev.hone.train.run.RuleNumber.PUBLISHED_PAIRS_RATE;
import static dev.hone.train.run.RuleNumber.PUBLISHED_PARAMETERS;
import static dev.hone.train.run.RuleNumber.PUBLISHED_REWARD_MODEL_RATE;
import static dev.hone.train.run.RuleNumber.PUBLISHED_REWARD_RATE;
import static dev.hone.train.run.RuleNumber.PUBLISHED_SHORT_RATE;
import static dev.hone.train.run.RuleNumber.REWARD_COMPLETIONS;
import static dev.hone.train.run.RuleNumber.REWARD_FACTOR;
import static dev.hone.train.run.RuleNumber.REWARD_GROUP;
import static dev.hone.train.run.RuleNumber.REWARD_MODEL_FACTOR;
import static dev.hone.train.run.RuleNumber.REWARD_STEP_WEIGHT;
import static dev.hone.train.run.RuleNumber.ROWS_PER_HELD_OUT;
import static dev.hone.train.run.RuleNumber.SHARED_CRITIC_RATE;
import static dev.hone.train.run.RuleNumber.SHORT_EPOCHS;
import static dev.hone.train.run.RuleNumber.SHORT_FACTOR;
import static dev.hone.train.run.RuleNumber.SHORT_SEEN;
import static dev.hone.train.run.RuleNumber.SIMILAR_SIZE;
import static dev.hone.train.run.RuleNumber.SMALL_POLICY_LEARNED_STEPS;
import static dev.hone.train.run.RuleNumber.SMALL_POLICY_PARAMETERS;
import static dev.hone.train.run.RuleNumber.SMALL_POLICY_STEPS;
import static dev.hone.train.run.RuleNumber.SOME_ROWS;
import static dev.hone.train.run.RuleNumber.SOME_TEXTS;
import static dev.hone.train.run.RuleNumber.SPECIALIST_EPOCHS;
import static dev.hone.train.run.RuleNumber.SPECIALIST_SEEN;
import static dev.hone.train.run.RuleNumber.SPECIALIST_WIDTH_EXPONENT;
import static dev.hone.train.run.RuleNumber.SIMILAR_PROMPT_PAIRS;
import static dev.hone.train.run.RuleNumber.SPOILED_PAIRS;
import static dev.hone.train.run.RuleNumber.TEACHER_EPOCHS;
import static dev.hone.train.run.RuleNumber.TEACHER_FACTOR;
import static dev.hone.train.run.RuleNumber.TEACHER_SEEN;
import static dev.hone.train.run.RuleNumber.TINY_PARAMETERS;
import static dev.hone.train.run.RuleNumber.TUNED_CLASS_SEEN;
import static dev.hone.train.run.RuleNumber.TUNED_FACTOR;
import static dev.hone.train.run.RuleNumber.TUNED_LAYERS;
import static dev.hone.train.run.RuleNumber.VERY_MANY_ROWS;
import static dev.hone.train.run.RuleNumber.WARMUP_RATIO;
import static dev.hone.train.run.RuleNumber.WIDER_BATCH;
import static dev.hone.train.run.RuleNumber.WIDE_SPECIALIST_SEEN;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.data.ClassColumns;
import dev.hone.text.data.ClassNames;
import dev.hone.train.settings.ShareLimit;
import dev.hone.train.task.AnswerForm;
import dev.hone.train.task.Task;

/** Chooses the settings that the user has left open. {@link RuleNumber} has the numbers of the rules. */
final class SettingRules {
    static final String RATE = "learning_rate";
    static final String BATCH = "per_device_train_batch_size";
    static final String EPOCHS = "num_train_epochs";
    static final String STEPS = "max_steps";
    private static final String MODE = "train_mode";
    private static final String HEAD = "head_fit";
    private static final String LAYERS = "num_layers_unfrozen";
    private static final String PROMISE = "target_accuracy";
    private static final String MERGE = "merge_adapter";
    private static final String SHARDING = "sharding";
    private static final String HYBRID = "uld_use_hybrid_loss";
    private static final String SPLIT = "eval_split";
    private static final String BEST = "load_best_model_at_end";
    private static final String GROUP = "num_generations";
    private static final String OUTLIERS = "outlier_penalty";
    private static final String STOP = "stop_on_collapse";
    private static final String IMITATION = "imitation_share";
    private static final String SPOILED = "spoiled_pairs";
    private static final String SIMILAR = "similar_prompt_pairs";
    /** All keys that {@code hone train} can choose. */
    static final List<String> KEYS = List.of(HEAD, LAYERS, MODE, MERGE, SHARDING, "lora_r", "lora_dropout",
            RATE, BATCH,
            EPOCHS, STEPS, "warmup_ratio", GROUP, "num_iterations", "temperature", "critic", "critic_learning_rate",
            "lam", "center_rewards", "beta", OUTLIERS, STOP, IMITATION, SPOILED, SIMILAR, HYBRID, SPLIT, "eval_steps",
            BEST,
            "update_share",
            LengthRules.ROW,
            LengthRules.COMPLETION, LengthRules.NEW_TOKENS, "columns");
    /** Settings with which the user also decides a key. */
    private static final Map<String, List<String>> DECIDED_BY = Map.of(
            EPOCHS, List.of(STEPS), STEPS, List.of(EPOCHS), BATCH, List.of("gradient_accumulation_steps"),
            "warmup_ratio", List.of("warmup_steps", "lr_scheduler_type"),
            SPLIT, List.of("eval_data", "eval_questions", "eval_strategy"),
            "eval_steps", List.of("eval_strategy"), HYBRID, List.of("xtoken_loss_type"),
            BEST, List.of("metric_for_best_model", "early_stopping_patience"),
            SHARDING, List.of("gradient_checkpointing", "update_share"),
            "update_share",
            Stream.of(ShareLimit.values()).map(ShareLimit::key).filter(key -> !key.equals(MODE)).toList());
    /** Settings that a user means for all weights, unless another setting names an adapter. */
    private static final List<String> OF_FULL_TRAINING = List.of(RATE, "optim", "optim_offload", "optim_fused_backward",
            SHARDING, "num_layers_unfrozen", "lisa_activated_layers", "layerwise_lr_decay", "freeze_vision_tower",
            "freeze_multi_modal_projector");

    /**
     * The model and its devices.
     *
     * @param frozenBytes memory of the weights if they do not train
     * @param memory bytes of a device, less those of a teacher or of reward models
     * @param gpus the number of GPUs; 0 on a CPU
     * @param ranks that share a step
     * @param adapted whether the run continues a saved adapter
     * @param mergeable whether the host has the memory to merge an adapter into dense float32 weights
     * @param classes empty unless the model is a classifier
     */
    record ModelProfile(long parameters, int width, boolean encoder, double frozenBytes, double memory, int gpus,
            int ranks, boolean adapted, boolean mergeable, int layers, List<String> classes) {
        /** A model of one layer that is no classifier. */
        ModelProfile(long parameters, int width, boolean encoder, double frozenBytes, double memory, int gpus,
                int ranks,
                boolean adapted, boolean mergeable) {
            this(parameters, width, encoder, frozenBytes, memory, gpus, ranks, adapted, mergeable, 1, List.of());
        }
    }

    /** Typed values by key, with notices for the user. */
    record Chosen(Map<String, Object> settings, List<Notice> notices) {}

    private final ModelProfile model;
    private final Task task;
    private final Map<String, Object> given;
    private final boolean checked;
    /** The rows that remain for the training. */
    private final int rows;
    private final Map<String, Object> chosen = new HashMap<>();
    private final List<Notice> notices = new ArrayList<>();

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
    static Chosen choose(Task task, ModelProfile model, Map<String, Object> given, boolean checked) {
        return choose(Objectives.find(task.supervision().method()).orElseThrow(), task, model, given, checked);
    }

    /** Chooses for another method than the usual one of the task. */
    static Chosen choose(Objectives.Entry method, Task task, ModelProfile model, Map<String, Object> given,
            boolean checked) {
        SettingRules rules = new SettingRules(task, model, given, checked);
        rules.weights();
        rules.steps(method);
        return new Chosen(open(rules.chosen, given.keySet()), List.copyOf(rules.notices));
    }

    /** Keeps the values whose keys the user has not decided, in the order of {@link #KEYS}. */
    static Map<String, Object> open(Map<String, Object> values, Set<String> given) {
        Map<String, Object> open = new LinkedHashMap<>();
        for (String key : KEYS) {
            if (isOpen(key, given) && values.containsKey(key)) { open.put(key, values.get(key)); }
        }
        return open;
    }

    private static boolean isOpen(String key, Set<String> given) {
        return !given.contains(key) && Collections.disjoint(given, DECIDED_BY.getOrDefault(key, List.of()));
    }

    private void weights() {
        if (given.containsKey(MODE) || headFit().equals("only")) { return; }
        double room = MEMORY_SHARE.value() * model.memory();
        boolean quantises = gives("quantisation|double_quant|quant_block_size");
        boolean adapts = model.adapted() || quantises || gives(".*lora.*|use_dora");
        // An adapter has too little capacity for a tiny model or for much data.
        boolean prefersFull = model.encoder() || model.parameters() < TINY_PARAMETERS.value()
                || (task.supervision() == Supervision.DEMONSTRATIONS && task.rows() >= FULL_TRAINING_ROWS.value());
        if (!adapts && (OF_FULL_TRAINING.stream().anyMatch(given::containsKey)
                || (prefersFull && FULL_BYTES.value() * model.parameters() <= room))) {
            return;
        }
        boolean fits = model.frozenBytes() <= room || "zero3".equals(given.get(SHARDING)) && fitsSharded(room);
        if (!quantises && !fits && isOpen(SHARDING, given.keySet()) && fitsSharded(room)) {
            chosen.put(SHARDING, "zero3");
            fits = true;
        }
        chosen.put(MODE, quantises || !fits ? "qlora" : "lora");
        if (model.mergeable() || mode().equals("qlora")) {
            chosen.put(MERGE, true);
        } else if (!given.containsKey(MERGE)) {
            notices.add(Notice.info("the result is an adapter, because this machine has too little memory to merge it;"
                    + " hone merge does that on a larger one"));
        }
        if (!model.adapted()) {
            chosen.put("lora_r", LORA_RANK.count());
            chosen.put("lora_dropout", 0.0);
        }
    }

    private boolean fitsSharded(double room) { return model.gpus() > 1 && model.frozenBytes() / model.gpus() <= room; }

    private void steps(Objectives.Entry method) {
        if (chosenSplit() > 0) { chosen.put(SPLIT, chosenSplit()); }
        // Without it, the student learns the sizes of the probabilities, but not the tokens that have them.
        if (task.supervision() == Supervision.FOREIGN_TEACHER) { chosen.put(HYBRID, true); }
        switch (task.supervision()) {
            case DEMONSTRATIONS -> demonstrations();
            case PAIRS -> pairs(method);
            case VERDICTS -> preferences(Optional.of(PUBLISHED_PAIRS_RATE));
            case SCORES -> preferences(Optional.empty());
            case CLASSES -> classes();
            case REWARD -> rewards(method);
            case TEACHER, FOREIGN_TEACHER, HINT -> rate(TEACHER_FACTOR.value(), Optional.empty(),
                    epochs(widerBatch(), toSee(TEACHER_SEEN.value(), TEACHER_EPOCHS)));
        }
    }

    private void demonstrations() {
        if (task.facts()) {
            int most = Math.max(FACTS_EPOCHS.count(), toSee(FEW_FACTS_SEEN.value(), FEW_FACTS_EPOCHS));
            int epochs = Math.clamp(Math.round(FACTS_SEEN.value() / rows), 1, most);
            rate(1, published(task.answers() == AnswerForm.LONG ? PUBLISHED_LONG_RATE : PUBLISHED_SHORT_RATE),
                    epochs(batch(), epochs));
        } else if (task.answers().isSpecialist()) {
            double seen = SPECIALIST_SEEN.value()
                    * Math.pow(Math.min(1, narrowness()), SPECIALIST_WIDTH_EXPONENT.value());
            rate(1, published(PUBLISHED_SHORT_RATE),
                    epochs(batch(), toSee(Math.max(seen, WIDE_SPECIALIST_SEEN.value()), SPECIALIST_EPOCHS)));
            chosen.put(BEST, false); // exact answers still rise when the held-out loss has stopped falling
        } else if (task.answers() == AnswerForm.SHORT) {
            rate(SHORT_FACTOR.value(), published(PUBLISHED_SHORT_RATE),
                    epochs(batch(), toSee(SHORT_SEEN.value(), SHORT_EPOCHS)));
        } else {
            rate(LONG_FACTOR.value(), published(PUBLISHED_LONG_RATE),
                    epochs(widerBatch(), toSee(LONG_SEEN.value(), LONG_EPOCHS)));
        }
        if (!task.answers().isSpecialist()) { limitForgetting(); }
    }

    private void limitForgetting() {
        if (mode().matches("full|q?lora") && checked && !chosen.containsKey(SHARDING)) {
            chosen.put("update_share", "auto");
        }
    }

    private Optional<RuleNumber> published(RuleNumber lora) {
        return Optional.of(isFull() ? PUBLISHED_FULL_RATE : lora);
    }

    private void pairs(Objectives.Entry method) {
        if (method.kind() != MethodKind.REWARD_MODEL) {
            preferences(Optional.of(PUBLISHED_PAIRS_RATE));
            chosen.put(IMITATION, "auto");
            return;
        }
        int batch = Math.max(batch(), doubled(WIDER_BATCH, MANY_PAIRS));
        rate(REWARD_MODEL_FACTOR.value(), published(PUBLISHED_REWARD_MODEL_RATE),
                epochs(batch, toSee(PAIRS_SEEN.value(), PAIRS_EPOCHS)));
        chosen.put(SPOILED, SPOILED_PAIRS.value());
        chosen.put(SIMILAR, SIMILAR_PROMPT_PAIRS.value());
    }

    private void preferences(Optional<RuleNumber> lora) {
        int batch = Math.max(batch(), doubled(WIDER_BATCH, MANY_PAIRS));
        rate(PAIRS_FACTOR.value(), lora.filter(_ -> !isFull()), epochs(batch, toSee(PAIRS_SEEN.value(), PAIRS_EPOCHS)));
    }

    /** An encoder gets a fitted head, unless it knows the classes. Few rows cannot spare any to show that steps help. */
    private String headFit() {
        if (given.containsKey(HEAD)) { return String.valueOf(given.get(HEAD)).toLowerCase(Locale.ROOT); }
        List<String> names = task.classes().map(ClassNames::names).orElse(List.of());
        if (!model.encoder() || model.adapted() || "zero3".equals(given.get(SHARDING))
                || names.stream().allMatch(name -> TextClassifier.index(model.classes(), name) >= 0)) {
            return "none";
        }
        RuleNumber least = given.containsKey(PROMISE) ? LEAST_TUNED_ROWS_FOR_PROMISE : LEAST_TUNED_ROWS;
        double perClass = task.classes().stream()
                .flatMapToInt(classes -> IntStream.range(0, names.size()).map(classes::count)).average().orElse(0);
        boolean few = task.facts() || task.rows() < least.value() || perClass < LEAST_TUNED_CLASS_ROWS.value();
        boolean wantsSteps = gives(
                String.join("|", RATE, EPOCHS, STEPS, BATCH, MODE, LAYERS, "optim|lisa_.*|.*lora.*|label_smoothing"));
        return few && !wantsSteps && !readsPairs() ? "only" : "first";
    }

    /** A frozen encoder has not learned to compare two texts. */
    private boolean readsPairs() { return task.columns().filter(ClassColumns::isPair).isPresent(); }

    /** The steps after a fitted head only refine the upper layers, so they are few. */
    private void afterHead(int batch) {
        if (isFull() && !gives("lisa_.*")) { chosen.put(LAYERS, Math.min(model.layers(), TUNED_LAYERS.count())); }
        double seen = Math.max(LEAST_TUNED_SEEN.value(),
                TUNED_CLASS_SEEN.value() * task.classes().map(names -> names.names().size()).orElse(0));
        rate(TUNED_FACTOR.value(), Optional.empty(), epochs(batch, toSee(seen, ENCODER_EPOCHS)));
    }

    private void classes() {
        int batch = doubled(WIDER_BATCH, SOME_TEXTS, MANY_TEXTS);
        if (!headFit().equals("none")) { chosen.put(HEAD, headFit()); }
        if (headFit().equals("only")) {
            if (isFull()) { chosen.put(LAYERS, 0); }
            return;
        }
        if (headFit().equals("first") && !readsPairs()) {
            afterHead(batch);
            return;
        }
        RuleNumber least = !model.encoder()
                ? DECODER_CLASSES_EPOCHS
                : rows < MANY_ROWS.value() ? ENCODER_EPOCHS : ENCODER_EPOCHS_ON_MANY_ROWS;
        int epochs = toSee(CLASSES_STEPS.value() * batch,
                model.encoder() ? MOST_ENCODER_EPOCHS : MOST_DECODER_CLASSES_EPOCHS);
        rate(model.encoder() ? 1 : DECODER_CLASSES_FACTOR.value(), Optional.empty(),
                epochs(batch, Math.max(least.count(), epochs)));
        if (headFit().equals("none")) { chosen.put(BEST, false); }
    }

    private void rewards(Objectives.Entry method) {
        boolean learned = given.containsKey("reward_model")
                || String.valueOf(given.get("reward")).matches(".*\\b(model|judge)\\(.*");
        int group = (int) number(GROUP, REWARD_GROUP.value());
        if (!method.name().equals(task.supervision().method())) { chosen.put(GROUP, group); }
        if (method.extraSettings().contains(Gae.class)) { critic(); }
        int prompts = Math.min(rows, shared(Math.max(Math.ceilDiv(REWARD_COMPLETIONS.count(), group), batch() / 2)));
        chosen.put(BATCH, prompts * group);
        RuleNumber most = model.parameters() >= SMALL_POLICY_PARAMETERS.value()
                ? MOST_REWARD_STEPS
                : learned ? SMALL_POLICY_LEARNED_STEPS : SMALL_POLICY_STEPS;
        int steps = Math.min(Math.max(rows / prompts, LEAST_REWARD_STEPS.count()), most.count());
        chosen.put(STEPS, steps);
        chosen.put("eval_steps", 0.5);
        if (heldOut() > 0) { chosen.put(BEST, false); }
        rate((isFull() ? FULL_REWARD_FACTOR : REWARD_FACTOR).value(),
                Optional.of(PUBLISHED_REWARD_RATE).filter(_ -> !isFull()), REWARD_STEP_WEIGHT.value() * steps);
        chosen.put(STOP, true);
        if (learned) { // a policy can exploit such a reward, so it must stay near the answers that the reward knows
            chosen.put("beta", LEARNED_REWARD_BETA.value());
            limitForgetting();
            if (!given.containsKey("environment")) { chosen.put(OUTLIERS, OUTLIER_PENALTY.value()); }
        }
    }

    /** A critic has little time to learn in a short run, so it shares the policy and only provides a baseline. */
    private void critic() {
        chosen.putAll(Map.of("num_iterations", 1, "temperature", 1.0, "lam", 1.0, "center_rewards", true));
        if (!given.containsKey("value_model")) { chosen.put("critic", "shared"); }
        if (given.getOrDefault("critic", chosen.getOrDefault("critic", "")).equals("shared")) {
            chosen.put("critic_learning_rate", SHARED_CRITIC_RATE.value());
        }
    }

    private int batch() { return doubled(RuleNumber.BATCH, SOME_ROWS, MANY_ROWS, VERY_MANY_ROWS); }

    private int widerBatch() { return Math.max(WIDER_BATCH.count(), batch()); }

    /** A batch that doubles at each of these numbers of rows. */
    private int doubled(RuleNumber batch, RuleNumber... limits) {
        return batch.count() << Stream.of(limits).filter(limit -> rows >= limit.value()).count();
    }

    /** Rounds up, so that all ranks have equal parts of a step. */
    private int shared(int count) { return Math.ceilDiv(count, model.ranks()) * model.ranks(); }

    /** The epochs after which the model has seen about this number of rows. */
    private int toSee(double seen, RuleNumber mostEpochs) {
        return Math.clamp(Math.round(seen / rows), 1, mostEpochs.count());
    }

    /** Chooses the length of a run, and returns its steps. */
    private double epochs(int batch, int epochs) {
        chosen.put(BATCH, shared(batch));
        chosen.put(EPOCHS, epochs);
        double steps = number(STEPS, -1) > 0
                ? number(STEPS, -1)
                : number(EPOCHS, epochs) * rows / number(BATCH, shared(batch));
        if (heldOut() > 0 && number(EPOCHS, epochs) > MOST_EVALUATED_EPOCHS.value()) { chosen.put("eval_steps", 0.5); }
        if (steps >= LEAST_WARMUP_STEPS.value()) { chosen.put("warmup_ratio", WARMUP_RATIO.value()); }
        return steps;
    }

    /**
     * The rates are for Adam, on all weights or on LoRA. Other runs keep the method's default. Between the measured
     * model and large models, the logarithm of the rate follows the logarithm of the size.
     *
     * @param published the rate for large models. Without one, the rate falls with the model's width.
     */
    private void rate(double factor, Optional<RuleNumber> published, double steps) {
        if (given.containsKey(RATE) || !given.getOrDefault("optim", "adamw").toString().contains("adam")
                || !mode().matches("full|q?lora")) {
            return;
        }
        double size = model.parameters() / MEASURED_PARAMETERS.value();
        Optional<RuleNumber> large = published.filter(_ -> !model.encoder() && size > 1);
        double rate = factor * measuredRate(large.isPresent() ? 1 : narrowness(), steps);
        double way = Math.min(1, Math.log(size) / Math.log(PUBLISHED_PARAMETERS.value() / MEASURED_PARAMETERS.value()));
        if (large.isPresent()) { rate *= Math.pow(large.get().value() / rate, way); }
        if (!isFull()) {
            double scale = Boolean.TRUE.equals(given.get("use_rslora"))
                    ? Math.sqrt(number("lora_r", LORA_RANK.value()))
                    : 1;
            rate *= Math.sqrt(LORA_RANK.value() / (number("lora_alpha", LORA_RANK.value()) * scale));
        }
        double rounded = BigDecimal.valueOf(rate).round(new MathContext(2)).doubleValue();
        chosen.put(RATE, rounded);
        if (size > SIMILAR_SIZE.value() || size < 1 / SIMILAR_SIZE.value() && !model.encoder()) {
            notices.add(Notice.info(RATE + " " + MainSettings.formatValue(rounded) + " is extrapolated: "
                    + basis(large, way) + ". hone sweep can search for a better one."));
        }
    }

    private static String basis(Optional<RuleNumber> published, double way) {
        String measured = "rates were measured on a model of 135 M parameters";
        return published.map(rate -> measured + ", and this one " + (way < 1 ? "approaches" : "follows")
                + " the value for large models in " + rate.source().title()).orElse(measured);
    }

    private double measuredRate(double narrowness, double steps) {
        if (isFull() && model.encoder()) {
            return Math.clamp(ENCODER_RATE.value() * Math.pow(narrowness, ENCODER_WIDTH_EXPONENT.value()),
                    LEAST_ENCODER_RATE.value(), MOST_ENCODER_RATE.value());
        }
        double longRun = model.encoder() ? 1 : Math.min(1, Math.cbrt(LONG_RUN_STEPS.value() / steps));
        return longRun * (isFull()
                ? FULL_RATE.value() * Math.pow(narrowness, FULL_WIDTH_EXPONENT.value())
                : LORA_RATE.value() * Math.pow(narrowness, LORA_WIDTH_EXPONENT.value()));
    }

    private double narrowness() { return Math.min(MOST_NARROWNESS.value(), MEASURED_WIDTH.value() / model.width()); }

    /** Without a verdict, held-out rows only draw the curves, for which fewer suffice. */
    private int chosenSplit() {
        if (headFit().equals("only")) { return 0; }
        if (given.containsKey(PROMISE) && task.heldOutRows() > 0) {
            return Math.min(task.rows() / 5, MOST_HELD_OUT_FOR_PROMISE.count());
        }
        return checked ? task.heldOutRows() : Math.min(task.heldOutRows(), task.rows() / ROWS_PER_HELD_OUT.count());
    }

    /** The rows that the user's {@code eval_split} or the chosen one takes from the training. */
    private int heldOut() {
        if (isOpen(SPLIT, given.keySet())) { return chosenSplit(); }
        double split = number(SPLIT, 0);
        return (int) (split < 1 ? split * task.rows() : split);
    }

    private String mode() { return given.getOrDefault(MODE, chosen.getOrDefault(MODE, "full")).toString(); }

    private boolean isFull() { return mode().equals("full"); }

    private boolean gives(String pattern) { return given.keySet().stream().anyMatch(key -> key.matches(pattern)); }

    private double number(String key, double otherwise) {
        return given.get(key) instanceof Number number ? number.doubleValue() : otherwise;
    }
}
