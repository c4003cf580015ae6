package dev.hone.environment;

/**
 * The answer of an environment.
 *
 * @param text for the model
 * @param done whether the episode ends; the model then does not read the text
 */
public record Observation(String text, boolean done) {
    public static Observation of(String text) { return new Observation(text, false); }

    public static Observation end() { return new Observation("", true); }
}
