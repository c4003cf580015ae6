package dev.hone.text;

import module java.base;

/**
 * A version of the rules by which Hone derives tokens from a model's files and from rows. A resumed run keeps the version
 * that it began with, so that a correction of these rules does not change its tokens.
 */
public enum TokenRules {
    /** For runs whose checkpoints name no version. */
    FIRST,
    /**
     * Follows the scores of a SentencePiece model, applies {@code suppress_tokens}, and reads a GGUF file's end tokens,
     * name and sampling settings as llama.cpp does. Trains a reply after the tokens of its generation prompt.
     */
    SECOND;

    /** The version of new runs, and of all work outside of a run. */
    public static final TokenRules LATEST = SECOND;
    /** The key of the version among the data settings of a checkpoint. */
    public static final String KEY = "token_rules";
    private static final ScopedValue<TokenRules> CURRENT = ScopedValue.newInstance();

    /** The version of the run on this thread. */
    public static TokenRules current() { return CURRENT.orElse(LATEST); }

    /** Runs a task with this version. Threads that the task starts do not inherit it. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }
}
