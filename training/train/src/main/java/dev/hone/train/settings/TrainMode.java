package dev.hone.train.settings;

/** The trainable part of a model. */
public enum TrainMode {
    /** All weights. */
    FULL,
    /** A low-rank adapter on frozen weights (arXiv 2106.09685). */
    LORA,
    /** A low-rank adapter on frozen quantised weights (arXiv 2305.14314). */
    QLORA,
    /** Learned embeddings before every sequence; the model is frozen (arXiv 2104.08691). */
    PROMPT_TUNING,
    /** Learned keys and values before every sequence in each layer; the model is frozen (arXiv 2101.00190). */
    PREFIX_TUNING,
    /** Learned states of a recurrent model before every sequence; the model is frozen. */
    STATE_TUNING;

    public boolean adapts() { return this != FULL; }

    /** Whether the adapter has low-rank matrices. */
    public boolean ranked() { return this == LORA || this == QLORA; }

    /** Whether learned tokens precede every sequence. */
    public boolean virtual() { return this == PROMPT_TUNING || this == PREFIX_TUNING; }

    /** The value of the setting. */
    public String key() { return name().toLowerCase(java.util.Locale.ROOT); }
}
