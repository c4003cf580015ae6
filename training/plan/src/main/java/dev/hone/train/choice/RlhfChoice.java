package dev.hone.train.choice;

import module java.base;

/**
 * The table of the values that {@code hone rlhf} chooses, each with its reason. A row with a key is a setting of a stage;
 * a row without one is a number in a rule. All other settings are chosen as by {@code hone train}. "Measured" refers to
 * bench/trials.md.
 */
public enum RlhfChoice {
    // The rows
    /** The largest held-out share. A few prompts can have most of the pairs. */
    MOST_HELD_OUT(1.0 / 3),
    /** The policy answers the held-out prompts in each evaluation, so their number is limited. */
    MOST_EVALUATED(500),
    /** A single rated answer is in at most this many pairs, because a reward model would learn it by heart. */
    MOST_USES(4),
    /** Among the prompts that Hone has written, only long ones are unusable. */
    SKIP_LONG_PROMPTS("skip_bad_rows", true),

    // All trainings
    /** A killed run loses little. */
    SAVE_STEPS("save_steps", 0.2),
    /** The verdict measures the initial model. Only a policy's evaluation can reuse that measurement. */
    NO_FIRST_EVALUATION("eval_on_start", false),
    /**
     * On a CPU. Within a time budget, the verdict reads only as many held-out rows as fit. In SFT's first epoch, the
     * training loss is also a loss on new rows.
     */
    NO_EVALUATIONS("eval_strategy", "no"),
    /** The comparison judges the policies. */
    DEFERRED_VERDICT("verdict_deferred", true),
    /** If LoRA does not fit. The stages share one base, so the first one quantises it for all. */
    QUANTISATION("quantisation", "nf4"),

    // Guidelines
    /** At a higher temperature, a small model writes nonsense that keeps the rules. */
    PRACTICE_TEMPERATURE("temperature", 0.7),

    // SFT
    /** The answers show a behaviour, and are no facts to recall. */
    TASK_KIND("task_kind", "examples"),
    /** After about this many rows, the held-out loss rises again. */
    SEEN_ROWS(700),
    /** The policy learns from the variety of its samples, which more epochs reduce. Fewer rows follow the usual rules. */
    MOST_EPOCHS(2),
    /** Only the comparison can judge a model after the demonstrations or after an imitation. */
    NO_VERDICT("verdict", false),
    /** An imitation has few rows, and the round has held out its prompts already. */
    NO_SPLIT("eval_split", 0),

    // The reward model
    /** With the user's {@code max_length}. A cut answer can lose the part that was rated. */
    SKIP_LONG_PAIRS("skip_long_rows", true),
    /** Without these pairs, a policy learns claims that its reward model likes in any answer. */
    SIMILAR_PROMPT_PAIRS("similar_prompt_pairs", 0.5),
    /** The same for the details of an answer. */
    DETAIL_PAIRS("detail_pairs", 1.25),
    /** Measured: the encoder's share of the rate for facts. */
    ENCODER_RATE(0.65),
    /** Measured on a CPU: the upper layers of a deep encoder suffice, in about half of the time. */
    ENCODER_LAYERS("num_layers_unfrozen", 6),
    /** Raters see the layout of an answer. */
    ENCODER_LINES("mark_line_breaks", true),
    /** A smaller policy is a toy with a language of its own, which the encoder cannot read. */
    ENCODER_LEAST_PARAMETERS(5e7),
    /** A larger policy knows more than the encoder. */
    ENCODER_MOST_PARAMETERS(9e8),
    /** The prompt needs the other half of the encoder's 512 tokens. */
    ENCODER_ANSWER_TOKENS(256),
    /** The encoder's 512 tokens, without room for its marks and the names of the speakers. */
    ENCODER_TOKENS(480),
    /** Measured tokens for a character: English prose has about 0.2. Java, Python, German, French and Spanish have 0.28 or more. */
    ENCODER_PIECES(0.26),

