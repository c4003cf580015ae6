package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.page.RunningCommand;
import dev.hone.reward.BatchReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.StopReason;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.serve.openai.SmallServer;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ReplyFormat;
import dev.hone.train.report.RunHistory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A served reward model against the same model in the process. */
@Tag("slow")
class ServedScoresTest {
    private static final List<String> ANSWERS = List.of("Paris", "I do not know.", "Rome, or 巴黎");

    @TempDir
    private static Path folder;

    @BeforeAll
    static void write() throws IOException {
        Path reward = SmallServer.folder(Files.createDirectory(folder.resolve("reward")));
        for (String name : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("runs", "init_reward").resolve(name), reward.resolve(name),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Files.writeString(reward.resolve("chat_template.jinja"), ChatTemplate.named("chatml-tools").source());
    }

    private static String reward() { return folder.resolve("reward").toString(); }

    private static RunningCommand serve() {
        return RunningCommand.start("serve", "--model", reward(), "--served_model_name", "reward", "--dtype", "fp32",
                "--port", "0");
    }

    private static JsonNode post(RunningCommand server, String path, Object body) throws IOException {
        return Json.MAPPER.readTree(new RawClient(URI.create(server.address()))
                .send("POST", path, Json.text(body), "Content-Type: application/json").body());
    }

    private static double[] numbers(JsonNode list, String pointer) {
        assertThat(list.size()).as("%s", list).isPositive();
        return list.valueStream().mapToDouble(each -> each.at(pointer).doubleValue()).toArray();
    }

    private static double[] scored(Function<String, Object> row) throws IOException {
        Path data = Files.write(folder.resolve("rows.jsonl"), ANSWERS.stream().map(row).map(Json::text).toList());
        Cli score = Cli.run("score", "--reward", reward(), "--data", data.toString(), "--dtype", "fp32");
        assertThat(score.code()).as(score.err()).isZero();
        return score.out().lines().mapToDouble(line -> Json.MAPPER.readTree(line).path("score").doubleValue())
                .toArray();
    }

    @Test
    void aVeryLongAnswerIsRefusedOrCut() throws IOException {
        try (RunningCommand server = serve()) {
            String log = "It is late. ".repeat(400_000);
            assertThat(post(server, "/v1/score", Map.of("text_1", "Log?", "text_2", log)).toString())
                    .contains("characters, which is far too long");
            Function<String, Object> cut = text -> Map.of("text_1", "Log?", "text_2", text, "truncate_prompt_tokens",
                    64);
            assertThat(numbers(post(server, "/v1/score", cut.apply(log)).path("data"), "/score")).isEqualTo(
                    numbers(post(server, "/v1/score", cut.apply(log.substring(0, 3000))).path("data"), "/score"));
        }
    }

    @Test
    void allRoutesGiveTheScoresOfTheCommand() throws IOException {
        double[] pairs = scored(answer -> Map.of("prompt", "Capital?", "completion", answer));
        double[] texts = scored(answer -> Map.of("text", answer));
        try (RunningCommand server = serve()) {
            assertThat(numbers(post(server, "/v1/score", Map.of("text_1", "Capital?", "text_2", ANSWERS)).path("data"),
                    "/score")).containsExactly(pairs, within(1e-5));
            assertThat(
                    numbers(post(server, "/classify", Map.of("input", ANSWERS, "use_activation", false)).path("data"),
                            "/probs/0"))
                    .containsExactly(texts, within(1e-5));
            double[] rising = Arrays.stream(pairs).sorted().toArray();
            assertThat(numbers(post(server, "/v1/rerank", Map.of("query", "Capital?", "documents", ANSWERS, "top_n", 2))
                    .path("results"), "/relevance_score"))
                    .containsExactly(new double[]{rising[2], rising[1]}, within(1e-5));
            assertThat(post(server, "/v1/score", Map.of("text_1", List.of("a", "b"), "text_2", ANSWERS))
                    .at("/error/param").asString()).isEqualTo("text_1");
            assertThat(post(server, "/v1/completions", Map.of("prompt", "a")).at("/error/message").asString())
                    .contains("use /v1/score");
        }
    }

    private static double[] rewards(String reward, List<RewardInput> inputs) throws Exception {
        RewardFunction function = ((RewardSpec) RewardRules.parse(List.of(reward)).getFirst().settings()).open();
        try (AutoCloseable _ = (AutoCloseable) function) {
            return ((BatchReward) function).scoreAll(inputs).stream().mapToDouble(Score::total).toArray();
        }
    }

    @Test
    void toolCallsCountAsWithTheLocalModel() throws Exception {
        ReplyFormat format = ReplyFormat.DEFAULT.withTools(List.of(Map.of("name", "weather")));
        String call = "I look.<tool_call>{\"name\": \"weather\", \"arguments\": {\"city\": \"%s\"}}</tool_call>";
        List<RewardInput> inputs = Stream.of("I look.", call.formatted("Oslo"), call.formatted("Rome"))
                .map(text -> new RewardInput(List.of(Message.user("Rain?")), "Rain?", text, new int[0], new float[0],
                        StopReason.END_TOKEN, Map.of(), 0, "", format.read(text)))
                .toList();
        double[] local = rewards("model(path=" + reward() + ", dtype=fp32)", inputs);
        try (RunningCommand server = serve()) {
            assertThat(rewards("http(url=" + server.address() + "/score)", inputs)).doesNotHaveDuplicates()
                    .containsExactly(local, within(1e-5));
        }
    }

    private static RunHistory grpo(String name, String reward) throws IOException {
        Path data = Files.write(folder.resolve("prompts.jsonl"), ANSWERS.stream().map(text -> Json.text(Map.of("prompt",
                List.of(Map.of("role", "system", "content", "Be brief."), Map.of("role", "user", "content", text)))))
                .toList());
        Cli run = Cli.run("grpo", "--model", Cli.MODEL.toString(), "--chat_template", "chatml", "--data",
                data.toString(), "--reward", reward, "--out", folder.resolve(name).toString(), "--max_steps", "3",
                "--num_generations", "4", "--per_device_train_batch_size", "8", "--max_completion_length", "6",
                "--learning_rate", "1e-3", "--logging_steps", "1", "--dtype", "fp32", "--samples", "0");
        assertThat(run.code()).as(run.err()).isZero();
        return RunHistory.read(folder.resolve(name).resolve("metrics.jsonl"));
    }

    @Test
    void grpoTakesTheSameStepsAsWithTheLocalModel() throws IOException {
        RunHistory local = grpo("local", "model(path=" + reward() + ", dtype=fp32)");
        try (RunningCommand server = serve()) {
            RunHistory served = grpo("served", "http(url=" + server.address() + "/score)");
            for (String metric : List.of("reward", "reward_std", "grad_norm")) {
                assertThat(served.curve(metric).ys()).hasSize(3).doesNotContain(0)
                        .containsExactly(local.curve(metric).ys(), within(1e-5));
            }
        }
    }

    @Test
    void limitsCutTheTextsAndKeepTheTemplate() throws IOException {
        String longText = "a" + " a".repeat(3000);
        try (RunningCommand server = serve()) {
            JsonNode expected = post(server, "/score", Map.of("text_1", "a", "text_2", "a a a"));
            int tokens = expected.at("/usage/prompt_tokens").intValue();
            for (Map<String, ?> request : List.of(
                    Map.of("text_1", longText, "text_2", longText, "max_tokens_per_query", 1, "max_tokens_per_doc", 3),
                    Map.of("text_1", "a", "text_2", longText, "truncate_prompt_tokens", tokens))) {
                assertThat(post(server, "/score", request).path("data")).isEqualTo(expected.path("data"));
            }
            assertThat(post(server, "/classify", Map.of("input", longText, "truncate_prompt_tokens", -1)).path("data"))
                    .hasSize(1);
            assertThat(post(server, "/rerank", Map.of("query", "a", "documents", ANSWERS, "truncate_prompt_tokens", 2))
                    .at("/error/message").asString()).contains("raise truncate_prompt_tokens");
        }
    }
}
