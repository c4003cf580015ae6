package dev.hone.config.io;

import module java.base;
import tools.jackson.core.JacksonException;

/** Describes the limits of the JSON parser without the names of its methods. */
public final class JsonLimits {
    private static final Pattern EXCEEDED = Pattern.compile("(.+?) \\(\\d+\\) exceeds the maximum allowed \\((\\d+)");

    private JsonLimits() {}

    /** The exceeded limit with a remedy; for another error, its own message. */
    public static String describe(JacksonException error) {
        String message = String.valueOf(error.getOriginalMessage());
        Matcher limit = EXCEEDED.matcher(message);
        if (!limit.lookingAt()) { return message; }
        String subject = limit.group(1).toLowerCase(Locale.ROOT);
        if (subject.contains("depth")) {
            return "more than " + limit.group(2) + " levels of lists and objects: flatten them";
        }
        return (subject.contains("name") ? "a key" : subject.contains("number") ? "a number" : "a text")
                + " of more than " + limit.group(2) + " characters: shorten it";
    }
}
