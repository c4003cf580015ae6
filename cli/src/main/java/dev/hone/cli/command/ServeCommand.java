package dev.hone.cli.command;

import module java.base;

import dev.hone.cli.BestOfSettings;
import dev.hone.cli.Command;
import dev.hone.cli.Picker;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.hub.Hub;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScorerReading;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.ModelKeys;
import dev.hone.serve.Route;
import dev.hone.serve.ServerKey;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.board.Board;
import dev.hone.serve.jobs.FineTuningService;
import dev.hone.serve.jobs.FineTuningSettings;
import dev.hone.serve.jobs.JudgeSettings;
import dev.hone.serve.openai.OpenAiRoutes;
import dev.hone.serve.openai.ScoringModel;
import dev.hone.serve.openai.ServedModels;
import dev.hone.serve.openai.WeightRoutes;
import dev.hone.serve.pages.Pages;
import dev.hone.train.report.Interrupts;
import dev.hone.train.settings.ModelSettings;

/** {@code hone serve}: serves models with an OpenAI-compatible API. */
public final class ServeCommand extends Command {
    private static final Duration LOOK = Duration.ofMillis(200);

    @SettingGroup("Served models")
    record Settings(
            @Setting(doc = "Model name that clients use. Default: its name on the hub, its folder as given, or the"
                    + " name of a GGUF file without .gguf.")
            Optional<String> servedModelName,
            @Setting(doc = "LoRA adapters to serve, each with the name that clients use: sql=runs/sql/model, or names"
                    + " on the hub. They share the model's weights.")
            Map<String, String> adapters,
            @Setting(doc = "Further models with their own weights, each with the name that clients use:"
                    + " reward=runs/reward/model. Reward models, cost models and classifiers score texts.")
            Map<String, String> models,
            @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain text;"
                    + " empty = the model's template.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false. Requests can override them.")
            Map<String, String> chatTemplateKwargs,
            @Setting(doc = ScorerReading.DOC)
            Map<String, String> scorerInput,
            @Setting(value = "256", min = 1, doc = "Maximum number of replies in the queue; further requests get"
                    + " status 429.")
            int maxQueue,
            @Setting(value = "true", doc = "Propose tokens from the prompt and from earlier answers, and check them in one pass."
                    + " It changes only the speed.")
            boolean drafts,
            @Setting(doc = "Makes the server a sampler for training runs: clients with the key of HONE_TRAINING_KEY can load adapters and"
                    + " new weights from folders below this one. Default: clients cannot load weights.")
            Optional<Path> samplerWeights) {}

    public ServeCommand() {
        super("serve", List.of(ModelSettings.class, WeightSettings.class, Settings.class, ServerSettings.class,
                BestOfSettings.class, FineTuningSettings.class, JudgeSettings.class));
    }

    /** Jobs compute with the threads and on the device of the server, unless job_settings has others. */
    private static Optional<FineTuningService> jobs(Call call, Terminal terminal) {
        ModelSettings server = call.get(ModelSettings.class);
        Map<String, String> shared = new HashMap<>(Map.of("threads", String.valueOf(server.threads()), "device",
                server.device()));
        shared.values().removeAll(List.of("0", "auto"));
        return FineTuningService.open(call.get(FineTuningSettings.class).withDefaults(shared),
                call.get(JudgeSettings.class), terminal::note);
    }

    private static ModelSettings files(Call call, Path folder) {
        ModelSettings given = call.get(ModelSettings.class);
        return given.withModel(folder);
    }

    /** The setting {@code image_processor} applies only to the models that see. */
    private static LocalModel open(Path folder, Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        WeightSettings given = call.get(WeightSettings.class);
        WeightSettings weights = given.imageProcessor().isEmpty() || sees(folder)
                ? given
                : new WeightSettings(given.quantisation(), given.gpuLayers(), Map.of());
        return LocalModel.open(folder,
                () -> LoadedModel.weights(files(call, folder), weights, terminal::note),
                each -> LoadedModel.fitting(each,
                        ModelText.open(each, settings.chatTemplate(), settings.chatTemplateKwargs(),
                                weights.imageProcessor()),
                        terminal::note),
                settings.maxQueue(), settings.drafts());
    }

    private static boolean sees(Path folder) {
        HubConfig.requireFolder(folder);
        return ModelText.open(folder, "none").seesImages();
    }

    /** Refuses settings that apply to none of the models. */
    private static void requireFittingModels(Call call) {
        Map<String, String> images = call.get(WeightSettings.class).imageProcessor();
        Map<String, String> input = call.get(Settings.class).scorerInput();
        Supplier<Stream<Path>> folders = () -> Stream.concat(Stream.of(call.get(ModelSettings.class).model()),
                call.get(Settings.class).models().values().stream().map(place -> Models.folder(Hub.model(place))));
        BestOfSettings picks = call.get(BestOfSettings.class);
        int queue = call.get(Settings.class).maxQueue();
        ScorerReading.check(input, new Checks())
                .require(picks.candidates() <= queue, "best_of", picks.candidates(), "at most max_queue, " + queue,
                        "Each candidate takes a place in the queue.")
                .require(images.isEmpty() || folders.get().anyMatch(ServeCommand::sees), "image_processor", images,
                        "no value, because each model reads only text", "Remove it, or serve a model that sees.")
                .require(
                        input.isEmpty() || picks.rewardModel().isPresent()
                                || folders.get().anyMatch(ScoringModel::isIn),
                        "scorer_input", input,
                        "no value, because no model has a score head", "Remove it, or serve a reward model.")
                .done();
    }

    private static void add(ServedModels models, String name, Path folder, Call call, Terminal terminal) {
        HubConfig.requireFolder(folder);
        if (ScoringModel.isIn(folder)) {
            Settings settings = call.get(Settings.class);
            boolean int8 = call.get(WeightSettings.class).quantisation() == WeightFormat.INT8;
            LoadedModel<RewardModel> loaded = LoadedModel.reward(files(call, folder),
                    int8 ? WeightFormat.INT8 : WeightFormat.AUTO,
                    settings.chatTemplate(),
                    settings.chatTemplateKwargs(), settings.scorerInput(), terminal::note);
            models.add(name, new ScoringModel(loaded.model(), loaded.text()));
        } else {
            models.add(name, folder);
        }
    }

    /** @param model a folder, also one that was extracted from a GGUF file */
    static String usualName(Path model) {
        return GgufFolder.weights(model).map(file -> file.getFileName().toString().replaceFirst("\\.gguf$", ""))
                .orElseGet(() -> Hub.named(model.toString()).replaceFirst("@.*", ""));
    }

    /**
     * Waits for a signal, and collects garbage whenever the heap has grown. The serial collector would rather enlarge
     * the heap for the remains of finished requests.
     */
    private static void awaitSignal(Interrupts interrupts) throws InterruptedException {
        long heap = Runtime.getRuntime().totalMemory();
        while (!interrupts.requested()) {
            Thread.sleep(LOOK);
            if (Runtime.getRuntime().totalMemory() > heap) {
                System.gc();
                heap = Runtime.getRuntime().totalMemory();
            }
        }
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        ModelSettings files = call.get(ModelSettings.class);
        ServerSettings web = call.get(ServerSettings.class);
        Map<String, String> environment = System.getenv();
        settings.samplerWeights()
                .ifPresent(folder -> WeightRoutes.require(folder, ServerKey.TRAINING.read(environment)));
        if (!call.get(FineTuningSettings.class).baseModels().isEmpty()) {
            ModelKeys.requireForTraining(web, environment);
        }
        Thread.ofPlatform().name("hone-json").daemon() // loads Jackson's classes while the first model waits for libtorch
                .start(() -> Json.MAPPER.readTree(Json.text(Map.of("rehearsal", List.of("", 0, 0.0, true)))));
        Metrics metrics = new Metrics();
        Function<Path, LocalModel> opener = folder -> open(folder, call, terminal);
        requireFittingModels(call);
        BestOfSettings picks = call.get(BestOfSettings.class);
        try (Interrupts interrupts = Interrupts.listen(signal -> terminal.note("\n" + signal
                + ": finishing the running replies; press again to stop at once"));
                Picker picker = picks.open(files, settings.scorerInput(), terminal::note);
                FineTuningService jobs = jobs(call, terminal).orElse(null);
                ServedModels models = new ServedModels(opener, call.get(WeightSettings.class).quantisation(),
                        jobs == null ? ServedModels.Offer.NONE : jobs, picker.bestOf())) {
            ModelKeys keys = ModelKeys.read(web, jobs != null || settings.samplerWeights().isPresent(), environment);
            String name = settings.servedModelName().orElseGet(() -> usualName(files.model()));
            add(models, name, files.model(), call, terminal);
            for (Map<String, String> more : List.of(settings.models(), settings.adapters())) {
                more.forEach((other, place) -> add(models, other, Models.folder(Hub.model(place)), call, terminal));
            }
            List<Route> training = new ArrayList<>(List.of(OpenAiRoutes.deletion(models)));
            settings.samplerWeights().ifPresent(folder -> training.addAll(WeightRoutes.of(models, folder)));
            if (jobs != null) {
                training.addAll(jobs.routes());
                Path runs = call.get(FineTuningSettings.class).jobs().resolve("runs");
                training.addAll(new Board(runs, Optional.empty()).routes());
            }
            List<Route> routes = Stream.of(OpenAiRoutes.of(models, metrics), Pages.routes(), training)
                    .flatMap(List::stream).toList();
            try (WebServer server = WebServer.start(web, keys.own(), routes, terminal::note, keys.clients(training))) {
                terminal.note("serving " + String.join(", ", models.names()) + " at " + server.publicUrl() + "/v1"
                        + keys.client().map(_ -> ", with the key of " + web.keyVariable(ServerKey.CLIENT)).orElse("")
                        + keys.training().map(_ -> "; training needs the key of " + ServerKey.TRAINING.variable())
                                .orElse(""));
                picks.name(ServeCommand::usualName).ifPresent(judge -> terminal
                        .note(judge + " picks each answer from " + picks.candidates() + " candidates"));
                terminal.note("chat in the browser: " + (keys.own().isPresent() ? server.loginUrl() : server.url()));
                awaitSignal(interrupts);
            }
            return interrupts.exitCode().orElse(0);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }
}
