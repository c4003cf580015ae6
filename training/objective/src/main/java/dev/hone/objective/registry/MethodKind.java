package dev.hone.objective.registry;

import dev.hone.objective.AlignedInputs;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.TeacherInputs;
import dev.hone.objective.TokenInputs;
import dev.hone.objective.UnpairedObjective;

/** How a method trains. The kind decides the method's settings, its recipe and its help. */
public enum MethodKind {
    /** Imitates demonstrations, as SFT does. */
    DEMONSTRATIONS,
    /** Learns from the predictions of a teacher. */
    DISTILLATION,
    /** Learns from given pairs of a chosen and a rejected completion, as DPO does. */
    PAIRS,
    /** Learns from single completions that are labelled good or bad, as KTO does. */
    LABELS,
    /** Learns Q and V heads from scored completions, as ILQL does. */
    OFFLINE_RL,
    /** Trains a reward model or a cost model. */
    REWARD_MODEL,
    /** Samples completions and follows the gradient of their rewards, as PPO and GRPO do. */
    POLICY_GRADIENT,
    /** Samples completions and imitates the best ones, as RAFT does. */
    SELECTION,
    /** Samples pairs of completions and ranks them by reward, as online DPO does. */
    ONLINE_PAIRS;

    /**
     * The kind of the method that trains with an objective.
     *
     * @param online whether the policy samples the completions. An objective on rollouts is always online.
     */
    public static MethodKind of(Class<?> objective, boolean online) {
        Class<?> inputs = Objectives.inputs(objective);
        if (inputs == RolloutInputs.class) { return POLICY_GRADIENT; }
        if (inputs == TokenInputs.class) { return online ? SELECTION : DEMONSTRATIONS; }
        if (online) { return ONLINE_PAIRS; }
        if (inputs == TeacherInputs.class || inputs == AlignedInputs.class) { return DISTILLATION; }
        if (inputs == IlqlInputs.class) { return OFFLINE_RL; }
        if (PreferenceObjective.class.isAssignableFrom(objective)) { return PAIRS; }
        return UnpairedObjective.class.isAssignableFrom(objective) ? LABELS : REWARD_MODEL;
    }

    /** Whether the policy samples completions, which rewards then score. */
    public boolean isOnline() { return this == POLICY_GRADIENT || this == SELECTION || this == ONLINE_PAIRS; }
}
