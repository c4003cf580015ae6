package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class RemoteChatTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Terminal terminal = Terminal.of(InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(OutputStream.nullOutputStream()));

    @Test
    void printsStreamedRepliesAndRemembersThem() {
        List<JsonNode> asked = new CopyOnWriteArrayList<>();
        List<Route> routes = List.of(
                Route.get("/v1/models", _ -> Response.json(Map.of("data", List.of(Map.of("id", "m"))))),
                Route.post("/v1/chat/completions", "", request -> {
                    asked.add(request.json().json());
                    return Response.events(stream -> {
                        for (String piece : List.of("It is ", "ä.")) {
                            stream.keepAlive();
                            stream.send(Map.of("choices", List.of(Map.of("delta", Map.of("content", piece)))));
                        }
                        stream.done();
                    });
                }));
        try (WebServer server = WebServer.start(ServerSettings.local(), Optional.of("a-long-key"), routes, line -> {},
                PathKeys.NONE);
                RemoteChat chat = new RemoteChat(server.url() + "/v1/", Optional.of("a-long-key"), Optional.empty(),
                        Optional.of("Be kind."),
                        Map.of("seed", 3), terminal)) {
            assertThat(chat.model()).isEqualTo("m");
            assertThat(chat.answer("What?")).isEmpty();
            assertThat(chat.answer("Why?")).isEmpty();
            assertThat(out.toString(StandardCharsets.UTF_8))
                    .isEqualTo("It is ä.\nIt is ä.\n".replace("\n", System.lineSeparator()));
            assertThat(
                    asked.getLast().get("messages").valueStream().map(message -> message.get("content").stringValue()))
                    .containsExactly("Be kind.", "What?", "It is ä.", "Why?");
            assertThat(asked.getLast().get("seed").intValue()).isEqualTo(3);
            chat.temperature(0.5);
            chat.retry();
            assertThat(asked.getLast().get("messages")).isEqualTo(asked.get(1).get("messages"));
            assertThat(asked.getLast().get("temperature").doubleValue()).isEqualTo(0.5);
            assertThat(asked.getLast().get("seed").intValue()).isEqualTo(4);
            assertThat(chat.messages()).hasSize(5);
            assertThatThrownBy(() -> new RemoteChat(server.url() + "/v1", Optional.empty(), Optional.empty(),
                    Optional.empty(), Map.of(), terminal))
                    .isInstanceOf(ModelException.class).hasMessageContaining("401")
                    .hasMessageContaining("the key is missing");
        }
        assertThat(Json.text(asked.getFirst().get("model"))).isEqualTo("\"m\"");
    }
}
