package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.page.RunningCommand;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.judge.ModelReward;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.StopReason;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Training, scoring, the server and rewards read a scorer's input alike. */
@Tag("slow")
class ScorerInputTest {
    private static final String PREFIX = "{\"prefix\": \"the house: \"}";

    @TempDir
    private Path folder;

    private static Cli run(Object... words) {
        String more = List.of(words).contains("lora") ? "--dtype fp32 --lora_r 2" : "--dtype fp32";
        Cli cli = Cli.run(Stream.concat(Stream.of(words), Stream.of(more.split(" "))).map(Object::toString)
                .toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    private static double score(Cli cli, String pointer) {
        return Json.MAPPER.readTree(cli.lines().getFirst()).at(pointer).doubleValue();
    }

    private Path data(String name, Stream<?> rows) throws IOException {
        return Files.write(folder.resolve(name + ".jsonl"), rows.map(Json::text).toList());
    }

    @Test
    void theSettingAppliesToCommandServerAndReward() throws IOException {
        Path model = Golden.path("scorers", "deberta-v2_pair");
        Path data = data("rows", Stream.of("red", "green").map(text -> Map.of("prompt", "house", "completion", text)));
        Cli guessed = run("score", "--reward", model, "--data", data);
        assertThat(guessed.err()).contains("scorer input: a pair of texts").containsOnlyOnce("scorer_input");
        Cli changed = run("score", "--reward", model, "--data", data, "--scorer_input", "format=text,pooling=mean");
        assertThat(changed.err()).contains("plain text; the head reads the mean").doesNotContain("warning");
        double expected = score(changed, "/score");
        assertThat(expected).isNotCloseTo(score(guessed, "/score"), within(1e-3));

        try (RunningCommand server = RunningCommand.start("serve", "--model", model.toString(), "--dtype", "fp32",
                "--port", "0", "--scorer_input", "format=text,pooling=mean")) {
            JsonNode reply = Json.MAPPER.readTree(new RawClient(URI.create(server.address())).send("POST", "/v1/score",
                    Json.text(Map.of("text_1", "house", "text_2", "red")), "Content-Type: application/json").body());
            assertThat(reply.at("/data/0/score").doubleValue()).isCloseTo(expected, within(1e-5));
        }
        String choice = "model(path=" + model + ", dtype=fp32, scorer_input=[format=text,pooling=mean])";
        try (ModelReward reward = ((ModelReward.Settings) RewardRules.parse(List.of(choice)).getFirst().settings())
                .open()) {
            List<Score> scores = reward.scoreAll(List.of(new RewardInput(List.of(Message.user("house")), "house", "red",
                    new int[0], new float[0], StopReason.END_TOKEN, Map.of(), 0)));
            assertThat(scores.getFirst().total()).isCloseTo(expected, within(1e-5));
        }
    }

    @ParameterizedTest
    @CsvSource({"system_prompts=true, false", "reasoning=always, true"})
    void allStagesReadTheSameAnswer(String input, boolean readsReasoning) throws IOException {
        String answer = "<think>the red house, the garden</think> green";
        Path data = data("pairs", Stream.of(Map.of("prompt", "house", "chosen", answer, "rejected", "red")));
        Path out = folder.resolve("run");
        Path model = out.resolve("model");
        run("reward", "--model", Golden.path("scorers", "cross_encoder"), "--data", data, "--out", out, "--max_steps",
                1,
                "--learning_rate", 1e-12, "--disable_dropout", true, "--verdict", false, "--scorer_input", input);
        Cli scoring = run("score", "--reward", model, "--data", data);
        double expected = score(scoring, "/chosen");
        assertThat(first(out.resolve("metrics.jsonl"), "margin")).isCloseTo(score(scoring, "/margin"), within(1e-5));

        run("gate", "--reward_model", model, "--out", folder.resolve("gate"), "--gate_accuracy", 0.5, "--data",
                data("both", Stream.of(Map.of("prompt", "house", "chosen", answer, "rejected", "red"),
                        Map.of("prompt", "house", "chosen", "red", "rejected", answer))));
        assertThat(first(folder.resolve("gate/scores.jsonl"), "chosen")).isCloseTo(expected, within(1e-5));
        assertThat(reward(model, answer)).isCloseTo(expected, within(1e-5));
        assertThat(reward(model, "green") != reward(model, answer)).isEqualTo(readsReasoning);
        try (RunningCommand server = RunningCommand.start("serve", "--model", model.toString(), "--dtype", "fp32",
                "--port", "0")) {
            JsonNode reply = Json.MAPPER.readTree(new RawClient(URI.create(server.address())).send("POST", "/v1/score",
                    Json.text(Map.of("text_1", "house", "text_2", answer, "truncate_prompt_tokens",
                            readsReasoning ? -1 : 14)),
                    "Content-Type: application/json").body());
            assertThat(reply.at("/data/0/score").doubleValue()).isCloseTo(expected, within(1e-5));
        }

        Path config = model.resolve("config.json"); // as earlier versions stored it
        Files.writeString(config, Files.readString(config).replaceFirst(",\\s*\"reasoning\" : \"\\w+\"", ""));
        Cli stored = run("score", "--reward", model, "--data", data);
        assertThat(stored.err()).containsOnlyOnce("as a reward it gets only the answers");
        assertThat(score(stored, "/chosen_tokens")).isGreaterThan(10);
        assertThat(reward(model, answer)).isEqualTo(reward(model, "green"));
    }

    @Test
    void theGateOpensAMergedQloraModelAsItsTrainingDid() throws IOException {
        Path data = data("both", Stream.of(Map.of("prompt", "house", "chosen", "green", "rejected", "red"),
                Map.of("prompt", "house", "chosen", "red", "rejected", "green")));
        Path model = folder.resolve("run/model");
        run("reward", "--model", Cli.MODEL, "--data", data, "--out", folder.resolve("run"), "--max_steps", 2,
                "--train_mode", "qlora", "--merge_adapter", true, "--normalise_scores", true, "--verdict", false);
        Function<String, String> gate = out -> run("gate", "--reward_model", model, "--data", data, "--gate_accuracy",
                0.5,
                "--out", folder.resolve(out)).out();

        Path aside = Files.move(model.resolve("model.safetensors"), folder.resolve("aside"));
        assertThat(gate.apply("quantised")).contains("on its quantised base");
        Files.move(aside, model.resolve("model.safetensors"));
        Files.writeString(folder.resolve("run/model-adapter/adapter_config.json"), "{}");
        assertThat(gate.apply("dense")).doesNotContain("quantised base");
        assertThat(first(folder.resolve("quantised/scores.jsonl"), "chosen"))
                .isCloseTo(first(folder.resolve("dense/scores.jsonl"), "chosen"), within(1e-3));
    }

    private static double first(Path rows, String key) throws IOException {
        return Json.MAPPER.readTree(Files.readAllLines(rows).getFirst()).path(key).doubleValue();
    }

    private static double reward(Path model, String answer) {
        try (ModelReward reward = ((ModelReward.Settings) RewardRules
                .parse(List.of("model(path=" + model + ", dtype=fp32)")).getFirst().settings()).open()) {
            return reward.scoreAll(List.of(RewardInput.text("house", answer, Map.of()))).getFirst().total();
        }
    }

    @Test
    void aPairNeedsNoBlankBetweenItsTexts() throws IOException {
        Path data = data("pairs", Stream.of(Map.of("prompt", "house", "chosen", "red", "rejected", "green")));
        assertThat(run("reward", "--model", Golden.path("scorers", "cross_encoder"), "--data", data, "--out",
                folder.resolve("run"), "--max_steps", 1, "--verdict", false).err()).doesNotContain("without a space");
    }

    @Test
    void aLanguageModelRefusesTheSetting() {
        assertThat(Cli.model("score", "--data", "rows.jsonl", "--scorer_input", "format=pair").refusal())
                .contains("scorer_input", "for a language model");
        assertThat(Cli.model("serve", "--port", "0", "--scorer_input", "format=pair").refusal())
                .contains("scorer_input", "no model has a score head");
    }

    @ParameterizedTest
    @CsvSource({"gpt2, full", "safe_rlhf, lora", "cross_encoder, full", "deberta-v2_pair, lora"})
    void trainingStartsFromTheAuthorsScoresAndSavesTheInput(String name, String mode) throws IOException {
        Path model = Golden.path("scorers", name);
        JsonNode golden = Golden.json(model.resolve("golden.json"));
        Path data = data("pairs", Stream.of(Map.of("prompt", golden.at("/rows/0/prompt"), "chosen",
                golden.at("/rows/0/completion"), "rejected", golden.at("/rows/1/completion"))));
        double margin = golden.at("/scores/0").doubleValue() - golden.at("/scores/1").doubleValue();
        Path out = folder.resolve("run");
        Cli training = run("reward", "--model", model, "--data", data, "--out", out, "--train_mode", mode,
                "--max_steps", 1, "--learning_rate", 1e-12, "--disable_dropout", true, "--verdict", false);
        assertThat(training.err()).containsOnlyOnce("scorer input: ").doesNotContain("position early");
        assertThat(Json.MAPPER.readTree(Files.readAllLines(out.resolve("metrics.jsonl")).getFirst()).path("loss")
                .doubleValue()).isCloseTo(Math.log1p(Math.exp(-margin)), within(1e-5));
        Cli scoring = run("score", "--reward", out.resolve("model"), "--data", data);
        assertThat(score(scoring, "/margin")).isCloseTo(margin, within(1e-5));
        assertThat(scoring.err()).doesNotContain("scorer_input");
    }

    @ParameterizedTest
    @CsvSource({"decoder, full, 'lasttoken pooling, Normalize'", "decoder_chat, full, in the frame",
            "dense, lora, 'max pooling, Dense, Dense'"})
    void aClassifierKeepsItsModulesAndPrefix(String name, String mode, String modules) throws IOException {
        Path data = data("classes", IntStream.range(0, 12).mapToObj(
                i -> Map.of("text", (i % 2 == 0 ? "red " : "garden ") + i, "label", i % 2 == 0 ? "colour" : "place")));
        Path out = folder.resolve("run");
        run("train", "--model", Golden.path("sentence_models", name), "--data", data, "--out", out, "--scorer_input",
                PREFIX, "--train_mode", mode, "--head_fit", "first", "--max_steps", 2);
        Cli saved = run("score", "--reward", out.resolve("model"), "--data", data);
        assertThat(saved.err()).contains("\"the house: \"", modules);
        Cli typed = run("score", "--reward", out.resolve("model"), "--scorer_input", "prefix=", "--data",
                data("typed", Stream.of(Map.of("text", "the house: red 0"))));
        assertThat(score(saved, "/scores/colour")).isCloseTo(score(typed, "/scores/colour"), within(1e-4));
    }
}
