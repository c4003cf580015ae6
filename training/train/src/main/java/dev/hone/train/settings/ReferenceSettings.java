package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** The reference model for training on preferences. */
@SettingGroup("Reference model")
public record ReferenceSettings(
        @Setting(names = Setting.Names.MODEL, needs = {
                "reference_free false", "REFERENCE"}, doc = "Reference model."
                        + " Default: the model before the first step.")
        Optional<Path> refModel,
        @Setting(needs = {"reference_free false", "REFERENCE",
                "sync_ref_model false"}, freeOnResume = true, doc = "Folder"
                        + " that caches reference log-probs for runs with the same reference model and rows. Default: reference/ in --out.")
        Optional<Path> referenceCache) {
}
