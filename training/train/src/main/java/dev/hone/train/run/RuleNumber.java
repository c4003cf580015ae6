package dev.hone.train.run;

import dev.hone.train.settings.ProtectionSettings;

/** The numbers with which {@code hone train} chooses settings, each with its source. */
public enum RuleNumber {
    // The model on which the rates were measured, and the size from which published rates apply.
    MEASURED_WIDTH(576, Source.MEASURED),
    MEASURED_PARAMETERS(135e6, Source.MEASURED),
    PUBLISHED_PARAMETERS(3.5e9, Source.JUDGEMENT),
    /** Rates count as measured within this factor of the measured model's size. */
    SIMILAR_SIZE(1.5, Source.JUDGEMENT),

    // Learning rates for facts, and how they follow the width of a model and the length of a run.
    LORA_RATE(1.5e-3, Source.MEASURED),
    FULL_RATE(2e-4, Source.MEASURED),
    ENCODER_RATE(9e-5, Source.JUDGEMENT),
    LEAST_ENCODER_RATE(1e-5, Source.JUDGEMENT),
    MOST_ENCODER_RATE(1e-3, Source.JUDGEMENT),
    LORA_WIDTH_EXPONENT(0.7, Source.JUDGEMENT),
    FULL_WIDTH_EXPONENT(1.2, Source.JUDGEMENT),
    ENCODER_WIDTH_EXPONENT(2, Source.JUDGEMENT),
    MOST_NARROWNESS(4, Source.JUDGEMENT),
    /** Above this number of steps, a rate falls with the cube root of the steps. */
    LONG_RUN_STEPS(500, Source.JUDGEMENT),

    // Factors of these rates for other data.
    SHORT_FACTOR(0.5, Source.JUDGEMENT),
    LONG_FACTOR(0.2, Source.MEASURED),
    PAIRS_FACTOR(0.2, Source.MEASURED),
    REWARD_MODEL_FACTOR(0.5, Source.JUDGEMENT),
    DECODER_CLASSES_FACTOR(0.5, Source.JUDGEMENT),
    TEACHER_FACTOR(0.25, Source.JUDGEMENT),
    REWARD_FACTOR(0.35, Source.MEASURED),
    FULL_REWARD_FACTOR(0.1, Source.JUDGEMENT),
    /** A step on rewards counts as this many steps of a long run. */
    REWARD_STEP_WEIGHT(10, Source.JUDGEMENT),

    // Rates for large models.
    PUBLISHED_SHORT_RATE(2e-4, Source.UNSLOTH),
    PUBLISHED_LONG_RATE(3e-4, Source.TINKER),
    PUBLISHED_PAIRS_RATE(1e-5, Source.TINKER),
    PUBLISHED_REWARD_RATE(2e-5, Source.TRL),
    PUBLISHED_REWARD_MODEL_RATE(1e-4, Source.TRL),
    PUBLISHED_FULL_RATE(5e-6, Source.TULU),
    /** A user's rate from this value on was probably meant for LoRA. */
    USUAL_LORA_RATE(1e-4, Source.JUDGEMENT),

    // Rows that a model should see, and the most epochs for that.
    FACTS_SEEN(6000, Source.JUDGEMENT),
    FACTS_EPOCHS(12, Source.MEASURED),
    FEW_FACTS_SEEN(240, Source.JUDGEMENT),
    FEW_FACTS_EPOCHS(30, Source.JUDGEMENT),
    SPECIALIST_SEEN(1200, Source.MEASURED),
    WIDE_SPECIALIST_SEEN(200, Source.JUDGEMENT),
    SPECIALIST_WIDTH_EXPONENT(1.5, Source.JUDGEMENT),
    SPECIALIST_EPOCHS(12, Source.JUDGEMENT),
    SHORT_SEEN(2000, Source.JUDGEMENT),
    SHORT_EPOCHS(3, Source.UNSLOTH),
    LONG_SEEN(5000, Source.JUDGEMENT),
    LONG_EPOCHS(2, Source.MEASURED),
    PAIRS_SEEN(1000, Source.MEASURED),
    PAIRS_EPOCHS(3, Source.JUDGEMENT),
    TEACHER_SEEN(1000, Source.JUDGEMENT),
    TEACHER_EPOCHS(3, Source.JUDGEMENT),

