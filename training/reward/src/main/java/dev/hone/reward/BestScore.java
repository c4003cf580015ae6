package dev.hone.reward;

/** A reward whose best score need not be 1. A guideline is kept at that score. */
public interface BestScore {
    /** By default that of a penalty. */
    default double best() { return 0; }
}
