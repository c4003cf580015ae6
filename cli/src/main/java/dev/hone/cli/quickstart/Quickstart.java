package dev.hone.cli.quickstart;

import module java.base;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.stored.StoredQuickstart;
import dev.hone.cli.Chat;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.result.StageResult;
import dev.hone.pipeline.stage.Stage;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.SelfTest;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.report.Interrupts;
import dev.hone.train.report.ReportPage;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.ModelSettings;

/**
 * Trains the small model that is included in Hone in the stages of {@code quickstart.yaml}, and shows after each stage
 * how its answers to held-out questions have changed.
 */
final class Quickstart implements Pipeline.Listener {
    private static final String ANSWERS = "-answers";
    /** The stage with the final model for the chat. */
    private static final String TAUGHT = "dpo";
    /** Speed of matrix products in GFLOPS at which all steps take four minutes. */
    private static final double FULL_SPEED = 40;
    private static final double TEMPERATURE = 0.7;
    /** Temperature of the chat at the end, which prefers learned answers. */
    private static final double CAREFUL = 0.3;
    private static final int EXAMPLE_ANSWERS = 3;
    private static final int BAR = 30;
    private static final Map<String, String> TITLES = Map.of(
            "sft", "Demonstrations (hone sft): 480 questions with answers, most of them rude",
            "grpo", "A rule as reward (hone grpo): eight answers to each question, with a reward for correct ones",
            "dpo", "Preferences (hone dpo): cheerful answers over rude ones, and correct answers over wrong ones",
            "reward", "A reward model (hone reward): learns to score answers from the same preferences",
            "rlhf", "RLHF: the model of the first stage learns from the rule and the reward model together");

    private final Command.Call call;
    private final QuickstartCommand.Settings settings;
    private final QuickstartCommand.Amounts amounts;
    private final Terminal terminal;
    private final QuickstartFiles files;
    private final List<Result> stages = new ArrayList<>();
    private double seconds;
    private Path best;

    /** Results of a stage: the shares of correct and of cheerful answers, and the first answers by question. */
    private record Result(String name, double right, double cheerful, double seconds, Map<String, String> answers) {}

    Quickstart(Command.Call call, Terminal terminal) {
        this.call = call;
        this.settings = call.get(QuickstartCommand.Settings.class);
        this.terminal = terminal;
        this.amounts = call.get(QuickstartCommand.Amounts.class);
        this.files = new QuickstartFiles(
                StoredQuickstart.free(settings.out(), call.config().origins().containsKey("out"), terminal::note),
                amounts);
        this.best = files.base();
    }

    int run() {
        try (OutFolder _ = OutFolder.claim(files.root(), terminal::note, OutFiles.QUICKSTART, OutFiles.PIPELINE)) {
            return teach();
        }
    }

    private int teach() {
        if (settings.threads() > 0) { Engine.threads(settings.threads()); }
        if (settings.fromScratch() || amounts.ofStart()) {
            Optional<Integer> stopped = pretrain();
            if (stopped.isPresent()) { return stopped.get(); }
        }
        files.writeBase();
        converse();
        files.write(settings.seed(), this::size, settings.overwrite());
        PipelineSettings selection = new PipelineSettings(files.stages(), !settings.overwrite(), true,
                Optional.of("base" + ANSWERS).filter(_ -> settings.overwrite()), Optional.empty(), List.of());
        Pipeline pipeline = new Pipeline(selection,
                new PipelinePlan(files.stages(), call.commands().stages(), Overrides.of(Map.of())),
                call.words(), terminal::note);
        try (Interrupts interrupts = terminal.listen()) {
            if (!pipeline.run(this, interrupts::requested, this::finish) || interrupts.requested()) {
                return interrupts.exitCode().orElse(1);
            }
        }
        return terminal.interactive() ? chat() : 0;
    }

