package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.model.family.TensorNames;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Every causal checkpoint of the golden folder: logits, hidden states, log-probabilities, loss and gradients. */
@Tag("golden")
public class DecoderGoldenTest {
    private static final double TOLERANCE = 1e-4;

    @TempDir
    Path temporary;

    static Stream<Path> models() { return Golden.folders("models").stream(); }

    @ParameterizedTest
    @MethodSource("models")
    void singleRow(Path folder) {
        assumeCausal(folder);
        try (Decoder model = load(folder); Fixture golden = fixture(folder); Scope scope = Scope.open()) {
            TokenBatch rows = rows(model, pack(List.of(golden.ints("single.input_ids"))));
            near(logits(model, rows), golden.get("single.logits").squeeze(0), "logits");
            near(model.head().logProbs(Tape.inference(), model.hidden(Tape.inference(), rows), rows),
                    golden.get("single.logprobs").squeeze(0), "log-probs");
            List<Tensor> states = hiddenStates(model, rows);
            // of RWKV 4 transformers gives the states behind layers, and no padded rows
            int first = golden.has("right.input_ids") ? 0 : states.size() - 1;
            for (int k = first; k < states.size(); k++) { // others than hidden states may stand beside them
                near(states.get(k).narrow(1, 0, model.width()), golden.get("single.hidden." + k).squeeze(0),
                        "hidden state " + k);
            }
        }
    }

    /** Every layer's input and the final norm's output. */
    private static List<Tensor> hiddenStates(Decoder model, TokenBatch rows) {
        Tape tape = Tape.inference();
        List<Tensor> states = new ArrayList<>(List.of(model.embed(tape, rows.ids(), rows.positions())));
        LayerStack.Pass pass = model.layerStack().packed(tape, rows, Optional.empty());
        for (int layer = 0; layer < model.stack().size(); layer++) {
            states.add(pass.layer(tape, states.getLast(), layer, ForwardOptions.PLAIN));
        }
        states.set(states.size() - 1, model.norm.apply(tape, states.getLast()));
        return states;
    }

    @ParameterizedTest
    @MethodSource("models")
    void olderConfigKeysGiveTheSameModel(Path folder) throws IOException {
        assumeCausal(folder);
        assumeTrue(Files.exists(folder.resolve("config_legacy.json")), "no older configuration");
        HubConfig current = HubConfig.read(folder);
        ModelSpec now = Families.of(current).spec().apply(current);
        Files.copy(folder.resolve("config_legacy.json"), temporary.resolve("config.json"));
        HubConfig older = HubConfig.read(temporary);
        assertThat(Families.of(older).spec().apply(older)).isEqualTo(now);
    }

