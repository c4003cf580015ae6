package dev.hone.train.verdict;

import module java.base;

import dev.hone.train.report.NoVerdictException;
import dev.hone.train.report.RowKind;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.registry.Supervision;
import dev.hone.rollout.ModelText;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.RowGroups;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.loop.ModelOpening;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Subject;
import dev.hone.train.report.Advice;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.WorseAnswers;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TrainMode;
import dev.hone.train.task.Task;
import dev.hone.train.verdict.GeneralQuestions.Everyday;
import dev.hone.train.verdict.ReplacedModel.Kind;

/**
 * Measures the model of a run before and after training, and gets the verdict. A failure of the check never ends the
 * run: it becomes the reason of the verdict {@code unchecked}.
 */
public final class RunCheck {
    /** The clock ends a measurement only if it is this many times slower than planned, and never in a resumed run. */
    private static final int PATIENCE = 20;
    /** Fixed costs do not shrink with a smaller plan. */
    private static final int LEAST_SECONDS = 15;
    /** A smaller model has no general knowledge to lose. */
    public static final double KNOWING_PARAMETERS = 5e6;
    /** The share of the free memory that a second model may take. */
    private static final double MEMORY_SHARE = 0.6;
    private static final String WITHOUT_ROUNDING = "; the figures leave out the loss from quantising";

    private final JobSettings settings;
    private final Model policy;
    private final Notices notices;
    private final List<CheckResult> known = new ArrayList<>();
    private Optional<Start> start = Optional.empty();
    /** The general questions that choose {@code update_share}, with the initial model's results. */
    private Optional<Asked> tuning = Optional.empty();
    private Optional<Everyday> everyday = Optional.empty();
    private String reason = "the verdict is switched off";
    /** Why a measurement is missing that a resumed run can make. */
    private Optional<String> unfinished = Optional.empty();
    private WorseAnswers worse = WorseAnswers.NONE;
    private GuidelineReport guidelines = GuidelineReport.NONE;
    private HeldOutQuestions heldOut = HeldOutQuestions.NONE;
    private Optional<ReplacedModel> replaced = Optional.empty();
    private BooleanSupplier stop = () -> false;
    private double allowedSeconds;
    private long begun;

    /**
     * The plan of the check, and the results of the initial model.
     *
     * @param writer empty if the model generates no text
     * @param generalTokens budget of the general questions
     */
    private record Start(Subject subject, TaskProbe probe, CheckBudget budget, Optional<ReplyWriter> writer,
            Optional<GeneralQuestions> general, double generalTokens, Measurement measured,
            Map<Alternative, Measurement> alternatives) {}

    private record Asked(GeneralQuestions questions, double[] before) {}

    public RunCheck(JobSettings settings, Model policy, Notices notices) {
        this.settings = settings;
        this.policy = policy.parts().getFirst().model();
        this.notices = notices;
    }

    /** Reports mistakes in the settings of the check before a model is opened. */
    public static void require(RunSettings settings) {
        RewardSettings.chosen(Optional.empty(), settings.verdictJudge());
        if (!settings.verdictQuestions().isEmpty()) { GeneralQuestions.read(settings.verdictQuestions()); }
        Stream.concat(settings.verdictBaseline().stream(), settings.verdictFirstModel().stream())
                .forEach(folder -> HubConfig.read(AdapterFolder.weights(folder)));
    }

    /** Reports mistakes in the groups and the preferred answers before the training. */
    public static void requireData(JobSettings settings) {
        RowGroups.of(settings);
        Shortcuts.of(settings);
    }

    /**
     * Measures the initial weights. A resumed run calls it before it loads its checkpoint.
     *
     * @param task empty if the check must describe the subject's rows itself
     */
    public void begin(Subject subject, Optional<Task> task, Recipe.Reading reading, long steps) {
        Optional<Adapter> fresh = Adapter.of(policy) // new virtual tokens are no part of the initial model
                .filter(_ -> !(policy instanceof RewardModel) && !ModelOpening.of(settings).startsAsReference());
        fresh.ifPresent(Adapter::off);
        allowedSeconds = PATIENCE * LEAST_SECONDS;
        start = attempt(() -> start(subject, TaskProbe.of(subject, settings, task, this::guard), reading, steps));
        fresh.ifPresent(Adapter::on);
    }

