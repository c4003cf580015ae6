package dev.hone.train;

/** @deprecated Use {@link dev.hone.train.settings.JobSettings}. */
@Deprecated
public record JobSettings(dev.hone.train.settings.JobSettings current) {}
