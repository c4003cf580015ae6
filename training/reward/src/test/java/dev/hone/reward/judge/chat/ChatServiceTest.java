package dev.hone.reward.judge.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.config.io.Sha256;
import dev.hone.reward.judge.HttpService;
import dev.hone.testkit.ChatMock;
import dev.hone.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ChatServiceTest {
    @TempDir
    Path folder;

    private ChatService service(String url) {
        return new ChatService(url, Optional.of("sk-0123456789abcdef"), new HttpService.Limits(60, 1, 0, 1 << 20),
                Optional.of(folder.resolve("cache.jsonl")), 0);
    }

    private static ChatRequest question(String model, String text) {
        return new ChatRequest(model, List.of(Message.user(text)), 64, 0, OptionalLong.empty());
    }

    @Test
    void aReasoningModelGetsTheParametersThatItAccepts() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "fine"); ChatService service = service(mock.url())) {
            assertThat(service.ask(question("reasoner", "one")).text()).contains("fine");
            assertThat(service.ask(question("reasoner", "two")).text()).contains("fine");
            assertThat(service.ask(question("reasoner", "one")).text()).contains("fine");
            assertThat(mock.requests).as("two refusals, the trial, two answers, one reply from the cache").hasSize(5);
            assertThat(mock.requests.getLast().path("max_completion_tokens").asInt()).isEqualTo(64);
            service.ask(question("other", "one"));
            assertThat(mock.requests.getLast().propertyNames()).contains("max_tokens", "temperature");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"message": {"content": "I need a score: 1 to 10"}, "finish_reason": "length"} | 64 tokens; raise max_tokens
            {"message": {"content": null}, "finish_reason": "length"}                      | raise max_tokens
            {"message": {"content": null, "reasoning_content": "score: 1"}}                | only reasoning
            {"message": {"content": "<think>I need a score: 1 to 10"}}                     | only reasoning
            {"message": {"content": null, "refusal": "I will not."}}                       | refused: I will not.
            {"message": {"content": "Score: 1"}, "finish_reason": "content_filter"}        | content filter""")
    void anUnfinishedReplyIsNoAnswerAndIsNotPaidAgain(String choice, String reason) throws Exception {
        try (ChatMock mock = new ChatMock(
                _ -> "200 {\"choices\": [" + choice + "], \"usage\": {\"total_tokens\": 9}}")) {
            for (int spent : new int[]{18, 9}) {
                try (ChatService service = service(mock.url())) {
                    ChatReply reply = service.ask(question("m", "q"));
                    assertThat(reply.text()).isEmpty();
                    assertThat(reply.failure()).contains(reason);
                    assertThat(service.spent()).isEqualTo(spent);
                }
            }
            assertThat(mock.paid()).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            401 {"error": {"message": "Wrong key: sk-0123456789abcdef."}}   | HTTP 401: Wrong key: ***.
            401 {"error": "The key sk-0123456… has expired"}                | HTTP 401: The key ***… has expired
            404 {"object": "error", "message": "No model\\nnamed m"}        | HTTP 404: No model named m
            422 {"detail": [{"loc": ["body", "n"], "msg": "Not a number"}]} | HTTP 422: body.n: Not a number
            502 <html><h1>Bad Gateway</h1></html>                           | HTTP 502: Bad Gateway
            200 {"choices": [{"message": {"content": null}}]}               | the reply has no text
            200 {"error": {"message": "No credit"}}                         | no choices[0].message: No credit""")
    void theServiceExplainsItsErrorWithoutTheKey(String answer, String reason) throws Exception {
        try (ChatMock mock = new ChatMock(_ -> answer); ChatService service = service(mock.url())) {
            assertThatThrownBy(() -> service.ask(question("m", "q"))).isInstanceOf(JudgeException.class)
                    .hasMessageContaining(reason);
        }
    }

    @Test
    void aQueryStaysAtTheEndOfTheAddressAndItsKeyIsMasked() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "403 open-sesame is wrong for 2024-10-21")) {
            for (String route : List.of("", "chat/completions")) {
                try (ChatService service = service(mock.url() + route + "?api-version=2024-10-21&key=open-sesame")) {
                    assertThatThrownBy(() -> service.ask(question("m", "q"))).isInstanceOf(JudgeException.class)
                            .hasMessageContaining(": *** is wrong for 2024-10-21");
                }
                assertThat(mock.addresses.getLast())
                        .hasToString("/v1/chat/completions?api-version=2024-10-21&key=open-sesame");
            }
        }
    }

    @Test
    void aSchemaIsStrictAndAllItsPartsHaveTypes() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "{}"); ChatService service = service(mock.url())) {
            service.ask(new ChatRequest("m", List.of(Message.user("q")), 64, 0, OptionalLong.empty(),
                    Optional.of(new JudgePrompt("", 1, 10).verdictSchema()), false,
                    JsonMapper.shared().readTree("{}")));
            JsonNode format = mock.requests.getFirst().at("/response_format/json_schema");
            assertThat(format.path("strict").asBoolean()).isTrue();
            assertThat(format.at("/schema/properties").values()).hasSize(2).allMatch(part -> part.has("type"));
        }
    }

    /** The refusals of Anthropic, Gemini, Mistral, DeepSeek, and Gemma 2's chat template. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            temperature     | 400 {"error": {"message": "`temperature` is deprecated for this model."}}
            seed            | 400 [{"error": {"message": "Invalid JSON payload received. Unknown name \\"seed\\""}}]
            seed            | 422 {"message": {"detail": [{"type": "extra_forbidden", "loc": ["body", "seed"]}]}}
            response_format | 400 {"error": {"message": "This response_format type is unavailable now"}}
            system          | 400 {"message": "System role not supported"}""")
    void aRefusedPartIsLeftOutAfterOneRefusal(String part, String refusal) throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "fine"); ChatService service = service(mock.url())) {
            mock.refusals.put(part, refusal);
            JsonNode empty = JsonMapper.shared().createObjectNode();
            assertThat(service.askAll(Stream.of("a", "b", "c", "b").map(text -> new ChatRequest("m",
                    List.of(Message.system("Be fair."), Message.user(text)), 64, 0, OptionalLong.of(1),
                    Optional.of(empty), false, empty)).toList(), 8)).hasSize(4)
                    .allMatch(each -> each.text().isPresent());
            assertThat(mock.requests).hasSize(1 + 1 + 3).last().asString().contains("Be fair.", "max_tokens");
        }
    }

    /** OpenAI, Anthropic, OpenRouter and Gemini. */
    @ParameterizedTest
    @ValueSource(strings = {"429 {\"error\": {\"code\": \"insufficient_quota\"}}",
            "400 {\"error\": {\"message\": \"Your credit balance is too low to access the Anthropic API.\"}}", "402",
            "429 [{\"error\": {\"details\": [{\"violations\": [{\"quotaId\": \"GenerateRequestsPerDayPerProject\"}]}]}}]"})
    void endedCreditIsNotRetried(String refusal) throws Exception {
        try (ChatMock mock = new ChatMock(_ -> refusal); ChatService service = service(mock.url())) {
            assertThatThrownBy(() -> service.ask(question("m", "q"))).hasMessageContaining("no credit left");
            assertThat(mock.requests).hasSize(1);
        }
    }

    @Test
    void singlePromptsMayFailButNotManyWithoutACause() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "fine"); ChatService service = service(mock.url())) {
            mock.refusals
                    .putAll(Map.of("odd", "400", "long", "400 {\"error\": {\"code\": \"context_length_exceeded\"}}"));
            Function<String, List<ChatReply>> twelve = word -> service
                    .askAll(IntStream.range(0, 12).mapToObj(i -> question("m", word + i)).toList(), 8);
            assertThat(twelve.apply("long")).allMatch(reply -> reply.failure().contains("context_length"));
            assertThat(service.ask(question("m", "odd")).failure()).contains("HTTP 400");
            assertThatThrownBy(() -> twelve.apply("odd")).isInstanceOf(JudgeException.class);
        }
    }

    /** Of a prompt beyond its context of 4,096 tokens, Ollama reads about 2,050. */
    @ParameterizedTest
    @ValueSource(strings = {"The parcel left the depot late on Monday night. ", "包裹周一很晚才离开仓库。"})
    void aCutPromptGetsNoAnswerUntilTheContextIsLarger(String sentence) throws Exception {
        Iterator<Integer> read = List.of(20, 2050, 4500).iterator();
        try (ChatMock mock = new ChatMock(_ -> "200 {\"choices\": [{\"message\": {\"content\": \"8\"}}], \"usage\":"
                + " {\"prompt_tokens\": " + read.next() + "}}"); ChatService service = service(mock.url())) {
            assertThat(service.ask(question("m", sentence.repeat(450))).failure()).contains("cut the prompt to 2,050");
            assertThat(service.ask(question("m", sentence.repeat(450))).text()).contains("8");
        }
    }

    @Test
    void repliesSurviveANewKeyInTheAddress() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "fine")) {
            for (String key : List.of("spent", "fresh")) {
                try (ChatService service = service(mock.url() + "?key=" + key)) {
                    assertThat(service.ask(question("m", "q")).text()).contains("fine");
                }
            }
            assertThat(mock.paid()).hasSize(1);
        }
    }

    @Test
    void theKeysOfReleasedCachesStay() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "401")) {
            String request = mock.url() + "chat/completions{\"model\":\"m\",\"messages\":[{\"role\":\"user\","
                    + "\"content\":\"q\"}],\"max_tokens\":64,\"temperature\":0.0}";
            Files.writeString(folder.resolve("cache.jsonl"), "{\"reply\":\"<think>Hm.</think>old\",\"key\":\""
                    + HexFormat.of().formatHex(Sha256.newDigest().digest(request.getBytes(StandardCharsets.UTF_8)))
                    + "\"}");
            try (ChatService service = service(mock.url())) {
                assertThat(service.ask(question("m", "q")).text()).contains("old");
            }
        }
    }

    @Test
    void aModelThatRefusesOneTokenGetsSixteen() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> """
                200 {"choices": [{"message": {"content": "A"},
                 "logprobs": {"content": [{"top_logprobs": [{"token": "A", "logprob": 0}]}]}}]}""");
                ChatService service = service(mock.url())) {
            mock.refusals.put("_tokens\":1}", "400 {\"error\": \"Try again with a higher max_tokens.\"}");
            assertThat(service.ask(new ChatRequest("reasoner", List.of(Message.user("A or B?")), 1, 0,
                    OptionalLong.empty(), Optional.empty(), true, JsonMapper.shared().createObjectNode()))
                    .firstTokens()).containsEntry("A", 1.0);
            assertThat(mock.requests.getLast().path("max_completion_tokens").asInt()).isEqualTo(16);
            service.ask(question("reasoner", "Why?"));
            assertThat(mock.requests.getLast().path("max_completion_tokens").asInt()).isEqualTo(64);
        }
    }
}
