package dev.hone.text;

/** @deprecated Use {@link dev.hone.text.encode.Encoded}. */
@Deprecated
public record Encoded(int[] ids, float[] weight) {}
