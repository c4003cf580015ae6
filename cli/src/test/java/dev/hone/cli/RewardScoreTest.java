package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.tokenizer.HubTokenizer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code hone score --reward}. */
@Tag("slow")
class RewardScoreTest {
    private static final String PAIRS = """
            {"prompt": "One?", "chosen": "Two.", "rejected": "Three, I think."}
            {"prompt": "Four?", "chosen": "Five and more.", "rejected": "No."}
            {"prompt": "Six?", "chosen": "Same.", "rejected": "Same."}
            """;

    @TempDir
    Path folder;

    private Path model;

    @BeforeEach
    void rewardModelWithTokenizer() throws IOException {
        model = Files.createDirectory(folder.resolve("reward"));
        for (String file : List.of("tokenizer.json", "tokenizer_config.json", "special_tokens_map.json")) {
            Files.copy(Golden.path("runs", "init", file), model.resolve(file));
        }
        for (String file : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("runs", "init_reward", file), model.resolve(file));
        }
        Path config = model.resolve("config.json");
        Files.writeString(config,
                Files.readString(config).replaceFirst("\\{", "{\"scorer_input\": {\"end_token\": \"always\"},"));
    }

    private Path rows(String text) throws IOException { return Files.writeString(folder.resolve("rows.jsonl"), text); }

    private Cli score(Path data, String... more) {
        return Cli
                .run(Stream.concat(Stream.of("score", data.toString(), "--reward", model.toString(), "--dtype", "fp32"),
                        Stream.of(more)).toArray(String[]::new));
    }

    private static List<JsonNode> json(Cli cli) {
        return cli.lines().stream().map(JsonMapper.shared()::readTree).toList();
    }

    @Test
    void theGateReportsSpoiledAnswersAndFailsForThemOnlyOnRequest() throws IOException {
        Path data = rows(IntStream.range(0, 24).mapToObj(
                i -> "{\"prompt\": \"Say %d:\", \"chosen\": \" It is a cat.\", \"rejected\": \" No %d\"}".formatted(i,
                        i))
                .collect(Collectors.joining("\n")));
        List<String> gate = List.of("gate", "--reward_model", model.toString(), "--data", data.toString(), "--dtype",
                "fp32", "--gate_accuracy", "0.01", "--out", folder.resolve("gate").toString());
        Cli passed = Cli.run(gate.toArray(String[]::new));
        assertThat(passed.code()).as(passed.err()).isZero();
        assertThat(passed.out()).contains("wins of spoiled answers: repeated", "skipped swapped, which needs",
                "warning: the reward model is exploitable", "passed");
        assertThat(folder.resolve("gate/gate.json")).content().contains("accuracy", "spoiled_cut_wins");

        Cli failed = Cli.run(
                Stream.concat(gate.stream(), Stream.of("--fail_if_exploitable", "true")).toArray(String[]::new));
        assertThat(failed.code()).isEqualTo(2);
        assertThat(failed.err()).contains("is exploitable", "--spoiled_pairs", "fail_if_exploitable");

        Cli scored = score(data, "--spoiled_pairs", "1");
        assertThat(scored.code()).isEqualTo(2);
        assertThat(scored.err()).contains("spoiled_pairs", "hone gate");
    }

    @Test
    void pairsGetBothScoresAndASummaryBesideTheBaselines() throws IOException {
        Path data = rows(PAIRS);
        Cli cli = score(data);
        assertThat(cli.code()).isZero();
        List<JsonNode> rows = json(cli);
        assertThat(rows).hasSize(2);
        List<Example> pairs = new ExampleEncoder(HubTokenizer.load(model), Optional.empty(), EncodeOptions.of(128))
                .encode(DatasetReader.read(List.of(data.toString()),
                        ReadOptions.defaults().withKind(DataKind.PREFERENCES)),
                        DataKind.PREFERENCES)
                .examples();
        int right = 0;
        try (RewardModel reward = Models.reward(model, DType.FLOAT32, Device.CPU)) {
            for (int i = 0; i < 2; i++) {
                List<double[]> expected = new RewardScorer(reward, 64)
                        .score(List.of(pairs.get(i).sequence(0), pairs.get(i).sequence(1)));
                JsonNode row = rows.get(i);
                assertThat(row.get("chosen").doubleValue()).isCloseTo(expected.get(0)[0], within(1e-5));
                assertThat(row.get("rejected").doubleValue()).isCloseTo(expected.get(1)[0], within(1e-5));
                assertThat(row.get("margin").doubleValue())
                        .isCloseTo(expected.get(0)[0] - expected.get(1)[0], within(1e-5)).isNotZero();
                right += row.get("correct").booleanValue() ? 1 : 0;
                assertThat(row.get("source").stringValue()).contains("rows.jsonl, line " + (i + 1));
            }
        }
        assertThat(cli.err()).contains("2 rows (preference pair", "1 pairs of equal answers were skipped",
                String.format(Locale.ROOT, "accuracy %.1f %%", 50.0 * right), "95 % interval",
                "always the longer answer 50.0 %", "always the first not known", "ties 0.0 %", "calibration error",
                "warning: the accuracy could be chance");
    }

    @Test
    void answersInAnOrderOfTheDataHaveThatBaselineToo() throws IOException {
        Path data = rows("""
                {"prompt": "p", "responses": ["a", "b"], "scores": [1, 2]}
                {"prompt": "q", "responses": ["c", "d"], "scores": [2, 1]}
                {"prompt": "r", "responses": ["e", "f"], "scores": [2, 1]}
                {"prompt": "s", "responses": ["g", "h"], "scores": [2, 1]}
                """);
        assertThat(score(data).err()).contains("always the first 75.0 %");
    }

    @Test
    void anAnswerWithToolsHasTheScoreThatItHasInAPair() throws IOException {
        Files.writeString(model.resolve("chat_template.jinja"), """
                {% for tool in tools or [] %}{{ tool.function.name }} {% endfor %}\
                {% for message in messages %}{{ message.role }}: {{ message.content }} {% endfor %}\
                {% if add_generation_prompt %}assistant: {% endif %}""");
        String prompt = "{\"prompt\": [{\"role\": \"user\", \"content\": \"Hi\"}], ";
        String tools = prompt + "\"tools\": [{\"name\": \"weather\", \"parameters\": {\"type\": \"object\"}}], ";
        double inPair = json(score(rows(tools + "\"chosen\": \"Ho\", \"rejected\": \"No\"}"))).getFirst().get("chosen")
                .doubleValue();
        JsonNode with = json(score(rows(tools + "\"completion\": \"Ho\"}"))).getFirst();
        JsonNode without = json(score(rows(prompt + "\"completion\": \"Ho\"}"))).getFirst();
        assertThat(with.get("score").doubleValue()).isCloseTo(inPair, within(1e-5));
        assertThat(without.get("score").doubleValue()).isNotCloseTo(inPair, within(1e-3));
    }

    @Test
    void textsConversationsAndCompletionsGetOneScore() throws IOException {
        Cli texts = score(rows("{\"text\": \"one two\"}\n{\"text\": \"three\"}\n"));
        assertThat(json(texts)).hasSize(2).allSatisfy(row -> {
            assertThat(row.get("score").isNumber()).isTrue();
            assertThat(row.get("token_count").intValue()).isPositive();
        });
        assertThat(texts.err()).contains("2 rows", "LABEL_0: mean", "correlation with length");
        double completion = json(
                score(rows("{\"prompt\": \"Hi\", \"completion\": \"Ho\"}"), "--chat_template", "chatml"))
                .getFirst().get("score").doubleValue();
        double conversation = json(score(rows(
                "{\"messages\": [{\"role\": \"user\", \"content\": \"Hi\"}, {\"role\": \"assistant\", \"content\": \"Ho\"}]}"),
                "--chat_template", "chatml")).getFirst().get("score").doubleValue();
        double chosen = json(score(rows("{\"prompt\": \"Hi\", \"chosen\": \"Ho\", \"rejected\": \"No\"}"),
                "--chat_template", "chatml")).getFirst().get("chosen").doubleValue();
        assertThat(conversation).isEqualTo(completion);
        assertThat(chosen).isCloseTo(completion, within(1e-5));
    }

    @Test
    void labelsAreNamedWhereThereAreSeveralAndPairsThenRefused() throws IOException {
        Path config = model.resolve("config.json");
        try (RewardModel three = new ScorerLoader(Cli.MODEL, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                .start(HeadOptions.reward(3).withLabels(3), Optional.empty())) {
            ModelFolder.save(three, model, ModelFolder.Format.of(DType.FLOAT32));
        }
        Files.writeString(config, Files.readString(config).replace("LABEL_0", "bad").replace("LABEL_1", "fair")
                .replace("LABEL_2", "good"));
        Cli cli = score(rows("{\"text\": \"one\"}"));
        JsonNode row = json(cli).getFirst();
        JsonNode scores = row.get("scores");
        assertThat(scores.propertyNames()).containsExactly("bad", "fair", "good");
        String highest = List.of("bad", "fair", "good").stream()
                .max(Comparator.comparingDouble(name -> scores.get(name).doubleValue())).orElseThrow();
        assertThat(row.get("label").stringValue()).isEqualTo(highest);
        assertThat(cli.err()).contains("bad: mean", "good: mean");
        Cli pairs = score(rows(PAIRS));
        assertThat(pairs.code()).isEqualTo(2);
        assertThat(pairs.err()).contains("3 scores (bad, fair, good)", "expected a single score");
    }

    @Test
    void aTerminalGetsATableFromEveryKindOfModel() throws IOException {
        assertThat(Cli.onScreen("score", "--model", model.toString(), rows(PAIRS).toString()).lines())
                .satisfiesExactly(line -> assertThat(line).matches("prompt +chosen +rejected +margin +correct"),
                        line -> assertThat(line).matches("One\\? +Two\\. +Three, I think\\. +-?\\d\\.\\d{3} +(yes|no)"),
                        line -> assertThat(line).startsWith("Four?"));
        String texts = rows("{\"prompt\": \"One?\", \"completion\": \"Two\\u001b[2J\"}").toString();
        Map.of(model, "score", Cli.MODEL, "tokens +logprob +perplexity").forEach((each, figures) -> assertThat(
                Cli.onScreen("score", "--model", each.toString(), texts).out())
                .matches("prompt +text +" + figures + "\\ROne\\? +Two \\[2J[ \\d.-]+\\R"));
    }

    @Test
    void whatCannotBeScoredIsRefusedInWords() throws IOException {
        Path data = rows(
                "{\"messages\": [{\"role\": \"assistant\", \"content\": \"Ho\"}, {\"role\": \"user\", \"content\": \"Hi\"}]}");
        assertThat(score(data, "--chat_template", "chatml").refusal()).contains("line 1",
                "ends with a message of the user");
        assertThat(score(rows("{\"text\": \"a\"}"), "--score", "all").refusal()).contains("score",
                "no value for a reward model");
        assertThat(score(rows("{\"text\": \"a\"}"), "--model", model.toString()).refusal()).contains("reward",
                "no value together with model");
        assertThat(Cli.run("score", data.toString()).refusal()).contains("model", "a model folder");
        Cli head = Cli.run("score", rows("{\"text\": \"a\"}").toString(), "--reward", Cli.MODEL.toString());
        assertThat(head.code()).isEqualTo(2);
        assertThat(head.err()).contains("score head").doesNotContain("    at ");
        Cli labelled = Cli.model("score", "--data", rows("{\"text\": \"a\"}").toString(), "--pair_choice",
                "random");
        assertThat(labelled.refusal()).contains("pair_choice");
    }

    @Test
    void longPromptsLoseTheirStartAndLongAnswersAreNeverCut() throws IOException {
        Path data = rows("{\"prompt\": \"" + "word ".repeat(60) + "\", \"completion\": \"Ho\"}\n"
                + "{\"prompt\": \"p\", \"completion\": \"" + "word ".repeat(60) + "\"}\n");
        Cli refused = score(data, "--max_length", "30");
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("line 1", "skip_long_rows");
        Cli left = score(data, "--max_length", "30", "--skip_long_rows");
        assertThat(left.refusal()).contains("none of the 2 samples");
    }

    /** One list is in the model's order, and one has its two best answers swapped: τ = 1/3 and ρ = 1/2. */
    @Test
    void listsGetTheShareOfExactOrdersAndRankCorrelations() throws IOException {
        List<String> answers = List.of("Two.", "Three, I think.", "No.");
        List<JsonNode> scores = json(score(rows(answers.stream()
                .map("{\"prompt\": \"One?\", \"completion\": \"%s\"}\n"::formatted).collect(Collectors.joining()))));
        List<String> order = answers.stream().sorted(Comparator
                .comparingDouble(answer -> -scores.get(answers.indexOf(answer)).get("score").doubleValue())).toList();
        String row = "{\"prompt\": \"One?\", \"answers\": [\"%s\", \"%s\", \"%s\"]}\n";
        assertThat(score(rows(row.formatted(order.toArray()) + row.formatted(order.get(1), order.get(0), order.get(2))))
                .err())
                .contains("exactly ordered 50.0 % of 2 lists, Kendall's tau 0.667, Spearman's rho 0.750");
    }
}
