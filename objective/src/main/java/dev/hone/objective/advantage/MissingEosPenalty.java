package dev.hone.objective.advantage;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** A penalty for truncated completions, for methods that compare completions. */
@SettingGroup("Truncated completions")
public record MissingEosPenalty(
        @Setting(value = "", min = 0, doc = "Subtracted from the score of a truncated completion before"
                + " completions are compared.") Optional<Double> missingEosPenalty) {
    public MissingEosPenalty { Checks.ranges(MissingEosPenalty.class, missingEosPenalty).done(); }

    public double score(double raw, boolean ended) { return ended ? raw : raw - missingEosPenalty.orElse(0.0); }
}
