package dev.hone.train.settings;

import module java.base;
import dev.hone.train.optim.LearningSettings;

/** The settings with which a run must save its whole update, so that {@code update_share} must be 1. */
public enum ShareLimit {
    SHARDING("sharding"),
    AVERAGING("weight_averaging"),
    LISA("lisa_activated_layers"),
    VIRTUAL_TOKENS("train_mode");

    private final String key;

    ShareLimit(String key) { this.key = key; }

    public String title() { return this == VIRTUAL_TOKENS ? "virtual tokens" : key; }

    /** The limits that apply to a run. */
    public static List<ShareLimit> of(JobSettings settings) {
        return Stream.of(values()).filter(limit -> limit.applies(settings)).toList();
    }

    private boolean applies(JobSettings settings) {
        return switch (this) {
            case SHARDING -> settings.training().sharding() != ForecastSettings.Sharding.NONE;
            case AVERAGING -> settings.learning().weightAveraging() != LearningSettings.Averaging.NONE;
            case LISA -> settings.learning().lisaActivatedLayers() > 0;
            case VIRTUAL_TOKENS -> settings.adapter().trainMode().virtual();
        };
    }
}
