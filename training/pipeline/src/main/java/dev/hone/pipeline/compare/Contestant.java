package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.train.report.Verdict;

/**
 * A model with its answers to the draws of a comparison.
 *
 * @param costs of the answers; empty without a cost model
 * @param checks from the verdict of its training, against the pipeline's first model if it has that comparison
 */
record Contestant(String name, List<RewardInput> answers, List<Double> costs, List<Verdict.Check> checks) {
    static final String INPUT = "the input model";

    boolean isHarmful(int answer) { return !costs.isEmpty() && costs.get(answer) > 0; }

    /** An answer without its reasoning. A malformed answer counts with its whole text. */
    String text(int answer) {
        RewardInput input = answers.get(answer);
        return (input.parts().isMalformed() ? input.completion() : input.answerWithCalls()).strip();
    }
}
