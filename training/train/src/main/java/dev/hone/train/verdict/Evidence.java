package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.settings.JobSettings;

/** What is known about a run. */
public record Evidence(Measurement before, Measurement after, boolean specialist, List<RunVerdict.Check> known,
        JobSettings settings, RunHistory history, Supplier<Optional<String>> flags) {}
