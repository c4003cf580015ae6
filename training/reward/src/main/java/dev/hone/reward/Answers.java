package dev.hone.reward;

import module java.base;

/** Finds the marked answer in a text, and the number in it. */
public final class Answers {
    private Answers() {}

    /** The text between the last pair of tags with a name; the whole text for an empty name. */
    public static Optional<String> tagged(String text, String tag) {
        if (tag.isEmpty()) { return Optional.of(text); }
        int end = text.lastIndexOf("</" + tag + ">");
        int start = end < 0 ? -1 : text.lastIndexOf("<" + tag + ">", end);
        return start < 0 ? Optional.empty() : Optional.of(text.substring(start + tag.length() + 2, end));
    }
}
