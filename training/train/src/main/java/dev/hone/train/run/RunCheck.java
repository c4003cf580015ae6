package dev.hone.train.run;

import dev.hone.config.io.Notice;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.ParameterCount;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Subject;
import dev.hone.train.offline.ModelOpening;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Check;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.verdict.CheckBudget;
import dev.hone.train.verdict.Collapse;
import dev.hone.train.verdict.CollapseMonitor;
import dev.hone.train.verdict.Evidence;
import dev.hone.train.verdict.GeneralQuestions;
import dev.hone.train.verdict.GreedyReplies;
import dev.hone.train.verdict.Measurement;
import dev.hone.train.verdict.Measurement.Metric;
import dev.hone.train.verdict.NoVerdictException;
import dev.hone.train.verdict.TaskProbe;
import dev.hone.train.verdict.VerdictRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Measures the model of a run before and after training, and gets the verdict. A failure of the check never ends the
 * run: it becomes the reason of the verdict {@code unchecked}.
 */
final class RunCheck {
    /** Operations per second that turn {@code verdict_time} into tokens: two cores with AVX2, and a small GPU. */
    private static final double CPU_SPEED = 5.5e10;
    private static final double GPU_SPEED = 3e12;
    /** The clock ends a measurement only if it is this many times slower than planned. */
    private static final int PATIENCE = 20;
    /** Fixed costs do not shrink with a smaller plan. */
    private static final int LEAST_SECONDS = 15;
    /** A smaller model has no general knowledge to lose. */
    private static final double KNOWING_PARAMETERS = 5e6;

    private final JobSettings settings;
    private final Model policy;
    private final Consumer<String> messages;
    private final List<Check> known = new ArrayList<>();
    private Optional<Baseline> baseline = Optional.empty();
    private Optional<GeneralQuestions> general = Optional.empty();
    private String reason = "--samples 0 has switched the check off";
    private BooleanSupplier stop = () -> false;
    private double allowedSeconds;
    private long begun;
    private long spent;

    /** @param generalTokens budget of the general questions */
    private record Baseline(Measurement measured, Supplier<Measurement> task, boolean specialist,
            Optional<GreedyReplies> replies,
            double generalTokens) {}

    RunCheck(JobSettings settings, Model policy, Consumer<String> messages) {
        this.settings = settings;
        this.policy = policy.parts().getFirst().model();
        this.messages = messages;
    }

    /** Reports mistakes in the settings of the check before a model is opened. */
    static void require(RunSettings settings) {
        RewardSettings.chosen(Optional.empty(), settings.verdictJudge());
        if (!settings.verdictQuestions().isEmpty()) { GeneralQuestions.read(settings.verdictQuestions()); }
    }

    /** Measures the initial weights. A resumed run calls it before it loads its checkpoint. */
    void begin(Subject subject, Recipe.Reading reading, long steps) {
        Optional<Adapter> fresh = Adapter.of(policy) // new virtual tokens are no part of the initial model
                .filter(_ -> !(policy instanceof RewardModel) && !ModelOpening.of(settings).startsAsReference());
        fresh.ifPresent(Adapter::off);
        baseline = attempt(() -> baseline(TaskProbe.of(subject, settings), reading, steps));
        fresh.ifPresent(Adapter::on);
        spent = System.nanoTime() - begun;
    }

    private Baseline baseline(TaskProbe probe, Recipe.Reading reading, long steps) {
        ParameterCount count = ParameterCount.of(policy.backbone().config());
        double head = policy instanceof RewardModel
                ? 0
                : (double) policy.backbone().vocabulary() * policy.backbone().width();
        double tokensPerSecond = (policy.backbone().device().isCpu() ? CPU_SPEED : GPU_SPEED)
                / (2 * (count.worked() + head));
        double passes = (policy.adapter().isPresent() ? 3 : 4)
                + (settings.find(RolloutSettings.class).isPresent() ? CheckBudget.GENERATED : 0);
        CheckBudget budget = new CheckBudget(settings.run().verdictTime() / 2 * tokensPerSecond,
                (double) steps * settings.training().rowsPerStep(), passes, 1, this::guard);
        double tokens = budget.tokens(probe.trainedTokens());
        allowedSeconds = PATIENCE * Math.max(LEAST_SECONDS, tokens / tokensPerSecond);
        Optional<GreedyReplies> replies = !(policy instanceof RewardModel)
                && policy.backbone() instanceof Decoder decoder
                        ? Optional.of(new GreedyReplies(decoder,
                                new ModelText(AdapterFolder.text(settings.text()), reading.tokenizer(),
                                        reading.template()),
                                LogitsProcessor.NONE))
                        : Optional.empty();
        boolean specialist = probe.isSpecialist();
        double generalTokens = (specialist ? 0.12 : 0.4) * tokens;
        List<String> files = settings.run().verdictQuestions();
        general = replies.filter(_ -> !files.isEmpty() || count.parameters() >= KNOWING_PARAMETERS)
                .map(model -> new GeneralQuestions(model, files.isEmpty()
                        ? GeneralQuestions.builtIn(GeneralQuestions.VERDICT, reading.template().isPresent())
                        : GeneralQuestions.read(files), generalTokens, this::guard));
        if (general.isPresent() && general.get().size() < CheckBudget.LEAST_ROWS) {
            known.add(new Check("forgetting", false, "not checked: too few questions, or too little verdict_time"));
            general = Optional.empty();
        }
        Supplier<Measurement> task = probe
                .open(budget.times(1 - general.map(GeneralQuestions::cost).orElse(0.0) / tokens));
        Measurement measured = measure(task);
        if (general.isPresent() && Arrays.stream(measured.of(Metric.GENERAL)).sum() < CheckBudget.LEAST_ROWS) {
            known.add(new Check("forgetting", false,
                    "not checked: the initial model answers fewer than " + CheckBudget.LEAST_ROWS
                            + " of " + general.get().size() + " questions"));
            general = Optional.empty();
        }
        return new Baseline(measured, task, specialist, replies, generalTokens);
    }

