package dev.hone.train.run;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.tensor.Engine;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.checkpoint.ReadFiles;
import dev.hone.train.choice.MainSettings;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.Recipe;
import dev.hone.train.memory.GpuFit;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.task.AnswerSchema;
import dev.hone.train.verdict.RunCheck;

/** The first phase of a run: its settings are accepted and its data is read. No weights are open yet. */
record CheckedRun<M extends Model>(RunPlan plan, ModelPlacement placement, Recipe<M> recipe) {
    /** @param recipes checks the plan and reads the data */
    static <M extends Model> CheckedRun<M> of(RunPlan plan, Supplier<? extends Recipe<M>> recipes, RunHost host) {
        JobSettings settings = plan.settings();
        if (settings.model().threads() > 0) { Engine.threads(settings.model().threads()); }
        ReadFiles.requireApart(settings.toMap());
        RunStart.requireEvaluation(settings, !host.context().evaluators().isEmpty());
        RunCheck.require(settings.run());
        settings.run().answerSchema().ifPresent(AnswerSchema::read);
        RunStart.requireWeights(settings);
        RunStart.requireLosslessBase(settings);
        RunStart.requireTogether(plan, host.ranks());
        if (host.isFirst()) { RunStart.requireFree(settings, host.folder()); }
        ModelPlacement placement = ModelPlacement.of(settings.training().placed(), host.ranks(),
                settings.model().place());
        GpuFit.require(plan, host.ranks());

        Recipe<M> recipe = recipes.get();
        ModelRole.requireOnly(placement.models(), recipe.models());
        host.noise().heldOut(recipe.heldOut());
        describe(settings, recipe, host);
        if (host.isFirst()) { checkJudges(plan, host); }
        return new CheckedRun<>(plan, placement, recipe);
    }

    /** A wrong key or address must show before the training. */
    private static void checkJudges(RunPlan plan, RunHost host) {
        List<RewardRules.Chosen> all = new ArrayList<>(
                RewardSettings.chosen(Optional.empty(), plan.settings().run().verdictJudge()));
        plan.online().map(OnlinePlan::rewards)
                .ifPresent(rewards -> Stream.of(rewards.rewards(), rewards.costs()).forEach(all::addAll));
        all.forEach(RewardRules.Chosen::requireAvailable);
        Judges.in(host.folder().root(), host.notices()).checkAll(all);
    }

    private static void describe(JobSettings settings, Recipe<?> recipe, RunHost host) {
        DataFolder.notes(settings.data().inputs()).forEach(host.notices());
        if (settings.totalSteps(1) > 0) { host.listener().message(recipe.reading().schema()); }
        MainSettings main = new MainSettings(settings, host.context().origins().keySet());
        main.lines(recipe.learned(), host.ranks().size()).forEach(host.notices());
        MainSettings.loraRate(settings).ifPresent(host.listener()::notice);
        Optional<String> vocabulary = Decoder.requireFits(recipe.reading().tokenizer().vocabulary(),
                HubConfig.read(settings.model().model()));
        recipe.reading().warnings().forEach(warning -> host.warn("data", warning));
        vocabulary.ifPresent(warning -> host.warn("model", warning));
    }
}
