package dev.hone.cli.page;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.cli.TextGenerator;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.HubConfig;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.annotate.AnnotationSettings;
import dev.hone.serve.annotate.Task;
import dev.hone.serve.pages.Pages;
import dev.hone.train.settings.ColumnSettings;

/** {@code hone annotate}: people rank, write and label answers in the browser. */
public final class AnnotateCommand extends Command {
    private static final String PORT = "8002";

    private final String main;

    @SettingGroup("Answers of a model")
    record Settings(
            @Setting(names = Setting.Names.MODEL, doc = "Model that writes answers for prompts that have too few.")
            Optional<Path> model,
            @Setting(value = "2", min = 1, max = 9, doc = "Number of answers that the model writes for each prompt.")
            int answers,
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
            Checks.ranges(Settings.class, model, answers, chatTemplateKwargs, train, trainAfter, trainSettings)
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
            all.putAll(trainSettings);
            return new Settings(model, answers, chatTemplateKwargs, train, trainAfter, all);
        }
    }

    /** @param main main class of the program, to start trainings */
    public AnnotateCommand(String main) {
        super("annotate", List.of(AnnotationSettings.class, ColumnSettings.class, Settings.class,
                TextGenerator.Settings.class,
                ComputeSettings.class, WeightSettings.class, ServerSettings.class));
        this.main = main;
    }

    @Override public ConfigReader reader() { return super.reader().with(_ -> Map.of("port", PORT)); }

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
        settings.model().ifPresent(HubConfig::requireFolder);
        ComputeSettings compute = call.get(ComputeSettings.class);
        Function<Path, ModelAnswers> opener = model -> ModelAnswers.open(compute.of(model),
                call.get(WeightSettings.class), call.get(TextGenerator.Settings.class), settings,
                terminal::note);
        try (AnnotationRounds rounds = new AnnotationRounds(settings.with(compute), annotated.out(), main, opener,
                terminal::note);
                Annotation annotation = new Annotation(annotated, call.get(ColumnSettings.class), rounds.writer(),
                        terminal::note)) {
            rounds.follow(annotation);
            List<Route> routes = Stream.concat(Pages.annotation().stream(), annotation.routes().stream()).toList();
            int code = PageServer.serve("annotation", call.get(ServerSettings.class), routes, terminal);
            rounds.close();
            annotation.close();
            terminal.note(annotation.done() + (annotated.isReview()
                    ? " reviews are stored. Each training on the recorder's folder now follows them"
                    : " annotations in " + annotated.out() + ". To train on them: "
                            + Commands.typed(
                                    AnnotationRounds.words(annotation.task(), annotated.out(), settings.model()))));
            return code;
        }
    }
}
