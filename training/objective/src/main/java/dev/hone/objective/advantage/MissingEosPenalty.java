package dev.hone.objective.advantage;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** A penalty that applies before completions are compared. */
@SettingGroup("Truncated completions")
public record MissingEosPenalty(
        @Setting(value = "", min = 0, doc = "Subtracted from the score of a truncated completion.")
        Optional<Double> missingEosPenalty) {
    public MissingEosPenalty { Checks.ranges(MissingEosPenalty.class, missingEosPenalty).done(); }

    public double score(double raw, boolean ended) { return ended ? raw : raw - missingEosPenalty.orElse(0.0); }
}
