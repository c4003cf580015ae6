package dev.hone.train.choice;

import module java.base;

import dev.hone.config.io.Notice;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.ParameterCount;
import dev.hone.objective.registry.MethodKind;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.train.loop.BudgetClock;
import dev.hone.train.memory.DiskNeed;
import dev.hone.train.memory.Forecast;
import dev.hone.train.memory.ForecastSpeed;
import dev.hone.train.memory.Hardware;
import dev.hone.train.memory.Inference;
import dev.hone.train.memory.MemoryNeed;
import dev.hone.train.memory.StepShape;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.PolicyGradientPlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.GroupSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.PtxSettings;
import dev.hone.train.settings.RehearsalSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.ScoreSettings;
import dev.hone.train.settings.TrainMode;
import dev.hone.train.verdict.CheckBudget;

/** The rows, steps, memory and time of a whole run, from its data and its {@link Forecast}. It reads no weights. */
public final class RunEstimate {
    /** Seconds in which the JVM compiles and the files are opened. */
    private static final double START = 8;
    /** Bytes per second at which weights are loaded, merged and saved. */
    private static final double FILES = 2e8;
    /** A tiny model is limited by its calls and not by its products. These are seconds for each layer on a CPU. */
    private static final double LAYER_STEP = 3e-3;
    private static final double LAYER_TOKEN = 1e-5;
    /** The most work of a verdict, in rows of a forward pass: 400 rows that several models answer. */
    private static final double VERDICT_ROWS = 400 * 12;
    /** The usual tokens of a rehearsed prompt with its answer. */
    private static final int REHEARSED_TOKENS = 40;
    private static final int REHEARSED_PROMPTS = RehearsalSettings.builtInPrompts().size();
    /** The assumed steps of an epoch of unread data. */
    private static final int UNREAD_STEPS = 10;

    private final RunPlan plan;
    private final JobSettings job;
    private final Hardware hardware;
    private final RowLengths lengths;
    /** A step of the longest rows. */
    private final Forecast longest;
    /** A step of average rows. */
    private final Forecast usual;
    /** The usual tokens of a generated completion; 0 if they are unknown, or not below the limit. */
    private final int answer;

    RunEstimate(RunPlan plan, Hardware hardware, RowLengths lengths) { this(plan, hardware, lengths, 0); }

    private RunEstimate(RunPlan plan, Hardware hardware, RowLengths lengths, int answer) {
        this.answer = answer;
        this.plan = plan;
        this.job = plan.settings();
        this.hardware = hardware;
        this.lengths = lengths;
        this.longest = Forecast.of(plan, hardware, longestStep());
        int others = plan.online().isPresent() ? 0 : plan.completionsPerRow() - 1;
        double rowsTogether = Math.max(1, job.training().rowsPerStep() / (double) plan.samples() / hardware.devices());
        double computed = Math.max(1, lengths.tokens() - lengths.shared() * (1 - 1 / rowsTogether));
        double completion = Math.min(lengths.trained(), computed) / (others + 1);
        StepShape step = StepShape.of(plan, (int) Math.ceil(computed - others * completion),
                (int) Math.ceil(completion), Math.min(1, lengths.trained() / computed));
        this.usual = longest.with(answer == 0
                ? step
                : new StepShape(step.rows(), step.length() - step.completion() + answer, answer, step.headShare()));
    }

    /**
     * Reads the data of a run.
     *
     * @throws dev.hone.text.DataException if the run would refuse its data
     */
    public static RunEstimate of(RunPlan plan, Hardware hardware) {
        return new RunEstimate(plan, hardware, RowLengths.read(plan));
    }

    /** The estimate for unread data, whose rows are as long as the settings allow. */
    public static RunEstimate ofLimits(RunPlan plan, Hardware hardware) {
        DataSettings data = plan.settings().data();
        int length = plan.online().isPresent() && data.promptTokens() > 0
                ? data.promptTokens()
                : data.maxLength().orElse(DataSettings.USUAL_LENGTH);
        int completion = plan.online().isPresent() ? 0 : Math.max(1, length / 2);
        int rows = UNREAD_STEPS * plan.settings().training().rowsPerStep() / plan.samples();
        return new RunEstimate(plan, hardware,
                new RowLengths(rows, 0, length, 0, completion, length, completion, false, List.of()));
    }