    // Classifiers.
    CLASSES_STEPS(150, Source.JUDGEMENT),
    ENCODER_EPOCHS(4, Source.JUDGEMENT),
    ENCODER_EPOCHS_ON_MANY_ROWS(3, Source.JUDGEMENT),
    MOST_ENCODER_EPOCHS(20, Source.JUDGEMENT),
    DECODER_CLASSES_EPOCHS(2, Source.JUDGEMENT),
    MOST_DECODER_CLASSES_EPOCHS(6, Source.JUDGEMENT),
    /** With fewer rows in all or for each class, an encoder stays frozen. */
    LEAST_TUNED_ROWS(500, Source.JUDGEMENT),
    LEAST_TUNED_CLASS_ROWS(50, Source.JUDGEMENT),
    /** Cross-validation gives a promise all rows, while steps leave it only a part of the held-out ones. */
    LEAST_TUNED_ROWS_FOR_PROMISE(3000, Source.JUDGEMENT),
    MOST_HELD_OUT_FOR_PROMISE(1500, Source.JUDGEMENT),
    /** The rows that an encoder sees after its head is fitted: at least, and for each class. */
    LEAST_TUNED_SEEN(2000, Source.JUDGEMENT),
    TUNED_CLASS_SEEN(250, Source.JUDGEMENT),
    TUNED_LAYERS(6, Source.JUDGEMENT),
    TUNED_FACTOR(0.6, Source.JUDGEMENT),

    // Rows per step. The batch doubles at each of the numbers of rows that follow it.
    BATCH(4, Source.MEASURED),
    SOME_ROWS(1000, Source.JUDGEMENT),
    MANY_ROWS(5000, Source.JUDGEMENT),
    VERY_MANY_ROWS(20_000, Source.JUDGEMENT),
    /** For data other than short answers. */
    WIDER_BATCH(8, Source.MEASURED),
    MANY_PAIRS(500, Source.JUDGEMENT),
    SOME_TEXTS(300, Source.JUDGEMENT),
    MANY_TEXTS(2000, Source.JUDGEMENT),

    // Rewards.
    REWARD_GROUP(8, Source.TRL),
    REWARD_COMPLETIONS(32, Source.MEASURED),
    LEAST_REWARD_STEPS(32, Source.MEASURED),
    MOST_REWARD_STEPS(500, Source.JUDGEMENT),
    SMALL_POLICY_PARAMETERS(5e8, Source.JUDGEMENT),
    SMALL_POLICY_STEPS(48, Source.JUDGEMENT),
    /** A long run finds the faults of a learned reward. */
    SMALL_POLICY_LEARNED_STEPS(36, Source.MEASURED),
    /** In {@code hone rlhf}, the policy has already learned the preferred answers. */
    SMALL_POLICY_RLHF_STEPS(24, Source.MEASURED),
    LEARNED_REWARD_BETA(0.05, Source.JUDGEMENT),
    OUTLIER_PENALTY(ProtectionSettings.USUAL_PENALTY, Source.MEASURED),
    /** A policy that has learned the preferred answers rarely pays it, so it can be stricter. */
    RLHF_OUTLIER_PENALTY(4, Source.MEASURED),
    SHARED_CRITIC_RATE(3e-4, Source.JUDGEMENT),
    /** For each pair of a reward model. */
    SPOILED_PAIRS(0.5, Source.MEASURED),
    SIMILAR_PROMPT_PAIRS(0.3, Source.MEASURED),

    // Schedule and evaluations.
    WARMUP_RATIO(0.05, Source.JUDGEMENT),
    LEAST_WARMUP_STEPS(20, Source.JUDGEMENT),
    /** In a run without a verdict. */
    ROWS_PER_HELD_OUT(20, Source.JUDGEMENT),
    /** A longer run evaluates only in its middle and at its end. */
    MOST_EVALUATED_EPOCHS(2, Source.JUDGEMENT),

    // Which weights train.
    LORA_RANK(32, Source.MEASURED),
    TINY_PARAMETERS(5e7, Source.JUDGEMENT),
    FULL_TRAINING_ROWS(50_000, Source.JUDGEMENT),
    FULL_BYTES(20, Source.ARITHMETIC),
    /** The rest of a device's memory is for activations. */
    MEMORY_SHARE(0.7, Source.JUDGEMENT),
    MERGE_MEMORY_SHARE(0.8, Source.JUDGEMENT),

    // Lengths in tokens.
    MOST_LENGTH(8192, Source.JUDGEMENT),
    LENGTH_UNIT(256, Source.JUDGEMENT),
    /** Room for longer rows than the measured ones, and for longer completions than the data's. */
    LENGTH_RESERVE(1.25, Source.JUDGEMENT),
    REASONING_LENGTH(4096, Source.TRL);

    /** The source of a number. */
    enum Source {
        MEASURED("the runs of SmolLM2-135M in docs/choosing.md"),
        UNSLOTH("Unsloth's guide to LoRA"),
        TINKER("tinker-cookbook"),
        TRL("TRL's recipes"),
        TULU("Tülu 3"),
        ARITHMETIC("the sizes of weights, gradients, Adam's moments and a reference model in float32"),
        JUDGEMENT("no measurement");

        private final String title;

        Source(String title) { this.title = title; }

        String title() { return title; }
    }

    private final double value;
    private final Source source;

    RuleNumber(double value, Source source) {
        this.value = value;
        this.source = source;
    }

    public double value() { return value; }

    public int count() { return (int) value; }

    Source source() { return source; }
}
