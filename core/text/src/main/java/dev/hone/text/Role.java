package dev.hone.text;

import module java.base;

/** The speaker of a {@link Message}. */
public enum Role {
    SYSTEM, USER, ASSISTANT, TOOL;

    /** The name in chat templates and data files, in lower case. */
    public String text() { return name().toLowerCase(Locale.ROOT); }

    /**
     * Finds a role by its name in a data file, including the common aliases human, gpt, bot, model, prompter, developer
     * and function.
     */
    public static Optional<Role> of(String name) {
        return Optional.ofNullable(switch (name.toLowerCase(Locale.ROOT)) {
            case "system", "developer" -> SYSTEM;
            case "user", "human", "prompter" -> USER;
            case "assistant", "gpt", "bot", "model" -> ASSISTANT;
            case "tool", "function", "observation", "ipython" -> TOOL;
            default -> null;
        });
    }
}
