package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.ConfigException;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.plan.ChosenSettings;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelineFit;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.plan.StageEstimator;
import dev.hone.pipeline.plan.StandIns;
import dev.hone.pipeline.stage.Stage;

/**
 * A job with its chosen settings and its plan, before its files are written.
 *
 * @param content the stages, which read the rows at their temporary place
 * @param notices about the choices
 */
record RlhfDraft(RlhfJob job, PipelineFile.Content content, List<Notice> notices, PipelineEstimate estimate) {
    /**
     * Chooses the settings of a job's stages.
     *
     * @param local the job's settings with the folders of its models
     */
    record Writer(RlhfJob job, RlhfSettings local, StageRows rows, Overrides overrides, List<Stage> kinds) {
        RlhfDraft on(PipelineSite site) {
            RlhfDraft draft = attempt(false, site);
            Optional<PipelineEstimate.Shortfall> memory = draft.estimate.shortfalls().stream()
                    .filter(each -> each.resource() != PipelineEstimate.Resource.DISK).findFirst();
            if (memory.isEmpty() || !draft.choosesLora()) { return draft; }
            RlhfDraft quantised;
            try {
                quantised = attempt(true, site);
            } catch (ConfigException conflictsWithFlags) {
                return draft;
            }
            quantised.notices.addFirst(Notice.info("the stages train with QLoRA, because with LoRA "
                    + memory.get().text()));
            return quantised;
        }

        PipelineFit fit(RlhfDraft draft) {
            return new PipelineFit(draft.estimate, StageDraft.ORIGIN, (flags, site) -> Optional
                    .of(new Writer(job, local, rows, overrides.with(flags), kinds).on(site).estimate));
        }

        private RlhfDraft attempt(boolean quantised, PipelineSite site) {
            List<Notice> notices = new ArrayList<>();
            Notices receiver = notice -> {
                if (!notices.contains(notice)) { notices.add(notice); } // many hold for several stages
            };
            try (StandIns standIns = new StandIns()) {
                RlhfStages stages = new RlhfStages(
                        job.with(job.chosen().with(Map.of(), quantised), job.rounds()),
                        overrides, Optional.of(new StageDraft.Planning(local, rows, receiver, standIns, site)));
                List<StageDraft> drafts = stages.all();
                PipelineFile.Content content = stages.content(drafts);
                ChosenSettings chosen = job.chosen().with(StageDraft.chosen(drafts), quantised);
                return new RlhfDraft(job.with(chosen, job.rounds()), content, notices,
                        new StageEstimator(Rlhf.plan(local.out(), content, kinds), site, StageEstimator.Rows.READ)
                                .afterChoice(StageDraft.estimates(drafts), chosen).estimate(_ -> true));
            }
        }
    }

    private boolean choosesLora() {
        return job.chosen().stages().values().stream().anyMatch(values -> "lora".equals(values.get("train_mode")));
    }
}
