package dev.hone.train.loop;

import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.RewardModel;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.train.data.TrainingData;

/** The trained model with its rows. The verdict measures it before and after the training. */
public interface Subject {
    /**
     * A language model that learns from rows of files.
     *
     * @param sampling changes the model's scores when it generates, as Q heads do
     */
    record Policy(Decoder policy, LogitsProcessor sampling, TrainingData data) implements Subject {}

    /** A reward model or a classifier. */
    record Scorer(RewardModel model, TrainingData data) implements Subject {}
}
