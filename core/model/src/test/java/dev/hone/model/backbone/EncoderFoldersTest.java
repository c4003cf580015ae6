package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.model.family.HeadPlan;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.tensor.safetensors.TensorInfo;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Base models of encoders as they lie in folders: other heads, names without a root, norms under their oldest names.
 */
@Tag("golden")
class EncoderFoldersTest {
    @TempDir
    Path temporary;

    static Stream<Path> encoders() {
        return Golden.folders("models").stream().filter(folder -> Families.encoders()
                .contains(Golden.json(folder.resolve("config.json")).path("model_type").asString("")));
    }

    @ParameterizedTest
    @MethodSource("encoders")
    void aBaseModelGetsAFreshHead(Path folder) throws IOException {
        HubConfig config = HubConfig.read(folder);
        Families.Family family = Families.of(config);
        HeadPlan head = family.head().apply(config);
        String root = family.names().stored().root();
        write(folder, name -> name.startsWith(head.output()) || name.startsWith(head.dense().orElseThrow().name())
                ? ""
                : name.substring(name.startsWith(root) ? root.length() : 0).replace("LayerNorm.weight",
                        "LayerNorm.gamma").replace("LayerNorm.bias", "LayerNorm.beta"),
                family.names().stored().foreign().stream().map(prefix -> prefix + "bias").toList());
        assertThatThrownBy(() -> RewardModel.load(temporary, DType.FLOAT32, TestDevice.HERE))
                .isInstanceOf(ModelException.class).hasMessageContaining("no " + head.output() + ".weight");
        try (RewardModel base = new ScorerLoader(temporary, DType.FLOAT32, TestDevice.HERE, Quantisation.NONE)
                .start(HeadOptions.reward(2).withLabels(4), Optional.empty());
                RewardModel whole = RewardModel.load(folder, DType.FLOAT32, TestDevice.HERE)) {
            HeadPlan.Dense dense = head.dense().orElseThrow();
            List<String> fresh = new ArrayList<>(
                    List.of(head.output() + ".weight", head.output() + ".bias", dense.name() + ".weight"));
            if (dense.bias()) { fresh.add(dense.name() + ".bias"); }
            assertThat(base.fresh()).containsExactlyInAnyOrderElementsOf(fresh);
            for (int i = 0; i < whole.backbone().parameters().size(); i++) {
                assertThat(base.backbone().parameters().get(i).value().toFloats())
                        .containsExactly(whole.backbone().parameters().get(i).value().toFloats());
            }
        }
    }

    @Test
    void xlmRobertaIsRobertaWithAnotherName() {
        HubConfig roberta = HubConfig.read(Golden.path("models", "roberta_seqcls"));
        HubConfig config = HubConfig.parse(roberta.json().put("model_type", "xlm-roberta").toString());
        assertThat(Families.of(config).spec().apply(config)).usingRecursiveComparison()
                .isEqualTo(Families.of(roberta).spec().apply(roberta));
        assertThat(Families.of(config).head().apply(config)).isEqualTo(Families.of(roberta).head().apply(roberta));
        assertThat(Families.of(config).label()).isEqualTo("XLMRoberta");
    }

    @Test
    void whatBelongsToNoHeadIsReported() throws IOException {
        Path folder = encoders().findFirst().orElseThrow();
        write(folder, UnaryOperator.identity(), List.of("surplus.bias"));
        assertThatThrownBy(() -> RewardModel.load(temporary, DType.FLOAT32, TestDevice.HERE))
                .isInstanceOf(ModelException.class).hasMessageContaining("not part of this model: surplus.bias");
    }

    /** The folder's tensors under other names (none for an empty one), with others of one element beside them. */
    private void write(Path folder, UnaryOperator<String> renamed, List<String> more) throws IOException {
        Files.copy(folder.resolve("config.json"), temporary.resolve("config.json"));
        try (SafetensorsFile file = SafetensorsFile.open(folder.resolve("model.safetensors"));
                Arena arena = Arena.ofConfined()) {
            List<SafetensorsEntry> entries = new ArrayList<>();
            for (String name : file.names()) {
                TensorInfo info = file.info(name);
                if (!renamed.apply(name).isEmpty()) {
                    entries.add(SafetensorsEntry.of(renamed.apply(name), info.dtype(), info.shape(), file.data(name)));
                }
            }
            more.forEach(name -> entries
                    .add(SafetensorsEntry.of(name, DType.FLOAT32, new long[]{1}, arena.allocate(4))));
            SafetensorsWriter.write(temporary.resolve("model.safetensors"), entries);
        }
    }

    /** RoBERTa counts positions from behind its padding token, so that two rows of its table are never read. */
    @Test
    void theWindowEndsWithThePositionsOrWhereTheTokenizerSays() throws IOException {
        int bert = Golden.json(Golden.path("models", "bert_seqcls", "config.json")).path("max_position_embeddings")
                .asInt();
        assertThat(Families.window(Golden.path("models", "bert_seqcls"), 100_000)).isEqualTo(bert);
        assertThat(Families.window(Golden.path("models", "bert_seqcls"), 5)).isEqualTo(5);
        JsonNode roberta = Golden.json(Golden.path("models", "roberta_seqcls", "config.json"));
        assertThat(Families.window(Golden.path("models", "roberta_seqcls"), 100_000)).isEqualTo(
                roberta.path("max_position_embeddings").asInt() - roberta.path("pad_token_id").asInt() - 1);
        assertThat(Families.window(Golden.path("models", "llama"), 100_000)).isEqualTo(100_000);
        assertThat(Families.window(Golden.path("tokenizers", "bert_wordpiece"), 100_000)).isEqualTo(100_000);
        Files.copy(Golden.path("models", "bert_seqcls", "config.json"), temporary.resolve("config.json"));
        Files.writeString(temporary.resolve("tokenizer_config.json"), "{\"model_max_length\": 7}");
        assertThat(Families.window(temporary, 100_000)).isEqualTo(7);
        Files.writeString(temporary.resolve("tokenizer_config.json"),
                "{\"model_max_length\": 1000000000000000019884624838656}");
        assertThat(Families.window(temporary, 100_000)).isEqualTo(bert);
    }
}