    /** Another run on the same rows. */
    public RunEstimate on(RunPlan other, Hardware devices) {
        return new RunEstimate(other, devices, lengths, answer);
    }

    public RunPlan plan() { return plan; }

    /** The same data with some other settings, which must not change the rows. */
    RunEstimate with(Map<String, ?> changes) {
        return new RunEstimate(plan.with(changes), hardware, lengths, answer);
    }

    /** The mean tokens of one answer in the data. */
    public double answerTokens() { return lengths.trained() / plan.completionsPerRow(); }

    /** The mean tokens of a prompt. */
    public double promptTokens() { return lengths.tokens() - lengths.trained(); }

    public int heldOutRows() { return lengths.heldOut(); }

    /** The same run if the policy's completions have this mean length. The memory still allows for their limit. */
    public RunEstimate withAnswersOf(double tokens) {
        return rollouts().filter(each -> tokens < each.maxCompletionLength())
                .map(_ -> new RunEstimate(plan, hardware, lengths, (int) Math.ceil(tokens))).orElse(this);
    }

    /** The memory of a device at the peak of the run. */
    public Forecast.Moment memory() { return longest.peak(); }

    private StepShape longestStep() { return StepShape.of(plan, lengths.longest(), lengths.completion(), 1); }

    /** The memory for the steps, the verdict and merging. */
    public MemoryNeed need() {
        StepShape step = longestStep();
        int answers = plan.online().isPresent() ? CheckBudget.samplesTogether(lengths.heldOut()) : 0;
        Inference verdict = plan.kind() == MethodKind.REWARD_MODEL
                ? Inference.scoring(job.model(), 2 * lengths.heldOut(), step.length())
                : Inference.generating(job.model(), lengths.heldOut(), Math.max(1, step.length() - step.completion()),
                        step.completion());
        boolean measures = job.run().hasVerdict() && job.verdictMeasuresTask();
        return MemoryNeed.of(plan, hardware, step, Optional.of(verdict).filter(_ -> measures), answers,
                job.adapter().mergeAdapter() ? mergingBytes() : 0);
    }

    /** The main memory for merging the run's adapter. */
    public double mergingBytes() { return SettingChoice.mergingBytes(longest.base()); }

    public DiskNeed disk() { return longest.disk(); }

    public long updateBytes() { return longest.updateBytes(); }

    public boolean fits() { return memory().total() <= hardware.memory(); }

    private Optional<RolloutSettings> rollouts() { return plan.online().map(OnlinePlan::rollouts); }

    /** The rows or completions that the forecast describes together. */
    private int forecastRows() {
        return job.training().rowsPerStep() * rollouts().map(RolloutSettings::numMiniBatches).orElse(1);
    }

    private long stepsPerEpoch() {
        return Math.ceilDiv((long) lengths.rows() * plan.samples(), forecastRows())
                * rollouts().map(RolloutSettings::steps).orElse(1L);
    }

    public long steps() { return job.totalSteps(stepsPerEpoch()); }

    /** The seconds of a run by part. */
    public record Time(double training, double evaluations, double verdict, double files) {
        public double total() { return training + evaluations + verdict + files; }
    }

    public Time time() { return time(steps()); }

