package dev.hone.train;

import module java.base;
import dev.hone.config.ConfigWriter;
import dev.hone.train.settings.Methods;

/** @deprecated Use {@code Recipes.job(Methods.settings("sft", …), …)}. */
@Deprecated
public final class SftJob {
    static final String SETTINGS = "See docs/settings.md.";
    private final TrainingJob job;

    public record Settings(ModelSettings model, DataSettings data, TrainingSettings training, LearningSettings learning,
            AdapterSettings adapter, dev.hone.objective.Sft objective, RunSettings run) {}

    public SftJob(Settings settings, TrainingJob.Surroundings surroundings) {
        Map<String, Object> values = ConfigWriter.toMap(settings.model(), settings.data(), settings.training(),
                settings.learning(), settings.adapter(), settings.objective(), settings.run());
        job = new TrainingJob(Methods.settings("sft", values), surroundings, List.of(), List.of());
    }

    public RunSummary run() { return job.run(); }
}
