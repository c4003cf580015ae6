package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.eval.judge.RatingSummary;
import dev.hone.train.report.Verdict;
import dev.hone.train.verdict.Measurement.Reply;

/**
 * A model in a comparison.
 *
 * @param samples further answers, which show their variety
 * @param checks from the verdict of its training, against the pipeline's first model if it has that comparison
 * @param ownChecks against the model from which its training began
 * @param knowsJudge whether the judge is a learned reward that {@linkplain Witness#knows cannot confirm} this model
 */
record Contestant(String name, List<Reply> answers, List<Reply> samples, List<Verdict.Check> checks,
        List<Verdict.Check> ownChecks, boolean knowsJudge) {
    static final String INPUT = RatingSummary.INPUT;
}
