package dev.hone.train.plan;

import module java.base;

import dev.hone.model.AdapterFolder;
import dev.hone.model.ModelException;
import dev.hone.objective.AlignedInputs;
import dev.hone.objective.registry.Objectives;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.PlannedModel.Weights;

/** Checks that token ids mean the same to all models that read the policy's ids. */
public final class SharedVocabulary {
    private SharedVocabulary() {}

    /**
     * Compares critics, references and teachers with the policy. Reward models get text and can have any tokenizer.
     *
     * @throws ModelException with the setting and the first token that differs
     */
    public static void require(RunPlan plan) {
        if (Objectives.inputs(plan.settings().objective().getClass()) == AlignedInputs.class) { return; }
        boolean distils = plan.distillation().isPresent();
        for (PlannedModel model : plan.models()) {
            boolean sharedCritic = model.use().scores() && model.weights() == Weights.NONE;
            if (model.named().isEmpty() || model.use() == Use.REWARD || sharedCritic) { continue; }
            Optional<String> difference = difference(plan.settings().text(), AdapterFolder.text(plan.folder(model)),
                    distils);
            if (difference.isEmpty()) { continue; }
            Use use = model.use() == Use.TEACHER && !distils ? Use.REFERENCE : model.use();
            throw new ModelException(use.key() + " " + plan.folder(model) + " has a different vocabulary than the "
                    + (distils ? "student: " : "policy: ") + difference.get() + (distils
                            ? ". Choose a teacher of the student's family, or use hone gold with this teacher"
                            : ". It reads the policy's token ids: choose a model with the same tokenizer, or leave out "
                                    + use.key()));
        }
    }

    /**
     * Describes the first id that has different tokens in two folders. A folder without a tokenizer uses the policy's.
     *
     * @param exact whether special tokens count. Fine-tuned models of one family often rename or add some.
     */
    public static Optional<String> difference(Path policy, Path other, boolean exact) {
        return Tokenizer.file(other).flatMap(_ -> Vocabulary.read(policy).difference(Vocabulary.read(other), exact));
    }
}