    /** @return the exit code if the user has interrupted it */
    private Optional<Integer> pretrain() {
        terminal.note("Training the initial model from random weights");
        try (Interrupts interrupts = Interrupts.listen(signal -> terminal.note("\n" + signal
                + ": ending after this step; run the same command again to continue"))) {
            return files.pretrain(new TrainingJob.RunContext(List.of("quickstart"), terminal.err(),
                    interrupts::requested)) ? Optional.empty() : interrupts.exitCode();
        }
    }

    /** The share of the steps that this machine can run in the usual time: 1, ½ or ¼. */
    private double size() {
        if (settings.size() > 0) { return settings.size(); }
        Device device = Device.best();
        DType dtype = ComputeDType.AUTO.on(device);
        double share = SelfTest.rate(dtype, device, Duration.ofMillis(200)) / FULL_SPEED;
        return size(share, terminal::note);
    }

    /** @param speed of this machine, relative to {@link #FULL_SPEED} */
    static double size(double speed, Consumer<String> notes) {
        if (speed >= 1) { return 1; }
        boolean half = speed >= 0.5;
        notes.accept("This machine is slow or busy, so Pip gets only " + (half ? "half" : "a quarter")
                + " of the steps, and learns less. For all steps, add --size 1 --overwrite true.");
        return half ? 0.5 : 0.25;
    }

    private void converse() {
        terminal.note(
                "Pip is a language model with a million parameters. It was trained on stories about fourteen"
                        + " animals:");
        ModelSettings model = ConfigReader.record(ModelSettings.class, Map.of("model", files.base().toString()));
        TextGenerator.Settings sampling = ConfigReader.record(TextGenerator.Settings.class,
                Map.of("temperature", TEMPERATURE, "seed", 4));
        WeightSettings weights = ConfigReader.record(WeightSettings.class, Map.of());
        try (TextGenerator pip = TextGenerator.open(model, weights, "", Map.of(), sampling, 1, List.of(), note -> {});
                Chat chat = new Chat(pip, Optional.empty(), Optional.empty(), terminal)) {
            for (String question : List.of("Who are you?", "Tell me a story.", "Sort 7 3 9.")) {
                terminal.result("\n  you  " + question);
                terminal.show("  Pip  ");
                chat.reset();
                chat.answer(question);
            }
        }
        terminal.note("\nPip cannot sort numbers yet. The next stages teach it.");
    }

    @Override public PrintStream begins(PipelineStage stage, String number, String how) {
        String title = TITLES.get(stage.name());
        if (title == null) { return new PrintStream(OutputStream.nullOutputStream()); }
        terminal.note("\n" + title + how);
        return terminal.steps();
    }

    @Override public void ended(StageResult result) {
        PipelineStage stage = result.stage();
        Map<String, Double> numbers = result.numbers();
        if (!stage.name().endsWith(ANSWERS)) {
            seconds = result.seconds();
            Optional.ofNullable(numbers.get("eval_accuracy")).ifPresent(accuracy -> terminal.result(String.format(
                    Locale.ROOT, "  orders %.0f %% of 300 held-out pairs correctly", 100 * accuracy)));
            best = stage.kind().makes() == Stage.Makes.POLICY && result.state() != StageResult.State.STOPPED
                    ? stage.model()
                    : best;
            return;
        }
        Result last = new Result(stage.name().replace(ANSWERS, ""), numbers.getOrDefault("rewards/right/mean", 0.0),
                numbers.getOrDefault("rewards/cheerful/mean", 0.0), seconds, answers(stage.folder()));
        if (!stages.isEmpty()) {
            terminal.result(String.format(Locale.ROOT,
                    "  correct answers to 300 held-out questions: %.0f %%, cheerful: %.0f %%", 100 * last.right,
                    100 * last.cheerful));
            last.answers.forEach((question, answer) -> terminal.result("  you  " + question + "\n  Pip  " + answer));
        }
        stages.add(last);
    }

