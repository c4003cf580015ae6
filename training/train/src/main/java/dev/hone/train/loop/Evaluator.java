package dev.hone.train.loop;

import dev.hone.model.backbone.Decoder;

/**
 * Evaluates a policy during training in addition to the held-out data, for example on benchmarks. Runs on the first
 * rank. An exception ends the run, as for the evaluation on held-out data.
 */
@FunctionalInterface
public interface Evaluator {
    /**
     * Called once before the first step.
     *
     * @param policy the model in training; each evaluation uses its current weights
     * @param text tokenizer and chat template
     */
    ModelEvaluation open(Decoder policy, Recipe.Reading text);
}
