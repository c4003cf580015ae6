package dev.hone.train;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.train.run.Recipes;
import dev.hone.train.settings.Methods;

/** @deprecated Use {@link Methods} for settings and {@link Recipes} for jobs. */
@Deprecated
public final class Lessons {
    private Lessons() {}

    public static JobSettings settings(String objective, Map<String, ?> values) {
        return new JobSettings(Methods.settings(objective, values));
    }

    public static void require(JobSettings settings) { Recipes.require(settings.current()); }

    public static TrainingJob job(JobSettings settings, TrainingJob.Surroundings surroundings) {
        return job(settings, surroundings, List.of());
    }

    public static TrainingJob job(JobSettings settings, TrainingJob.Surroundings surroundings,
            List<NamedReward> rewards) {
        return job(settings, surroundings, rewards, List.of());
    }

    public static TrainingJob job(JobSettings settings, TrainingJob.Surroundings surroundings,
            List<NamedReward> rewards, List<NamedReward> costs) {
        return new TrainingJob(settings.current(), surroundings, rewards, costs);
    }
}
