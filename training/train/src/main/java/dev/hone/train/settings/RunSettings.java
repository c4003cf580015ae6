package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Internal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.registry.Judges;
import dev.hone.train.checkpoint.EarlierRun;

/** Output folder, checkpoints, logging and evaluation of a run. */
@SettingGroup("Run")
public record RunSettings(
        @Setting(required = true, aliases = "output_dir", doc = "Folder of the run: model, checkpoints, metrics"
                + " and report.")
        Path out,
        @Setting(value = "false", aliases = "resume_from_checkpoint", doc = "Continue from the latest valid"
                + " checkpoint in --out.")
        boolean resume,
        @Setting(value = "false", needs = "resume true", doc = "Resume even if settings or data have changed since the"
                + " checkpoint, which changes the result.")
        boolean resumeAnyway,
        @Setting(value = "false", aliases = "overwrite_output_dir", doc = "Replace an earlier run in --out. Its"
                + " model stays until the new one is saved.")
        boolean overwrite,
        @Setting(value = "0", min = 0, doc = "Stop with a checkpoint after this step; below 1, a share of the run; 0 ="
                + " never. The learning rate schedule is unchanged; continue with --resume and another stop_at.")
        double stopAt,
        @Setting(doc = "End the training after this time, such as 90s, 30m, 1h30m or 2d, and save the model. The"
                + " current step is completed. --resume continues for the same time again.")
        Optional<String> maxTime,
        @Setting(doc = "Time for the whole run, such as 30m. The run does the steps that fit, and the learning rate"
                + " follows its whole schedule. A pipeline divides it among its stages.")
        Optional<String> timeBudget,
        @Setting(value = "steps", doc = "When to write checkpoints: every save_steps, after each epoch, or only at the"
                + " end and on Ctrl-C (no). The best checkpoint is always written.")
        Rhythm saveStrategy,
        @Setting(value = "500", min = 0, needs = "save_strategy steps", doc = "Steps between checkpoints; below 1, a"
                + " share of the run; 0 = same as save_strategy no.")
        double saveSteps,
        @Setting(doc = "Also write a checkpoint if this time has passed since the last one. Default: 15m, unless"
                + " save_strategy is no or the run has a kl_limit.")
        Optional<String> saveTime,
        @Setting(value = "2", min = 1, doc = "Checkpoints to keep, in addition to the best one.")
        int saveTotalLimit,
        @Setting(value = "fp32", doc = "Number type of the saved model.")
        SavedDType saveDtype,
        @Setting(value = "5", min = 1e-6, doc = "Maximum size of a model file in GB.")
        double maxShardSize,
        @Setting(value = "steps", doc = "When to write mean metrics to metrics.jsonl: every logging_steps, after each"
                + " epoch, or only at the first and last step (no).")
        Rhythm loggingStrategy,
        @Setting(value = "10", above = 0, needs = "LOGGING", doc = "Steps between rows of metrics.jsonl; below 1, a"
                + " share of the run.")
        double loggingSteps,
        @Setting(aliases = "evaluation_strategy", needs = "EVALUATION", doc = "When to evaluate. Default: every"
                + " eval_steps if set, otherwise after each epoch.")
        Optional<Rhythm> evalStrategy,
        @Setting(value = "0", min = 0, needs = {
                "EVALUATION", "eval_strategy steps"}, doc = "Steps between"
                        + " evaluations; below 1, a share of the run; 0 = logging_steps.")
        double evalSteps,
        @Setting(value = "true", needs = "EVALUATION", doc = "Evaluate before the first step.")
        boolean evalOnStart,
        @Setting(needs = "EVALUATION", doc = "Metric that selects the best checkpoint, such as eval_reward. Default:"
                + " eval_loss, or the reward if the policy generates completions.")
        Optional<String> metricForBestModel,
        @Setting(needs = {"EVALUATION", "metric_for_best_model"}, doc = "Whether higher values of"
                + " metric_for_best_model are better. Default: true, unless its name ends with loss or perplexity, or"
                + " is ter.")
        Optional<Boolean> greaterIsBetter,
        @Setting(value = "0", min = 0, needs = "EVALUATION", doc = "Stop after this many evaluations without a better"
                + " metric_for_best_model; 0 = never.")
        int earlyStoppingPatience,
        @Setting(value = "0", min = 0, needs = {"EVALUATION", "early_stopping_patience"}, doc = "Minimum gain over the"
                + " best value that resets early_stopping_patience.")
        double earlyStoppingThreshold,
        @Setting(value = "true", needs = "EVALUATION", doc = "Save the weights of the best evaluation, if any, instead"
                + " of the last weights.")
        boolean loadBestModelAtEnd,
        @Setting(value = "1", doc = "Share of the weights' change to save, above 0 and up to 1; less reduces forgetting."
                + " auto chooses it by measuring. With --resume, a finished run saves another share.")
        String updateShare,
        @Setting(doc = "Check whether the trained model is better than its alternatives. Default: true, unless samples is 0.")
        Optional<Boolean> verdict,
        @Setting(value = "false", doc = "A later comparison judges the policy, so check only forgetting, cost, the"
                + " second judge and the replaced model. verdict true or require_verdict checks everything.")
        boolean verdictDeferred,
        @Setting(value = "auto", doc = "Kind of the rows. facts must each be learned, so hone train trains on all;"
                + " examples show a task, which is judged on held-out rows.")
        TaskKind taskKind,
        @Setting(files = true, doc = "File with the JSON schema of the answers. The verdict constrains the model to"
                + " it, as your program will. The schema is saved with the model.")
        Optional<Path> answerSchema,
        @Setting(value = "3", min = 0, needs = "VERDICT", doc = "Number of answers that the verdict shows.")
        int samples,
        @Setting(doc = "Fail after saving the model unless the verdict is better, or another one in this list:"
                + " better, mixed, same, unchecked.")
        List<String> requireVerdict,
        @Setting(names = Setting.Names.DATASET, doc = "Questions with short answers that the model must not forget."
                + " Default: built-in general questions.")
        List<String> verdictQuestions,
        @Setting(names = Setting.Names.DATASET, needs = "VERDICT", doc = "Files with preferred answers to the held-out"
                + " prompts. The policy must not refuse or copy far more often. Default: the answers in the rows.")
        List<String> verdictAnswers,
        @Setting(needs = "VERDICT", doc = "Column that divides the rows into groups. The verdict and the curves of"
                + " rewards show each group; one that got worse prevents better.")
        String groupBy,
        @Setting(doc = "Second judge for the verdict, in the form of reward, such as judge(url=…) or"
                + " model(path=DIR). It takes no part in the training.")
        List<String> verdictJudge,
        @Setting(names = Setting.Names.MODEL, doc = "The model that this one is to replace. The verdict compares them."
                + " Default: the model that a recorder's folder in the data names.")
        Optional<Path> verdictBaseline,
        @Setting(names = Setting.Names.MODEL, doc = "The first model of a chain of trainings, for a second verdict in"
                + " verdict-baseline.json. A pipeline sets it for its last training.")
        Optional<Path> verdictFirstModel,
        @Setting(value = "30", above = 0, needs = "CHECKS", doc = "Seconds that the verdict may plan to use, if that"
                + " is more than its verdict_share. More time checks more rows.")
        double verdictTime,
        @Setting(value = "0.2", above = 0, max = 1, needs = "CHECKS", doc = "Work that the verdict may plan to do, as a"
                + " share of the training's work.")
        double verdictShare,
        @Setting(value = "true", needs = "report_to other than none", doc = "Write TensorBoard event files.")
        boolean tensorboard,
        @Setting(doc = "Experiment trackers: mlflow, wandb, trackio; all = every configured one; none = no TensorBoard"
                + " files either.")
        List<String> reportTo,
        @Setting(needs = "TRACKER", doc = "Project or experiment in the trackers. Default: hone, or the tracker's"
                + " environment variable.")
        Optional<String> project,
        @Setting(needs = "TRACKER", doc = "Run name in the trackers. Default: the name of --out.")
        Optional<String> runName) {
    public RunSettings {
        reportTo = List.copyOf(reportTo);
        requireVerdict = List.copyOf(requireVerdict);
        verdictQuestions = List.copyOf(verdictQuestions);
        verdictAnswers = List.copyOf(verdictAnswers);
        verdictJudge = verdictJudge.stream().map(Judges::spelled).toList();
        boolean needsVerdict = !requireVerdict.isEmpty() || !verdictQuestions.isEmpty() || !verdictJudge.isEmpty();
        Checks checks = new Checks();
        Deadline.require(checks, "max_time", maxTime);
        Deadline.require(checks, "time_budget", timeBudget);
        Deadline.require(checks, "save_time", saveTime);
        checks.require(!(resume && overwrite), "overwrite", "true together with resume",
                "one of the two", "")
                .require(updateShare.matches("auto|1(\\.0*)?|0?\\.0*[1-9]\\d*"), "update_share", updateShare,
                        "auto, or a number above 0 and up to 1")
                .require(List.of("better", "mixed", "same", "unchecked").containsAll(requireVerdict), "require_verdict",
                        requireVerdict,
                        "better, mixed, same or unchecked")
                .require(!needsVerdict || verdict.orElse(true), "verdict", false,
                        "true with require_verdict, verdict_questions or verdict_judge")
                .require(!needsVerdict || verdict.isPresent() || samples > 0, "samples", samples,
                        "at least 1 with require_verdict, verdict_questions or verdict_judge",
                        "0 switches the check off.")
                .done();
    }

    /** The kind of the rows of demonstrations. */
    public enum TaskKind {
        AUTO, FACTS, EXAMPLES
    }

    /** Whether {@code update_share} is 1. */
    @Internal
    public boolean savesWholeUpdate() { return !updateShare.equals("auto") && Double.parseDouble(updateShare) == 1; }

    /** The run that this one resumes. */
    @Internal
    public EarlierRun earlier() { return resume ? EarlierRun.in(out) : EarlierRun.NONE; }

    /** The stored settings of the run that is resumed; empty for a new run. */
    @Internal
    public Map<String, Object> resumedSettings() { return resume ? EarlierRun.manifest(out).settings() : Map.of(); }

    /** Whether the run checks the trained model. */
    public boolean hasVerdict() { return verdict.orElse(samples > 0); }

    /** Whether the verdict leaves the task to a later comparison. */
    @Internal
    public boolean defersVerdict() { return verdictDeferred && verdict.isEmpty() && requireVerdict.isEmpty(); }

    /** The value of {@code time_budget}. */
    public Optional<Duration> budgetedTime() { return timeBudget.map(Deadline::duration); }

    /** Whether a verdict passes {@code require_verdict}. */
    @Internal
    public boolean accepts(String verdict) {
        return requireVerdict.isEmpty() || verdict.equals("better") || requireVerdict.contains(verdict);
    }

    /** The value of {@code max_time}. */
    public Optional<Duration> timeLimit() { return maxTime.map(Deadline::duration); }

    /** The value of {@code save_time}. */
    @Internal
    public Optional<Duration> saveInterval() { return saveTime.map(Deadline::duration); }

    /** Whether to write event files for TensorBoard. */
    public boolean tensorboard() { return tensorboard && !reportTo.contains("none"); }

    /** The interval of a repeated action. */
    public enum Rhythm {
        NO, STEPS, EPOCH;

        private long every(double steps, long total, long epoch) {
            double every = switch (this) {
                case NO -> 0;
                case STEPS -> steps < 1 ? Math.ceil(steps * total) : steps;
                case EPOCH -> epoch;
            };
            return every == 0 ? Long.MAX_VALUE : (long) every;
        }
    }

    /** Whether a higher value of a metric is better. */
    public boolean greaterIsBetter(String metric) {
        return greaterIsBetter.orElse(!metric.matches(".*(loss|perplexity)|(eval_)?ter"));
    }

    /** The step after which a run of {@code total} steps stops for now. */
    public long stopsAt(long total) {
        return stopAt == 0 ? total : (long) Math.min((double) total, stopAt < 1 ? Math.ceil(stopAt * total) : stopAt);
    }

    /**
     * Steps between checkpoints.
     *
     * @param total steps of the run
     * @param epoch steps of an epoch
     */
    public long savesEvery(long total, long epoch) { return saveStrategy.every(saveSteps, total, epoch); }

    /** Steps between rows of metrics; parameters as in {@link #savesEvery}. */
    public long logsEvery(long total, long epoch) { return loggingStrategy.every(loggingSteps, total, epoch); }

    /** Steps between evaluations; parameters as in {@link #savesEvery}. */
    public long evaluatesEvery(long total, long epoch) {
        return evalStrategy.orElse(evalSteps > 0 ? Rhythm.STEPS : Rhythm.EPOCH)
                .every(evalSteps > 0 ? evalSteps : loggingSteps, total, epoch);
    }

    public boolean evaluates() { return !evalStrategy.equals(Optional.of(Rhythm.NO)); }
}