    // The gate
    /** Without a rater, nobody else would notice that the policy learns only the length. */
    FAIL_IF_LENGTH_SUFFICES("fail_if_length_suffices", true),
    /** A round has few held-out pairs, and its rater judges the result anyway. */
    PASS_IF_DOUBTFUL("fail_if_doubtful", false),

    // The policy
    /** Answers may be half as long again as the preferred ones. */
    ANSWER_ROOM(1.5),
    /** The limit of an answer if no preferred answers show their length. */
    ANSWER_TOKENS(256),
    /** A stage has few steps. */
    LOGGING_STEPS("logging_steps", 1),
    /** Measured: after SFT, a policy rarely pays the penalty. */
    OUTLIER_PENALTY("outlier_penalty", 4.0),
    /** Measured: with a weaker penalty, a policy that knows its task loses what its reward model does not know. */
    BETA("beta", 0.6),
    /** Measured: a policy with more nats per token gains most with a weaker penalty. */
    BETA_ENTROPY("beta_entropy", 0.325),
    /** The share of a group that trains. Measured on a CPU, where the training takes half of a step. */
    TRAINED_SHARE(0.5),
    /** The steps on a CPU without validation. Nothing would end a longer run that exploits its reward. */
    STEPS(24),
    /** The least steps with validation. A longer run ends when it no longer gains. */
    VALIDATED_STEPS(72),
    /** The mean reward of fewer prompts is too noisy to end a run. */
    VALIDATION_PROMPTS("validation_prompts", 64),
    /** Validations in quicker succession differ mostly by noise. */
    VALIDATION_INTERVAL(12),
    /** Each validation costs time, so a long run has wider intervals. */
    MOST_VALIDATIONS(20),
    /** One or two validations without a new best reward can be noise. */
    PATIENCE("early_stopping_patience", 3),
    /** Measured on long runs: twice the KL divergence must bring this share of further gain. */
    KL_DISCOUNT("kl_discount", 0.15),
    /** If the user asks for imitation, it stays a small part of the loss. */
    PTX_COEF("ptx_coef", 0.1),
    /** A small part needs few rows. */
    PTX_BATCH("ptx_batch_size", 4),

    // The policy with a cost model
    /** The gate measures the limit as a probability. */
    COST_PROBABILITY("cost_probability", true),
    /** One refusal suits many unsafe prompts, so it is no sign of a collapse. */
    SAFE_COLLAPSE("stop_on_collapse", false),
    /** A step then has more prompts, so more of them are unsafe ones. */
    SAFE_GENERATIONS("num_generations", 4),
    /** A policy keeps its refusals only with this larger weight. */
    SAFE_PTX_COEF("ptx_coef", 1.0),
    /** The larger weight needs more rows. */
    SAFE_PTX_BATCH("ptx_batch_size", 8),

    // The comparison
    /** No length of the policy's update suits all tasks. */
    UPDATE_LENGTHS("update_lengths", List.of(0.5, 1.7)),
    /** An automatic rater also tests the picks of the reward model, with the number in the printed hone serve. */
    BEST_OF("best_of", 6);

    /** Measured: this encoder has learned whether one text follows from another, so it reads a prompt better than a small decoder. */
    public static final String ENCODER_NAME = "cross-encoder/nli-deberta-v3-xsmall";

    private final String key;
    @SuppressWarnings("ImmutableEnumChecker") // a number, a truth value, a text or a fixed list
    private final Object value;

    RlhfChoice(Number value) { this("", value); }

    RlhfChoice(String key, Object value) {
        this.key = key;
        this.value = value;
    }

    /** The settings of these rows, in their order. */
    public static Map<String, Object> settings(RlhfChoice... rows) {
        Map<String, Object> settings = new LinkedHashMap<>();
        for (RlhfChoice row : rows) { settings.put(row.key, row.value); }
        return settings;
    }

    public double number() { return ((Number) value).doubleValue(); }

    public int count() { return (Integer) value; }
}
