package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("rounding")
class WeightRoutesTest {
    private static final String KEY = "key-of-the-test";

    @TempDir
    private Path folder;
    private Path shared;
    private SmallServer small;
    private WebServer weights;

    @BeforeEach
    void start() throws IOException {
        shared = Files.createDirectory(folder.resolve("shared"));
        // Drafts would change the last bits of a repeated answer.
        small = SmallServer.start(Files.createDirectory(folder.resolve("model")), DType.FLOAT32, false);
        weights = WebServer.start(ServerSettings.local(), Optional.of(KEY), WeightRoutes.of(small.models(), shared),
                small.log()::add, PathKeys.NONE);
    }

    @AfterEach
    void stop() {
        weights.close();
        small.close();
        assertThat(small.log()).isEmpty();
    }

    private RawClient.Answer post(String path, Map<String, ?> body) throws IOException {
        return new RawClient(weights).send("POST", path, Json.text(body), "Content-Type: application/json",
                "Authorization: Bearer " + KEY);
    }

    private RawClient.Answer reload(Object path) throws IOException {
        return post("/collective_rpc",
                Map.of("method", "reload_weights", "kwargs", Map.of("weights_path", path.toString())));
    }

    private JsonNode completion() throws IOException {
        return small.json("/v1/completions", "{'prompt': [1, 2, 3], 'max_tokens': 4, 'ignore_eos': true, 'seed': 1,"
                + " 'logprobs': 0, 'return_weight_versions': true}").at("/choices/0");
    }

    private Path otherWeights(Path place) {
        try (Decoder other = Decoder.random(HubConfig.read(folder.resolve("model")), 5, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(other, place, ModelFolder.Format.of(DType.FLOAT32));
        }
        return place;
    }

    @Test
    void completionsHaveTheNewWeightsAndTheirLabel() throws IOException {
        JsonNode before = completion();
        assertThat(before.at("/weight_versions/0/version").stringValue()).isEqualTo("default");
        assertThat(reload(otherWeights(shared.resolve("one"))).status()).isEqualTo(200);
        assertThat(post("/update_weight_version", Map.of("new_version", "one")).status()).isEqualTo(200);
        JsonNode after = completion();
        assertThat(after.get("logprobs")).isNotEqualTo(before.get("logprobs"));
        assertThat(after.get("weight_versions")).hasToString("[{\"version\":\"one\",\"start\":0,\"end\":4}]");
        assertThat(new RawClient(weights).send("GET", "/weight_info", "", "Authorization: Bearer " + KEY).body())
                .isEqualTo("{\"weight_version\":\"one\"}");
    }

    @Test
    void theRoutesAreOffByDefaultAndNeedTheKey() throws IOException {
        for (String path : List.of("/collective_rpc", "/v1/load_lora_adapter", "/v1/unload_lora_adapter",
                "/update_weight_version", "/reset_prefix_cache")) {
            assertThat(small.post(path, "{}").status()).as(path).isEqualTo(404);
            assertThat(new RawClient(weights).send("POST", path, "{}", "Content-Type: application/json").status())
                    .as(path).isEqualTo(401);
        }
        assertThatThrownBy(() -> WeightRoutes.require(shared, Optional.empty()))
                .isInstanceOf(ConfigException.class).hasMessageContaining("HONE_TRAINING_KEY");
    }

    @Test
    void onlyFoldersBelowTheChosenOneAreOpened() throws IOException {
        JsonNode before = completion().get("logprobs");
        Path outside = otherWeights(folder.resolve("shared-too"));
        Path linkedFile = otherWeights(shared.resolve("files"));
        Files.delete(linkedFile.resolve("model.safetensors"));
        Files.createSymbolicLink(linkedFile.resolve("model.safetensors"), outside.resolve("model.safetensors"));
        for (Object path : List.of(outside, "../shared-too", shared.resolve("../shared-too"), linkedFile, "org/model",
                Files.createSymbolicLink(shared.resolve("link"), outside), "nul\0")) {
            assertThat(reload(path).body()).as("%s", path).contains("is not a folder below");
            assertThat(post("/v1/load_lora_adapter", Map.of("lora_name", "a", "lora_path", path.toString())).body())
                    .contains("is not a folder below");
        }
        Path indexed = otherWeights(shared.resolve("indexed"));
        Files.delete(indexed.resolve("model.safetensors"));
        Files.writeString(indexed.resolve("model.safetensors.index.json"),
                "{\"weight_map\": {\"model.norm.weight\": \"../../shared-too/model.safetensors\"}}");
        RawClient.Answer answer = reload(indexed);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.body()).contains("file name");
        assertThat(completion().get("logprobs")).isEqualTo(before);
    }

    @Test
    void badRequestsChangeNothing() throws IOException {
        JsonNode before = completion().get("logprobs");
        Path cut = otherWeights(shared.resolve("cut")).resolve("model.safetensors");
        Files.write(cut, Arrays.copyOf(Files.readAllBytes(cut), 5000));
        assertThat(reload("cut").status()).isEqualTo(400);
        assertThat(post("/collective_rpc", Map.of("method", "sleep")).body()).contains("expected reload_weights");
        assertThat(post("/v1/load_lora_adapter", Map.of("lora_name", "a", "lora_path", "cut")).status()).isEqualTo(400);
        assertThat(post("/v1/load_lora_adapter", Map.of("lora_name", SmallServer.MODEL, "lora_path", "cut")).body())
                .contains("a name that no other model has");
        assertThat(post("/v1/unload_lora_adapter", Map.of("lora_name", SmallServer.MODEL)).status()).isEqualTo(404);
        assertThat(small.post("/v1/completions", "{'prompt': [1], 'vllm_xargs': {'hone_draw': [1]}}").status())
                .isEqualTo(400);
        assertThat(completion().get("logprobs")).isEqualTo(before);
    }
}
