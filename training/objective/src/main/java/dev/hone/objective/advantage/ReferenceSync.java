package dev.hone.objective.advantage;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/**
 * Regular updates of the reference model from the policy: TR-DPO (arXiv 2404.09656, eq. 3). The new reference model is
 * α·policy + (1−α)·reference.
 */
@SettingGroup("Reference model updates")
public record ReferenceSync(
        @Setting(value = "false", needs = {
                "reference_free false", "REFERENCE_LOSS"}, doc = "Update the reference"
                        + " model from the policy (TR-DPO).")
        boolean syncRefModel,
        @Setting(value = "0.6", above = 0, max = 1, needs = {
                "sync_ref_model true", "REFERENCE_LOSS"}, doc = "Share of the policy's weights in each update.")
        double refModelMixupAlpha,
        @Setting(value = "512", min = 1, needs = {"sync_ref_model true", "REFERENCE_LOSS"}, doc = "Steps between"
                + " updates of the reference model.")
        int refModelSyncSteps,
        @Setting(value = "false", needs = "REFERENCE_LOSS", doc = "Update the reference model from the policy's"
                + " average (weight_averaging ema or bema) instead of its current weights. With ref_model_mixup_alpha"
                + " 1, it becomes this average.")
        boolean refModelFromAverage) {
}
