package dev.hone.train;

/** @deprecated Use {@link dev.hone.train.report.BeforeAfter}. */
@Deprecated
public record BeforeAfter(String prompt, String before, String after) {}
