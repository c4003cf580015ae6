package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.report.Verdict;

/**
 * A fault that a model has more often than its rival.
 *
 * @param share of the model's answers with the fault
 * @param rise over the rival's share
 * @param clear whether the rise is large, and cannot be chance
 */
record Damage(String kind, String claim, double share, double rise, boolean clear) {
    Verdict.Check check() { return Verdict.Check.of(kind, clear ? Status.FAILED : Status.DOUBTFUL, claim); }
}
