package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/**
 * Demonstrations to train on in addition to rewards, so that the policy keeps its abilities (PPO-ptx, arXiv 2203.02155,
 * eq. 2).
 */
@SettingGroup("Demonstrations in addition to rewards (PPO-ptx)")
public record PtxSettings(
        @Setting(names = Setting.Names.DATASET, doc = "Demonstrations to train on in each step, in the format of hone"
                + " sft.")
        List<String> ptxData,
        @Setting(value = "1", above = 0, needs = "ptx_data", doc = "Weight of their loss, which is in nats per trained"
                + " token.")
        double ptxCoef,
        @Setting(value = "8", min = 1, needs = "ptx_data", doc = "Demonstrations per step.")
        int ptxBatchSize) {
    public PtxSettings { ptxData = List.copyOf(ptxData); }
}