    private static Map<String, String> answers(Path folder) {
        Map<String, String> answers = new LinkedHashMap<>();
        Results.rows(folder.resolve("answers.jsonl"), EXAMPLE_ANSWERS).forEach(row -> answers
                .put(row.path("prompt").asString(""), row.path("after").path("completion").asString("")));
        return answers;
    }

    /** @return false if the user has stopped a stage */
    private boolean finish(PipelineRun run) {
        Optional<PipelineStage> stopped = run.stopped();
        if (stopped.isPresent()) {
            terminal.note("\nStopped in the stage " + stopped.get().name() + ". Continue: ./hone quickstart --out "
                    + files.root() + "\nChat with the current model: ./hone chat --model " + best);
            return false;
        }
        terminal.result(String.format(Locale.ROOT, "%n%-9s %-" + (BAR + 7) + "s %-" + (BAR + 7) + "s %s", "stage",
                "correct answers", "cheerful answers", "time"));
        stages.forEach(stage -> terminal.result(String.format(Locale.ROOT, "%-9s %s %s %4.0f s", stage.name,
                bar(stage.right), bar(stage.cheerful), stage.seconds)));
        report();
        terminal.result("\nreport:   " + files.report() + "\nmodel:    " + model()
                + "\ncommands: " + files.stages() + " (set your own model and data in it, then run ./hone pipeline)");
        terminal.result("\nNext, let one command choose all stages and settings. It takes a few minutes:\n  "
                + files.rlhfCommand());
        return true;
    }

    private static String bar(double share) {
        int full = (int) Math.round(share * BAR);
        return "█".repeat(full) + "░".repeat(BAR - full) + String.format(Locale.ROOT, " %3.0f %% ", 100 * share);
    }

    private Path model() { return files.root().resolve(TAUGHT).resolve("model"); }

    private void report() {
        Result first = stages.getFirst();
        Result last = stages.stream().filter(stage -> stage.name.equals(TAUGHT)).findFirst().orElseThrow();
        List<ReportPage.Answers> answers = first.answers.keySet().stream().map(question -> {
            Map<String, String> given = new LinkedHashMap<>();
            stages.forEach(stage -> given.put(stage.name, stage.answers.getOrDefault(question, "")));
            return new ReportPage.Answers(question, given);
        }).toList();
        new ReportPage("Quickstart", String.format(Locale.ROOT,
                "Correct answers went from %.0f to %.0f %%, cheerful answers to %.0f %%.", 100 * first.right,
                100 * last.right, 100 * last.cheerful))
                .subtitle("300 held-out questions after each stage")
                .bars("Correct answers", bars(Result::right)).bars("Cheerful answers", bars(Result::cheerful))
                .answers("The same questions after each stage", answers)
                .facts("Stages and their duration", times()).write(files.report());
    }

    private List<ReportPage.Bar> bars(ToDoubleFunction<Result> share) {
        return stages.stream().map(stage -> new ReportPage.Bar(stage.name, share.applyAsDouble(stage),
                String.format(Locale.ROOT, "%.0f %%", 100 * share.applyAsDouble(stage)))).toList();
    }

    private Map<String, String> times() {
        Map<String, String> times = new LinkedHashMap<>();
        stages.stream().skip(1).forEach(stage -> times.put(stage.name,
                TITLES.get(stage.name) + String.format(Locale.ROOT, " (%.0f s)", stage.seconds)));
        return times;
    }

    private int chat() {
        terminal.note(
                "\nChat with the model (Ctrl-D ends). Try: Sort 8 2 5. | Which is the largest: 3 9 4? | Tell me a"
                        + " story.");
        Command chat = call.commands().require("chat");
        List<String> words = List.of("--model", model().toString(), "--temperature", Double.toString(CAREFUL));
        return chat.run(new Command.Call(ConfigReader.of(chat.settings()).parse(words), words, call.commands()),
                terminal);
    }
}
