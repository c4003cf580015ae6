package dev.hone.train.choice;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.task.Task;
import dev.hone.train.verdict.RunCheck;
import dev.hone.train.verdict.Shortcuts;

/**
 * Chooses the settings that the user has left open. This class has the rules for all data: the held-out rows and the
 * schedule. {@link WeightRules} and one class for each kind of data have the others.
 *
 * <p>In this package, "measured" refers to the runs of SmolLM2-135M in docs/results.md. A number without a source rests
 * on judgement.
 */
final class SettingRules {
    static final String RATE = "learning_rate";
    static final String BATCH = "per_device_train_batch_size";
    static final String EPOCHS = "num_train_epochs";
    static final String STEPS = "max_steps";
    static final String MODE = "train_mode";
    static final String BEST = "load_best_model_at_end";
    static final String MERGE = "merge_adapter";
    static final String SHARDING = "sharding";
    private static final String REHEARSAL = "rehearsal_rows";
    private static final String SPLIT = "eval_split";
    /** All keys that {@code hone train} chooses, or keeps when it resumes, in the order in which it prints them. */
    static final List<String> KEYS = List.of("head_fit", "num_layers_unfrozen", MODE, MERGE, SHARDING, "lora_r",
            "lora_dropout", PairRules.TRAINED_LAYERS, RATE, BATCH, EPOCHS, STEPS, "warmup_ratio", "num_generations",
            "trained_generations", "num_iterations", "temperature", "critic", "critic_learning_rate", "lam",
            "center_rewards", "beta", "beta_entropy", "outlier_penalty", "stop_on_collapse", "imitation_share",
            "mark_line_breaks", "spoiled_pairs",
            "similar_prompt_pairs", "detail_pairs", PairRules.ROWS_PER_PROMPT, REHEARSAL, "rehearsal_coef",
            "rehearsal_requests", TeacherRules.HYBRID, SPLIT,
            "validation_prompts", "eval_steps", "early_stopping_patience", "kl_discount", BEST, "update_share",
            "max_length", LengthRules.COMPLETION, LengthRules.NEW_TOKENS, "columns");
    /** Settings with which the user also decides a key. */
    private static final Map<String, List<String>> DECIDED_BY = Map.of(
            EPOCHS, List.of(STEPS), STEPS, List.of(EPOCHS), BATCH, List.of("gradient_accumulation_steps"),
            "warmup_ratio", List.of("warmup_steps", "lr_scheduler_type"),
            SPLIT, List.of("eval_data", "eval_questions", "eval_strategy"),
            "eval_steps", List.of("eval_strategy"), TeacherRules.HYBRID, List.of("xtoken_loss_type"),
            BEST, List.of("metric_for_best_model", "early_stopping_patience"),
            SHARDING, List.of("gradient_checkpointing", "update_share"));
    /** Measured. */
    static final int LORA_RANK = 32;
    /** From this share of rows with a refusal, a model may learn to refuse everything. */
    private static final double MANY_REFUSALS = 0.05;
    /** An adapter has too little capacity for a smaller model. */
    static final double TINY_PARAMETERS = 5e7;

    /**
     * The model and its devices.
     *
     * @param frozenBytes memory of the weights if they do not train
     * @param memory bytes of a device, without the teacher and the reward models
     * @param gpus the number of GPUs; 0 on a CPU
     * @param ranks that share a step
     * @param adapted whether the run continues a saved adapter
     * @param mergeable whether the host has the memory to merge an adapter
     * @param classes empty unless the model is a classifier
     * @param scale the size of the weights; empty if they are not at hand
     */
    record ModelProfile(long parameters, int width, Stacks stacks, double frozenBytes, double memory, int gpus,
            int ranks, boolean adapted, boolean mergeable, int layers, List<String> classes, OptionalDouble scale) {
        boolean encoder() { return stacks == Stacks.ENCODER; }
    }

    /** The stacks of layers that a model has. */
    enum Stacks {
        ENCODER, DECODER, ENCODER_DECODER
    }

    /** Typed values by key, with notices for the user. */
    record Chosen(Map<String, Object> settings, List<Notice> notices) {}

    final Objectives.Entry method;
    final Optional<RlhfStage> stage;
    final ModelProfile model;
    final Task task;
    final Map<String, Object> given;
    final Map<String, Object> chosen = new HashMap<>();
    final List<Notice> notices = new ArrayList<>();
    /** The rows that remain for the training. */
    final int rows;
    private final boolean checked;

    private SettingRules(Objectives.Entry method, Task task, ModelProfile model, Map<String, Object> given,
            boolean checked, Optional<RlhfStage> stage) {
        this.method = method;
        this.stage = stage;
        this.model = model;
        this.task = task;
        this.given = given;
        this.checked = checked;
        this.rows = Math.max(1, task.rows() - heldOut());
    }

    /** Chooses for the usual method of the task. */
    static Chosen choose(Task task, ModelProfile model, Map<String, Object> given, boolean checked) {
        return choose(Objectives.find(task.supervision().method()).orElseThrow(), task, model, given, checked,
                Optional.empty());
    }

