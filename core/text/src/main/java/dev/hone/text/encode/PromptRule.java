package dev.hone.text.encode;

import module java.base;
import dev.hone.text.TokenRules;

/** The text before a trained reply. */
public enum PromptRule {
    /** The generation prompt, with the tokens that a model gets when it generates. */
    GENERATION,
    /**
     * The beginning of the whole conversation, as the template writes it. For models that score conversations, and for
     * runs that began with {@link TokenRules#FIRST}.
     */
    CONVERSATION;

    private static final ScopedValue<PromptRule> CURRENT = ScopedValue.newInstance();

    /** The rule of the encoders that this thread creates. */
    public static PromptRule current() {
        return CURRENT.orElse(TokenRules.current().trainsAfterGenerationPrompt() ? GENERATION : CONVERSATION);
    }

    /** Runs a task whose new encoders follow this rule. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }
}
