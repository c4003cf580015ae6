package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.DecoderGoldenTest;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.RouterLoss;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Answers that share the rows of their prompt give what they give written out: log-probabilities, scores and gradients.
 */
@Tag("slow")
public class PrefixSharingTest {
    private static final String PLAIN = """
            {"model_type": "llama", "hidden_size": 32, "num_hidden_layers": 2, "num_attention_heads": 4, "num_key_value_heads": 2,
             "intermediate_size": 48, "vocab_size": 60, "max_position_embeddings": 1024, "initializer_range": 0.1}""";
    private static final String WINDOWED = PLAIN.replace("\"llama\"", "\"mistral\"").replace("\"vocab_size\"",
            "\"sliding_window\": 40, \"vocab_size\"");
    private static final String WIDE_WINDOW = WINDOWED.replace(": 40", ": 290");
    private static final String NORMED = PLAIN.replace("\"llama\"", "\"qwen3\"").replace("\"vocab_size\"",
            "\"head_dim\": 8, \"vocab_size\"");
    private static final String LEARNED = """
            {"model_type": "gpt2", "n_embd": 32, "n_layer": 2, "n_head": 4, "vocab_size": 60, "n_positions": 1024,
             "resid_pdrop": 0, "embd_pdrop": 0, "attn_pdrop": 0}""";
    private static final String MANY_HEADS = """
            {"model_type": "llama", "hidden_size": 128, "num_hidden_layers": 1, "num_attention_heads": 32,
             "intermediate_size": 32, "vocab_size": 60, "max_position_embeddings": 4096}""";
    private static final String DROPPING = LEARNED.replace("pdrop\": 0", "pdrop\": 0.2");

    static Stream<Path> models() { return Golden.folders("models").stream(); }

    public static List<String> configurations() { return List.of(PLAIN, WINDOWED, WIDE_WINDOW, NORMED, LEARNED); }

    /** What a loss reads and what training changes. */
    private record Outcome(float[] logProbs, float[][] gradients) {}

