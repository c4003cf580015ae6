package dev.hone.cli.page;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.eval.judge.RatingSummary;
import dev.hone.model.HubConfig;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.io.BlindComparison;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.annotate.AnnotationSettings;
import dev.hone.serve.annotate.Task;
import dev.hone.serve.pages.PageServer;
import dev.hone.serve.pages.RunPage;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.train.report.Interrupts;
import dev.hone.train.settings.ColumnSettings;

/** {@code hone annotate}: people rank, write and label answers in the browser. */
public final class AnnotateCommand extends Command {
    static final String PORT = "8002";

    private final String main;

    @SettingGroup("Answers of a model")
    record Settings(
            @Setting(names = Setting.Names.MODEL, doc = "Model that writes answers for prompts that have too few.")
            Optional<Path> model,
            @Setting(names = Setting.Names.MODEL, doc = "Second model, for a blind comparison: each model writes one"
                    + " answer to each prompt.")
            Optional<Path> before,
            @Setting(value = "false", doc = "With before: only write the answers, to be rated later.")
            boolean writeOnly,
            @Setting(value = "2", min = 1, max = 9, doc = "Number of answers that the model writes for each prompt.")
            int answers,
            @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none to continue"
                    + " plain text; empty = the model's template.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false.")
            Map<String, String> chatTemplateKwargs,
            @Setting(doc = "Method that trains the model on the annotations, such as dpo. The trained model then writes the next answers.")
            Optional<String> train,
            @Setting(value = "200", min = 1, doc = "Number of new annotations before each training.")
            int trainAfter,
            @Setting(doc = "Settings of the training by their names, such as learning_rate=1e-5,train_mode=lora.")
            Map<String, String> trainSettings) {
        Settings {
            trainSettings = Map.copyOf(trainSettings);
            Checks.ranges(Settings.class, model, before, writeOnly, answers, chatTemplate, chatTemplateKwargs, train,
                    trainAfter, trainSettings)
                    .require(before.isEmpty() || model.isPresent(), "model", "nothing",
                            "a model to compare with before")
                    .require(before.isEmpty() || answers == 2, "answers", answers, "2 with before, one of each model")
                    .require(before.isEmpty() || train.isEmpty(), "train", train.orElse(""), "no value with before")
                    .require(before.isPresent() || !writeOnly, "write_only", true, "false without before")
                    .require(train.isEmpty() || model.isPresent(), "train", train.orElse(""),
                            "no value without a model",
                            "Give the --model to train.")
                    .require(train.isEmpty() || Objectives.find(train.get()).isPresent(), "train", train.orElse(""),
                            "the name of a training command, such as dpo")
                    .done();
        }

        /** Trainings compute like the command, unless {@code train_settings} has other values. */
        Settings with(ComputeSettings compute) {
            Map<String, String> all = new HashMap<>(compute.flags());
            if (!chatTemplate.isEmpty()) { all.put("chat_template", chatTemplate); }
            all.putAll(trainSettings);
            return new Settings(model, before, writeOnly, answers, chatTemplate, chatTemplateKwargs, train, trainAfter,
                    all);
        }
    }

    /** @param main main class of the program, to start trainings */
    public AnnotateCommand(String main) {
        super("annotate", List.of(AnnotationSettings.class, ColumnSettings.class, Settings.class,
                TextGenerator.Settings.class, ComputeSettings.class, WeightSettings.class, ServerSettings.class));
        this.main = main;
    }

    @Override public ConfigReader reader() { return super.reader().with(_ -> Map.of("port", PORT)); }

    /** Beside {@code --data}, {@code --model A B} means {@code --model A --before B}. */
    @Override public List<String> arguments(List<String> words) {
        int second = words.indexOf("--model") + 2;
        if (second < 2 || second >= words.size() || !words.contains("--data")
                || words.get(second).matches("-.*|.*\\.(ya?ml|json)")) {
            return words;
        }
        List<String> all = new ArrayList<>(words);
        all.add(second, "--before");
        return all;
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        AnnotationSettings annotated = call.get(AnnotationSettings.class);
        boolean tree = annotated.newPrompts() > 0 || annotated.task().equals(Optional.of(Task.TREE));
        new Checks().require(!tree || settings.model().isEmpty(), "model", settings.model(),
                "no value with the task tree",
                "People write all turns. To let a model answer their prompts, rank written-prompts.jsonl afterwards.")
                .require(!annotated.isReview() || settings.model().isEmpty(), "model", settings.model(),
                        "no value with the task review", "The recorder's folder has the answers.")
                .done();
        if (settings.before().isPresent()) { return compare(call, terminal); }
        settings.model().ifPresent(HubConfig::requireFolder);
        Function<Path, ModelAnswers> opener = model -> ModelAnswers.open(call.config(), model, terminal::note);
        try (AnnotationRounds rounds = new AnnotationRounds(settings.with(call.get(ComputeSettings.class)),
                annotated.out(), main, opener, terminal::note);
                Annotation annotation = new Annotation(annotated, call.get(ColumnSettings.class), rounds.writer(),
                        terminal::note)) {
            rounds.follow(annotation);
            int code = serve(annotation, call, terminal);
            rounds.close();
            finish(annotation, call, terminal);
            return code;
        }
    }

    private static int compare(Call call, Terminal terminal) {
        AnnotationSettings annotated = call.get(AnnotationSettings.class).forComparison();
        RatingFolder folder = new BlindComparison(BlindComparison.config(call.config().toMap(), "hone annotate"),
                terminal::note).write();
        annotated.rules().write(folder.path());
        if (call.get(Settings.class).writeOnly()) {
            terminal.note("To rate the answers: " + Results.commandLine(folder.command()));
            return 0;
        }
        try (Annotation annotation = new Annotation(annotated, ColumnSettings.defaults(), Optional.empty(),
                terminal::note)) {
            int code = folder.open() == 0 ? 0 : serve(annotation, call, terminal);
            finish(annotation, call, terminal);
            return code;
        }
    }

    private static int serve(Annotation annotation, Call call, Terminal terminal) {
        RatingFolder folder = new RatingFolder(call.get(AnnotationSettings.class).out());
        if (!folder.isAsked() || annotation.task() == Task.REVIEW) {
            try (PageServer page = PageServer.annotation(call.get(ServerSettings.class), annotation, terminal::note)) {
                return page.serve("annotation");
            }
        }
        if (annotation.records() == 0) { return 0; }
        ServerSettings stored = RunPage.stored(folder);
        ServerSettings server = stored.port() == 0
                ? call.get(ServerSettings.class)
                : Config.with(Config.with(stored, Map.of("port", 0)), call.config().given());
        try (Interrupts interrupts = Interrupts.listen(_ -> {});
                RunPage page = RunPage.open(folder, server, terminal::note)) {
            boolean ended = page.collect(() -> annotation, link -> {
                terminal.note("annotation: " + link);
                terminal.note("All raters use this link, or " + page.login());
                if (annotation.isComplete()) {
                    terminal.note("No answer is open. Change ratings on the page, and then press Finish or Ctrl-C.");
                }
            }, interrupts::requested);
            if (ended) { page.end(folder, () -> RatingSummary.of(folder).lines()); }
            return interrupts.exitCode().orElse(ended ? 0 : 1);
        }
    }

    /** Closes the folder, and prints its result or the next step. */
    private static void finish(Annotation annotation, Call call, Terminal terminal) {
        annotation.close();
        Path out = call.get(AnnotationSettings.class).out();
        Optional<Path> model = call.get(Settings.class).model();
        RatingFolder folder = new RatingFolder(out);
        if (annotation.task() == Task.REVIEW) {
            terminal.note(annotation.done()
                    + " reviews are stored. Each training on the recorder's folder now follows them");
        } else if (folder.isAsked()) {
            RatingSummary summary = RatingSummary.of(folder);
            summary.lines().forEach(terminal::result);
            if (summary.open() > 0) {
                terminal.note("To continue: " + Results.commandLine(folder.command()));
            } else if (new AnnotationFolder(out).run().isPresent()) {
                terminal.note("To continue the run, repeat its command with --resume.");
            }
        } else {
            terminal.note(annotation.done() + " annotations in " + out + ". To train on them: "
                    + Results.commandLine(AnnotationRounds.words(annotation.task(), out, model)));
            if (annotation.task() != Task.WRITE && annotation.task() != Task.TREE) {
                terminal.note("With a reward model and reinforcement learning: " + Results.commandLine(List.of("hone",
                        "rlhf", "--model", model.map(Path::toString).orElse("MODEL"), "--preferences", out.toString(),
                        "--out", out.resolve("rlhf").toString())));
            }
        }
    }
}
