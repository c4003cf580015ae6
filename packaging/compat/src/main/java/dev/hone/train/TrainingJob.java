package dev.hone.train;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.train.run.Recipes;

/** @deprecated Use {@link dev.hone.train.run.TrainingJob}. */
@Deprecated
public final class TrainingJob {
    private final dev.hone.train.run.TrainingJob<?> job;

    TrainingJob(dev.hone.train.settings.JobSettings settings, Surroundings surroundings, List<NamedReward> rewards,
            List<NamedReward> costs) {
        job = Recipes.job(settings, new dev.hone.train.run.TrainingJob.RunContext(surroundings.command(),
                surroundings.out(), surroundings.stop()), rewards, costs);
    }

    /** @deprecated Use {@link dev.hone.train.run.TrainingJob.RunContext}. */
    @Deprecated
    public record Surroundings(List<String> command, PrintStream out, BooleanSupplier stop) {
        public static Surroundings program() { return new Surroundings(List.of(), System.err, () -> false); }
    }

    public RunSummary run() { return RunSummary.of(job.run()); }
}
