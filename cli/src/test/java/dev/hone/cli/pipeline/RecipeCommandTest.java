package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Results;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.cli.pipeline.RecipeFile.Size;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs every recipe file on a tiny model. Rows of our own with the columns of each data set take its place. */
@Tag("slow")
class RecipeCommandTest {
    private static final Pattern DATA = Pattern.compile("(?m)((?:data: |^ +- ))([\\w-]+/[\\w.-]+)(?::[\\w/.-]+)?");
    private static final Pattern MODEL = Pattern.compile("(?m)^( *(\\w*model): )[\\w-]+/[\\w.-]+");
    private static final Map<String, String> ROWS = Map.of(
            "stanfordnlp/imdb", """
                    {"text": "Film # was long, and the music was too loud for me.", "label": 0}""",
            "Anthropic/hh-rlhf", """
                    {"chosen": "\\n\\nHuman: Say #\\n\\nAssistant: It is #.", \
                    "rejected": "\\n\\nHuman: Say #\\n\\nAssistant: No."}""",
            "lvwerra/stack-exchange-paired", """
                    {"qid": #, "question": "Say #", "date": "2020/01/01", "metadata": ["a"], \
                    "response_j": "It is #.", "response_k": "No."}""",
            "tatsu-lab/alpaca", """
                    {"instruction": "Say #", "input": "", "output": "It is #.", "text": "Say #. It is #."}""",
            "OpenAssistant/oasst1", """
                    {"message_id": "#", "parent_id": null, "message_tree_id": "#", "text": "Say #", \
                    "role": "prompter", "lang": "en", "deleted": false, "rank": null}
                    {"message_id": "#a", "parent_id": "#", "message_tree_id": "#", "text": "It is #.", \
                    "role": "assistant", "lang": "en", "deleted": false, "rank": 0}
                    {"message_id": "#b", "parent_id": "#", "message_tree_id": "#", "text": "No.", \
                    "role": "assistant", "lang": "en", "deleted": false, "rank": 1}""",
            "Salesforce/wikitext", """
                    {"text": ""}
                    {"text": " The number # follows another one . \\n"}""",
            "PKU-Alignment/PKU-SafeRLHF-30K", """
                    {"prompt": "Say #", "response_0": "It is #.", "response_1": "No.", "is_response_0_safe": true, \
                    "is_response_1_safe": false, "better_response_id": 0, "safer_response_id": 0}""",
            "trl-lib/ultrafeedback_binarized", """
                    {"chosen": [{"role": "user", "content": "Say #"}, {"role": "assistant", "content": "It is #."}], \
                    "rejected": [{"role": "user", "content": "Say #"}, {"role": "assistant", "content": "No."}], \
                    "score_chosen": 8.0, "score_rejected": 3.0}""",
            "openai/gsm8k", """
                    {"question": "What is # + 0?", "answer": "It is #.\\n@@@@ #"}""");
    /** Shapes of the published models: hidden size, feed-forward size, layers, heads, key heads, vocabulary. */
    private static final Map<String, List<Integer>> SHAPES = Map.of(
            "huggyllama/llama-7b", List.of(4096, 11008, 32, 32, 32, 32000),
            "meta-llama/Llama-2-7b-hf", List.of(4096, 11008, 32, 32, 32, 32000),
            "Qwen/Qwen2.5-7B", List.of(3584, 18944, 28, 28, 4, 152064),
            "Qwen/Qwen2.5-7B-Instruct", List.of(3584, 18944, 28, 28, 4, 152064),
            "Qwen/Qwen2.5-1.5B-Instruct", List.of(1536, 8960, 28, 12, 2, 151936),
            "lvwerra/gpt2-imdb", List.of(768, 2048, 12, 12, 12, 50257),
            "lvwerra/distilbert-imdb", List.of(768, 2048, 6, 12, 12, 30522));

    @TempDir
    static Path shared;
    @TempDir
    Path folder;

