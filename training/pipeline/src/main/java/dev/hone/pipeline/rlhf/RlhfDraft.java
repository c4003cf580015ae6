package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Problem;
import dev.hone.config.UrlKeys;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.ChosenSettings;
import dev.hone.pipeline.Overrides;
import dev.hone.pipeline.PipelineEstimate;
import dev.hone.pipeline.PipelineFile;
import dev.hone.pipeline.PipelineFit;
import dev.hone.pipeline.PipelinePlan;
import dev.hone.pipeline.PipelineResult;
import dev.hone.pipeline.PipelineSite;
import dev.hone.pipeline.StageEstimator;
import dev.hone.pipeline.StandIns;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.stage.Stage;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.choice.TimeBudget;

/**
 * A pipeline with its chosen settings and its plan, before its file is written.
 *
 * @param text of the file after its first line
 * @param notices about the choices
 */
record RlhfDraft(String text, ChosenSettings chosen, List<Notice> notices, PipelineEstimate estimate) {
    /** With this flag, the rules choose QLoRA. */
    private static final Map<String, Object> QUANTISED = Map.of("quantisation", "nf4");

    /**
     * Drafts the pipeline of a task.
     *
     * @param named has the user's names of models
     * @param local has their folders
     */
    record Writer(RlhfSettings named, RlhfSettings local, RlhfData data, Overrides overrides, List<Stage> kinds) {
        /** The stages share one base. So the first one quantises it, even if only a later one needs that. */
        RlhfDraft on(PipelineSite site) {
            RlhfDraft draft = attempt(overrides, site);
            Optional<PipelineEstimate.Shortfall> memory = draft.estimate.shortfalls().stream()
                    .filter(each -> each.resource() != PipelineEstimate.Resource.DISK).findFirst();
            if (memory.isEmpty() || !draft.choosesLora()) { return draft; }
            RlhfDraft quantised;
            try {
                quantised = attempt(overrides.with(QUANTISED), site);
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
                Map<String, Object> file = Results.row("out", PipelineFile.FOLDER, PipelineResult.KEY,
                        stages.results());
                flags.take(TimeBudget.KEY).ifPresent(budget -> file.put(TimeBudget.KEY, budget));
                file.put(PipelineFile.STAGES, drafts.stream().map(StageDraft::section).toList());
                String text = ConfigWriter.yaml(file);
                return new RlhfDraft(text, StageDraft.chosen(drafts), notices, estimate(text, drafts, site));
            }
        }

        private PipelineEstimate estimate(String text, List<StageDraft> drafts, PipelineSite site) {
            Path trial = named.out().resolve(Rlhf.TRIAL);
            try {
                AtomicFiles.replace(trial, UrlKeys.masked(text).getBytes(StandardCharsets.UTF_8));
                return new StageEstimator(new PipelinePlan(trial, kinds, Overrides.ofUrlKeys(overrides.words())), site,
                        StageEstimator.Rows.READ).afterChoice(StageDraft.estimates(drafts), StageDraft.chosen(drafts))
                        .estimate(_ -> true);
            } catch (ConfigException refused) { // the user never sees this file
                throw new ConfigException(refused.problems().stream().map(each -> new Problem(each.key(), each.found(),
                        each.expected(), each.where().contains(Rlhf.TRIAL) ? StageDraft.ORIGIN : each.where(),
                        each.advice())).toList());
            } finally {
                RunFiles.remove(trial);
            }
        }
    }

    private boolean choosesLora() {
        return chosen.stages().values().stream().anyMatch(values -> "lora".equals(values.get("train_mode")));
    }
}
