package dev.hone.train.verdict;

import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.RewardModel;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.Subject;
import dev.hone.train.online.RewardedPolicy;
import dev.hone.train.settings.JobSettings;
import java.util.function.Supplier;

/** Measures how well the model in memory does the task of its run. Only the first rank calls it. */
public interface TaskProbe {
    static TaskProbe of(Subject subject, JobSettings settings) {
        return switch (subject) {
            case Subject.Policy(Decoder policy, LogitsProcessor sampling, TrainingData data) ->
                new PolicyProbe(new GreedyReplies(policy, data.modelText(), sampling), data, settings);
            case Subject.Scorer(RewardModel model, TrainingData data) -> new ScorerProbe(model, data, settings);
            case RewardedPolicy rewarded ->
                new RewardProbe(rewarded.collector(), rewarded.policy(), rewarded.text(), rewarded.samples());
            default -> throw new NoVerdictException("the method has no check");
        };
    }

    /**
     * Selects the rows that fit a budget. The result measures the current weights on these rows, any number of times.
     *
     * @throws NoVerdictException if the task cannot be measured
     */
    Supplier<Measurement> open(CheckBudget budget);

    /** The mean number of tokens that the run computes for a row. */
    double trainedTokens();

    /** Whether all expected answers are JSON, calls or labels. Such a model is meant to give up general answers. */
    default boolean isSpecialist() { return false; }
}
