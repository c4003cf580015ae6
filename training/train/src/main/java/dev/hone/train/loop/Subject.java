package dev.hone.train.loop;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.RewardModel;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.text.data.Sample;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.data.TrainingData;

/** The trained model with its rows. The verdict measures it before and after the training. */
public interface Subject {
    /**
     * A language model that learns from rows of files.
     *
     * @param sampling changes the model's scores when it generates, as Q heads do
     */
    record Policy(Decoder policy, LogitsProcessor sampling, TrainingData data) implements Subject {}

    /**
     * A reward model or a classifier.
     *
     * @param facts whether it can know only the trained rows, as in a FAQ
     */
    record Scorer(RewardModel model, TrainingData data, boolean facts) implements Subject {}

    /**
     * The head of a frozen classifier, which is cross-validated on its training rows.
     *
     * @param folds of each row
     * @param results of the current head. Once it is fitted, each row has the scores of the head without its fold.
     * @param ofPart cross-validates a subset of the rows; empty if they are too few
     */
    record Validated(List<Sample> rows, int[] folds, Supplier<ClassResults> results,
            Function<int[], Optional<ClassResults>> ofPart) implements Subject {}
}
