package dev.hone.train.run;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.FolderDigests;
import dev.hone.train.loop.StepSize;
import dev.hone.train.memory.MemoryPlan;
import dev.hone.train.offline.ModelOpening;
import dev.hone.train.settings.FrozenReference;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ReferenceSettings;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.settings.TrainingSettings;

/**
 * The number of steps of a run, their micro-batch size, and the run's identity.
 *
 * @param weights digests of model folders
 * @param warnings messages for the user before the first step
 */
record RunCourse(MemoryPlan plan, long totalSteps, RunIdentity identity, FolderDigests weights, List<String> warnings) {
    /** @param former identity of the resumed run, whose micro-batch size is kept */
    static RunCourse of(JobSettings settings, JobRun.Learner learner, StepSize size, Optional<RunIdentity> former,
            Collective ranks) {
        TrainingSettings training = settings.training();
        int asked = training.optimFusedBackward()
                ? Math.toIntExact(Math.min(Integer.MAX_VALUE, size.largestStep()))
                : former.filter(run -> training.microbatchTokens() == 0)
                        .map(run -> Math.toIntExact(run.microbatchTokens())).orElse(training.microbatchTokens());
        int neighbours = ranks.size() == 1 ? 1 : Math.max(1, training.placed().size()); // they process the same rows
        MemoryPlan plan = MemoryPlan.of(learner.policy(), training,
                new MemoryPlan.Cut(size.longestRow(), size.longestSequence(),
                        neighbours * size.largestStep(), asked, ranks, learner.dropout()),
                settings.learning().optimOffload() ? 0 : learner.optimizer().bytes(), learner.frozenLayers());
        long total = training.totalSteps(size.stepsPerEpoch());
        FolderDigests weights = new FolderDigests();
        return new RunCourse(plan, total,
                RunIdentity.of(settings, content(settings, size, weights), total, plan.microbatchTokens()), weights,
                training.fewSteps(size.stepsPerEpoch()).stream().toList());
    }

    /** Returns a copy with another micro-batch size. */
    RunCourse with(int microbatchTokens) {
        return new RunCourse(plan.with(microbatchTokens), totalSteps, identity.with(microbatchTokens), weights,
                warnings);
    }

    private static Map<String, Object> content(JobSettings settings, StepSize size, FolderDigests weights) {
        Map<String, Object> content = new LinkedHashMap<>(size.content());
        content.put("config.json of the model",
                FileDigest.of(AdapterFolder.weights(settings.model().model()).resolve("config.json")).sha256());
        content.putAll(ModelOpening.of(settings).content(weights));
        reference(settings).ifPresent(folder -> content.put("weights of ref_model", digest(folder, weights)));
        settings.find(TeacherSettings.class).flatMap(TeacherSettings::teacherModel)
                .ifPresent(folder -> content.put("weights of teacher_model", digest(folder, weights)));
        return content;
    }

    private static String digest(Path folder, FolderDigests weights) {
        return AdapterFolder.isAdapter(folder)
                ? weights.of(AdapterFolder.baseFolder(folder)) + " with " + weights.of(folder)
                : weights.of(folder);
    }

    private static Optional<Path> reference(JobSettings settings) {
        return settings.find(ReferenceSettings.class).flatMap(ReferenceSettings::refModel)
                .or(() -> settings.find(FrozenReference.class).flatMap(FrozenReference::refModel));
    }
}
