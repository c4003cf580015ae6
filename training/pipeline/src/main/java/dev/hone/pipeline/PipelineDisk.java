package dev.hone.pipeline;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.tensor.Engine;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.memory.DiskNeed;
import dev.hone.train.settings.ForecastSettings.DeviceKind;

/** Checks before the first stage that the disk can hold all trainings. Each one later checks its exact size. */
final class PipelineDisk {
    /** Assumed for a training whose length is in epochs. */
    private static final long STEPS_PER_EPOCH = 10;

    private PipelineDisk() {}

    /** @param trainings the stages that have steps to do, in their order */
    static void require(PipelinePlan plan, List<PipelineStage> trainings) {
        if (trainings.size() < 2) { return; }
        long free = RunFiles.free(plan.out());
        long used = 0;
        long needed = 0;
        List<String> tooLarge = new ArrayList<>();
        for (PipelineStage stage : trainings) {
            Optional<DiskNeed> need = estimate(plan, stage);
            if (need.isEmpty()) { continue; }
            long steps = need.get().settings().totalSteps(STEPS_PER_EPOCH);
            used -= size(stage.folder().toFile()); // the stage keeps or replaces these files
            needed = Math.max(needed, used + need.get().peak(steps, 0));
            used += need.get().finished(steps);
            if (needed > free) { tooLarge.add(stage.name()); }
        }
        if (tooLarge.isEmpty()) { return; }
        throw CheckpointException.of(DiskNeed.megabytes(free) + " free", "about " + DiskNeed.megabytes(needed)
                + " for the checkpoints and models of all stages", "the disk of " + plan.out(),
                "No stage has run, because the stage " + tooLarge.getFirst() + " would not fit. " + DiskNeed.REMEDY);
    }

    private static Optional<DiskNeed> estimate(PipelinePlan plan, PipelineStage stage) {
        try {
            return Optional.of(plan.forecast(stage, plan.provisional(stage),
                    Engine.cudaDevices() > 0 ? DeviceKind.H100 : DeviceKind.CPU).disk());
        } catch (ConfigException | ModelException unknown) {
            return Optional.empty(); // the stage reports it, if its real inputs have this fault too
        }
    }

    private static long size(File file) {
        File[] parts = Files.isSymbolicLink(file.toPath()) ? new File[0] : file.listFiles();
        return parts == null ? file.length() : Stream.of(parts).mapToLong(PipelineDisk::size).sum();
    }
}