    @ParameterizedTest
    @MethodSource("models")
    void paddedRowsOfEitherSideAsPackedRows(Path folder) {
        assumeCausal(folder);
        boolean positionsPassed = Golden.json(folder.resolve("golden.json")).path("position_ids_passed").asBoolean();
        try (Decoder model = load(folder); Fixture golden = fixture(folder)) {
            assumeTrue(golden.has("right.input_ids"), "no padded rows");
            for (String side : positionsPassed ? List.of("right", "left") : List.of("right")) {
                try (Scope scope = Scope.open()) {
                    Padded padded = Padded.of(golden, side);
                    Tensor packed = logits(model, rows(model, pack(padded.rows())));
                    Tensor expected = golden.get(side + ".logits").view(-1, model.vocabulary())
                            .indexSelect(0, Tensors.indices(padded.realPositions()));
                    near(packed, expected, side + " logits");
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void lossAndGradients(Path folder) {
        assumeCausal(folder);
        JsonNode expected = Golden.json(folder.resolve("golden.json"));
        for (int checkpointed : new int[]{0, 1000}) {
            lossAndGradients(folder, new ForwardOptions((t, x, r) -> x, checkpointed), expected.get("grad"));
            if (expected.has("aux_loss")) {
                RouterLoss loss = new RouterLoss(expected.get("router_aux_loss_coef").asDouble());
                loss.begin(Padded.tokens(folder));
                lossAndGradients(folder, new ForwardOptions((t, x, r) -> x, checkpointed).with(loss),
                        expected.get("grad_with_aux"));
                assertThat(loss.value()).isCloseTo(expected.get("aux_loss").asDouble(),
                        org.assertj.core.data.Offset.offset(1e-5));
            }
        }
    }

    private static void lossAndGradients(Path folder, ForwardOptions options, JsonNode gradients) {
        JsonNode expected = Golden.json(folder.resolve("golden.json"));
        try (Decoder model = load(folder); Fixture golden = fixture(folder); Scope scope = Scope.open()) {
            TokenBatch rows = rows(model, pack(golden.has("right.input_ids")
                    ? Padded.of(golden, "right").rows()
                    : List.of(golden.ints("single.input_ids"))));
            Tape tape = Tape.gradients();
            Tensor hidden = model.hidden(tape, rows, options);
            double[] loss = {0};
            double divisor = rows.predicted();
            model.head().sweep(tape, hidden, rows, (scores, first) -> {
                Tensor logProbs = scores.readings().logProbs();
                loss[0] -= logProbs.sum().item() / divisor;
                return scores.gradient(Tensors.zerosLike(logProbs).sub(1 / divisor), Tensors.zerosLike(logProbs));
            });
            tape.run();
            assertThat(loss[0]).isCloseTo(expected.get("loss").asDouble(),
                    org.assertj.core.data.Offset.offset(1e-5));
            gradients(model, gradients);
        }
    }

    static void gradients(Decoder model, JsonNode expected) {
        List<String> seen = new ArrayList<>();
        for (Parameter parameter : model.parameters()) {
            if (parameter.name().endsWith("e_score_correction_bias")) { continue; } // no gradient reaches it
            Tensor whole = parameter.gradient().orElseGet(() -> Tensors.zerosLike(parameter.value())); // no token chose it
            for (Parameter.Slice slice : parameter.slices()) {
                Tensor gradient = parameter.part(whole, slice).to(DType.FLOAT64);
                // in memory transformers has one name for the heads of all families, whatever their files say
                String name = expected.has(slice.name()) ? slice.name() : TensorNames.HEAD;
                JsonNode both = expected.get(name);
                double norm = Math.sqrt(gradient.square().sum().item());
                double goldenNorm = both.isArray()
                        ? both.get(0).asDouble()
                        : both.path("norm").asDouble(both.path("l2").asDouble());
                assertThat(norm).as("gradient norm of " + slice.name()).isCloseTo(goldenNorm,
                        org.assertj.core.data.Offset.offset(1e-3 * goldenNorm + 1e-7));
                seen.add(name);
            }
        }
        assertThat(seen).containsExactlyInAnyOrderElementsOf(expected.propertyNames());
    }

    @ParameterizedTest
    @MethodSource("models")
    void savedAndReadAgainIsTheSameModel(Path folder) {
        assumeCausal(folder);
        try (Decoder model = load(folder); Fixture golden = fixture(folder)) {
            ModelFolder.save(model, temporary, new ModelFolder.Format(DType.FLOAT32, 100_000));
            try (Decoder again = load(temporary); Scope scope = Scope.open()) {
                TokenBatch rows = rows(model, pack(List.of(golden.ints("single.input_ids"))));
                assertThat(logits(again, rows).toFloats()).containsExactly(logits(model, rows).toFloats());
            }
        }
    }

    /**
     * The golden models run in fp32 and have small heads, so none reaches flash attention on a GPU. This case has bf16,
     * heads of size 64, shared prompts and a window.
     */
    @Test
    void bf16WithLargeHeadsAgreesWithFp32OnTheCpu() {
        GpuTrial expected = GpuTrial.run(Device.CPU, DType.FLOAT32);
        assertThat(GpuTrial.run(TestDevice.HERE, DType.BFLOAT16).difference(expected)).isEmpty();
    }

    /** Rows of a padded batch without their padding. */
    public record Padded(List<int[]> rows, int[] realPositions) {
        static int tokens(Path folder) {
            try (Fixture golden = fixture(folder)) {
                return of(golden, "right").realPositions.length;
            }
        }

        public static Padded of(Fixture golden, String side) {
            int[] mask = golden.ints(side + ".attention_mask");
            int[] ids = golden.ints(side + ".input_ids");
            int width;
            try (Scope scope = Scope.open()) {
                width = (int) golden.get(side + ".input_ids").size(1);
            }
            List<int[]> rows = new ArrayList<>();
            List<Integer> real = new ArrayList<>();
            for (int start = 0; start < ids.length; start += width) {
                List<Integer> row = new ArrayList<>();
                for (int i = start; i < start + width; i++) {
                    if (mask[i] != 0) {
                        row.add(ids[i]);
                        real.add(i);
                    }
                }
                rows.add(row.stream().mapToInt(Integer::intValue).toArray());
            }
            return new Padded(rows, real.stream().mapToInt(Integer::intValue).toArray());
        }
    }

    public static Packed pack(List<int[]> rows) {
        int[] starts = new int[rows.size() + 1];
        for (int n = 0; n < rows.size(); n++) { starts[n + 1] = starts[n] + rows.get(n).length; }
        int[] ids = rows.stream().flatMapToInt(Arrays::stream).toArray();
        float[] weight = new float[ids.length];
        Arrays.fill(weight, 1);
        return new Packed(ids, starts, weight);
    }

    private static TokenBatch rows(Decoder model, Packed packed) {
        return TokenBatch.of(packed, model.vocabulary(), TestDevice.HERE);
    }

    private static Tensor logits(Decoder model, TokenBatch rows) {
        return model.head().logits(model.hidden(Tape.inference(), rows));
    }

    private static Decoder load(Path folder) { return Decoder.load(folder, DType.FLOAT32, TestDevice.HERE); }

    private static Fixture fixture(Path folder) { return Fixture.open(folder.resolve("golden.safetensors")); }

    public static void assumeCausal(Path folder) {
        String family = Golden.json(folder.resolve("config.json")).get("model_type").asString();
        assumeTrue(Families.decoders().contains(family), "family " + family + " is not there yet");
        try (Fixture golden = fixture(folder)) {
            assumeTrue(golden.has("single.logits"), "not a causal model");
        }
    }

    public static void near(Tensor actual, Tensor expected, String what) {
        assertThat(actual.shape()).as(what).isEqualTo(expected.shape());
        Tensor excess = actual.to(expected.device()).sub(expected).abs().sub(expected.abs().mul(TOLERANCE)).max();
        assertThat(excess.item()).as(what).isLessThan(TOLERANCE);
    }
}
