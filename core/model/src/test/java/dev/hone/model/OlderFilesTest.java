package dev.hone.model;

import static dev.hone.model.backbone.DecoderGoldenTest.pack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code testing/fixtures/older_files.py} writes the files, with the results of transformers and the package rwkv. */
class OlderFilesTest {
    @TempDir
    Path temporary;

    @BeforeEach
    void separateCache() { System.setProperty("HF_HOME", temporary.resolve("cache").toString()); }

    @AfterEach
    void usualCache() { System.clearProperty("HF_HOME"); }

    private Path copy(String name) throws IOException {
        Path folder = Files.createDirectory(temporary.resolve(name));
        Path source = Golden.path("older_files", name);
        for (String file : Objects.requireNonNull(source.toFile().list())) { HubFolder.copy(source, folder, file); }
        return folder;
    }

    private static JsonNode golden(String name) { return Golden.json(Golden.path("older_files", name, "golden.json")); }

    private static Packed tokens(String name) {
        return pack(List.of(golden(name).path("ids").valueStream().mapToInt(JsonNode::asInt).toArray()));
    }

    private static void assertLogProbs(Path folder, String name) {
        try (Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(tokens(name), model.vocabulary(), Device.CPU);
            assertThat(model.head().logProbs(Tape.inference(), model.hidden(Tape.inference(), rows), rows).toDoubles())
                    .containsExactly(
                            golden(name).path("logprobs").valueStream().mapToDouble(JsonNode::asDouble).toArray(),
                            within(1e-5));
        }
    }

    @Tag("golden")
    @ParameterizedTest
    @ValueSource(strings = {"zipped", "sequential", "sharded"})
    void pickledWeightsGiveTheLogProbsOfTransformers(String name) {
        assertLogProbs(Golden.path("older_files", name), name);
    }

    @Tag("golden")
    @ParameterizedTest
    @ValueSource(strings = {"rwkv4", "rwkv5", "rwkv6", "rwkv7"})
    void aFileOfRwkvGivesTheLogProbsOfItsPackage(String name) throws IOException {
        Path folder = copy(name);
        assertThatThrownBy(() -> RwkvFolder.of(folder)).hasMessageContainingAll("no tokenizer", "20B_tokenizer.json");
        Files.writeString(folder.resolve("20B_tokenizer.json"), "{}");
        Path converted = RwkvFolder.of(folder.resolve("tiny.pth"));
        assertThat(RwkvFolder.of(folder)).isEqualTo(converted);
        assertThat(converted.resolve("tokenizer.json")).hasContent("{}");
        assertLogProbs(converted, name);
    }

    @Test
    void wrongFilesAreNamed() throws IOException {
        Path other = Files.copy(Golden.path("older_files", "zipped", "pytorch_model.bin"),
                temporary.resolve("other.pth"));
        assertThatThrownBy(() -> RwkvFolder.of(other)).hasMessageContainingAll("other.pth",
                "expected the weights of RWKV");
        Path folder = copy("sharded");
        Files.delete(folder.resolve("pytorch_model-00002-of-00002.bin"));
        assertThatThrownBy(() -> assertLogProbs(folder, "sharded")).isInstanceOf(ModelException.class)
                .hasMessageContainingAll("no such file", "00002-of-00002");
        Files.writeString(folder.resolve("pytorch_model.bin.index.json"),
                "{\"weight_map\": {\"w\": \"../other.pth\"}}");
        assertThatThrownBy(() -> assertLogProbs(folder, "sharded")).hasMessageContaining("files in the same folder");
    }

    /** Both normalisers have the mean 1 and the deviation 2. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            safe_rlhf | {}                                                            | 0 | 1
            safe_rlhf | {"do_normalize": true}                                        | 1 | 2
            safe_rlhf | {"do_normalize": true, "score_type": "cost"}                  | 0 | 2
            open_rlhf | {}                                                            | 0 | 1
            open_rlhf | {"normalize_reward": true, "value_head_prefix": "value_head"} | 1 | 2""")
    void otherScoreHeadsAreReadAndSaved(String name, String keys, double mean, double deviation) throws IOException {
        Path folder = copy(name);
        HubFolder.write(folder.resolve("config.json"),
                HubConfig.read(folder).json().setAll(JsonMapper.shared().readTree(keys).asObject()));
        for (int round = 0; round < 2; round++) {
            assertThat(ScoreConfig.scores(HubConfig.read(folder))).isTrue();
            try (RewardModel model = Models.reward(folder, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
                double[] raw = model.scores(Tape.inference(),
                        TokenBatch.of(tokens(name), model.backbone().vocabulary(), Device.CPU)).toDoubles();
                assertThat(model.normaliser().map(normaliser -> normaliser.apply(raw)).orElse(raw))
                        .containsExactly(new double[]{(golden(name).path("score").asDouble() - mean) / deviation},
                                within(1e-5));
                folder = temporary.resolve("saved" + round);
                ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
            }
        }
    }
}
