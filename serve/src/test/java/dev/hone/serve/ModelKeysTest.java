package dev.hone.serve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelKeysTest {
    private static final String CLIENT = "key-of-clients";
    private static final String TRAINING = "key-of-trainings";
    private static final Route.Handler EMPTY = _ -> Response.json(Map.of());
    private static final List<Route> CLOSED = List.of(Route.post("/v1/fine_tuning/jobs", "", EMPTY),
            Route.get("/v1/files/{id}", EMPTY), Route.delete("/v1/models/{name...}", "", EMPTY));

    /** A server without a training key can still have the files and models of earlier jobs. */
    @ParameterizedTest
    @ValueSource(strings = {TRAINING, ""})
    void theKeyOfChatClientsOpensOnlyTheModels(String training) throws IOException {
        ModelKeys keys = ModelKeys.read(ServerSettings.local(), true,
                Map.of("HONE_API_KEY", CLIENT, "HONE_TRAINING_KEY", training));
        try (WebServer server = WebServer.start(ServerSettings.local(), keys.own(),
                Stream.concat(CLOSED.stream(), Stream.of(Route.get("/v1/models/{name...}", EMPTY))).toList(), _ -> {},
                keys.clients(CLOSED))) {
            RawClient client = new RawClient(server);
            String cookie = client.send("POST", "/login", "key=" + CLIENT).header("Set-Cookie").split(";")[0];
            for (String header : List.of("Authorization: Bearer " + CLIENT, "X-Api-Key: " + CLIENT,
                    "Cookie: " + cookie)) {
                assertThat(client.send("GET", "/v1/models/a", "", header).status()).isEqualTo(200);
                assertThat(client.send("HEAD", "/v1//files/a", "", header).status()).isEqualTo(403);
                for (Route route : CLOSED) {
                    String path = route.path().replaceAll("\\{.*}", "a");
                    assertThat(client.send(route.method(), path, "", header)).returns(403, RawClient.Answer::status)
                            .extracting(RawClient.Answer::body).asString().contains("HONE_TRAINING_KEY");
                    assertThat(client.send(route.method(), path, "", "X-Api-Key: " + TRAINING).status())
                            .isEqualTo(training.isEmpty() ? 401 : 200);
                }
            }
        }
    }

    @Test
    void aServerThatTrainsNeedsBothKeysOrNone() {
        ModelKeys.requireForTraining(ServerSettings.local(), Map.of());
        assertThatThrownBy(() -> ModelKeys.requireForTraining(ServerSettings.local(), Map.of("HONE_API_KEY", CLIENT)))
                .isInstanceOf(ConfigException.class).hasMessageContaining("HONE_TRAINING_KEY");
        assertThat(ModelKeys.read(ServerSettings.local(), false, Map.of("HONE_TRAINING_KEY", TRAINING)).own())
                .isEmpty();
    }
}
