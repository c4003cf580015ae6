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
        @Setting(names = Setting.Names.MODEL, doc = "Initial model of a separate critic, such as the reward model."
                + " Default: the policy's model with a new head.")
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
                + " large hidden states, a random head starts with values far from 0.")
        HeadStart valueHeadInit) {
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

    /** Initial weights of a head's output layer. */
    public enum HeadStart {
        NORMAL, ZERO
    }

    /** The source of a critic's hidden states. */
    public enum Kind {
        SEPARATE, SHARED
    }
}
