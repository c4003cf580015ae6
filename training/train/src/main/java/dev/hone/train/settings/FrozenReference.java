package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/**
 * The reference model of RL methods, which limits how far the policy moves away from it.
 *
 * @param refModel its folder
 */
@SettingGroup("Reference model")
public record FrozenReference(
        @Setting(names = Setting.Names.MODEL, needs = "REFERENCE", doc = "Reference model. Default: the model before"
                + " the first step.")
        Optional<Path> refModel) {}
