package dev.hone.text;

import module java.base;

/**
 * A version of the rules by which Hone derives tokens from a model's files and from rows. A resumed run keeps the version
 * that it began with, so that a correction of these rules does not change its tokens. A better detection of columns
 * or ratings needs no version, because a run stores the result.
 */
public enum TokenRules {
    /** For runs whose checkpoints name no version. */
    FIRST,
    /** Reads tokenizers and GGUF files as their own programs do. */
    SECOND,
    /** Also reads scorers and labels as their authors do. */
    THIRD,
    /**
     * Also reads more kinds of judgements and of scorers, makes up fewer pairs, and limits prompts to a model's positions.
     */
    FOURTH,
    /** Also reads more names and notations of ratings, marks of safety, and more exports of tools. */
    FIFTH,
    /** Also gives each rating one meaning, stores the detected columns, and scores the same text in all stages. */
    SIXTH,
    /** Also counts the held-out part of RLHF in prompts. */
    SEVENTH;

    /** The version of new runs, and of all work outside of a run. */
    public static final TokenRules LATEST = SEVENTH;
    /** The key of the version among the data settings of a checkpoint. */
    public static final String KEY = "token_rules";
    private static final ScopedValue<TokenRules> CURRENT = ScopedValue.newInstance();

    /** The version of the run on this thread. */
    public static TokenRules current() { return CURRENT.orElse(LATEST); }

    /** Runs a task with this version. Threads that the task starts do not inherit it. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }

    /** Whether a SentencePiece model's scores order its merges, and its own setting decides the leading space. */
    public boolean mergesByScore() { return this != FIRST; }

    /** Whether a GGUF file's end tokens, name and sampling settings are read as llama.cpp reads them. */
    public boolean readsAllGgufKeys() { return this != FIRST; }

    /** Whether {@code suppress_tokens} applies. */
    public boolean suppressesTokens() { return this != FIRST; }

    /** Whether a reply is trained after the tokens of its generation prompt. */
    public boolean trainsAfterGenerationPrompt() { return this != FIRST; }

    /** Whether published scorers and sentence models get the input and the pooling of their authors. */
    public boolean readsScorersAsPublished() { return compareTo(THIRD) >= 0; }

    /** Whether a published scorer also gets the end token, frame, token types and letter case of its library. */
    public boolean followsScorerLibraries() { return compareTo(FOURTH) >= 0; }

    /** Whether prompts beyond a model's positions are refused or skipped when they are read. */
    public boolean limitsPrompts() { return compareTo(FOURTH) >= 0; }

    /** Whether corrections in tables, mixed judgements, single answers in RLHF and short answers of a FAQ are used. */
    public boolean usesAllJudgements() { return compareTo(FOURTH) >= 0; }

    /** Whether judgements are also found by less usual names and words, and in less usual exports. */
    public boolean findsAllJudgements() { return compareTo(FIFTH) >= 0; }

    /** Whether each rating has one kind, direction and range, and a list counts as ranked only without judgements. */
    public boolean resolvesRatings() { return compareTo(SIXTH) >= 0; }

    /** Whether a reward model's training and all its uses mean the same text by "the answer". */
    public boolean scoresOneAnswerText() { return compareTo(SIXTH) >= 0; }

    /** Whether RLHF holds out a share of the prompts, and not of the pairs. */
    public boolean countsHeldOutPrompts() { return compareTo(SEVENTH) >= 0; }

    /** Whether made-up pairs spare general answers and copies of the prompt. */
    public boolean limitsMadeUpPairs() { return compareTo(FOURTH) >= 0; }

    /** Whether equal rows of a micro-batch are computed once. */
    public boolean joinsEqualRows() { return compareTo(FOURTH) >= 0; }

    /** Whether rows get the class names of Parquet files, and the current reading of labels and ratings. */
    public boolean interpretsLabels() { return compareTo(THIRD) >= 0; }
}