    private Start start(Subject subject, TaskProbe probe, Recipe.Reading reading, long steps) {
        if (probe.rows() == RowKind.HELD_OUT) { heldOut = probe.questions(); }
        ParameterCount count = ParameterCount.of(policy.backbone().config());
        double head = policy instanceof RewardModel
                ? 0
                : (double) policy.backbone().vocabulary() * policy.backbone().width();
        double tokensPerSecond = CheckBudget.speed(policy.backbone().device()) / (2 * (count.worked() + head));
        double passes = (policy.adapter().isPresent() ? 3 : 4)
                + (settings.find(RolloutSettings.class).isPresent() ? CheckBudget.GENERATED : 0);
        CheckBudget budget = new CheckBudget(settings.run().verdictTime() / 2 * tokensPerSecond,
                (double) steps * settings.training().rowsPerStep(), passes, settings.run().verdictShare(), 1);
        double tokens = budget.tokens(probe.trainedTokens());
        allowedSeconds = PATIENCE * Math.max(LEAST_SECONDS, tokens / tokensPerSecond);

        Optional<ReplyWriter> writer = !(policy instanceof RewardModel) && policy.backbone() instanceof Decoder decoder
                ? Optional.of(new ReplyWriter(decoder,
                        new ModelText(AdapterFolder.text(settings.text()), reading.tokenizer(), reading.template()),
                        this::guard))
                : Optional.empty();
        double generalTokens = (isSpecialist(probe) ? 0.12 : 0.4) * tokens;
        Optional<GeneralQuestions> general = writer.flatMap(each -> generalQuestions(each, count, generalTokens));
        everyday = writer.flatMap(
                each -> Everyday.of(each, probe.task(), settings, count.parameters() >= KNOWING_PARAMETERS));
        replaced = ReplacedModel.of(settings, kind(), notices::notice);
        double spent = Math.min(generalTokens, general.map(GeneralQuestions::cost).orElse(0.0));
        if (measuresTask()) { probe.plan(budget.times(1 - spent / tokens)); }
        Measurement measured = withGeneral(measuresTask() ? probe.measure(policy) : probe.firstSamples(policy),
                general, policy);
        probe.warnings(measured).forEach(notices::notice);
        return new Start(subject, probe, budget, writer, general, generalTokens, measured,
                alternatives(probe, policy, measured));
    }

    private boolean measuresTask() { return replaced.isPresent() || settings.verdictMeasuresTask(); }

    private boolean hasNamedQuestions() { return !settings.run().verdictQuestions().isEmpty(); }

    private static boolean isSpecialist(TaskProbe probe) {
        return probe.task()
                .filter(task -> task.supervision() == Supervision.DEMONSTRATIONS && task.answers().isSpecialist())
                .isPresent();
    }

    /** The user's questions are all asked. The built-in ones are asked as far as the budget allows. */
    private Optional<GeneralQuestions> generalQuestions(ReplyWriter writer, ParameterCount count, double tokens) {
        if (hasNamedQuestions()) {
            return Optional.of(new GeneralQuestions(writer, GeneralQuestions.read(settings.run().verdictQuestions()),
                    Double.MAX_VALUE));
        }
        if (count.parameters() < KNOWING_PARAMETERS) { return Optional.empty(); }
        GeneralQuestions questions = GeneralQuestions.builtIn(writer, GeneralQuestions.VERDICT, tokens);
        if (questions.size() >= CheckBudget.LEAST_ROWS) { return Optional.of(questions); }
        known.add(CheckResult.doubtful(CheckName.FORGETTING, "not checked: too little verdict_time"));
        return Optional.empty();
    }

    private Measurement measure(TaskProbe probe, Optional<GeneralQuestions> general, Model model) {
        return withGeneral(measuresTask() ? probe.measure(model) : Measurement.NONE, general, model);
    }