    @Tag("golden")
    @ParameterizedTest
    @MethodSource("models")
    void everyCausalModel(Path folder) {
        DecoderGoldenTest.assumeCausal(folder);
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, TestDevice.HERE); Scope scope = Scope.open()) {
            boolean lengthMatters = model.spec().attention().ropes().stream().flatMap(Optional::stream)
                    .anyMatch(rope -> rope.dependsOnLength(Integer.MAX_VALUE));
            assertThat(model.sharesPrefixes(true)).isEqualTo(!lengthMatters);
            int ids = model.vocabulary() - 4;
            if (!lengthMatters) {
                agree(model,
                        Packer.join(List.of(family(ids, 21, 7, 12, 1, 9), alone(ids, 17), family(ids, 40, 33, 50))));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("configurations")
    void longPromptsAndLongBranches(String config) {
        try (Decoder model = model(config, DType.FLOAT32); Scope scope = Scope.open()) {
            agree(model, Packer.join(List.of(family(60, 300, 5, 280, 31), alone(60, 70), family(60, 64, 260, 257, 1),
                    family(60, 256, 0, 3, 40), family(60, 1, 30, 2, 90))));
        }
    }

    /** Rows with three levels of common beginnings, a repeated row, and a loss on shared tokens. */
    private static Packed alike(int vocabulary) {
        int[] base = new Random(1).ints(30, 0, vocabulary).toArray();
        List<Encoded> rows = new ArrayList<>();
        for (int common : new int[]{30, 9, 20, 30, 14}) {
            base = base.clone();
            for (int i = common; i < base.length; i++) { base[i] = (base[i] + 1) % vocabulary; }
            float[] weight = new float[base.length];
            Arrays.fill(weight, common == 20 ? 3 : 24, base.length, 1);
            rows.add(new Encoded(base, weight));
        }
        return Packer.batch(rows);
    }

    private static void rowsThatBeginAlikeAgree(Decoder model, int vocabulary) {
        Packed rows = alike(vocabulary);
        TokenBatch shared = PrefixSharing.training(model).input(rows, model);
        assertThat(shared.packed().parents()).startsWith(-1, 0, 1, 2, 1);
        near(outcome(model, shared, 0), outcome(model, TokenBatch.of(rows, model.vocabulary(), TestDevice.HERE), 0),
                3e-5f);
    }

    /** In fp32, the rounding errors of some small gradients exceed the tolerance. */
    @Tag("rounding")
    @ParameterizedTest
    @ValueSource(strings = {"gemma4", "gpt_oss", "lfm2", "nemotron_h", "qwen3_5"})
    void mixedStacksShareBeginnings(String name) {
        Path folder = Golden.folders("mixed_models").stream().filter(each -> each.endsWith(name)).findFirst()
                .orElseThrow();
        try (Decoder model = Decoder.load(folder, DType.FLOAT64, TestDevice.HERE); Scope scope = Scope.open()) {
            rowsThatBeginAlikeAgree(model, model.vocabulary() - 4);
        }
    }

    @Test
    void sharedTokensCountForEachRowInTheBalanceOfExperts() {
        String experts = PLAIN.replace("\"llama\"",
                "\"mixtral\", \"num_local_experts\": 4, \"num_experts_per_tok\": 2");
        try (Decoder model = model(experts, DType.FLOAT32); Scope scope = Scope.open()) {
            List<Outcome> outcomes = new ArrayList<>();
            for (PrefixSharing sharing : List.of(PrefixSharing.training(model), PrefixSharing.NONE)) {
                RouterLoss loss = new RouterLoss(1);
                loss.begin(150);
                Tape tape = Tape.gradients();
                Tensor hidden = model.hidden(tape, sharing.input(alike(60), model), ForwardOptions.PLAIN.with(loss));
                tape.backward(hidden, Tensors.zerosLike(hidden));
                outcomes.add(new Outcome(new float[]{(float) loss.value()}, gradients(model.parameters())));
            }
            near(outcomes.getFirst(), outcomes.getLast(), 3e-5f);
        }
    }

    @Test
    void aRewardModelScoresEachTokenOfRowsThatBeginAlike() {
        try (RewardModel model = RewardModel.random(HubConfig.parse(PLAIN), HeadOptions.reward(5), DType.FLOAT32,
                TestDevice.HERE); Scope scope = Scope.open()) {
            List<TokenBatch> both = List.of(PrefixSharing.training(model.backbone()).input(alike(60), model.backbone()),
                    TokenBatch.of(alike(60), 60, TestDevice.HERE));
            near(scored(model, both.getFirst(), 5), scored(model, both.getLast(), 5), 3e-5f);
            List<Outcome> outcomes = new ArrayList<>();
            for (TokenBatch rows : both) {
                Tape tape = Tape.gradients();
                Tensor scores = model.tokenScores(tape, rows, ForwardOptions.PLAIN);
                float[] values = scores.toFloats();
                tape.backward(scores, scores.mul(2));
                outcomes.add(new Outcome(values, gradients(model.parameters())));
            }
            near(outcomes.getFirst(), outcomes.getLast(), 3e-5f);
        }
    }

    @Test
    void rowsWithOneSystemPromptComeIntoOneMicrobatchWithoutPadding() {
        List<Packed> rows = new ArrayList<>();
        for (int row = 0; row < 16; row++) {
            int[] ids = new int[430];
            Arrays.fill(ids, 0, 400, row % 2);
            Arrays.fill(ids, 400, ids.length, 2 + row);
            rows.add(Packer.batch(List.of(new Encoded(ids, new float[ids.length]))));
        }
        try (Decoder model = Decoder.random(HubConfig.parse(DROPPING), 5, DType.FLOAT32, Device.CPU);
                Scope scope = Scope.open()) {
            PrefixSharing sharing = PrefixSharing.training(model);
            assertThat(sharing.cut(rows, row -> row, 1024))
                    .extracting(part -> sharing.input(Packer.join(part), model).tokens())
                    .containsExactly(400 + 8 * 30, 400 + 8 * 30);
            assertThat(sharing.input(rows.getFirst(), model).tokens()).isEqualTo(430);
            assertThat(PrefixSharing.NONE.cut(rows, row -> row, 1024)).hasSize(8);
        }
    }

    public static void agree(Decoder model, Packed packed) {
        if (model.sharesPrefixes(false)) {
            rowsThatBeginAlikeAgree(model, IntStream.of(packed.ids()).max().orElseThrow());
        }
        Outcome apart = outcome(model, TokenBatch.of(packed.separate(), model.vocabulary(), TestDevice.HERE), 0);
        near(outcome(model, TokenBatch.of(packed, model.vocabulary(), TestDevice.HERE), 0), apart, 3e-5f);
        near(outcome(model, TokenBatch.rounded(packed, model.vocabulary(), TestDevice.HERE), 0), apart, 3e-5f);
        near(outcome(model, TokenBatch.of(packed, model.vocabulary(), TestDevice.HERE), 1), apart, 3e-5f);
        near(swept(model, TokenBatch.of(packed, model.vocabulary(), TestDevice.HERE)),
                swept(model, TokenBatch.of(packed.separate(), model.vocabulary(), TestDevice.HERE)), 3e-5f);
    }

    /** More scores than attention keeps for backward, which then computes them again. */
    @Test
    void scoresThatAreComputedAgain() {
        try (Decoder model = model(MANY_HEADS, DType.FLOAT32); Scope scope = Scope.open()) {
            Packed packed = family(60, 1800, 320, 290);
            near(outcome(model, TokenBatch.of(packed, 60, TestDevice.HERE), 0),
                    outcome(model, TokenBatch.of(packed.separate(), 60, TestDevice.HERE), 0), 3e-5f);
        }
    }

    @Test
    void narrowTypesLoseNoMoreThanWrittenOut() {
        Packed packed = Packer.join(List.of(family(60, 40, 20, 33, 12, 7, 18, 40, 22, 9), family(60, 25, 30, 31)));
        try (Decoder narrow = model(PLAIN, DType.BFLOAT16);
                Decoder wide = model(PLAIN, DType.FLOAT32);
                Scope scope = Scope.open()) {
            float[][] exact = outcome(wide, TokenBatch.of(packed.separate(), 60, TestDevice.HERE), 0).gradients();
            double shared = distance(outcome(narrow, TokenBatch.of(packed, 60, TestDevice.HERE), 0).gradients(), exact);
            double apart = distance(
                    outcome(narrow, TokenBatch.of(packed.separate(), 60, TestDevice.HERE), 0).gradients(),
                    exact);
            assertThat(shared).isLessThan(1.25 * apart);
            assertThat(apart).isLessThan(0.05);
        }
    }

    private static double distance(float[][] found, float[][] expected) {
        double squares = 0;
        double size = 0;
        for (int i = 0; i < found.length; i++) {
            for (int j = 0; j < found[i].length; j++) {
                squares += Math.pow(found[i][j] - expected[i][j], 2);
                size += Math.pow(expected[i][j], 2);
            }
        }
        return Math.sqrt(squares / size);
    }

    @Test
    void dropoutIsRepeatedByCheckpointedLayers() {
        try (Decoder model = model(DROPPING, DType.FLOAT32); Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(Packer.join(List.of(family(60, 40, 5, 9), family(60, 300, 20, 270))), 60,
                    TestDevice.HERE);
            Outcome[] runs = new Outcome[3];
            for (int run = 0; run < runs.length; run++) {
                runs[run] = outcome(model, rows, run, Tape.training(RandomKey.of(4)));
            }
            near(runs[1], runs[0], 1e-5f);
            near(runs[2], runs[0], 1e-5f);
            float[] other = outcome(model, rows, 0, Tape.training(RandomKey.of(5))).logProbs();
            assertThat(other).isNotEqualTo(runs[0].logProbs());
            assertThat(model.sharesPrefixes(true)).isFalse();
            assertThat(model.sharesPrefixes(false)).isTrue();
        }
    }

    @Test
    void aRewardModelScoresTheLastTokenOfEachBranch() {
        Packed packed = Packer.join(List.of(alone(60, 9), family(60, 30, 5, 12, 1), family(60, 280, 0, 270)));
        try (RewardModel model = RewardModel.random(HubConfig.parse(PLAIN), HeadOptions.reward(5), DType.FLOAT32,
                TestDevice.HERE); Scope scope = Scope.open()) {
            assertThat(model.sharesPrefixes(true)).isTrue();
            Outcome apart = scored(model, TokenBatch.of(packed.separate(), 60, TestDevice.HERE), packed.sequences());
            near(scored(model, TokenBatch.of(packed, 60, TestDevice.HERE), packed.sequences()), apart, 3e-5f);
            near(scored(model, TokenBatch.rounded(packed, 60, TestDevice.HERE), packed.sequences()), apart, 3e-5f);
            float[] alone = tokenScores(model, packed);
            float[] whole = tokenScores(model, packed.separate());
            for (int n = 0; n < packed.sequences(); n++) {
                int length = packed.starts()[n + 1] - packed.starts()[n];
                int end = packed.separate().starts()[n + 1];
                near(Arrays.copyOfRange(alone, packed.starts()[n], packed.starts()[n] + length),
                        Arrays.copyOfRange(whole, end - length, end), 3e-5f);
            }
        }
    }

    private static float[] tokenScores(RewardModel model, Packed packed) {
        return model.tokenScores(Tape.inference(), TokenBatch.of(packed, 60, TestDevice.HERE), ForwardOptions.PLAIN)
                .toFloats();
    }

    private static Outcome scored(RewardModel model, TokenBatch rows, int sequences) {
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor scores = model.scores(tape, rows, ForwardOptions.PLAIN, sequences);
            float[] values = scores.toFloats();
            tape.backward(scores, scores.mul(2));
            return new Outcome(values, gradients(model.parameters()));
        }
    }

    @ParameterizedTest
    @EnumSource(Pooling.class)
    void whatIsNotExactIsRefused(Pooling pooling) {
        Packed packed = family(60, 30, 5, 12);
        HeadOptions options = new HeadOptions(1, Optional.of(pooling), OptionalInt.empty(), Optional.empty(), 5, false);
        try (RewardModel model = RewardModel.random(HubConfig.parse(PLAIN), options, DType.FLOAT32, TestDevice.HERE);
                Scope scope = Scope.open()) {
            assertThat(model.sharesPrefixes(false)).isEqualTo(pooling == Pooling.LAST);
            if (pooling != Pooling.LAST) {
                assertThatThrownBy(() -> model.scores(Tape.inference(), TokenBatch.of(packed, 60, TestDevice.HERE)))
                        .hasMessageContaining(pooling.name()).hasMessageContaining("Packed.separate()");
            }
        }
    }

    @Test
    void modelsInWhichAPrefixDependsOnWhatFollows() {
        String stretched = PLAIN.replace("1024", "16, \"rope_scaling\": {\"type\": \"dynamic\", \"factor\": 4.0}");
        String encoder = """
                {"model_type": "bert", "vocab_size": 60, "hidden_size": 16, "intermediate_size": 24, "num_hidden_layers": 1,
                 "num_attention_heads": 2, "max_position_embeddings": 64, "type_vocab_size": 2}""";
        try (Decoder model = model(stretched, DType.FLOAT32);
                RewardModel bert = RewardModel.random(HubConfig.parse(encoder), HeadOptions.reward(5), DType.FLOAT32,
                        TestDevice.HERE);
                Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(family(60, 10, 5, 12), 60, TestDevice.HERE);
            assertThat(model.sharesPrefixes(false)).isFalse();
            assertThat(bert.sharesPrefixes(false)).isFalse();
            assertThat(bert.backbone().sharesPrefixes(false)).isFalse();
            assertThatThrownBy(() -> model.hidden(Tape.inference(), rows)).hasMessageContaining("rotary positions");
            assertThatThrownBy(() -> bert.backbone().hidden(Tape.inference(), rows, ForwardOptions.PLAIN))
                    .hasMessageContaining("encoder");
        }
    }

    private static Outcome outcome(Decoder model, TokenBatch rows, int checkpointed) {
        return outcome(model, rows, checkpointed, Tape.gradients());
    }

    /** Of a loss that gives every token another factor. */
    private static Outcome outcome(Decoder model, TokenBatch rows, int checkpointed, Tape tape) {
        try (Scope scope = Scope.open()) {
            Tensor hidden = model.hidden(tape, rows, new ForwardOptions((t, x, r) -> x, checkpointed));
            Tensor logProbs = model.head().logProbs(tape, hidden, rows);
            int real = learned(rows);
            float[] values = Arrays.copyOf(logProbs.toFloats(), real);
            float[] factors = new float[(int) rows.predicted()];
            for (int i = 0; i < real; i++) { factors[i] = (float) Math.sin(i + 1); }
            tape.backward(logProbs, Tensors.of(factors).to(TestDevice.HERE));
            return new Outcome(values, gradients(model.parameters()));
        }
    }

    private static int learned(TokenBatch rows) {
        float[] weights = rows.weights().toFloats();
        return (int) IntStream.range(0, weights.length).filter(i -> weights[i] != 0).count();
    }

    private static Outcome swept(Decoder model, TokenBatch rows) {
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor hidden = model.hidden(tape, rows);
            model.head().sweep(tape, hidden, rows, (scores, first) -> {
                Tensor weights = rows.weights().narrow(0, first, scores.scores().size(0));
                return scores.gradient(weights.neg(), Tensors.zerosLike(weights));
            });
            tape.run();
            return new Outcome(new float[0], gradients(model.parameters()));
        }
    }

    private static float[][] gradients(List<Parameter> parameters) {
        float[][] gradients = parameters.stream().filter(Parameter::trainable)
                .map(parameter -> parameter.gradient().orElseGet(() -> Tensors.zerosLike(parameter.value()))
                        .to(DType.FLOAT32).toFloats())
                .toArray(float[][]::new);
        parameters.forEach(Parameter::clearGradient);
        return gradients;
    }

    public static Decoder model(String config, DType dtype) {
        return Decoder.random(HubConfig.parse(config), 5, dtype, TestDevice.HERE);
    }

    /** Answers of these lengths to one prompt, each of whose tokens carries loss. */
    public static Packed family(int vocabulary, int prompt, int... answers) {
        Random random = new Random(prompt);
        int[] asked = random.ints(prompt, 0, vocabulary).toArray();
        return Packer.branched(Arrays.stream(answers).mapToObj(length -> {
            int[] ids = IntStream.concat(IntStream.of(asked), random.ints(length, 0, vocabulary)).toArray();
            float[] weight = new float[ids.length];
            Arrays.fill(weight, prompt, ids.length, 1);
            return new Encoded(ids, weight);
        }).toList(), prompt);
    }

    public static Packed alone(int vocabulary, int length) {
        int[] ids = new Random(length).ints(length, 0, vocabulary).toArray();
        float[] weight = new float[length];
        Arrays.fill(weight, 1, length, 1);
        return Packer.batch(List.of(new Encoded(ids, weight)));
    }

    private static void near(Outcome found, Outcome expected, float tolerance) {
        near(found.logProbs(), expected.logProbs(), tolerance);
        assertThat(found.gradients().length).isEqualTo(expected.gradients().length);
        for (int i = 0; i < found.gradients().length; i++) {
            near(found.gradients()[i], expected.gradients()[i], tolerance);
        }
    }

    /** Within a part of the largest of them, since a gradient is a sum over all tokens. */
    private static void near(float[] found, float[] expected, float tolerance) {
        assertThat(found).hasSameSizeAs(expected);
        float largest = 0;
        for (float value : expected) { largest = Math.max(largest, Math.abs(value)); }
        for (int i = 0; i < found.length; i++) {
            assertThat(Math.abs(found[i] - expected[i])).as("element %d", i).isLessThanOrEqualTo(tolerance * largest);
        }
    }
}