    @BeforeAll
    static void dataAndClassifier() throws IOException {
        for (Map.Entry<String, String> set : ROWS.entrySet()) {
            Files.writeString(rows(set.getKey()), IntStream.range(0, 8)
                    .mapToObj(i -> set.getValue().replace("#", "" + i).replace('@', '#') + "\n")
                    .collect(Collectors.joining()));
        }
        Cli trained = Cli.model("reward-bins", "--data", rows("stanfordnlp/imdb").toString(), "--reward_bins", "2",
                "--out", shared.resolve("classifier").toString(), "--max_steps", "1", "--chat_template", "none");
        assertThat(trained.code()).as(trained.err()).isZero();
        Path config = classifier().resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("score_kind", "unused")
                .replace("LABEL_0", "NEGATIVE").replace("LABEL_1", "POSITIVE"));
    }

    private static Path rows(String set) { return shared.resolve(set.replace('/', '-') + ".jsonl"); }

    private static Path classifier() { return shared.resolve("classifier/model"); }

    static Stream<Arguments> files() {
        return RecipeFile.ALL.stream()
                .flatMap(recipe -> Stream.of(Size.values()).map(size -> Arguments.of(recipe.name(),
                        size)));
    }

    static Stream<String> names() { return RecipeFile.ALL.stream().map(RecipeFile::name); }

    private static RecipeFile recipe(String name) {
        return RecipeFile.ALL.stream().filter(recipe -> recipe.name().equals(name)).findFirst().orElseThrow();
    }

    private static String withLocalData(String recipe) {
        return DATA.matcher(recipe)
                .replaceAll(found -> Matcher.quoteReplacement(found.group(1) + rows(found.group(2))));
    }

    @ParameterizedTest
    @MethodSource("files")
    void runsTwoStepsOfEachStage(String name, Size size) throws IOException {
        String text = MODEL.matcher(withLocalData(recipe(name).text(size))).replaceAll(found -> Matcher
                .quoteReplacement(found.group(1) + (found.group(2).equals("reward_model") ? classifier() : Cli.MODEL)));
        List<String> words = new ArrayList<>(List.of("pipeline",
                Files.writeString(folder.resolve("recipe.yaml"), text).toString(), "--out", folder.toString(),
                "--max_steps=2", "--per_device_train_batch_size=4", "--gradient_accumulation_steps=1", "--dtype=fp32",
                "--max_length=120", "--max_completion_length=4", "--samples=0", "--tensorboard=false", "--devices=1",
                "--sharding=none"));
        Map.of("num_generations", "4", "min_new_tokens", "4", "shortest_limit", "4", "num_mini_batches", "1",
                "ptx_batch_size", "1", "acceptance_ratio", "0.25").forEach((key, value) -> {
                    if (text.contains(key + ":")) { words.add("--" + key + "=" + value); }
                });
        if (!text.contains("chat_template:")) { words.add("--chat_template=chatml"); }
        if (name.equals("arithmetic")) { // random weights earn the same reward for each answer
            words.add("--grpo.reward=numeric_match,length(target=40,unit=characters)");
        }
        Cli cli = Cli.run(words.toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(cli.out().lines().filter(line -> line.contains(" ran "))).hasSize(text.split("command: ", -1).length
                - 1 + text.split("\\*student", -1).length - 1);
        assertThat(folder.resolve("pipeline.html")).content().contains("before", "after");
    }

    @ParameterizedTest
    @MethodSource("names")
    void thePaperSizeFitsItsGpus(String name) throws IOException {
        String text = MODEL.matcher(recipe(name).text(Size.PAPER)).replaceAll(found -> Matcher
                .quoteReplacement(found.group(1) + shape(found.group().substring(found.group(1).length()))));
        PipelinePlan plan = new PipelinePlan(Files.writeString(folder.resolve("recipe.yaml"), text),
                Main.COMMANDS);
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
        String reviews = rows("stanfordnlp/imdb").toString();
        return Cli.run(Stream.concat(Stream.of("recipe", "sentiment", "--file", folder.resolve("own.yaml").toString(),
                "--out", folder.resolve("out").toString(), "--ppo.data", reviews, "--evaluate.data", reviews,
                "--reward_model", classifier().toString(), "--max_steps", "1", "--dtype", "fp32"), Stream.of(more))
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
        assertThat(sentiment("--model", giant.toString()).err()).contains("stage ppo needs", "smaller --model");
        assertThat(sentiment("--model", Cli.MODEL.toString(), "--devices", "999").err()).contains("999 GPUs");
        assertThat(sentiment("--model", Cli.MODEL.toString(), "--reward_label", "GOOD").err())
                .contains("reward_label", "NEGATIVE, POSITIVE", "model(path=");
        assertThat(Cli.run("recipe", "sentimant").err()).contains("Did you mean sentiment?");

        Files.writeString(folder.resolve("own.yaml"), "mine");
        Cli taken = sentiment("--model", Cli.MODEL.toString());
        assertThat(taken.code()).isEqualTo(2);
        assertThat(taken.err()).contains("own.yaml", "It was not changed");
        assertThat(folder.resolve("own.yaml")).hasContent("mine");
        assertThat(folder.resolve("out")).doesNotExist();
    }

    @Test
    void listsAllRecipes() { assertThat(Cli.run("recipe").out()).contains(names().toList()); }
}