    private Time time(long steps) {
        Map<String, Double> phases = usual.seconds();
        double generating = phases.getOrDefault("rollout", 0.0)
                + trainedShare() * phases.getOrDefault("experience", 0.0);
        double learning = trainedShare() * phases.getOrDefault("optimisation", 0.0)
                + phases.getOrDefault("exchange", 0.0);
        double tokens = hardware.onHost() ? forecastRows() * lengths.tokens() / hardware.devices() : 0;
        learning = Math.max(learning, longest.base().load().layers() * (LAYER_STEP + LAYER_TOKEN * tokens));
        double step = (generating + learning * rollouts().map(RolloutSettings::numIterations).orElse(1))
                / rollouts().map(RolloutSettings::steps).orElse(1L);
        double row = (plan.online().isPresent() ? generating : usual.forwardSeconds()) / forecastRows();
        double seen = Math.min(lengths.rows(), (double) steps * job.training().rowsPerStep());
        boolean cached = plan.models().stream().anyMatch(model -> model.updates() == PlannedModel.Updates.CACHED);
        double training = steps * step + furtherRows(steps) + (cached ? row * (seen + lengths.heldOut()) : 0)
                + (job.headFit() == ScoreSettings.HeadFit.NONE ? 0 : row * lengths.rows());
        int evaluated = rollouts().map(RolloutSettings::validationPrompts).filter(count -> count > 0)
                .map(count -> Math.min(count, lengths.rows())).orElse(lengths.heldOut());
        double evaluations = evaluations(steps) * row * evaluated;
        RunSettings run = job.run();
        double share = run.defersVerdict() ? 0 : run.verdictShare();
        double planned = Math.max(run.verdictTime(), share * (training + evaluations));
        return new Time(training, evaluations, run.hasVerdict() ? Math.min(planned, VERDICT_ROWS * row) : 0,
                START + fileSeconds(longest.base()));
    }

    /** The share of a group's tokens that remains with {@code trained_generations}. */
    private double trainedShare() {
        double completion = answer > 0 ? answer : rollouts().map(RolloutSettings::maxCompletionLength).orElse(1);
        return (lengths.tokens() + GroupSettings.trained(job, plan.samples()) * completion)
                / (lengths.tokens() + plan.samples() * completion);
    }

    /** The seconds for loading, merging or saving a model. */
    public static double fileSeconds(ModelSettings model) { return fileSeconds(GpuWeights.count(model.model())); }

    private static double fileSeconds(ParameterCount model) {
        return model.parameters() * (double) Float.BYTES / FILES;
    }

    /** The seconds for rehearsal, and for the demonstrations of a policy if their length is known. */
    private double furtherRows(long steps) {
        double rehearsed = steps * RehearsalSettings.of(job).map(RehearsalSettings::rehearsalRows).orElse(0);
        double imitated = steps
                * plan.online().flatMap(OnlinePlan::gradient).flatMap(PolicyGradientPlan::demonstrations)
                        .filter(_ -> answer > 0).map(PtxSettings::ptxBatchSize).orElse(0);
        int passes = job.adapter().trainMode() == TrainMode.FULL ? 3 : 2; // frozen weights get no gradient
        double tokens = passes * (rehearsed * REHEARSED_TOKENS + imitated * (lengths.tokens() + answer))
                + Math.min(REHEARSED_PROMPTS, rehearsed) * REHEARSED_TOKENS * CheckBudget.GENERATED;
        ForecastSpeed speed = hardware.speed().get();
        return tokens * 2 * longest.base().worked() / (speed.products() * speed.efficiency() * hardware.devices());
    }

    private long evaluations(long steps) {
        RunSettings run = job.run();
        if (!run.evaluates() || steps == 0) { return 0; }
        return Math.ceilDiv(steps, run.evaluatesEvery(steps, stepsPerEpoch())) + (run.evalOnStart() ? 1 : 0);
    }

