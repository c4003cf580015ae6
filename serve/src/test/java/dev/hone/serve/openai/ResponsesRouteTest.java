package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.core.http.StreamResponse;
import com.openai.errors.BadRequestException;
import com.openai.errors.NotFoundException;
import com.openai.helpers.ResponseAccumulator;
import com.openai.models.responses.FunctionTool;
import com.openai.models.responses.Response;
import com.openai.models.responses.ResponseCreateParams;
import com.openai.models.responses.ResponseFunctionToolCall;
import com.openai.models.responses.ResponseInputItem;
import com.openai.models.responses.ResponseStatus;
import com.openai.models.responses.ResponseStreamEvent;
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

/** The Responses API through openai-java, which validates each answer against its types. */
class ResponsesRouteTest {
    private static final String CALL = "<tool_call>\n{\"name\": \"weather\", \"arguments\": {\"city\": \"Oslo\"}}\n</tool_call>";

    private final ScriptedModel model = new ScriptedModel();
    private final WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(), model.routes(),
            System.err::println, PathKeys.NONE);
    private final OpenAIClient client = OpenAIOkHttpClient.builder().baseUrl(server.url() + "/v1").apiKey("none")
            .responseValidation(true).build();

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private static ResponseCreateParams.Builder question(String text) {
        return ResponseCreateParams.builder().model("zeta").input(text).addTool(FunctionTool.builder().name("weather")
                .strict(false).parameters(FunctionTool.Parameters.builder().build()).build());
    }

    private static String text(Response response) {
        return response.output().getLast().asMessage().content().getFirst().asOutputText().text();
    }

    @Test
    void aStreamedCallIsContinuedByItsId() {
        model.willSay("<think>Look it up.</think>One moment.\n" + CALL, "It rains.");
        ResponseAccumulator all = ResponseAccumulator.create();
        StringBuilder pieces = new StringBuilder();
        try (StreamResponse<ResponseStreamEvent> events = client.responses()
                .createStreaming(question("Weather?").instructions("Be brief.").build())) {
            events.stream().forEach(event -> all.accumulate(event).outputTextDelta()
                    .ifPresent(delta -> pieces.append(delta.delta())));
        }
        Response first = all.response();
        assertThat(pieces).hasToString("One moment.");
        assertThat(first.output().getFirst().asReasoning().content().orElseThrow().getFirst().text())
                .isEqualTo("Look it up.");
        ResponseFunctionToolCall call = first.output().get(2).asFunctionCall();
        assertThat(call.arguments()).isEqualTo("{\"city\":\"Oslo\"}");
        assertThat(client.responses().retrieve(first.id()).output()).isEqualTo(first.output());

        Response second = client.responses().create(question("").previousResponseId(first.id())
                .inputOfResponse(List.of(ResponseInputItem.ofFunctionCallOutput(ResponseInputItem.FunctionCallOutput
                        .builder().callId(call.callId()).output("rain").build())))
                .build());
        assertThat(text(second)).isEqualTo("It rains.");
        assertThat(model.requests().getLast().messages()).containsExactly(Message.user("Weather?"),
                Message.assistant("One moment.").withReasoning("Look it up.")
                        .withToolCalls(List.of(new Message.Call(call.callId(), "weather", Map.of("city", "Oslo")))),
                new Message(Role.TOOL, "rain", Map.of("tool_call_id", call.callId())));
    }

    @Test
    void aCallThatBreaksAStrictSchemaIsText() {
        model.willSay(CALL);
        Response response = client.responses().create(ResponseCreateParams.builder().model("zeta").input("Weather?")
                .addTool(FunctionTool.builder().name("weather").strict(true)
                        .parameters(FunctionTool.Parameters.builder().build()).build())
                .build());
        assertThat(text(response)).isEqualTo(CALL);
    }

    @Test
    void aTruncatedResponseIsIncomplete() {
        model.willSay("A long answer with many tokens");
        Response response = client.responses().create(question("Hi").maxOutputTokens(3).build());
        assertThat(response.status()).contains(ResponseStatus.INCOMPLETE);
        assertThat(response.usage().orElseThrow().outputTokens()).isEqualTo(3);
    }

    @Test
    void onlyStoredResponsesCanBeContinued() {
        model.willSay("a", "b");
        String unstored = client.responses().create(question("Hi").store(false).build()).id();
        String deleted = client.responses().create(question("Hi").build()).id();
        client.responses().delete(deleted);
        for (String id : List.of(unstored, deleted, "unknown")) {
            assertThatThrownBy(() -> client.responses().retrieve(id)).isInstanceOf(NotFoundException.class);
            assertThatThrownBy(() -> client.responses().create(question("Hi").previousResponseId(id).build()))
                    .isInstanceOf(BadRequestException.class).hasMessageContaining("Send the whole conversation");
        }
    }

    @Test
    void theStoreDropsWhatWasNotUsedForTheLongestTime() {
        ResponseStore store = new ResponseStore(2, 100);
        store.put("a", List.of(), "");
        store.put("b", List.of(), "");
        store.find("a");
        store.put("c", List.of(), "");
        assertThat(Stream.of("a", "b", "c").filter(id -> store.find(id).isPresent())).containsExactly("a", "c");
        store.put("large", List.of(), "x".repeat(90));
        assertThat(Stream.of("a", "c", "large").filter(id -> store.find(id).isPresent())).containsExactly("large");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'input':[]                                                      | 400 | input is an empty list
            'input':'a','background':true                                   | 400 | background
            'input':'a','conversation':'c'                                  | 400 | conversation
            'input':'a','tools':[{'type':'web_search'}]                     | 400 | no built-in tools
            'input':[{'role':'user','content':[{'type':'input_image'}]}]    | 400 | input[0].content[0].type
            'input':[{'type':'item_reference','id':'msg_1_0'}]              | 404 | there is no item""")
    void refusesByName(String fields, int status, String words) throws IOException {
        RawClient.Answer answer = new RawClient(server).send("POST", "/v1/responses",
                "{" + fields.replace('\'', '"') + "}", "Content-Type: application/json");
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.body()).contains(words);
    }
}