    private Measurement measure(Supplier<Measurement> task) {
        return task.get().with(Metric.GENERAL, general.map(GeneralQuestions::score).orElse(new double[0]));
    }

    private void guard() {
        if (stop.getAsBoolean()) {
            throw new NoVerdictException("the check was interrupted. Repeat the command with --resume true");
        }
        if ((System.nanoTime() - begun) / 1e9 > allowedSeconds) {
            throw new NoVerdictException(
                    "the check took too much time. Repeat the command with --resume true when the machine is idle");
        }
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
            return Optional.empty();
        }
    }

    /** The task's score of the weights in memory; higher is better. */
    OptionalDouble task() {
        return baseline.flatMap(each -> attempt(each.task())).map(Measurement::score).orElse(OptionalDouble.empty());
    }

    OptionalDouble taskBefore() { return baseline.map(each -> each.measured().score()).orElse(OptionalDouble.empty()); }

    /** Why the last measurement failed, or why there is none. */
    String reason() { return reason; }

    boolean isSpecialist() { return baseline.filter(Baseline::specialist).isPresent(); }

    /** General questions that the verdict does not ask. Choosing between close scores needs more of them. */
    Optional<GeneralQuestions> tuningQuestions() {
        return baseline.flatMap(each -> each.replies().map(model -> new GeneralQuestions(model,
                GeneralQuestions.builtIn(GeneralQuestions.TUNING, model.text().template().isPresent()),
                3 * each.generalTokens(), () -> {})));
    }

    /** @param save saves the current weights as the last healthy ones */
    RunListener monitor(long steps, Runnable save) {
        Runnable tolerant = () -> {
            try {
                save.run();
            } catch (RuntimeException failure) {
                Notice.warning("not_saved", "the healthy weights were not saved: " + failure.getMessage())
                        .sendTo(messages);
            }
        };
        return new CollapseMonitor(Collapse.texts(baseline.map(each -> each.measured().replies()).orElse(List.of())),
                steps, tolerant,
                warning -> {
                    known.add(new Check("collapse", false,
                            "during training, " + warning.replace("is collapsing", "collapsed")));
                    Notice.warning("collapse", warning + ". The last healthy weights are in " + healthy())
                            .sendTo(messages);
                });
    }

    private String healthy() {
        Path saved = settings.run().out().resolve(RunFolder.HEALTHY);
        return Hub.withNames(
                (Files.isDirectory(saved) ? saved : settings.formerAdapter().orElse(settings.model().model()))
                        .toString());
    }

    /** Measures the weights in memory, which the run has saved, and compares them with the initial ones. */
    RunVerdict end(RunHistory history, Duration trained, BooleanSupplier interrupted) {
        stop = interrupted;
        allowedSeconds = Math.max(allowedSeconds, trained.toSeconds() / 10.0);
        RunVerdict verdict = baseline.flatMap(each -> attempt(() -> compare(each, history)))
                .orElseGet(() -> RunVerdict.of(RunVerdict.Outcome.UNCHECKED, reason, known, ""));
        if (baseline.isPresent()) { spent += System.nanoTime() - begun; }
        if (spent >= 1e9) { messages.accept("time of the check: " + Math.round(spent / 1e9) + " s"); }
        boolean collapsed = verdict.findings().contains("collapse")
                || known.stream().anyMatch(check -> check.name().equals("collapse"));
        if (collapsed && settings.find(RolloutSettings.class).isPresent()) {
            return verdict.with(verdict.answers(), Optional.of(healthy()));
        }
        new RunFolder(settings.run().out()).removeHealthy();
        return verdict;
    }

    private RunVerdict compare(Baseline start, RunHistory history) {
        Measurement after = measure(start.task());
        RunVerdict verdict = VerdictRules
                .ofRun(new Evidence(start.measured(), after, start.specialist(), known, settings, history,
                        () -> TrainingChoice.advice(settings)));
        return verdict.with(answers(start.measured(), after), Optional.empty());
    }

    private List<RunVerdict.Answer> answers(Measurement before, Measurement after) {
        List<RunVerdict.Answer> answers = new ArrayList<>();
        for (int i = 0; i < Math.min(settings.run().samples(), after.replies().size()); i++) {
            Measurement.Reply reply = after.replies().get(i);
            answers.add(new RunVerdict.Answer(reply.prompt(), reply.expected(), before.replies().get(i).text(),
                    reply.text()));
        }
        for (int i = 0; i < after.scored().size(); i++) {
            answers.add(new RunVerdict.Answer(after.scored().get(i).getKey(), "", before.scored().get(i).getValue(),
                    after.scored().get(i).getValue()));
        }
        return answers;
    }
}
