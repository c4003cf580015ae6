package dev.hone.train.verdict;

import dev.hone.train.report.RowKind;
import module java.base;

/**
 * All measurements from which a verdict follows.
 *
 * @param alternatives their values for the first rows of the check, or for all
 * @param specialist whether the model is meant to give up the general answers that were asked
 * @param known results of checks that need no comparison
 * @param reference names the model of {@code before}, such as "initial model"
 */
record Evidence(Measurement before, Measurement after, RowKind rows, Map<Alternative, Measurement> alternatives,
        boolean specialist, List<CheckResult> known, String reference) {
    static final String INITIAL = "initial model";
}
