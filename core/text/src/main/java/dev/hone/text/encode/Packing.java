package dev.hone.text.encode;

/** Strategies for packing rows into sequences of a fixed length. */
public enum Packing {
    /** Best fit, longest rows first; rows that are too long are truncated. */
    BFD,
    /** Best fit, longest rows first; rows that are too long are split, so that no token is lost. */
    BFD_SPLIT,
    /** All rows in sequence, cut at the fixed length: no space is lost, but rows are cut at any place. */
    WRAPPED
}