    private Measurement withGeneral(Measurement task, Optional<GeneralQuestions> general, Model model) {
        return everyday.map(each -> task.with(Metric.REFUSALS, each.refused((Decoder) model.backbone()))).orElse(task)
                .withGeneral(general.map(questions -> questions.ask((Decoder) model.backbone())).orElse(List.of()));
    }

    private Map<Alternative, Measurement> alternatives(TaskProbe probe, Model initial, Measurement measured) {
        boolean compared = probe.rows() == RowKind.HELD_OUT && !settings.run().defersVerdict();
        return compared ? probe.alternatives(initial, measured) : Map.of();
    }

    private void guard() {
        if (stop.getAsBoolean()) { giveUp("the check was interrupted"); }
        // With update_share auto the measurements choose the saved weights, which must not depend on the machine's load.
        boolean timed = !settings.run().resume() && !settings.run().updateShare().equals("auto");
        if (timed && (System.nanoTime() - begun) / 1e9 > allowedSeconds) { giveUp("the check took too much time"); }
    }

    /** Keeps the cause, because a single check can catch the exception. */
    private void giveUp(String cause) {
        unfinished = Optional.of(cause);
        throw new NoVerdictException(cause);
    }

    private <T> Optional<T> attempt(Supplier<T> work) {
        begun = System.nanoTime();
        try {
            return Optional.of(work.get());
        } catch (RuntimeException | OutOfMemoryError failure) {
            String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString()).lines().findFirst()
                    .orElse("");
            reason = switch (failure) {
                case NoVerdictException _ -> message;
                case OutOfMemoryError _ -> "there is no memory for the check: " + message;
                default -> "the check failed: " + message;
            };
            if (failure instanceof OutOfMemoryError || failure instanceof UncheckedIOException
                    || failure instanceof UnavailableException) {
                unfinished = Optional
                        .of(reason.replaceFirst("\\.$", "") + ". Remove this cause, or set verdict to false");
            }
            return Optional.empty();
        }
    }

    /** The task's score of the weights in memory; higher is better. */
    public OptionalDouble task() {
        return start.flatMap(each -> attempt(() -> each.probe().score(policy))).orElse(OptionalDouble.empty());
    }

    public OptionalDouble taskBefore() {
        return start.map(each -> each.measured().score()).orElse(OptionalDouble.empty());
    }

    /** Why the last measurement failed, or why there is none. */
    public String reason() { return reason; }

    public boolean isSpecialist() { return start.filter(each -> isSpecialist(each.probe())).isPresent(); }

    /**
     * The share of right answers to further general questions, by which {@code update_share} is chosen. The first call
     * must measure the initial weights. Empty if the measurement fails.
     */
    public OptionalDouble tuningScore() {
        Optional<double[]> scores = start.flatMap(each -> each.writer().flatMap(writer -> attempt(() -> {
            GeneralQuestions questions = tuning.map(Asked::questions)
                    .orElseGet(
                            () -> GeneralQuestions.builtIn(writer, GeneralQuestions.TUNING, 3 * each.generalTokens()));
            double[] right = questions.score(writer.policy());
            if (tuning.isEmpty()) { tuning = Optional.of(new Asked(questions, right)); }
            return right;
        })));
        return scores.map(right -> Arrays.stream(right).average()).orElse(OptionalDouble.empty());
    }

    /**
     * @param restores whether the run ends with the last healthy weights after a collapse
     * @param save saves the current weights as the last healthy ones
     */
    public CollapseMonitor monitor(long steps, boolean restores, Runnable save) {
        BooleanSupplier tolerant = () -> {
            try {
                save.run();
                return true;
            } catch (RuntimeException failure) {
                notices.notice(
                        Notice.warning("not_saved", "the healthy weights were not saved: " + failure.getMessage()));
                return false;
            }
        };
        return new CollapseMonitor(
                Collapse.texts(start.map(each -> each.measured().replies()).orElse(List.of())),
                steps, restores, settings.run().defersVerdict(), tolerant, (step, sign) -> {
                    known.add(CheckResult.doubtful(CheckName.COLLAPSE,
                            "during training, the policy collapsed after step " + step + ": " + sign));
                    notices.notice(
                            Notice.warning("collapse", "the policy is collapsing after step " + step + ": " + sign
                                    + ". The last healthy weights are in " + healthy()));
                });
    }

    private String healthy() {
        Path saved = settings.run().out().resolve(RunFolder.HEALTHY);
        return Hub.withNames(
                (Files.isDirectory(saved) ? saved : initial()).toString());
    }

    /**
     * Measures the weights in memory, which the run has saved, and compares them with the initial ones.
     *
     * @param chosen gives the settings that {@code hone train} would choose for a task, and that the run did not have
     */
    public Verdict end(RunHistory history, Duration trained, BooleanSupplier interrupted,
            Function<Task, Map<String, Object>> chosen) {
        stop = interrupted;
        allowedSeconds = Math.max(allowedSeconds, trained.toSeconds() / 2.0);
        Verdict verdict = start.flatMap(each -> attempt(() -> compare(each, history, chosen)))
                .orElseGet(() -> Verdict.of(RunVerdict.Outcome.UNCHECKED, reason,
                        known.stream().map(CheckResult::written).toList(), Advice.NONE));
        if (unfinished.isPresent()) {
            Verdict.removeOfBaseline(settings.run().out());
            return Verdict.unfinished(unfinished.get());
        }
        boolean collapsed = verdict.findings().contains(CheckName.COLLAPSE.key())
                || known.stream().anyMatch(check -> check.is(CheckName.COLLAPSE));
        if (collapsed && settings.find(RolloutSettings.class).isPresent()) {
            return verdict.with(verdict.answers(), Optional.of(healthy()));
        }
        new RunFolder(settings.run().out()).removeHealthy();
        return verdict;
    }

    private Verdict compare(Start begin, RunHistory history, Function<Task, Map<String, Object>> chosen) {
        boolean others = isRounded() || settings.run().verdictFirstModel().isPresent();
        Measurement after = measure(begin.probe(), begin.general().filter(_ -> others || canForget(begin.measured())),
                policy);
        known.addAll(begin.probe().finalChecks());
        Supplier<Map<String, Object>> changes = () -> begin.probe().task().map(chosen).orElse(Map.of());
        Optional<Replacement> replacement = replaced.flatMap(model -> replacement(model, begin, after));
        Optional<Evidence> first = settings.run().verdictFirstModel()
                .flatMap(folder -> against(folder, "first model", begin, after));
        first.ifPresent(each -> verdict(each, replacement, history, changes).writeOfBaseline(settings.run().out()));
        Optional<Evidence> original = isRounded()
                ? against(settings.model().model(), Evidence.INITIAL, begin, after)
                : Optional.empty();
        Evidence evidence = original.orElseGet(() -> evidence(begin, withTuning(begin.measured(), Asked::before),
                withTuning(after, asked -> asked.questions().score((Decoder) policy.backbone())),
                begin.alternatives(), hasNewHead() ? "untrained" : Evidence.INITIAL));
        Verdict verdict = verdict(evidence, replacement, history, changes);
        if (settings.run().verdictFirstModel().isEmpty() && replacement.isPresent()) {
            verdict.writeOfBaseline(settings.run().out());
        }
        return verdict;
    }

    private Kind kind() {
        return !(policy instanceof RewardModel scorer)
                ? Kind.LANGUAGE_MODEL
                : scorer.meaning().classes().isEmpty() ? Kind.REWARD_MODEL : Kind.CLASSIFIER;
    }

    /** Whether a scorer has begun with a random head, so that its first result is a guess. */
    private boolean hasNewHead() {
        return policy instanceof RewardModel scorer && (Kind.of(initial()) == Kind.LANGUAGE_MODEL
                || !TextClassifier.classes(initial()).equals(scorer.meaning().classes()));
    }

    /** Empty if the models cannot be compared. Then the verdict has the reason, and is not {@code better}. */
    private Optional<Replacement> replacement(ReplacedModel other, Start begin, Measurement after) {
        Kind kind = Kind.of(other.folder());
        if (kind != kind()) { // a pipeline gives the setting to its reward model too
            known.add(CheckResult.doubtful(CheckName.REPLACED,
                    "not compared with " + other.name() + ", which is no " + kind())
                    .withIf(kind() != Kind.REWARD_MODEL, CheckResult.Effect.UNMEASURED));
            return Optional.empty();
        }
        try {
            return Optional.of(other.compare(new ReplacedModel.Check(policy, begin.subject(), begin.probe(),
                    begin.budget(), settings, this::guard),
                    isRounded() ? Optional.empty() : Optional.of(begin.measured()),
                    after));
        } catch (NoVerdictException obstacle) {
            known.add(CheckResult.unmeasured(CheckName.REPLACED,
                    "the model was not compared with " + other.name() + ": " + obstacle.getMessage()));
            return Optional.empty();
        }
    }

    /** The answers that {@link #end} has found to be worse than before. */
    public WorseAnswers worseAnswers() { return worse; }

    /** The table of the guidelines that {@link #end} has made. */
    public GuidelineReport guidelines() { return guidelines; }

    /** Stores the held-out prompts for {@link ExportCheck}. */
    public void writeHeldOut(Path run) { heldOut.write(run); }

    /** Stores the trained prompts for a model that replaces this one. It needs them even if this run has no verdict. */
    public void writeTrained(Path run, Subject subject) {
        if (!settings.data().hasStreams()) { TrainedPrompts.write(run, ReplacedModel.training(subject), initial()); }
    }

    private Path initial() { return settings.formerAdapter().orElse(settings.model().model()); }

    /** Whether the run has quantised the user's model, so that its initial weights are no longer the user's. */
    private boolean isRounded() {
        return settings.adapter().trainMode() == TrainMode.QLORA && settings.formerAdapter().isEmpty()
                && !WeightFormat.agree(settings.adapter().codes(), Quantisation.NONE)
                && !(policy instanceof RewardModel);
    }

    private static long knownAnswers(Measurement measured) {
        return Math.round(Arrays.stream(measured.of(Metric.GENERAL)).sum());
    }

    private boolean canForget(Measurement before) {
        return knownAnswers(before) >= (hasNamedQuestions() ? 1 : CheckBudget.LEAST_ROWS);
    }

    /** Forgetting counts all built-in questions that the initial model was asked. */
    private Measurement withTuning(Measurement measured, Function<Asked, double[]> results) {
        if (tuning.isEmpty() || hasNamedQuestions() || start.map(Start::measured).filter(this::canForget).isEmpty()) {
            return measured;
        }
        return measured.with(Metric.GENERAL,
                DoubleStream
                        .concat(Arrays.stream(measured.of(Metric.GENERAL)), Arrays.stream(results.apply(tuning.get())))
                        .toArray());
    }

    /** Whether another model fits into the free memory as it was trained. */
    static boolean fitsMemory(Path model, JobSettings settings, Device device) {
        return GpuWeights.bytes(GpuWeights.count(model), settings.model().computed(),
                WeightFormat.trained(model)) <= room(device);
    }

    private static double room(Device device) { return MEMORY_SHARE * Machine.memoryAvailable(device); }

    /** Opens another language model, and measures it on the rows of the check. Empty, with a remark, if it cannot be. */
    private Optional<Evidence> against(Path folder, String reference, Start begin, Measurement after) {
        if (begin.writer().isEmpty()) { return notCompared(folder, "only language models can be compared"); }
        Decoder trained = begin.writer().get().policy();
        Optional<EarlierModel> opened = EarlierModel.open(folder,
                new Models.Resident(trained, ModelOpening.of(settings).weights(), settings.adapter().codes()),
                room(trained.device()));
        if (opened.isEmpty()) { return notCompared(folder, "it does not fit into the free memory"); }
        try (EarlierModel earlier = opened.get()) {
            Decoder other = earlier.decoder();
            if (other.vocabulary() != trained.vocabulary()) { return notCompared(folder, "it has another vocabulary"); }
            if (earlier.rounded()) {
                known.add(CheckResult.doubtful(CheckName.TASK, "the weights in " + Hub.withNames(folder.toString())
                        + " fit into the free memory only when quantised" + WITHOUT_ROUNDING));
                if (folder.equals(initial())) { // the check has begun with these weights
                    return Optional.of(evidence(begin, begin.measured(), after, begin.alternatives(), reference));
                }
            }
            Measurement before = measure(begin.probe(), begin.general(), other);
            return Optional.of(evidence(begin, before, after, alternatives(begin.probe(), other, before), reference));
        }
    }

    private Optional<Evidence> notCompared(Path folder, String cause) {
        known.add(CheckResult.doubtful(CheckName.TASK, "the model was not compared with the weights in "
                + Hub.withNames(folder.toString()) + ", because " + cause + (isRounded() ? WITHOUT_ROUNDING : "")));
        return Optional.empty();
    }

    private Evidence evidence(Start begin, Measurement before, Measurement after,
            Map<Alternative, Measurement> alternatives, String reference) {
        List<CheckResult> checks = new ArrayList<>(known);
        everyday.ifPresent(each -> checks
                .add(Everyday.check(each.requests(), before.of(Metric.REFUSALS), after.of(Metric.REFUSALS))));
        if (begin.general().isPresent() && !canForget(before)) {
            checks.add(CheckResult.doubtful(CheckName.FORGETTING,
                    "not checked: the initial model answers only " + knownAnswers(before)
                            + " of the " + begin.general().get().size() + " general questions"));
        }
        return new Evidence(before, canForget(before) ? after : after.with(Metric.GENERAL, new double[0]),
                begin.probe().rows(), alternatives,
                isSpecialist(begin.probe()) && !hasNamedQuestions(), checks, reference);
    }

    /** Also keeps the answers that got worse. With a replaced model, its answers are the earlier ones. */
    private Verdict verdict(Evidence evidence, Optional<Replacement> replacement, RunHistory history,
            Supplier<Map<String, Object>> chosen) {
        Optional<GuidelineTable> table = start
                .flatMap(each -> each.probe().guidelines(evidence.before(), evidence.after()));
        guidelines = table.map(GuidelineTable::report).orElse(GuidelineReport.NONE);
        Findings own = VerdictRules.ofRun(evidence, settings).and(table.stream().flatMap(GuidelineTable::checks));
        BlindRating rating = new BlindRating(settings.run().out(), settings.run().out().resolve("model"), initial());
        Findings result = rating.settle(replacement.map(each -> each.applyTo(own)).orElse(own));
        WorseAnswers ofInitial = Regressions.of(evidence.before(), evidence.after());
        worse = replacement.map(each -> each.shown(own))
                .map(rows -> new WorseAnswers(Regressions.ofReplaced(rows.before(), rows.after()), ofInitial.general()))
                .orElse(ofInitial);
        if (settings.run().defersVerdict()) {
            return Verdict.of(RunVerdict.Outcome.UNCHECKED, "a later comparison judges this model", result.checks()
                    .filter(check -> known.contains(check) || VerdictRules.isBeyondComparison(check.written(), false))
                    .map(CheckResult::written).toList(), Advice.NONE);
        }
        Advice advice = result.awaitsRating()
                ? rating.ask(evidence.after().replies().stream().map(Measurement.Reply::turns),
                        settings.data().chatTemplate(), " with --resume true")
                : new AdviceRules(result, evidence, settings, history, chosen).advice();
        return result.written(advice).with(
                answers(replacement.map(Replacement::replaced).orElse(evidence.before()), evidence.after()),
                Optional.empty());
    }

    private List<RunVerdict.Answer> answers(Measurement before, Measurement after) {
        return Stream.concat(
                IntStream.range(0, Math.min(settings.run().samples(), after.replies().size()))
                        .mapToObj(i -> Regressions.replies(before.replies().get(i), after.replies().get(i))),
                IntStream.range(0, after.scored().size()).mapToObj(i -> Regressions.classes(before, after, i)))
                .toList();
    }
}
