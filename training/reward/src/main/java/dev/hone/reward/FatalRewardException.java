package dev.hone.reward;

import dev.hone.config.HoneException;

/** A reward cannot go on, so the command ends. Other exceptions of rewards only make completions unusable. */
public class FatalRewardException extends HoneException {
    private static final long serialVersionUID = 1;

    public FatalRewardException(String message) { super(message); }
}
