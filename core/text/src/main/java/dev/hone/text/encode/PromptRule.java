package dev.hone.text.encode;

import module java.base;

/** The text that stands before a trained reply. A resumed run keeps the rule that it began with. */
public enum PromptRule {
    /** The generation prompt, with the tokens that a model gets when it generates. */
    GENERATION,
    /**
     * The beginning of the whole conversation, as the template writes it. For models that score conversations, and for
     * runs whose checkpoints name no rule.
     */
    CONVERSATION;

    /** The key of the rule among the data settings of a checkpoint. */
    public static final String KEY = "prompt_rule";
    private static final ScopedValue<PromptRule> CURRENT = ScopedValue.newInstance();

    public static PromptRule current() { return CURRENT.orElse(GENERATION); }

    /** Runs a task whose new encoders follow this rule. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }
}
