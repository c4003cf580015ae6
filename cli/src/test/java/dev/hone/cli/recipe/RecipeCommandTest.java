package dev.hone.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.cli.recipe.RecipeFile.Size;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.io.Results;
import dev.hone.testkit.HubServer;
import dev.hone.testkit.RecipeStandIns;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs or plans every recipe file with a tiny model. */
@Tag("slow")
class RecipeCommandTest {
    /** Shapes of the published models: hidden size, feed-forward size, layers, heads, key heads, vocabulary. */
    private static final Map<String, List<Integer>> SHAPES = Map.of(
            "huggyllama/llama-7b", List.of(4096, 11008, 32, 32, 32, 32000),
            "meta-llama/Llama-2-7b-hf", List.of(4096, 11008, 32, 32, 32, 32000),
            "Qwen/Qwen2.5-7B", List.of(3584, 18944, 28, 28, 4, 152064),
            "Qwen/Qwen2.5-7B-Instruct", List.of(3584, 18944, 28, 28, 4, 152064),
            "Qwen/Qwen2.5-1.5B-Instruct", List.of(1536, 8960, 28, 12, 2, 151936),
            "lvwerra/gpt2-imdb", List.of(768, 2048, 12, 12, 12, 50257),
            "lvwerra/distilbert-imdb", List.of(768, 2048, 6, 12, 12, 30522));

    /** Their laptop sizes have the commands of all other files, which are only planned. */
    private static final Set<String> TRAINED = Set.of("chinese", "commongen", "distil", "hh-rlhf", "instruct-gpt",
            "pictures", "preferences", "restaurants", "safety");

    @TempDir
    static Path shared;
    @TempDir
    Path folder;
    private static RecipeStandIns standIns;

    @BeforeAll
    static void dataAndClassifier() throws IOException {
        standIns = new RecipeStandIns(shared, RecipeCommandTest::succeeds);
    }

