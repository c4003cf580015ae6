package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.serve.RawClient;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Answers recorded requests of lm-evaluation-harness as the server did with which it computed its scores. */
class HarnessTest {
    private static final double TOLERANCE = 1e-3;

    @Test
    void requestsOfTheHarness(@TempDir Path folder) throws Exception {
        Optional<Path> file = Shared.path("golden/evaluation/harness.json");
        assumeTrue(file.isPresent(), "no sample files");
        UsedJson golden = UsedJson.read(file.orElseThrow());
        try (SmallServer server = SmallServer.start(folder, 4)) {
            for (UsedJson session : golden.get("sessions")) {
                for (UsedJson call : session.get("calls")) {
                    JsonNode found = answer(server, call);
                    UsedJson expected = call.get("response");
                    if (expected.has("choices")) {
                        for (UsedJson choice : expected.get("choices")) { compare(found.get("choices"), choice); }
                    } else {
                        expected.forEachEntry((name, value) -> {
                            if (!Set.of("max_model_len", "tokenizer_class", "chat_template").contains(name)) {
                                assertThat(found.get(name)).as(name).isEqualTo(value.json());
                            }
                        });
                    }
                }
            }
            server.rest();
        }
        golden.requireUsed(Map.of("\\.(versions\\..*|model)", "how the file was made",
                "\\.sessions\\[]\\.(title|options|results)(\\..*)?", "computed by the harness from these answers",
                "\\.sessions\\[]\\.calls\\[]\\.response\\.(id|object|created|model|usage\\..*)", "of that server",
                "\\.sessions\\[]\\.calls\\[]\\.response\\.(max_model_len|tokenizer_class|chat_template)",
                "the test's model has more positions and a chat template"));
    }

    private static JsonNode answer(SmallServer server, UsedJson call) throws IOException {
        String body = "";
        if (call.get("request").json() instanceof ObjectNode request) {
            if (request.has("model")) { request.put("model", SmallServer.MODEL); }
            body = request.toString();
        }
        RawClient.Answer answer = new RawClient(server.server()).send(call.get("method").stringValue(),
                call.get("path").stringValue(), body, "Content-Type: application/json");
        assertThat(answer.status()).as(answer.body()).isEqualTo(call.get("status").intValue());
        return JsonMapper.shared().readTree(answer.body());
    }

    private static void compare(JsonNode choices, UsedJson expected) {
        JsonNode found = choices.get(expected.get("index").intValue());
        assertThat(found.get("index").intValue()).isEqualTo(expected.get("index").intValue());
        assertThat(found.get("text").stringValue()) // texts have no special tokens; the harness does not read them
                .isEqualTo(expected.get("text").stringValue().replace("<|im_end|>", ""));
        assertThat(found.get("finish_reason").stringValue()).isEqualTo(expected.get("finish_reason").stringValue());
        JsonNode wanted = expected.get("logprobs").json();
        if (wanted.isNull()) { return; }
        JsonNode given = found.get("logprobs");
        assertThat(given.get("tokens")).isEqualTo(wanted.get("tokens"));
        for (int i = 0; i < wanted.get("tokens").size(); i++) {
            near(given.get("token_logprobs").get(i), wanted.get("token_logprobs").get(i));
            JsonNode best = given.get("top_logprobs").get(i);
            for (Map.Entry<String, JsonNode> entry : wanted.get("top_logprobs").get(i).properties()) {
                near(best.path(entry.getKey()), entry.getValue());
            }
        }
    }

    private static void near(JsonNode found, JsonNode expected) {
        if (expected.isNull()) {
            assertThat(found.isNull()).isTrue();
        } else {
            assertThat(found.doubleValue()).isCloseTo(expected.doubleValue(), within(TOLERANCE));
        }
    }
}
