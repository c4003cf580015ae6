package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.family.TensorNames;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class RewardModelTest {
    private static final int VOCABULARY = 40;
    private static final String DECODER = """
            {"model_type": "qwen2", "vocab_size": 40, "hidden_size": 16, "intermediate_size": 24, "num_hidden_layers": 2,
             "num_attention_heads": 2, "max_position_embeddings": 512, "tie_word_embeddings": true, "eos_token_id": 39,
             "initializer_range": 0.3}""";
    private static final String ENCODER = """
            {"model_type": "roberta", "vocab_size": 40, "hidden_size": 16, "intermediate_size": 24, "pad_token_id": 1,
             "num_hidden_layers": 2, "num_attention_heads": 2, "max_position_embeddings": 102, "type_vocab_size": 1,
             "hidden_dropout_prob": 0.2, "attention_probs_dropout_prob": 0.2, "initializer_range": 0.3}""";

    @TempDir
    Path temporary;

    private static RewardModel model(String config, HeadOptions options) {
        return RewardModel.random(HubConfig.parse(config), options, DType.FLOAT32, Device.CPU);
    }

    /** Rows of many lengths, of which some share a rounded length and some do not. */
    private static List<Encoded> rows() {
        Random random = new Random(3);
        List<Encoded> rows = new ArrayList<>();
        for (int length : new int[]{9, 1, 33, 17, 100, 30, 64, 2, 65}) {
            rows.add(new Encoded(IntStream.range(0, length).map(i -> 2 + random.nextInt(VOCABULARY - 2)).toArray(),
                    new float[length]));
        }
        return rows;
    }

    private static HeadOptions pooled(int labels, Pooling pooling) {
        return new HeadOptions(labels, Optional.of(pooling), OptionalInt.empty(), Optional.empty(), 5, false);
    }

    private static HeadOptions padded(int token) {
        return new HeadOptions(1, Optional.empty(), OptionalInt.of(token), Optional.empty(), 1, false);
    }

    private static TokenBatch packed(List<Encoded> rows) {
        return TokenBatch.of(Packer.batch(rows), VOCABULARY, Device.CPU);
    }

    @ParameterizedTest
    @ValueSource(strings = {DECODER, ENCODER})
    void aScoreDependsOnItsRowAlone(String config) {
        for (Pooling pooling : Pooling.values()) {
            try (RewardModel model = model(config, pooled(2, pooling))) {
                List<Encoded> rows = rows();
                List<double[]> alone = new RewardScorer(model, 1).score(rows);
                List<double[]> together = new RewardScorer(model, 100_000).score(rows);
                List<double[]> reversed = new RewardScorer(model, 150).score(rows.reversed());
                for (int i = 0; i < rows.size(); i++) {
                    assertThat(together.get(i)).containsExactly(alone.get(i), within(1e-5));
                    assertThat(reversed.get(rows.size() - 1 - i)).containsExactly(alone.get(i), within(1e-5));
                }
                assertThat(alone.get(0)[0]).isNotCloseTo(alone.get(3)[0], within(1e-4));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {DECODER, ENCODER})
    void roundedRowsGiveTheSameScoresAndTheFillerIsLeftOut(String config) {
        try (RewardModel model = model(config, HeadOptions.reward(5)); Scope scope = Scope.open()) {
            TokenBatch rounded = TokenBatch.rounded(Packer.batch(rows()), VOCABULARY, Device.CPU);
            assertThat(rounded.sequences()).isEqualTo(rows().size() + 1);
            Tensor scores = model.scores(Tape.inference(), rounded, ForwardOptions.PLAIN, rows().size());
            assertThat(scores.toFloats()).containsExactly(
                    model.scores(Tape.inference(), packed(rows())).toFloats(), within(1e-5f));
        }
    }

    @Test
    void tokenScoresAreThoseOfTheRowsThatEndThere() {
        try (RewardModel model = model(DECODER, HeadOptions.reward(5))) {
            Encoded row = rows().get(5);
            double[] tokens;
            try (Scope scope = Scope.open()) {
                tokens = model.tokenScores(Tape.inference(), packed(List.of(rows().get(4), row)), ForwardOptions.PLAIN)
                        .toDoubles();
            }
            int before = rows().get(4).length();
            assertThat(tokens).hasSize(before + row.length());
            for (int end : new int[]{1, 7, row.length()}) {
                Encoded prefix = new Encoded(java.util.Arrays.copyOf(row.ids(), end), new float[end]);
                assertThat(tokens[before + end - 1]).isCloseTo(
                        new RewardScorer(model, 1000).score(List.of(prefix)).getFirst()[0], within(1e-5));
            }
        }
    }

    /** The tape's gradients of a sum of squared scores against differences, parameter by parameter. */
    @ParameterizedTest
    @ValueSource(strings = {DECODER, ENCODER})
    void gradientsAreThoseOfDifferences(String config) {
        for (Pooling pooling : Pooling.values()) {
            try (RewardModel model = model(config, pooled(3, pooling));
                    Scope scope = Scope.open()) {
                TokenBatch rows = packed(rows());
                Tape tape = Tape.gradients();
                Tensor scores = model.scores(tape, rows, ForwardOptions.PLAIN, rows().size());
                tape.backward(scores, scores.mul(2));
                for (Parameter parameter : model.parameters()) { along(model, parameter, rows); }
            }
        }
    }

    private static void along(RewardModel model, Parameter parameter, TokenBatch rows) {
        try (Scope scope = Scope.open()) {
            Tensor gradient = parameter.gradient().orElseThrow();
            Tensor direction = RandomKey.of(9).normal(1, DType.FLOAT32, Device.CPU, gradient.shape());
            double slope = gradient.mul(direction).sum().item();
            double step = 1e-3;
            parameter.value().addInPlace(direction, step);
            double up = squares(model, rows);
            parameter.value().addInPlace(direction, -2 * step);
            double down = squares(model, rows);
            parameter.value().addInPlace(direction, step);
            double size = Math.sqrt(gradient.square().sum().item());
            assertThat((up - down) / (2 * step)).as(parameter.name()).isCloseTo(slope,
                    within(0.02 * Math.abs(slope) + 0.02 * size + 0.02));
        }
    }

    private static double squares(RewardModel model, TokenBatch rows) {
        double sum = 0;
        for (float score : model.scores(Tape.inference(), rows).toFloats()) { sum += (double) score * score; }
        return sum;
    }

    @Test
    void checkpointedLayersDrawTheSameDropout() {
        float[][] gradients = new float[2][];
        for (int run = 0; run < 2; run++) {
            try (RewardModel model = model(ENCODER, HeadOptions.reward(5)); Scope scope = Scope.open()) {
                Tape tape = Tape.training(RandomKey.of(4));
                Tensor scores = model.scores(tape, packed(rows()), new ForwardOptions((t, x, r) -> x, run * 2),
                        rows().size());
                tape.backward(scores, scores);
                gradients[run] = model.parameters().getFirst().gradient().orElseThrow().toFloats();
            }
        }
        assertThat(gradients[1]).containsExactly(gradients[0], within(1e-4f));
    }

    @Test
    void aFrozenBackboneLeavesTheHeadToTrain() {
        try (RewardModel model = model(DECODER, HeadOptions.reward(5)); Scope scope = Scope.open()) {
            model.backbone().parameters().forEach(parameter -> parameter.trainable(false));
            Tape tape = Tape.gradients();
            Tensor scores = model.scores(tape, packed(rows()));
            tape.backward(scores, scores);
            assertThat(model.parameters().stream().filter(p -> p.gradient().isPresent())).containsExactly(
                    model.heads().getFirst());
        }
    }

    @Test
    void scoresAreFloat32ForABf16Backbone() {
        try (RewardModel narrow = RewardModel.random(HubConfig.parse(DECODER), HeadOptions.reward(5), DType.BFLOAT16,
                Device.CPU);
                RewardModel wide = model(DECODER, HeadOptions.reward(5));
                Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor scores = narrow.scores(tape, packed(rows()));
            assertThat(scores.dtype()).isEqualTo(DType.FLOAT32);
            assertThat(scores.toFloats()).containsExactly(wide.scores(Tape.inference(), packed(rows())).toFloats(),
                    within(0.2f));
            tape.backward(scores, scores);
            assertThat(narrow.parameters()).allMatch(parameter -> parameter.gradient().isPresent());
        }
    }

    @ParameterizedTest
    @EnumSource(Pooling.class)
    void fromACausalModelWithAFreshHeadAndBack(Pooling pooling) {
        Path causal = Golden.path("models", "llama");
        HeadOptions options = new HeadOptions(1, Optional.of(pooling), OptionalInt.of(3), Optional.empty(), 11, false);
        try (RewardModel model = new ScorerLoader(causal, DType.FLOAT32, Device.CPU, Quantisation.NONE).start(options,
                Optional.empty());
                RewardModel twin = new ScorerLoader(causal, DType.FLOAT32, Device.CPU, Quantisation.NONE).start(options,
                        Optional.empty())) {
            assertThat(model.fresh()).containsExactly("score.weight");
            assertThat(model.notes()).noneMatch(note -> note.contains("score.weight"));
            model.normaliser(ScoreNormaliser.of(List.of(new double[]{1}, new double[]{4})));
            ModelFolder.save(model, temporary, new ModelFolder.Format(DType.FLOAT32, 100_000));
            try (RewardModel again = RewardModel.load(temporary, DType.FLOAT32, Device.CPU)) {
                List<double[]> before = new RewardScorer(model, 1000).score(rows().subList(0, 4));
                List<double[]> after = new RewardScorer(again, 1000).score(rows().subList(0, 4));
                List<double[]> raw = new RewardScorer(twin, 1000).score(rows().subList(0, 4));
                for (int i = 0; i < 4; i++) {
                    assertThat(after.get(i)).containsExactly(before.get(i));
                    assertThat(after.get(i)[0]).isCloseTo((raw.get(i)[0] - 2.5) / Math.sqrt(4.5), within(1e-12));
                }
                assertThat(again.pooling()).isEqualTo(pooling);
                assertThat(again.fresh()).isEmpty();
            }
        }
        try (RewardModel trainedOn = new ScorerLoader(temporary, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                .start(options, Optional.empty())) {
            assertThat(trainedOn.normaliser()).as("of scores that will be others").isEmpty();
        }
        JsonNode config = Golden.json(temporary.resolve("config.json"));
        assertThat(config.get("architectures").get(0).asString()).isEqualTo("LlamaForSequenceClassification");
        assertThat(config.get("id2label").size()).isEqualTo(1);
        assertThat(config.get("pad_token_id").asInt()).isEqualTo(3);
        assertThat(config.get("problem_type").asString()).isEqualTo("regression");
    }

    @Test
    void theLanguageModelHeadIsNeitherKeptNorSaved() {
        try (RewardModel model = new ScorerLoader(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU,
                Quantisation.NONE).start(HeadOptions.reward(1), Optional.empty())) {
            ModelFolder.save(model, temporary, ModelFolder.Format.of(DType.FLOAT32));
            try (SafetensorsFile file = SafetensorsFile.open(temporary.resolve("model.safetensors"))) {
                assertThat(file.names()).contains("score.weight").doesNotContain(TensorNames.HEAD);
            }
            assertThatThrownBy(((Decoder) model.backbone())::head).hasMessageContaining("no language-model head");
        }
    }

    @Test
    void aSavedHeadIsKeptWhenTrainingStartsFromIt() {
        Path folder = Golden.path("models", "bert_seqcls");
        JsonNode config = Golden.json(folder.resolve("config.json"));
        int labels = config.get("id2label").size();
        try (RewardModel model = new ScorerLoader(folder, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                .start(HeadOptions.reward(1).withLabels(labels), Optional.empty())) {
            assertThat(model.fresh()).isEmpty();
        }
        try (RewardModel model = new ScorerLoader(folder, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                .start(HeadOptions.reward(1), Optional.empty())) {
            assertThat(model.labels()).as("a new output layer").isOne().isNotEqualTo(labels);
        }
    }

    @Test
    void notesOnPadding() {
        try (RewardModel none = model(DECODER, HeadOptions.reward(1));
                RewardModel end = model(DECODER, padded(39));
                RewardModel ended = model(DECODER, padded(39))
                        .reading(ScorerReading.of(Path.of(""), "", Map.of("skip_padding", "false")));
                RewardModel matching = model(DECODER, padded(38))) {
            assertThat(none.notes()).anyMatch(note -> note.contains("no pad_token_id"));
            assertThat(end.notes()).isEmpty();
            assertThat(ended.notes()).anyMatch(note -> note.contains("end token too"));
            assertThat(matching.notes()).noneMatch(note -> note.contains("pad_token_id"));
        }
    }

    @Test
    void refusals() {
        Path causal = Golden.path("models", "llama");
        assertThatThrownBy(() -> RewardModel.load(causal, DType.FLOAT32, Device.CPU)).isInstanceOf(ModelException.class)
                .hasMessageContaining("no score.weight in " + causal);
        assertThatThrownBy(() -> model(DECODER, padded(40)))
                .isInstanceOf(ModelException.class).hasMessageContaining("expected 0 to 39");
        assertThatThrownBy(() -> model(ENCODER, padded(2)))
                .isInstanceOf(ModelException.class).hasMessageContaining("expected 1");
        assertThatThrownBy(() -> model(DECODER.replace("qwen2", "mamba"), HeadOptions.reward(1)))
                .isInstanceOf(ModelException.class).hasMessageContaining("bert").hasMessageContaining("llama");
        try (RewardModel encoder = model(ENCODER, HeadOptions.reward(1))) {
            RewardScorer scorer = new RewardScorer(encoder, 1000);
            assertThatThrownBy(() -> scorer.score(List.of(new Encoded(new int[101], new float[101]))))
                    .isInstanceOf(ModelException.class).hasMessageContaining("at most 100");
            assertThatThrownBy(() -> scorer.score(List.of(new Encoded(new int[0], new float[0]))))
                    .isInstanceOf(ModelException.class).hasMessageContaining("row 0 has no tokens");
            assertThatThrownBy(() -> encoder.normaliser(ScoreNormaliser.empty(2)))
                    .hasMessageContaining("2 labels, but the model has 1");
        }
    }

    /** Zeros at first; then every score depends on what is prompt and what is answer, wherever a row lies. */
    @Test
    void roleEmbeddingsAreLearnedSavedAndAdded(@TempDir Path folder) {
        HeadOptions options = new HeadOptions(1, Optional.empty(), OptionalInt.empty(), Optional.empty(), 5, true);
        Path start = Golden.path("runs", "init");
        Packed rows = new Packed(new int[]{5, 9, 17, 4, 8, 30, 31, 32}, new int[]{0, 5, 8},
                new float[]{0, 0, 0, 1, 1, 0, 1, 1});
        try (RewardModel model = new ScorerLoader(start, DType.FLOAT32, Device.CPU, Quantisation.NONE).start(options,
                Optional.empty());
                RewardModel plain = new ScorerLoader(start, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                        .start(HeadOptions.reward(5), Optional.empty())) {
            assertThat(scores(model, rows)).isEqualTo(scores(plain, rows));
            assertThat(model.fresh()).contains("role_embeddings.weight");
            Parameter roles = model.parameters().stream().filter(each -> each.name().startsWith("role_embeddings"))
                    .findFirst().orElseThrow();
            try (Scope scope = Scope.open()) {
                Tape tape = Tape.gradients();
                Tensor score = model.scores(tape, TokenBatch.of(rows, model.backbone().vocabulary(), Device.CPU));
                tape.backward(score, Tensors.of(new float[]{1, 1}).view(2, 1));
                float[] gradient = roles.gradient().orElseThrow().copy().toFloats();
                float step = 2e-3f;
                for (int role = 0; role < 2; role++) {
                    roles.value().fill(0);
                    roles.value().narrow(0, role, 1).fill(step);
                    float[] ahead = scores(model, rows);
                    roles.value().narrow(0, role, 1).fill(-step);
                    float[] behind = scores(model, rows);
                    double slope = 0;
                    for (int i = 0; i < model.backbone().width(); i++) {
                        slope += gradient[role * model.backbone().width() + i];
                    }
                    assertThat((ahead[0] + ahead[1] - behind[0] - behind[1]) / (2 * step)).as("role " + role)
                            .isCloseTo((float) slope, within(0.01f * (float) Math.abs(slope) + 0.002f));
                }
            }
            model.parameters().forEach(Parameter::clearGradient);
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
            assertThat(model.notes()).anyMatch(note -> note.contains("role embeddings"));
            try (RewardModel saved = RewardModel.load(folder, DType.FLOAT32, Device.CPU);
                    RewardModel further = new ScorerLoader(folder, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                            .start(HeadOptions.reward(5), Optional.empty())) {
                assertThat(scores(saved, rows)).isEqualTo(scores(model, rows)).isEqualTo(scores(further, rows))
                        .isNotEqualTo(scores(plain, rows));
            }
        }
    }

    private static float[] scores(RewardModel model, Packed rows) {
        try (Scope scope = Scope.open()) {
            return model.scores(Tape.inference(), TokenBatch.of(rows, model.backbone().vocabulary(), Device.CPU))
                    .toFloats();
        }
    }
}
