package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.text.Message;
import dev.hone.text.Role;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

class MessagesRouteTest {
    private static final String CALL = "<think>Look.</think>Wait.\n<tool_call>\n"
            + "{\"name\": \"weather\", \"arguments\": {\"city\": \"Oslo\"}}\n</tool_call>";
    private static final String TOOLS = "'tools': [{'name': 'weather', 'input_schema': {'type': 'object'}}], ";
    private static final String THINKING = "'thinking': {'type': 'adaptive'}, ";
    private static final String QUESTION = "'messages': [{'role': 'user', 'content': 'Weather?'}";

    private final ScriptedModel model = new ScriptedModel();
    private final WebServer server = WebServer.start(ServerSettings.local(), Optional.of("secret"), model.routes(),
            System.err::println, PathKeys.NONE);

    @AfterEach
    void close() { server.close(); }

    private String post(String path, String key, String fields) throws IOException {
        return new RawClient(server)
                .send("POST", path, "{" + fields.replace('\'', '"') + "}", "Content-Type: application/json",
                        "x-api-key: " + key)
                .body();
    }

    private JsonNode ask(String fields) throws IOException {
        return Json.MAPPER.readTree(post("/v1/messages", "secret", fields));
    }

    @Test
    void aCallAndItsResultBecomeChatMessages() throws IOException {
        model.willSay(CALL, "It rains.");
        JsonNode first = ask(THINKING + TOOLS + QUESTION + "]");
        assertThat(first.path("content").findValuesAsString("type")).containsExactly("thinking", "text", "tool_use");
        assertThat(first.toString()).contains("\"stop_reason\":\"tool_use\"", "\"input\":{\"city\":\"Oslo\"}");
        JsonNode second = ask(TOOLS + "'system': [{'type': 'text', 'text': 'Be brief.'}], " + QUESTION
                + ", {'role': 'assistant', 'content': " + first.path("content") + "}, {'role': 'user', 'content':"
                + " [{'type': 'tool_result', 'tool_use_id': " + first.at("/content/2/id") + ", 'content': 'rain'}]}]");
        assertThat(second.toString()).contains("\"text\":\"It rains.\"", "end_turn");
        List<Message> seen = model.requests().getLast().messages();
        assertThat(seen).extracting(Message::role).containsExactly(Role.SYSTEM, Role.USER, Role.ASSISTANT, Role.TOOL);
        assertThat(seen).extracting(Message::content).containsExactly("Be brief.", "Weather?", "Wait.", "rain");
        assertThat(seen.get(2).toString()).contains("Look.", "Oslo", first.at("/content/2/id").asString());
    }

    @Test
    void aStreamOpensAndClosesEachBlock() throws IOException {
        model.willSay(CALL);
        String stream = post("/v1/messages", "secret", "'stream': true, " + THINKING + TOOLS + QUESTION + "]");
        assertThat(stream.lines().filter(line -> line.startsWith("event:")).collect(Collectors.joining())
                .replace("event:", ""))
                .matches(
                        " message_start( content_block_start( content_block_delta)+ content_block_stop){3} message_delta message_stop");
        assertThat(stream).contains("\"input\":{}", "input_json_delta", "Oslo");
        assertThat(stream).containsOnlyOnce("signature_delta").containsSubsequence("thinking_delta",
                "\"signature_delta\",\"signature\":\"unsigned\"", "content_block_stop", "text_delta");
    }

    @Test
    void thinkingIsSentOnlyOnRequest() throws IOException {
        for (String thinking : List.of("", "'thinking': {'type': 'disabled'}, ")) {
            model.willSay(CALL, CALL);
            assertThat(ask(thinking + TOOLS + QUESTION + "]").path("content").findValuesAsString("type"))
                    .containsExactly("text", "tool_use");
            assertThat(post("/v1/messages", "secret", "'stream': true, " + thinking + TOOLS + QUESTION + "]"))
                    .contains("\"index\":0,\"content_block\":{\"type\":\"text\"")
                    .doesNotContain("thinking", "signature");
        }
    }

    @Test
    void fieldsForAnthropicsServiceAreIgnored() throws IOException {
        model.willSay("Rain.");
        assertThat(ask("'context_management': {'edits': []}, 'diagnostics': {}, 'speed': 'fast', " + QUESTION + "]")
                .at("/content/0/text").asString()).isEqualTo("Rain.");
        assertThat(ask("'mcp_servers': [{'name': 'a'}], " + QUESTION + "]").toString())
                .contains("invalid_request_error", "mcp_servers");
    }

    @Test
    void theReasonOfTheEndIsNamed() throws IOException {
        model.willSay("one two three", "one two three");
        assertThat(ask("'max_tokens': 1, " + QUESTION + "]").path("stop_reason").asString()).isEqualTo("max_tokens");
        assertThat(ask("'stop_sequences': ['four', 'two'], " + QUESTION + "]").toString())
                .contains("\"stop_reason\":\"stop_sequence\",\"stop_sequence\":\"two\"");
    }

    @Test
    void errorsHaveAnthropicsFormat() throws IOException {
        assertThat(post("/v1/messages", "wrong", QUESTION + "]")).contains("\"type\":\"error\"",
                "authentication_error");
        assertThat(ask("'messages': [{'role': 'user', 'content': [{'type': 'document'}]}]").toString())
                .contains("invalid_request_error", "messages[0].content[0].type");
    }

    @ParameterizedTest
    @CsvSource({"/api/chat, hone export", "/api/embed, no embeddings", "/v1/embeddings, no embeddings",
            "/v1/fine_tuning/jobs, --base_models", "/v1/v1/messages, remove it from the base URL"})
    void missingRoutesNameTheAlternative(String path, String advice) throws IOException {
        assertThat(post(path, "secret", "")).contains(advice);
    }
}