    /**
     * @param given the user's values, by the main names of their keys
     * @param checked whether the run has a verdict
     */
    static Chosen choose(Objectives.Entry method, Task task, ModelProfile model, Map<String, Object> given,
            boolean checked, Optional<RlhfStage> stage) {
        SettingRules run = new SettingRules(method, task, model, given, checked, stage);
        WeightRules.choose(run);
        if (run.chosenSplit() > 0) { run.chosen.put(SPLIT, run.chosenSplit()); }
        switch (task.supervision()) {
            case DEMONSTRATIONS -> DemonstrationRules.choose(run);
            case PAIRS, VERDICTS, SCORES -> PairRules.choose(run, method);
            case CLASSES -> ClassRules.choose(run);
            case REWARD -> OnlineRules.choose(run, method);
            case TEACHER, FOREIGN_TEACHER, HINT -> TeacherRules.choose(run);
        }
        return new Chosen(open(run.chosen, given.keySet()), List.copyOf(run.notices));
    }

    /** Keeps the values whose keys the user has not decided, in the order of {@link #KEYS}. */
    static Map<String, Object> open(Map<String, Object> values, Set<String> given) {
        Map<String, Object> open = new LinkedHashMap<>();
        for (String key : KEYS) {
            if (isOpen(key, given) && values.containsKey(key)) { open.put(key, values.get(key)); }
        }
        return open;
    }

    static boolean isOpen(String key, Set<String> given) {
        return !given.contains(key) && Collections.disjoint(given, DECIDED_BY.getOrDefault(key, List.of()));
    }

    /** After {@link #schedule}: one answer is rehearsed for every four rows of a step. The values for refusals are measured. */
    void rehearse() {
        boolean refusals = !gives("rehearsal_prompts|verdict_questions") && number(REHEARSAL, 1) > 0
                && Shortcuts.refusals(task.sample()) >= MANY_REFUSALS;
        rehearse((int) Math.ceil(rowsPerStep() / (refusals ? 2 : 4)));
        if (refusals && chosen.containsKey(REHEARSAL)) {
            chosen.putAll(Map.of("rehearsal_coef", 1.0, "rehearsal_requests", true));
        }
    }

    /** The rows of a step, after the batch is chosen. */
    double rowsPerStep() {
        double batch = number(BATCH, isOpen(BATCH, given.keySet()) ? (int) chosen.getOrDefault(BATCH, 8) : 8);
        return batch * number("gradient_accumulation_steps", 1);
    }

    /** A specialist needs no general answers, and a toy model has none. */
    void rehearse(int rowsPerStep) {
        if (mode().matches("full|q?lora") && !task.answers().isSpecialist()
                && model.parameters() >= RunCheck.KNOWING_PARAMETERS
                && !gives("model_placement|optim_fused_backward")) {
            chosen.put(REHEARSAL, shared(rowsPerStep));
        }
    }

    /** Small data needs many steps; 4 rows are measured on facts. More data allows larger, faster batches. */
    int batch() { return doubled(4, 1000, 5000, 20_000); }

    /** For data other than short answers, 8 rows are measured. */
    int widerBatch() { return Math.max(8, batch()); }

    /** A batch that doubles at each of these numbers of rows. */
    int doubled(int batch, int... limits) {
        return batch << IntStream.of(limits).filter(limit -> rows >= limit).count();
    }

    /** Rounds up, so that all ranks have equal parts of a step. */
    int shared(int count) { return Math.ceilDiv(count, model.ranks()) * model.ranks(); }

    /** The epochs after which the model has seen about this number of rows. */
    int toSee(double seen, int mostEpochs) { return Math.clamp(Math.round(seen / rows), 1, mostEpochs); }

    /** Chooses the length of a run, its evaluations and its learning rate. */
    void schedule(int batch, int epochs, double rateFactor) {
        chosen.put(BATCH, shared(batch));
        chosen.put(EPOCHS, epochs);
        double steps = number(STEPS, -1) > 0
                ? number(STEPS, -1)
                : number(EPOCHS, epochs) * rows / number(BATCH, shared(batch));
        // Evaluations are slow, so a run has two at most.
        if (heldOut() > 0 && number(EPOCHS, epochs) > 2) { chosen.put("eval_steps", 0.5); }
        if (steps >= 20) { chosen.put("warmup_ratio", 0.05); } // at least one step of warmup
        LearningRate.choose(this, rateFactor, steps);
    }

    private int chosenSplit() {
        if (ClassRules.fitsOnlyHead(this)) { return 0; }
        if (gives(ClassRules.PROMISE) && task.heldOutRows() > 0) { return ClassRules.heldOutForPromise(task.rows()); }
        // Without a verdict, held-out rows only draw the curves.
        return checked ? task.heldOutRows() : Math.min(task.heldOutRows(), task.rows() / 20);
    }

    /** The rows that the user's {@code eval_split} or the chosen one takes from the training. */
    int heldOut() {
        if (isOpen(SPLIT, given.keySet())) { return chosenSplit(); }
        double split = number(SPLIT, 0);
        return (int) (split < 1 ? split * task.rows() : split);
    }

    String mode() { return given.getOrDefault(MODE, chosen.getOrDefault(MODE, "full")).toString(); }

    boolean isFull() { return mode().equals("full"); }

    boolean usesAdam() { return given.getOrDefault("optim", "adamw").toString().contains("adam"); }

    boolean gives(String pattern) { return given.keySet().stream().anyMatch(key -> key.matches(pattern)); }

    double number(String key, double otherwise) {
        return given.get(key) instanceof Number number ? number.doubleValue() : otherwise;
    }
}