    /** The most of the planned steps with which the run ends within a time. */
    long stepsWithin(Duration budget) {
        double seconds = budget.toMillis() / 1e3;
        long low = Math.clamp(steps(), 1, BudgetClock.LEAST_STEPS);
        long high = steps();
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            Time time = time(middle);
            if (time.total() <= seconds || time.training() <= BudgetClock.LEAST_STEP_SHARE * seconds) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The plan for the user. It measures the speed of a local device for about a second. */
    public List<Notice> notices() {
        List<Notice> notices = new ArrayList<>(lines());
        if (!fits()) {
            notices.add(Notice.warning("memory", "the run will probably not fit " + hardware.name()
                    + ": try train_mode lora or qlora, fewer tokens (max_length), or optim adamw_8bit"));
        }
        return notices;
    }

    /** The expected requests and tokens of each judge among the rewards and costs. No request is sent. */
    public List<Notice> judgeRequests() {
        return plan.online().stream().flatMap(online -> Stream
                .concat(online.rewards().rewards().stream(), online.rewards().costs().stream())
                .flatMap(reward -> requests(reward, online).stream())).map(text -> line("%s", text)).toList();
    }

    private Optional<String> requests(RewardRules.Chosen reward, OnlinePlan online) {
        long prompts = online.prompts() * Math.ceilDiv(steps(), online.rollouts().steps());
        int answer = online.rollouts().maxCompletionLength();
        if (reward.settings() instanceof GuidelineReward.Settings guidelines) {
            return guidelines.forecast("the training steps", prompts * online.samples(),
                    (long) lengths.longest() + answer);
        }
        return Judges.judge(reward).map(settings -> JudgeReward.forecast(settings, "judge",
                judge -> judge.forecast(prompts, online.samples(), lengths.longest(), answer)));
    }

    /** The plan without a warning about its memory. */
    public List<Notice> lines() {
        if (steps() == 0 && fits()) {
            return Stream.concat(lengths.mapping().stream(),
                    Stream.of(line("expected time %s (a head for %,d rows, on the frozen encoder; %.1f GB of memory)",
                            text(time().total()), lengths.rows(), memory().total() / 1e9)))
                    .toList();
        }
        List<Notice> notices = new ArrayList<>();
        notices.add(line("%,d %s to train and %,d held out; %,.0f tokens on average%s, the longest sequence has %,d",
                lengths.rows(), plan.online().isPresent() ? "prompts" : "rows", lengths.heldOut(), lengths.tokens(),
                plan.online().isEmpty() && plan.completionsPerRow() > 1 ? " with all answers" : "", lengths.longest()));
        notices.addAll(lengths.mapping());
        notices.add(steps() == 0
                ? line("no steps: only the head is fitted, on the frozen encoder")
                : line("%,d %s of %,d %s, %.1f epochs", steps(), steps() == 1 ? "step" : "steps",
                        job.training().rowsPerStep(),
                        rollouts().map(each -> "completions of up to " + each.maxCompletionLength() + " tokens")
                                .orElse("rows"),
                        steps() / (double) stepsPerEpoch()));
        notices.add(line("about %.1f GB of memory%s; %s has %.1f GB", memory().total() / 1e9,
                hardware.devices() > 1 ? " on each of " + hardware.devices() + " devices" : "", hardware.name(),
                hardware.memory() / 1e9));
        Time time = time();
        notices.add(line("expected time %s%s (training %s, evaluations %s, verdict %s)", text(time.total()),
                assumption(), text(time.training()), text(time.evaluations()), text(time.verdict())));
        job.run().timeLimit().filter(limit -> limit.toSeconds() < time.training()).ifPresent(_ -> notices.add(line(
                "max_time will probably end the run before its schedule; time_budget shortens the schedule instead")));
        return notices;
    }

    private String assumption() {
        if (answer > 0) { return " if completions have " + answer + " tokens on average"; }
        return plan.generatedShare() > 0 ? " if all completions reach their limit" : "";
    }

    private static Notice line(String format, Object... values) {
        return Notice.info("plan: " + new Formatter(Locale.ROOT).format(format, values));
    }

    public static String text(double seconds) {
        if (seconds < 100) { return Math.round(seconds) + " s"; }
        if (seconds < 100 * 60) { return Math.round(seconds / 60) + " min"; }
        return seconds < 48 * 3600
                ? String.format(Locale.ROOT, "%.1f h", seconds / 3600)
                : String.format(Locale.ROOT, "%,.1f days", seconds / 86_400);
    }
}
