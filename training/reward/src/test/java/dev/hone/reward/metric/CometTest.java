package dev.hone.reward.metric;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.Rule;
import dev.hone.tensor.pickle.TorchFileException;
import dev.hone.testkit.Golden;
import dev.hone.testkit.HubServer;
import dev.hone.testkit.UsedJson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code testing/fixtures/metric_fixtures.py} writes the checkpoints and their scores with the package unbabel-comet. */
@Tag("golden")
class CometTest {
    private static final String WEIGHTS = "checkpoints/model.ckpt";
    private static final Path ENCODER = Golden.path("comet", "encoder");
    private static final UsedJson GOLDEN = UsedJson.read(Golden.path("comet", "golden.json"));
    private static final List<RewardInput> ROWS = GOLDEN.get("rows").valueStream()
            .map(row -> RewardInput.text("", row.get("mt").stringValue(),
                    Map.of("source", row.get("src").stringValue(), "answer", row.get("ref").stringValue())))
            .toList();

    @TempDir
    Path folder;

    private static Comet open(Path model, String more) {
        return (Comet) Rule.of("comet(\"" + model + "\", device=cpu, encoder=\"" + ENCODER + "\"" + more + ")");
    }

    private static double[] totals(List<Score> scores) { return scores.stream().mapToDouble(Score::total).toArray(); }

    private static double[] expected(String model) { return GOLDEN.get("scores").get(model).doubles(); }

    /** Copies a model and replaces a text in both files. Texts in the checkpoint must keep their length. */
    private Path changed(String from, String to) throws IOException {
        Files.createDirectories(folder.resolve("checkpoints"));
        for (String file : List.of("hparams.yaml", WEIGHTS)) {
            String bytes = Files.readString(Golden.path("comet", "sparsemax", file), StandardCharsets.ISO_8859_1);
            boolean keeps = file.equals(WEIGHTS) && from.length() != to.length();
            Files.writeString(folder.resolve(file), keeps ? bytes : bytes.replace(from, to),
                    StandardCharsets.ISO_8859_1);
        }
        return folder;
    }

    @ParameterizedTest
    @ValueSource(strings = {"sparsemax", "reference_free", "one_layer"})
    void scoresOfThePackage(String model) {
        try (Comet metric = open(Golden.path("comet", model), "")) {
            assertThat(totals(metric.scoreAll(ROWS))).containsExactly(expected(model), within(1e-6));
            assertThat(metric.scoreAll(List.of())).isEmpty();
        }
    }

    @Test
    void batchesDoNotChangeTheScores() {
        RewardInput truncated = ROWS.getLast();
        List<RewardInput> many = IntStream.range(0, 300).mapToObj(i -> truncated.answered(truncated.completion() + i))
                .toList();
        try (Comet metric = open(Golden.path("comet", "reference_free"), "")) {
            assertThat(totals(metric.scoreAll(many))).hasSize(300)
                    .containsOnly(new double[]{expected("reference_free")[ROWS.size() - 1]}, within(1e-6));
        }
    }

    @Test
    void missingColumnsAndSeveralReferences() {
        try (Comet metric = open(Golden.path("comet", "sparsemax"), ", source=de, fact=en")) {
            List<Score> scores = metric.scoreAll(Stream.of(Map.of("en", "a boat"), Map.of("de", "das Boot"),
                    Map.of("de", "das Boot", "en", "a boat"), Map.of("de", "das Boot", "en", "no sails"),
                    Map.of("de", "das Boot", "en", "[\"a boat\", \"no sails\"]"))
                    .map(columns -> RewardInput.text("", "the boat", columns)).toList());
            assertThat(scores).extracting(Score::usable).containsExactly(false, false, true, true, true);
            assertThat(scores.get(0).toString()).contains("no column de", "source=COLUMN");
            assertThat(scores.get(1)).isEqualTo(References.missing("en"));
            assertThat(scores.get(4).total()).isCloseTo(Math.max(scores.get(2).total(), scores.get(3).total()),
                    within(1e-6));
        }
    }

