package dev.hone.train.run;

import dev.hone.stored.StoredRun;
import dev.hone.model.backbone.Model;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.checkpoint.CheckpointStore;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Resources;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.JobSettings;

/**
 * The second phase of a run: the checkpoint to resume from and the policy with its initial weights are open.
 *
 * @param plan its settings have the number type that the run computes in, never {@code auto}
 */
record OpenedRun<M extends Model>(RunPlan plan, Recipe<M> recipe, CheckpointStore store, Resumption resumption,
        RunModels models, M policy) {
    /** @param resources gets all that must be closed after the run */
    static <M extends Model> OpenedRun<M> of(CheckedRun<M> checked, RunHost host, Resources resources) {
        JobSettings given = checked.plan().settings();
        // A run that only fits a head takes seconds. Its arithmetic and its memory would hide its few results.
        if (given.totalSteps(1) == 0) { host.listener().quietUntilStart(); }
        CheckpointStore store = resources.add(store(given, host));
        store.conversion(StoredRun::converted);
        if (given.run().resume()) { host.ranks().sum(0); } // the first rank may just have completed a checkpoint
        Resumption resumption = resources.add(Resumption.open(given, store));
        DTypeChoice arithmetic = RunArithmetic.of(given, resumption.former());
        arithmetic.notice().ifPresent(host.listener()::notice);
        ModelOpening.of(given).conversion().ifPresent(host.notices());

        JobSettings settings = given.in(arithmetic.dtype());
        RunPlan before = checked.plan();
        RunPlan plan = new RunPlan(settings, before.kind(), before.models(), before.online(), before.distillation(),
                before.referenceSync());
        Recipe<M> recipe = checked.recipe();
        RunModels models = new RunModels(settings.training().sharding(), host.ranks(), checked.placement());
        M policy = resources.add(models.open(() -> recipe.open(settings.model().computed(), settings.model().place())));
        RunStart.requireContext(policy.backbone(), settings.training(), host.ranks());
        RunStart.requireSplit(policy.backbone(), plan);
        if (recipe.hasImages()) { policy.backbone().vision().load(); } // the memory plan must count the tower
        return new OpenedRun<>(plan, recipe, store, resumption, models, policy);
    }

    private static CheckpointStore store(JobSettings settings, RunHost host) {
        Collective parts = settings.training().sharding() == Sharding.NONE ? Collective.ALONE : host.ranks();
        if (parts.size() > 1) { host.folder().requireShared(parts); }
        return host.isFirst()
                ? CheckpointStore.open(host.folder().root(), settings.run().saveTotalLimit(), host.notices(), parts)
                : CheckpointStore.reading(host.folder().root(), host.notices(), parts);
    }

    JobSettings settings() { return plan.settings(); }
}
