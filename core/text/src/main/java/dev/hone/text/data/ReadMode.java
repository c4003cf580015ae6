package dev.hone.text.data;

/** How rows become samples. */
public enum ReadMode {
    /** For training. The ratings of equal answers become one sample, and so do the votes on the same two answers. */
    COMBINED,
    /** The same, but a single rated answer stays a sample, and an unsafe answer keeps its place. */
    UNPAIRED,
    /** For a model that predicts the score or the class of each row. */
    TARGETS,
    /** For scoring. Each row of a table stays a sample. */
    EACH,
    /** For programs that show or label answers. The kind of each file is detected, and all answers and fields are kept. */
    ANY_KIND;

    public boolean combines() { return this == COMBINED || this == UNPAIRED; }

    public boolean trains() { return combines() || this == TARGETS; }
}
