package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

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
        int numValueLayersUnfrozen) {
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
