package dev.hone.reward.judge.chat;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.reward.judge.HttpService;
import dev.hone.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class ChatServiceTest {
    @TempDir
    Path folder;

    private ChatService service(String url) {
        return new ChatService(url, Optional.of("sk-0123456789abcdef"), new HttpService.Limits(60, 0, 0, 1 << 20),
                Optional.of(folder.resolve("cache.jsonl")), 0);
    }

    private static ChatService.Question question(String model, String text) {
        return new ChatService.Question(model, List.of(Message.user(text)), 64, 0, OptionalLong.empty());
    }

    @Test
    void aReasoningModelGetsTheParametersThatItAccepts() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "fine"); ChatService service = service(mock.url())) {
            assertThat(service.ask(question("reasoner", "one")).text()).contains("fine");
            assertThat(service.ask(question("reasoner", "two")).text()).contains("fine");
            assertThat(service.ask(question("reasoner", "one")).text()).contains("fine");
            assertThat(mock.requests).as("one refusal, two answers, one reply from the cache").hasSize(3);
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
            {"message": {"content": "Score: 1"}, "finish_reason": "content_filter"}        | content filter
            {"message": {"content": null}}                                                 | no text""")
    void anUnfinishedReplyIsNoAnswerAndIsNotCached(String choice, String reason) throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "200 {\"choices\": [" + choice + "], \"usage\": {\"total_tokens\": 9}}");
                ChatService service = service(mock.url())) {
            for (int i = 0; i < 2; i++) {
                ChatService.Reply reply = service.ask(question("m", "q"));
                assertThat(reply.text()).isEmpty();
                assertThat(reply.failure()).contains(reason);
            }
            assertThat(mock.asked).hasSize(2);
            assertThat(service.spent()).isEqualTo(18);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            401 {"error": {"message": "Wrong key: sk-0123456789abcdef."}}   | HTTP 401: Wrong key: ***.
            401 {"error": "The key sk-0123456… has expired"}                | HTTP 401: The key ***… has expired
            404 {"object": "error", "message": "No model\\nnamed m"}        | HTTP 404: No model named m
            422 {"detail": [{"loc": ["body", "n"], "msg": "Not a number"}]} | HTTP 422: body.n: Not a number
            502 <html><h1>Bad Gateway</h1></html>                           | HTTP 502: Bad Gateway
            200 {"error": {"message": "No credit"}}                         | no choices[0].message: No credit""")
    void theServiceExplainsItsErrorWithoutTheKey(String answer, String reason) throws Exception {
        try (ChatMock mock = new ChatMock(_ -> answer); ChatService service = service(mock.url())) {
            assertThat(service.ask(question("m", "q")).failure()).endsWith(reason);
        }
    }

    @Test
    void aQueryStaysAtTheEndOfTheAddressAndItsKeyIsMasked() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "403 open-sesame is wrong for 2024-10-21")) {
            for (String route : List.of("", "chat/completions")) {
                try (ChatService service = service(mock.url() + route + "?api-version=2024-10-21&key=open-sesame")) {
                    assertThat(service.ask(question("m", "q")).failure()).endsWith(": *** is wrong for 2024-10-21");
                }
                assertThat(mock.addresses.getLast())
                        .hasToString("/v1/chat/completions?api-version=2024-10-21&key=open-sesame");
            }
        }
    }

    @Test
    void aSchemaIsStrictAndAllItsPartsHaveTypes() throws Exception {
        try (ChatMock mock = new ChatMock(_ -> "{}"); ChatService service = service(mock.url())) {
            service.ask(new ChatService.Question("m", List.of(Message.user("q")), 64, 0, OptionalLong.empty(),
                    Optional.of(new JudgePrompt("", 1, 10).verdictSchema())));
            JsonNode format = mock.requests.getFirst().at("/response_format/json_schema");
            assertThat(format.path("strict").asBoolean()).isTrue();
            assertThat(format.at("/schema/properties").values()).hasSize(2).allMatch(part -> part.has("type"));
        }
    }
}
