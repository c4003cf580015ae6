package dev.hone.train.data;

import module java.base;

/** How {@code eval_split} chooses among demonstrations and prompts. A resumed run keeps the rule that it began with. */
public enum SplitRule {
    /** The rows of one prompt stay together. */
    PROMPT,
    /** The last rows, for runs whose checkpoints name no rule. */
    ROW;

    /** The key of the rule among the data settings of a checkpoint. */
    public static final String KEY = "eval_split_by";
    private static final ScopedValue<SplitRule> CURRENT = ScopedValue.newInstance();

    static SplitRule current() { return CURRENT.orElse(PROMPT); }

    /** Runs a task that splits its data by this rule. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }
}
