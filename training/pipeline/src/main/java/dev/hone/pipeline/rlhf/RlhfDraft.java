package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.train.choice.RlhfChoice;
import dev.hone.config.ConfigException;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.ChosenSettings;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelineFit;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.plan.StageEstimator;
import dev.hone.pipeline.plan.StandIns;
import dev.hone.pipeline.stage.Stage;
import dev.hone.train.choice.TimeBudget;

/**
 * A pipeline with its chosen settings and its plan, before its file is written.
 *
 * @param notices about the choices
 */
record RlhfDraft(PipelineFile.Content content, ChosenSettings chosen, List<Notice> notices, PipelineEstimate estimate) {
    /**
     * Drafts the pipeline of a task.
     *
     * @param named has the user's names of models
     * @param local has their folders
     */
    record Writer(RlhfSettings named, RlhfSettings local, RlhfData data, Overrides overrides, List<Stage> kinds) {
        RlhfDraft on(PipelineSite site) {
            RlhfDraft draft = attempt(overrides, site);
            Optional<PipelineEstimate.Shortfall> memory = draft.estimate.shortfalls().stream()
                    .filter(each -> each.resource() != PipelineEstimate.Resource.DISK).findFirst();
            if (memory.isEmpty() || !draft.choosesLora()) { return draft; }
            RlhfDraft quantised;
            try {
                quantised = attempt(overrides.with(RlhfChoice.settings(RlhfChoice.QUANTISATION)), site);
            } catch (ConfigException conflictsWithFlags) {
                return draft;
            }
            quantised.notices.addFirst(Notice.info("the stages train with QLoRA, because with LoRA "
                    + memory.get().text()));
            return quantised;
        }

        PipelineFit fit(RlhfDraft draft) {
            return new PipelineFit(draft.estimate, StageDraft.ORIGIN, (flags, site) -> Optional
                    .of(new Writer(named, local, data, overrides.with(flags), kinds).on(site).estimate));
        }

        private RlhfDraft attempt(Overrides flags, PipelineSite site) {
            List<Notice> notices = new ArrayList<>();
            Notices receiver = notice -> {
                if (!notices.contains(notice)) { notices.add(notice); } // many hold for several stages
            };
            try (StandIns standIns = new StandIns()) {
                RlhfStages stages = new RlhfStages(named, local, data, new StageDraft.Common(named, flags, data.rows(),
                        PipelineFile.FOLDER + "/" + data.rows().folder().getFileName(), receiver, standIns, site));
                List<StageDraft> drafts = stages.all();
                Map<String, Object> file = Results.row("out", PipelineFile.FOLDER, PipelineFile.RESULT,
                        stages.results());
                flags.take(TimeBudget.KEY).ifPresent(budget -> file.put(TimeBudget.KEY, budget));
                PipelineFile.Content content = new PipelineFile.Content(file,
                        drafts.stream().map(StageDraft::section).toList(), StageDraft.ORIGIN);
                ChosenSettings chosen = StageDraft.chosen(drafts);
                return new RlhfDraft(content, chosen, notices,
                        new StageEstimator(Rlhf.plan(named.out(), content, kinds), site, StageEstimator.Rows.READ)
                                .afterChoice(StageDraft.estimates(drafts), chosen).estimate(_ -> true));
            }
        }
    }

    private boolean choosesLora() {
        return chosen.stages().values().stream().anyMatch(values -> "lora".equals(values.get("train_mode")));
    }
}
