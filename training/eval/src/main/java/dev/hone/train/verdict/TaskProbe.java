package dev.hone.train.verdict;

import module java.base;

import dev.hone.train.report.NoVerdictException;
import dev.hone.train.report.RowKind;
import dev.hone.config.io.Notice;
import dev.hone.config.io.RowList;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.objective.registry.Supervision;
import dev.hone.rollout.ModelText;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.PromptRow;
import dev.hone.train.loop.Subject;
import dev.hone.train.online.RewardedPolicy;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.task.Task;
import dev.hone.train.task.TaskReader;

/** Measures how well a model does the task of a run. Only the first rank calls it. */
interface TaskProbe {
    /** @param task empty if the probe must describe the rows itself */
    static TaskProbe of(Subject subject, JobSettings settings, Optional<Task> task, Runnable guard) {
        return switch (subject) {
            case Subject.Policy policy -> new PolicyProbe(policy, settings, task.orElseGet(() -> Task.of(
                    supervision(settings), policy.data().trainingSamples(), settings)), guard);
            case Subject.Scorer scorer -> new ScorerProbe(scorer, settings, guard);
            case Subject.Validated validated -> new FoldProbe(validated,
                    PromptGroups.independent(validated.rows(), List.of()), settings.run().samples(), guard);
            case RewardedPolicy rewarded -> new RewardProbe(rewarded, task.orElseGet(() -> Task.of(
                    Supervision.REWARD, RowList.map(rewarded.text().training(), PromptRow::prompt), settings)),
                    !settings.run().verdictAnswers().isEmpty() && !settings.run().defersVerdict(), guard);
            default -> throw new NoVerdictException("the method has no check");
        };
    }

    private static Supervision supervision(JobSettings settings) {
        return TaskReader.supervision(RunPlan.of(settings).kind()).orElseThrow();
    }

    /** Empty for a reward model or a classifier, whose rows the verdict reads without it. */
    default Optional<Task> task() { return Optional.empty(); }

    RowKind rows();

    /** The prompts of the {@link #rows}, if the model generates text. */
    default HeldOutQuestions questions() { return HeldOutQuestions.NONE; }

    /** The mean number of tokens that the run computes for a row. */
    double trainedTokens();

    /**
     * Selects the rows that fit a budget. All later measurements use these rows.
     *
     * @throws NoVerdictException if the task cannot be measured
     */
    void plan(CheckBudget budget);

    /** Measures the current weights of the run's model, or another language model with the same tokenizer. */
    Measurement measure(Model model);

    /** A few samples of a policy whose task is not measured, for the warnings and the collapse monitor. */
    default Measurement firstSamples(Model model) { return Measurement.NONE; }

    /** Measures only the score of the task. It can be cheaper than {@link #measure}. */
    default OptionalDouble score(Model model) { return measure(model).score(); }

    /**
     * Measures another language model that may have its own tokenizer and chat template.
     *
     * @return empty if the task has no measure for such a model
     */
    default Optional<Measurement> measureOther(Decoder model, ModelText text) { return Optional.empty(); }

    /**
     * Measures the alternatives on held-out rows.
     *
     * @param initial the model before the training
     * @param measured its result
     */
    Map<Alternative, Measurement> alternatives(Model initial, Measurement measured);

    /** Warnings before the first step, from the result of the initial model. */
    default List<Notice> warnings(Measurement initial) { return List.of(); }

    /** Empty unless guidelines give a reward. */
    default Optional<GuidelineTable> guidelines(Measurement before, Measurement after) { return Optional.empty(); }

    /** Checks of the trained weights that need no comparison with the initial ones. */
    default List<CheckResult> finalChecks() { return List.of(); }
}
