package dev.hone.environment;

/** The reason why an episode ended. Each has a metric with the share of episodes. */
public enum EpisodeEnd {
    /** A reply without a call. */
    ANSWER,
    /** The environment ended it. */
    DONE,
    /** The limit for replies. */
    TURNS,
    /** The limit for tool calls. */
    CALLS,
    /** The limit for tokens, or the context length of the model. */
    TOKENS,
    /** The time limit. */
    TIME;

    /** Whether a limit ended the episode. Its completion counts as truncated. */
    public boolean truncated() { return this != ANSWER && this != DONE; }

    /** The name of its metric. */
    public String metric() { return "episodes/end/" + name().toLowerCase(java.util.Locale.ROOT); }
}
