package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.Critic;

/** Settings of the critic, which estimates the future reward of a state. */
@SettingGroup("Critic")
public record CriticSettings(
        @Setting(value = "separate", doc = "separate = a second model; shared = a value head on the policy's hidden"
                + " states.")
        Kind critic,
        @Setting(names = Setting.Names.MODEL, needs = "critic separate", doc = "Initial model of a separate critic,"
                + " such as the reward model. Default: as critic_init says.")
        Optional<Path> valueModel,
        @Setting(value = "0", min = 0, doc = "Top layers of the policy that a shared critic copies and trains"
                + " separately.")
        int numValueLayersUnfrozen,
        @Setting(value = "1", min = 1, max = 2, doc = "Layers of a shared critic's head; 2 adds a ReLU layer of twice the"
                + " hidden size, as in trlX.")
        int valueHeadLayers,
        @Setting(value = "0", min = 0, below = 1, aliases = "summary_dropout_prob", doc = "Dropout on the input of a"
                + " shared critic's head in training; independent of disable_dropout.")
        double valueHeadDropout,
        @Setting(value = "normal", doc = "Initial output layer of a shared critic's head: normal (random) or zero. With"
                + " large hidden states, a random head starts with values far from 0. New runs with a shared"
                + " critic default to zero.")
        HeadStart valueHeadInit,
        @Setting(value = "policy", needs = {
                "critic separate", "NEW_CRITIC"}, doc = "Start of a separate critic"
                        + " without value_model. policy = the policy's model with a new head. auto = the reward or cost model,"
                        + " if it has the policy's family and tokenizer and is not larger. New runs default to auto.")
        Start criticInit,
        @Setting(value = "0", min = 0, max = 1000, doc = "Peak learning rate of the critics; 0 = learning_rate. New runs"
                + " that do not set learning_rate default to 1e-5, with LoRA to 1e-4.")
        double criticLearningRate,
        @Setting(value = "0", min = 0, doc = "Steps at the start in which only the critics learn.")
        int criticWarmupSteps,
        @Setting(value = "false", needs = "max_grad_norm above 0", doc = "Apply max_grad_norm to the policy and to"
                + " each critic alone, so that a critic's error does not shrink the policy's gradient. New runs"
                + " default to true.")
        boolean clipCriticSeparately) {
    private static final String SHARED_HEAD = "A separate critic has the score head of its model; set critic shared.";

    public CriticSettings {
        new Checks().require(critic == Kind.SHARED || numValueLayersUnfrozen == 0, "num_value_layers_unfrozen",
                numValueLayersUnfrozen, "0 with a separate critic", "A separate critic shares no layers with the"
                        + " policy; set critic shared.")
                .require(critic == Kind.SHARED || valueHeadLayers == 1, "value_head_layers", valueHeadLayers,
                        "1 with a separate critic", SHARED_HEAD)
                .require(critic == Kind.SHARED || valueHeadDropout == 0, "value_head_dropout", valueHeadDropout,
                        "0 with a separate critic", SHARED_HEAD)
                .require(critic == Kind.SHARED || valueHeadInit == HeadStart.NORMAL, "value_head_init", valueHeadInit,
                        "normal with a separate critic", SHARED_HEAD)
                .done();
    }

    /** A new critic on the policy's hidden states, with this number of values for each state. */
    public Critic shared(String role, Decoder policy, int outputs, long seed) {
        Critic made = Critic.shared(role, policy, outputs, numValueLayersUnfrozen, seed, valueHeadLayers == 2,
                valueHeadDropout);
        if (valueHeadInit == HeadStart.ZERO) {
            made.head().output().parameters().forEach(parameter -> parameter.value().fill(0));
        }
        return made;
    }

    /** The initial model of a separate critic. */
    public enum Start {
        POLICY, AUTO
    }

    /** Initial weights of a head's output layer. */
    public enum HeadStart {
        NORMAL, ZERO
    }

    /** The source of a critic's hidden states. */
    public enum Kind {
        SEPARATE, SHARED
    }
}
