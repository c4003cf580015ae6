package dev.hone.pipeline.resume;

import module java.base;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings.Part;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.resume.PipelineState.Entry;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.run.ResumeRules.Effect;
import dev.hone.train.run.ResumeRules;
import dev.hone.train.settings.JobSettings;

/**
 * The action of a pipeline for a stage. A training continues if a single run would resume.
 *
 * @param entry identifies the stage's result afterwards
 * @param changes the names of the settings, inputs and earlier stages that cause the action. For a stage that is kept,
 *         the changed settings that it does not get.
 */
public record StageDecision(PipelineStage stage, Action action, Entry entry, List<String> changes) {
    public enum Action {
        SKIP,
        KEEP,
        /** Resumes a finished training for a new verdict. */
        CHECK,
        CONTINUE,
        /** Runs from the beginning. No training is lost, or the user has selected the stage. */
        START,
        /** Runs from the beginning, and discards a model or checkpoints. */
        REPLACE
    }

    /** The decisions for all stages, in their order. */
    public static List<StageDecision> all(PipelineSettings settings, PipelinePlan plan, PipelineState state) {
        Rules rules = new Rules(settings, plan, state, new HashMap<>());
        List<StageDecision> decisions = new ArrayList<>();
        for (PipelineStage stage : plan.stages()) {
            decisions.add(rules.decide(stage));
            rules.digests.put(stage.name(), decisions.getLast().entry.digest());
        }
        return decisions;
    }

    public boolean runs() { return action != Action.SKIP && action != Action.KEEP; }

    public boolean resumes() { return action == Action.CHECK || action == Action.CONTINUE; }

    /** The words after the stage's title. */
    public String describe() {
        String names = String.join(", ", changes);
        String cause = changes.isEmpty() ? "" : ", because " + names + " changed";
        return switch (action) {
            case SKIP -> ": skipped";
            case KEEP -> ": already done" + (changes.isEmpty() ? "" : ", with the earlier " + names);
            case CHECK -> ": is checked again" + cause;
            case CONTINUE -> ": continues" + (changes.isEmpty() ? "" : " with the new " + names);
            case START, REPLACE -> changes.isEmpty() ? "" : ": runs again" + cause;
        };
    }

    /** @param digests of the stages that are decided */
    private record Rules(PipelineSettings settings, PipelinePlan plan, PipelineState state,
            Map<String, String> digests) {
        StageDecision decide(PipelineStage stage) {
            Part part = settings.part(stage.name(), plan.names());
            Optional<Entry> stored = state.find(stage);
            if (part == Part.STAYS) {
                return new StageDecision(stage, Action.SKIP, stored.orElseGet(() -> Entry.of(stage, digests)),
                        List.of());
            }
            Entry now = Entry.of(stage, digests);
            if (stored.isEmpty()) { // if pipeline.json is lost, the run itself compares the settings
                boolean resumes = part == Part.RUNS_IF_NEEDED && settings.keepsWork() && stage.hasCheckpoint();
                return new StageDecision(stage, resumes ? Action.CONTINUE : Action.START, now, List.of());
            }
            Entry last = stored.get();
            SortedMap<String, Effect> changes = new StageChanges(stage, last).changes(now);
            Effect effect = changes.values().stream().max(Comparator.naturalOrder()).orElse(Effect.NONE);
            Action action = action(stage, effect, changes.keySet());
            if (part == Part.RUNS_ANEW && !(action == Action.CONTINUE && settings.resume() && !last.done())) {
                action = Action.START;
            }
            if (action == Action.KEEP) { return new StageDecision(stage, action, last, List.copyOf(changes.keySet())); }
            if (action != Action.CONTINUE) { changes.values().removeIf(each -> each != effect || each == Effect.NONE); }
            // Later stages stay finished while this digest stays.
            Entry entry = effect.exceeds(Effect.VERDICT) ? now : now.withDigest(last.digest());
            return new StageDecision(stage, action, entry, List.copyOf(changes.keySet()));
        }

        private Action action(PipelineStage stage, Effect effect, Set<String> changed) {
            if (effect.exceeds(Effect.SAVING)) {
                return canResume(stage, effect, changed)
                        ? Action.CONTINUE
                        : hasWork(stage) ? Action.REPLACE : Action.START;
            }
            if (!state.isDone(stage)) { return stage.hasCheckpoint() ? Action.CONTINUE : Action.START; }
            if (effect == Effect.NONE || !stage.hasCheckpoint()) { return Action.KEEP; }
            if (effect == Effect.VERDICT) { return Action.CHECK; }
            return isUsed(stage) ? Action.KEEP : Action.CONTINUE;
        }

        private static boolean canResume(PipelineStage stage, Effect effect, Set<String> changed) {
            if (!(stage.kind() instanceof TrainingStage training) || !stage.hasCheckpoint()) { return false; }
            JobSettings job = training.job(stage.config());
            return job.run().resumeAnyway() || effect == Effect.MODEL
                    && (Collections.disjoint(changed, ResumeRules.LENGTH) || ResumeRules.keepsRates(job));
        }

        private boolean hasWork(PipelineStage stage) {
            return stage.makesModel() && (state.isDone(stage) || stage.hasCheckpoint());
        }

        /** Whether a later training has already learned from this stage's result. */
        private boolean isUsed(PipelineStage stage) {
            return plan.stages().stream().filter(later -> later.uses().contains(stage.name()))
                    .anyMatch(later -> hasWork(later) || isUsed(later));
        }
    }
}
