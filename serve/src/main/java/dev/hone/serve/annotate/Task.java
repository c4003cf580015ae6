package dev.hone.serve.annotate;

import module java.base;

/** The type of annotation task. */
public enum Task {
    /** Order the answers, with ties, or call all of them bad. */
    RANK,
    /** Write the answer. */
    WRITE,
    /** Answer a question about each answer with yes or no. */
    YES_NO,
    /** Rate each answer on a scale. */
    SCALE,
    /** Write first prompts, and the next turn of a conversation in either role. */
    TREE,
    /** Accept or reject the corrections in a recorder's folder, or choose the class. */
    REVIEW;

    /** The name in settings and files, in lower case. */
    public String text() { return name().toLowerCase(Locale.ROOT); }

    /** Number of answers that a record needs. */
    int answers() { return this == RANK ? 2 : this == WRITE || this == TREE ? 0 : 1; }
}