    @Test
    void aReferenceFreeModelNeedsOnlyTheSource() {
        Path model = Golden.path("comet", "reference_free");
        RewardInput row = ROWS.getFirst();
        try (Comet metric = open(model, ", source=\"\"")) {
            assertThat(metric.score(RewardInput.text(row.fact("source").orElseThrow(), row.completion(), Map.of()))
                    .total()).isCloseTo(expected("reference_free")[0], within(1e-6));
        }
        assertThatThrownBy(() -> open(model, ", fact=answer")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("reference-free: remove fact");
    }

    @Test
    void theEncoderComesFromTheHubWithoutItsWeights() throws IOException {
        String rule = "comet(\"" + Golden.path("comet", "sparsemax") + "\", device=cpu)";
        try (HubServer server = new HubServer()) {
            Map<String, String> variables = Map.of("HF_HUB_OFFLINE", "0", "HF_ENDPOINT", server.address().toString(),
                    "HF_HOME", folder.toString(), "HF_TOKEN", HubServer.TOKEN);
            variables.forEach(System::setProperty);
            try {
                assertThatThrownBy(() -> Rule.of(rule)).isInstanceOf(ModelException.class)
                        .hasMessageContainingAll("pretrained_model is tiny/encoder", "encoder=FOLDER");
                server.put("models/tiny/encoder", HubServer.Access.ALL,
                        Map.of("config.json", Files.readAllBytes(ENCODER.resolve("config.json")), "tokenizer.json",
                                Files.readAllBytes(ENCODER.resolve("tokenizer.json")), "model.safetensors",
                                new byte[8]));
                try (Comet metric = (Comet) Rule.of(rule)) {
                    assertThat(totals(metric.scoreAll(ROWS))).containsExactly(expected("sparsemax"), within(1e-6));
                }
                assertThat(server.requests()).noneMatch(request -> request.contains("safetensors"));
            } finally {
                variables.keySet().forEach(System::clearProperty);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            regression_metric | xcomet_metric  | class_identifier is xcomet_metric | one sequence
            regression_metric | unified_metric | class_identifier is unified_metric | expected regression_metric
            regression_metric | ranking_metric | class_identifier is ranking_metric | distances
            class_identifier  | kind           | class_identifier is missing | hparams.yaml
            'pool: avg'       | 'pool: ['      | hparams.yaml cannot be read | download the file again
            XLM-RoBERTa       | Other-Model    | encoder_model is Other-Model | expected XLM-RoBERTa
            avg               | max            | pool is max | expected avg
            Tanh              | Mish           | activations is Mish | expected Tanh or Sigmoid
            mix               | 100            | layer is 100 | from 0 to 2
            state_dict        | other_dict     | no tensors under state_dict | model.ckpt
            .gamma            | .delta         | missing: layerwise_attention.gamma | model.ckpt
            """)
    void otherModelsAreRefused(String from, String to, String found, String more) throws IOException {
        Path model = changed(from, to);
        assertThatThrownBy(() -> open(model, "")).isInstanceOf(ModelException.class).hasMessageContainingAll(found,
                more);
    }

    @Test
    void sparsemaxPatchSelectsSoftmax() throws IOException {
        try (CometCheckpoint checkpoint = CometCheckpoint.open(changed("sparsemax", "sparsemax_patch"))) {
            assertThat(checkpoint.sparsemax()).isFalse();
        }
    }

    @Test
    void missingAndDamagedFiles() throws IOException {
        assertThatThrownBy(() -> open(folder.resolve("absent"), "")).hasMessageContainingAll("no folder", "absent");
        assertThatThrownBy(() -> open(folder, "")).hasMessageContaining("no hparams.yaml in " + folder);
        Files.copy(Golden.path("comet", "sparsemax", "hparams.yaml"), folder.resolve("hparams.yaml"));
        assertThatThrownBy(() -> open(folder, "")).hasMessageContaining("no " + WEIGHTS + " in " + folder);
        Files.writeString(Files.createDirectory(folder.resolve("checkpoints")).resolve("model.ckpt"), "version 1");
        assertThatThrownBy(() -> open(folder, "")).isInstanceOf(TorchFileException.class)
                .hasMessageContaining("Download the file again");
    }

    @Test
    void anotherEncoderIsRefused() throws IOException {
        Comet.Settings settings = new Comet.Settings(Golden.path("comet", "sparsemax"), "source", Optional.empty(),
                Optional.of(folder), "cpu");
        String config = Files.readString(ENCODER.resolve("config.json"));
        Files.copy(ENCODER.resolve("tokenizer.json"), folder.resolve("tokenizer.json"));
        Files.writeString(folder.resolve("config.json"), config.replace("xlm-roberta", "bert"));
        assertThatThrownBy(settings::open).isInstanceOf(ModelException.class).hasMessageContaining("xlm-roberta");
        Files.writeString(folder.resolve("config.json"), config.replace("\"hidden_size\": 8", "\"hidden_size\": 16"));
        assertThatThrownBy(settings::open).isInstanceOf(ModelException.class).hasMessageContaining("disagree");
    }

    @Test
    void sparsemaxIsTheNearestDistribution() {
        assertThat(CometModel.sparsemax(new double[]{0.4, -0.9, 0.7})).containsExactly(new double[]{0.35, 0, 0.65},
                within(1e-12));
        assertThat(CometModel.sparsemax(new double[]{0, 0})).containsExactly(0.5, 0.5);
        assertThat(CometModel.sparsemax(new double[]{5, 0})).containsExactly(1, 0);
    }
}
