package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Settings of the critic, which estimates the future reward of a state. */
@SettingGroup("Critic")
public record CriticSettings(
        @Setting(value = "separate", doc = "separate = a model of its own; shared = a value head on the"
                + " policy's hidden states.") Kind critic,
        @Setting(names = Setting.Names.MODEL, doc = "Folder of the initial model of a separate critic, such as"
                + " the reward model. Default: the policy's model with a new head.") Optional<Path> valueModel,
        @Setting(value = "0", min = 0, doc = "Number of the policy's top layers that a shared critic copies and"
                + " trains separately. The copies read the hidden states below them.") int numValueLayersUnfrozen) {
    public CriticSettings {
        new Checks().require(critic == Kind.SHARED || numValueLayersUnfrozen == 0, "num_value_layers_unfrozen",
                numValueLayersUnfrozen, "0 with a separate critic", "A separate critic shares no layers with the"
                        + " policy; set critic shared.")
                .done();
    }

    /** The source of a critic's hidden states. */
    public enum Kind {
        SEPARATE, SHARED
    }
}
