package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import module java.base;

import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.pick.BestOf;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.PathKeys;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A server whose scorer prefers the last of four candidates. */
class BestOfRoutesTest {
    private static final String CHAT = "/v1/chat/completions";
    private static final String HI = "{'messages': [{'role': 'user', 'content': 'Hi'}], ";

    private final List<List<Message>> scored = new CopyOnWriteArrayList<>();
    private final List<Passage.Dialogue> asked = new CopyOnWriteArrayList<>();
    private SmallServer server;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        BestOf last = new BestOf(4, (prompt, answers) -> {
            asked.add(prompt);
            scored.add(answers);
            return IntStream.range(0, answers.size()).asDoubleStream().toArray();
        }, _ -> {});
        ServedModels models = new ServedModels(
                model -> LocalModel.open(model, () -> Models.decoder(model, DType.FLOAT32, Device.CPU), "chatml", 8),
                WeightFormat.AUTO, Map::of, Optional.of(last));
        Path config = SmallServer.folder(folder).resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("2048", "1000000"));
        models.add(SmallServer.MODEL, folder);
        server = new SmallServer(models, WebServer.start(ServerSettings.local(), Optional.empty(),
                OpenAiRoutes.of(models, new Metrics()), _ -> {}, PathKeys.NONE), List.of());
    }

    @AfterEach
    void stop() { server.close(); }

    private String best() { return scored.getLast().getLast().content(); }

    private void picks(String route, String body, String text, String tokens) throws IOException {
        JsonNode answer = server.json(route, body + "}");
        assertThat(answer.at(text).asString()).isEqualTo(best());
        assertThat(answer.at("/usage/" + tokens).asInt()).isEqualTo(4 * 5);
        assertThat(server.json(route, body + ", 'best_of': 2}").at("/usage/" + tokens).asInt()).isEqualTo(2 * 5);
        assertThat(server.post(route, body + ", 'best_of': 5}").status()).isEqualTo(400);
    }

    @Test
    void eachRoutePicksAndCountsAllTokens() throws IOException {
        picks(CHAT, HI + "'max_tokens': 5", "/choices/0/message/content", "completion_tokens");
        picks("/v1/completions", "{'prompt': 'Hi', 'max_tokens': 5", "/choices/0/text", "completion_tokens");
        picks("/v1/messages", HI + "'max_tokens': 5", "/content/0/text", "output_tokens");
        picks("/v1/responses", "{'input': 'Hi', 'max_output_tokens': 5", "/output/0/content/0/text", "output_tokens");
    }

    @Test
    void aStreamHasOnlyThePickedAnswer() throws IOException {
        List<JsonNode> chunks = server
                .post(CHAT, HI + "'max_tokens': 5, 'stream': true, 'stream_options': {'include_usage': true}}").body()
                .lines().filter(line -> line.startsWith("data: {"))
                .map(line -> JsonMapper.shared().readTree(line.substring("data: ".length()))).toList();
        assertThat(chunks.stream().map(chunk -> chunk.at("/choices/0/delta/content").asString(""))
                .collect(Collectors.joining())).isEqualTo(best());
        assertThat(chunks.getLast().at("/usage/completion_tokens").asInt()).isEqualTo(4 * 5);
    }

    @Test
    void eachChoiceHasItsCandidatesWithinTheLimits() throws IOException {
        assertThat(server.json(CHAT, HI + "'max_tokens': 5, 'n': 2}").findValuesAsString("content"))
                .containsExactly(scored.getFirst().getLast().content(), best()).doesNotHaveDuplicates();
        assertThat(server.post(CHAT, HI + "'n': 3}").status()).isEqualTo(429);
        assertThat(server.post(CHAT, HI + "'n': 33}").body()).contains("at most 32", "lower n or best_of");
    }

    @Test
    void eachCandidateCallsTheRequiredTool() throws IOException {
        JsonNode answer = server.json(CHAT, HI + """
                'max_tokens': 200, 'tool_choice': 'required', 'tools': [{'type': 'function', 'function': {
                  'name': 'dim', 'parameters': {'type': 'object', 'required': ['to'], 'additionalProperties': false,
                  'properties': {'to': {'enum': [1, 2, 3, 4, 5, 6, 7, 8, 9]}}}}}]}""");
        assertThat(scored.getLast()).hasSizeGreaterThan(1).allMatch(Message::hasToolCalls);
        assertThat(answer.at("/choices/0/message/tool_calls/0/function/arguments").asString())
                .isEqualTo(Json.text(scored.getLast().getLast().toolCalls().getFirst().arguments()));
    }

    @Test
    void aDisconnectStopsAllCandidates() throws IOException {
        LocalModel model = server.models().first().model();
        URI address = URI.create(server.server().url());
        String body = (HI + "'max_tokens': 900000, 'ignore_eos': true, 'stream': true}").replace('\'', '"');
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.getOutputStream().write(("POST " + CHAT + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    + body.length() + "\r\nContent-Type: application/json\r\n\r\n" + body)
                    .getBytes(StandardCharsets.UTF_8));
            await().until(() -> model.load().running() == 4);
        }
        await().until(() -> model.load().running() == 0);
        assertThat(scored).isEmpty();
    }

    @Test
    void aCompletionCountsAllCandidatesAndReportsTheLogProbsOfItsRequest() throws IOException {
        String body = "{'prompt': 'Hi', 'max_tokens': 5, 'temperature': 0, 'logprobs': 1, 'seed': 1, ";
        String first = "/choices/0/logprobs/top_logprobs/0";
        Function<JsonNode, Double> highest = answer -> answer.at(first).valueStream().mapToDouble(JsonNode::asDouble)
                .max().orElseThrow();

        assertThat(
                server.json("/v1/completions", body + "'n': 2, 'best_of': 4}").at("/usage/completion_tokens").asInt())
                .isEqualTo(4 * 5);
        assertThat(highest.apply(server.json("/v1/completions", body + "'best_of': 4}")))
                .isCloseTo(highest.apply(server.json("/v1/completions", body + "'best_of': 1}")), within(1e-4));
    }

    @Test
    void theScorerGetsTheTurnsOfAFormattedPromptAndCandidatesThatDiffer() throws IOException {
        server.json("/v1/completions",
                "{'prompt': '<|im_start|>system\\nBe brief.<|im_end|>\\n<|im_start|>user\\nHi<|im_end|>\\n<|im_start|>assistant\\n',"
                        + " 'max_tokens': 5, 'temperature': 1, 'top_k': 1, 'seed': 1}");

        assertThat(asked.getLast().messages()).containsExactly(Message.system("Be brief."), Message.user("Hi"));
        assertThat(scored.getLast()).hasSize(4);
    }
}
