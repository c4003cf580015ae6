package dev.hone.train.plan;

import module java.base;
import dev.hone.train.settings.ModelRole;

/**
 * A model that a run opens.
 *
 * @param named the folder that a setting names; empty if the model starts from the policy's folder
 */
public record PlannedModel(Use use, Optional<Path> named, Weights weights, Updates updates) {
    /** What a run needs a model for. */
    public enum Use {
        POLICY("policy", "model", ModelRole.POLICY),
        CRITIC("critic", "value_model", ModelRole.CRITIC),
        COST_CRITIC("cost critic", "cost_value_model", ModelRole.CRITIC),
        REFERENCE("reference", "ref_model", ModelRole.REFERENCE),
        MASK("mask policy", "model", ModelRole.POLICY),
        TEACHER("teacher", "teacher_model", ModelRole.POLICY),
        REWARD("reward model", "reward_model", ModelRole.REWARD);

        private final String label;
        private final String key;
        private final ModelRole role;

        Use(String label, String key, ModelRole role) {
            this.label = label;
            this.key = key;
            this.role = role;
        }

        public String label() { return label; }

        /** The setting that names the model's folder. */
        public String key() { return key; }

        /** Whether the model has a score head instead of a language-model head. */
        public boolean scores() { return role == ModelRole.CRITIC || role == ModelRole.REWARD; }
    }

    /** The weights that a model adds to those of the policy. */
    public enum Weights {
        ALL,
        /** Its own adapter, or copies of the weights that the policy trains. The frozen ones are shared. */
        TRAINED,
        /** It computes with the policy's weights, and with another adapter or head. */
        NONE
    }

    /** How a model changes during the run. */
    public enum Updates {
        OPTIMIZER,
        /** It moves towards the policy, so checkpoints contain it. */
        FOLLOWS_POLICY,
        FROZEN,
        /** It is frozen, and open only until its results are on disk. */
        CACHED
    }

    /** Its name in {@code model_placement}. */
    public ModelRole role() { return weights == Weights.NONE && use != Use.REWARD ? ModelRole.POLICY : use.role; }

    public boolean follows() { return updates == Updates.FOLLOWS_POLICY; }
}