    private static Cli succeeds(List<String> words) {
        Cli cli = Cli.run(words.toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    static Stream<String> trained() { return TRAINED.stream().sorted(); }

    static Stream<Arguments> planned() {
        return RecipeFile.ALL.stream().flatMap(recipe -> Stream.of(Size.values()).filter(recipe::has)
                .filter(size -> size != Size.LAPTOP || !TRAINED.contains(recipe.name()))
                .map(size -> Arguments.of(recipe.name(), size)));
    }

    static Stream<String> names() { return RecipeFile.ALL.stream().map(RecipeFile::name); }

    static Stream<String> papers() { return names().filter(name -> recipe(name).has(Size.PAPER)); }

    private static RecipeFile recipe(String name) {
        return RecipeFile.ALL.stream().filter(recipe -> recipe.name().equals(name)).findFirst().orElseThrow();
    }

    private static Stream<String> commands(String name, Size size) {
        return Pattern.compile("command: (\\S+)").matcher(recipe(name).text(size)).results().map(each -> each.group(1));
    }

    private List<String> command(String name, Size size) throws IOException {
        recipe(name).writeData(folder, Optional.of(SourceFiles.write(folder)), note -> {});
        List<String> words = standIns.command(recipe(name).text(size), folder);
        Path file = Path.of(words.get(1));
        Files.writeString(file, Files.readString(file).replace(name + "-data/", folder.resolve(name + "-data") + "/"));
        words.addAll(List.of("--dtype=fp32", "--devices=1", "--sharding=none"));
        if (recipe(name).text(size).contains("fail_if_length_suffices")) {
            words.addAll(List.of("--gate_accuracy=1e-9", "--fail_if_length_suffices=false",
                    "--reward.max_steps=12", "--reward.learning_rate=3e-3"));
        }
        return words;
    }

    @ParameterizedTest
    @MethodSource("planned")
    void plansAFileWhoseCommandsOthersTrain(String name, Size size) throws IOException {
        assertThat(commands(name, size)).isSubsetOf(trained().flatMap(each -> commands(each, Size.LAPTOP)).toList());
        assertThat(recipe(name).text(size)).as("scorers come from stages that train them")
                .doesNotContainPattern("(reward|cost)_model: stage (?!reward|cost)");
        List<String> words = command(name, size);
        words.addFirst("plan");
        assertThat(succeeds(words).out()).contains("all stages fit");
    }

    @ParameterizedTest
    @MethodSource("trained")
    void runsTwoStepsOfEachStage(String name) throws IOException {
        List<String> words = command(name, Size.LAPTOP);
        Path file = Path.of(words.get(1));
        assertThat(succeeds(words).out().lines().filter(line -> line.contains(" ran ")))
                .hasSameSizeAs(new PipelinePlan(file, Main.COMMANDS.stages(), Overrides.of(Map.of())).stages());
        assertThat(folder.resolve("pipeline.html")).content().contains("before", "after");
    }

    @Test
    void ownDataHoldOutQuestionsAndAreNotOverwritten() throws IOException {
        recipe("arithmetic").writeData(folder, Optional.empty(), note -> {});
        Path test = folder.resolve("arithmetic-data/test.jsonl");
        assertThat(Files.readAllLines(folder.resolve("arithmetic-data/train.jsonl")))
                .doesNotContainAnyElementsOf(Files.readAllLines(test)).hasSize(1440);
        Files.writeString(test, "mine");
        recipe("arithmetic").writeData(folder, Optional.empty(), note -> {});
        assertThat(test).hasContent("mine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"preferences", "stack-llama", "hh-rlhf", "instruct-gpt", "safe-rlhf"})
    void noTestPromptIsInTheTrainingData(String name) throws IOException {
        recipe(name).writeData(folder, Optional.empty(), note -> {});
        Path test = folder.resolve(name + "-data/test.jsonl");
        List<String> prompts = Results.rows(test, 1000).stream().map(row -> row.path("prompt").asString()).toList();
        assertThat(prompts).hasSize(128).doesNotHaveDuplicates();
        try (Stream<Path> files = Files.list(folder.resolve(name + "-data"))) {
            assertThat(files.filter(file -> !file.equals(test)).toList()).isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content().doesNotContain(prompts));
        }
    }

    @ParameterizedTest
    @MethodSource("papers")
    void thePaperSizeFitsItsGpus(String name) throws IOException {
        String text = RecipeStandIns.withModels(recipe(name).text(Size.PAPER), (key, model) -> shape(model));
        PipelinePlan plan = new PipelinePlan(Files.writeString(folder.resolve("recipe.yaml"), text),
                Main.COMMANDS.stages(), Overrides.of(Map.of()));
        String[] gpus = recipe(name).gpus().split(" × ", -1);
        DeviceKind kind = DeviceKind.valueOf(gpus[1].toUpperCase(Locale.ROOT).replace('-', '_'));
        assertThat(StageMemory.of(plan, kind, note -> {})).isNotEmpty().allSatisfy(stage -> {
            assertThat(stage.devices()).isEqualTo(Integer.parseInt(gpus[0]));
            assertThat(stage.bytes()).isBetween(1e9, kind.memory());
        });
    }

    /** A folder with the configuration of a Llama of a published model's size. */
    private Path shape(String name) {
        List<Integer> shape = Objects.requireNonNull(SHAPES.get(name), name);
        Path model = folder.resolve(name);
        Results.replace(model.resolve("config.json"), Map.of("model_type", "llama", "hidden_size", shape.get(0),
                "intermediate_size", shape.get(1), "num_hidden_layers", shape.get(2), "num_attention_heads",
                shape.get(3), "num_key_value_heads", shape.get(4), "vocab_size", shape.get(5)));
        return model;
    }

    private Cli sentiment(String... more) {
        String reviews = standIns.rows("stanfordnlp/imdb").toString();
        return Cli.run(Stream.concat(Stream.of("recipe", "sentiment", "--file", folder.resolve("own.yaml").toString(),
                "--out", folder.resolve("out").toString(), "--ppo.data", reviews, "--evaluate.data", reviews,
                "--reward_model", standIns.classifier().toString(), "--max_steps", "1", "--dtype", "fp32"),
                Stream.of(more))
                .toArray(String[]::new));
    }

    @Test
    void writesItsFileAndRunsItWithTheFlags() throws IOException {
        Cli cli = sentiment("--model", Cli.MODEL.toString());
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(folder.resolve("own.yaml")).hasContent(recipe("sentiment").text(Size.LAPTOP));
        assertThat(Results.rows(folder.resolve("out/ppo/rollouts.jsonl"), 8)).isNotEmpty().allSatisfy(
                row -> assertThat(row.path("prompt").asString()).startsWith("Film").hasSizeLessThan(20));
        assertThat(sentiment("--model", Cli.MODEL.toString()).out()).contains("already done");
    }

    @Test
    void badInputGivesOneMessageBeforeAnyTraining() throws IOException {
        Path giant = shape("huggyllama/llama-7b");
        Path config = giant.resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("11008", "11008000"));
        assertThat(sentiment("--model", giant.toString()).refusal()).contains("stage ppo needs", "smaller --model");
        assertThat(sentiment("--model", Cli.MODEL.toString(), "--devices", "999").refusal()).contains("999 GPUs");
        assertThat(sentiment("--model", Cli.MODEL.toString(), "--reward_label", "GOOD").refusal())
                .contains("reward_label", "NEGATIVE, POSITIVE", "model(path=");
        assertThat(Cli.run("recipe", "sentimant").refusal()).contains("Did you mean sentiment?");

        Files.writeString(folder.resolve("own.yaml"), "mine");
        Cli taken = sentiment("--model", Cli.MODEL.toString());
        assertThat(taken.code()).isEqualTo(2);
        assertThat(taken.err()).contains("own.yaml", "It was not changed");
        assertThat(folder.resolve("own.yaml")).hasContent("mine");
        assertThat(folder.resolve("out")).doesNotExist();
    }

    @Test
    void reportsNameTheModelAndAHubThatRefusesGivesOneMessage() throws IOException {
        Map<String, byte[]> files = new HashMap<>();
        try (Stream<Path> model = Files.list(Cli.MODEL)) {
            for (Path file : model.toList()) { files.put(file.getFileName().toString(), Files.readAllBytes(file)); }
        }
        Map<String, String> settings = new HashMap<>(Map.of("HF_HUB_OFFLINE", "0", "HF_TOKEN", "",
                "HF_HOME", folder.resolve("hf").toString()));
        try {
            try (HubServer hub = new HubServer()) {
                settings.put("HF_ENDPOINT", hub.address().toString());
                settings.forEach(System::setProperty);
                hub.put("models/org/gated", HubServer.Access.GATED, files);
                hub.put("models/org/open", HubServer.Access.ALL, files);
                refused(sentiment("--model", "org/open", "--dataset_text_field", "review"), "stage ppo: ",
                        "stage evaluate: ", "no column review", "--dataset_text_field");
                assertThat(folder.resolve("hf")).doesNotExist();
                refused(sentiment("--model", "org/gated"), "org/gated", "HF_TOKEN");

                Cli cli = sentiment("--model", "org/open");
                assertThat(cli.code()).as(cli.err()).isZero();
                assertThat(cli.out() + cli.err()).contains("org/open").doesNotContain("snapshots");
                for (String page : List.of("pipeline.html", "ppo/report.html", "evaluate/report.html")) {
                    assertThat(folder.resolve("out").resolve(page)).content().doesNotContain("snapshots");
                }
                Files.move(folder.resolve("out"), folder.resolve("done"));
            }
            refused(sentiment("--model", "org/other"), "org/other", "check the network");
        } finally {
            settings.keySet().forEach(System::clearProperty);
        }
    }

    private void refused(Cli cli, String... words) {
        assertThat(cli.code()).as(cli.err()).isEqualTo(2);
        assertThat(cli.err()).contains(words);
        assertThat(folder.resolve("out")).doesNotExist();
    }

    @Test
    void listsAllRecipesAndTheDemonstrationsLast() {
        assertThat(Cli.run("recipe").out()).containsSubsequence(names().toList()).containsSubsequence("\nchinese",
                "Demonstrations", "\nsentiment");
    }
}
