package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.DecoderGoldenTest;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.QuantisedWeight;
import dev.hone.tensor.DType;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * QLoRA: an adapter on a quantised base against the same on the dense model of the numbers that the codes stand for.
 */
@Tag("golden")
@Tag("slow")
class QuantisedAdapterTest {
    private static final Quantisation SMALL_BLOCKS = new Quantisation(Quantisation.Kind.NF4, 32, false);

    @TempDir
    Path temporary;

    /** Every kind of adapter on decoders of both orders of storage, a decoder that scores and an encoder. */
    static Stream<Arguments> cases() {
        return Stream.of("llama", "gpt2", "llama_seqcls", "bert_seqcls")
                .flatMap(name -> specs(name).map(spec -> Arguments.of(name, spec)));
    }

    private static Stream<LoraSpec> specs(String name) {
        LoraSpec all = LoraSpec.allLinear(3, 5);
        return Stream.of(all, all.withDora(true), all.withDropout(0.3), all.withDropout(0.3).withDora(true),
                all.with(new LoraSpec.Pissa(OptionalInt.empty())), saving(all, whole(name)));
    }

    private static LoraSpec saving(LoraSpec of, List<String> modules) {
        return new LoraSpec(of.targets(), of.ranks(), of.dropout(), of.dora(), of.start(), modules,
                LoraSpec.Tokens.NONE);
    }

    /** Modules that run as one product, to be trained whole. */
    private static List<String> whole(String name) {
        return switch (name) {
            case "gpt2" -> List.of("c_attn");
            case "bert_seqcls" -> List.of("query", "key", "value");
            default -> List.of("gate_proj", "up_proj");
        };
    }

    @ParameterizedTest
    @MethodSource("cases")
    void isTheAdapterOnTheDequantisedModel(String name, LoraSpec spec) {
        for (Quantisation how : List.of(Quantisation.NF4, SMALL_BLOCKS, Quantisation.INT8)) {
            try (Model model = open(name, how)) {
                ModelFolder.saveDequantised(model, temporary, ModelFolder.Format.of(DType.FLOAT32), Parameter::value);
                try (Model dense = open(temporary, Quantisation.NONE);
                        Adapter adapter = Adapter.fresh(model, spec, "base", 3);
                        Adapter other = Adapter.fresh(dense, spec, "base", 3);
                        Scope scope = Scope.open()) {
                    assertThat(dense.quantised()).isEmpty();
                    assertThat(adapter.parameters().toString()).isEqualTo(other.parameters().toString());
                    shake(adapter);
                    shake(other);
                    near(result(model), result(dense), "result");
                    train(model);
                    train(dense);
                    compareGradients(adapter, other);
                    assertThat(model.trainableParameters()).isEqualTo(adapter.parameters());
                    assertThat(model.modules().own()).allMatch(parameter -> parameter.gradient().isEmpty());
                }
            }
        }
    }

    private static void compareGradients(Adapter adapter, Adapter other) {
        for (int i = 0; i < adapter.parameters().size(); i++) {
            Parameter parameter = adapter.parameters().get(i);
            Tensor expected = other.parameters().get(i).gradient().orElseThrow();
            double scale = Math.max(1, expected.abs().max().item());
            near(parameter.gradient().orElseThrow().div(scale), expected.div(scale), "gradient of " + parameter);
        }
    }

    @Test
    void theBaseStaysInCodes() {
        try (Decoder model = (Decoder) open("llama", Quantisation.NF4)) {
            List<Parameter> before = model.parameters();
            try (Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 4).withDora(true), "base", 1)) {
                train(model);
                assertThat(model.modules().own()).isEqualTo(before)
                        .noneMatch(parameter -> parameter.name().contains("_proj.weight"));
                assertThat(
                        model.modules().linears().stream()
                                .filter(linear -> linear.held().quantised().findAny().isPresent()))
                        .hasSize(4 * model.spec().size().layers())
                        .allMatch(linear -> linear.adapter().isPresent());
                assertThat(model.quantised().stream().mapToLong(QuantisedWeight::bytes).sum())
                        .isLessThan(QuantisedModelTest.numbers(model));
                assertThat(adapter.parameters().stream().mapToLong(parameter -> parameter.value().count()).sum())
                        .isLessThan(QuantisedModelTest.numbers(model) / 2);
            }
        }
    }

    /** What an adapter makes of its base beside the factors lives no longer than it. */
    @Test
    void makingAnAdapterKeepsNoDenseWeight() {
        try (Decoder model = (Decoder) open("llama", Quantisation.NF4)) {
            for (LoraSpec spec : List.of(LoraSpec.allLinear(2, 4), LoraSpec.allLinear(2, 4).withDora(true))) {
                long before = Scope.liveHandles();
                try (Adapter adapter = Adapter.fresh(model, spec, "base", 1)) {
                    int squares = spec.dora() ? 4 * model.spec().size().layers() : 0;
                    assertThat(Scope.liveHandles() - before).isEqualTo(adapter.parameters().size() + squares);
                }
                assertThat(Scope.liveHandles()).isEqualTo(before);
            }
        }
    }

    @Test
    void modulesHaveTheirNames() {
        try (Decoder dense = (Decoder) open("llama", Quantisation.NONE);
                Decoder model = (Decoder) open("llama", Quantisation.NF4);
                Decoder wide = (Decoder) open("gpt2", Quantisation.NONE);
                Decoder turned = (Decoder) open("gpt2", Quantisation.INT8)) {
            assertThat(model.modules().names()).isEqualTo(dense.modules().names());
            assertThat(turned.modules().names()).isEqualTo(wide.modules().names());
            for (int i = 0; i < wide.modules().linears().size(); i++) {
                Linear expected = wide.modules().linears().get(i);
                Linear linear = turned.modules().linears().get(i);
                assertThat(linear.inputs()).isEqualTo(expected.inputs());
                assertThat(linear.outputs()).isEqualTo(expected.outputs());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void isSavedAloneAndOpenedOnAFreshBase(String name, LoraSpec spec) {
        float[] adapted;
        float[] plain;
        try (Model model = open(name, Quantisation.NF4)) {
            plain = floats(model);
            try (Adapter adapter = Adapter.fresh(model, spec, "base", 3)) {
                shake(adapter);
                adapted = floats(model);
                adapter.off();
                assertThat(floats(model)).containsExactly(plain);
                adapter.on();
                adapter.save(temporary, DType.FLOAT32);
            }
            assertThat(floats(model)).containsExactly(plain).isNotEqualTo(adapted);
        }
        try (Model model = open(name, Quantisation.NF4); Adapter again = Adapter.load(model, temporary)) {
            assertThat(again.isOn()).isTrue();
            if (spec.start() instanceof LoraSpec.Pissa) {
                assertThat(floats(model)).containsExactly(adapted, within(3e-4f));
            } else {
                assertThat(floats(model)).containsExactly(adapted);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void fullWeightsAreWrittenMergedWhereAsked(String name, LoraSpec spec) {
        float[] adapted;
        float[] plain;
        Path without = temporary.resolve("without");
        Path merged = temporary.resolve("merged");
        try (Model model = open(name, Quantisation.NF4); Adapter adapter = Adapter.fresh(model, spec, "base", 3)) {
            shake(adapter);
            adapted = floats(model);
            ModelFolder.saveDequantised(model, merged, ModelFolder.Format.of(DType.FLOAT32), Parameter::value);
            adapter.off();
            plain = floats(model);
            ModelFolder.saveDequantised(model, without, ModelFolder.Format.of(DType.FLOAT32), Parameter::value);
        }
        assertThat(adapted).isNotEqualTo(plain);
        try (Model whole = open(merged, Quantisation.NONE); Model off = open(without, Quantisation.NONE)) {
            assertThat(floats(whole)).containsExactly(adapted, within(5e-4f));
            assertThat(floats(off)).containsExactly(plain, within(1e-4f));
        }
    }

    /** The values that are written are the caller's, so that a run can write the float32 masters of its optimizer. */
    @Test
    void fullWeightsTakeTheValuesThatAreGiven() {
        try (Model model = open("llama", Quantisation.NF4);
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(3, 5), "base", 3)) {
            shake(adapter);
            float[] adapted = floats(model);
            ModelFolder.saveDequantised(model, temporary, ModelFolder.Format.of(DType.FLOAT32),
                    parameter -> parameter.name().contains("lora_B")
                            ? parameter.value().mul(0)
                            : parameter.value());
            adapter.off();
            float[] plain = floats(model);
            try (Model whole = open(temporary, Quantisation.NONE)) {
                assertThat(floats(whole)).containsExactly(plain, within(1e-4f)).isNotEqualTo(adapted);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    void decodesWithACacheWhatItReadsWhole(String name, LoraSpec spec) {
        if (name.endsWith("seqcls")) { return; }
        try (Decoder model = (Decoder) open(name, Quantisation.NF4);
                Adapter adapter = Adapter.fresh(model, spec, "base", 3);
                DecodeCache cache = model.cache(1, 20);
                Scope scope = Scope.open()) {
            shake(adapter);
            int[] ids = {3, 14, 15, 9, 2, 6, 5};
            model.prefill(List.of(new int[]{3, 14, 15, 9, 2}), cache);
            Tensor whole = model.head().logits(model.hidden(Tape.inference(),
                    TokenBatch.of(DecoderGoldenTest.pack(List.of(ids)), model.vocabulary(), TestDevice.HERE)));
            for (int at = 5; at < ids.length; at++) {
                near(model.decodeLogits(new int[]{ids[at]}, cache), whole.narrow(0, at, 1), "token " + at);
            }
        }
    }

    /** A dense copy trains in the place of codes, which come back when the adapter is off. */
    @Test
    void aModuleToSaveIsADenseCopyOfWhatItComputedWith() {
        try (Decoder model = (Decoder) open("gpt2", Quantisation.NF4)) {
            float[] plain = floats(model);
            try (Adapter adapter = Adapter.fresh(model, saving(LoraSpec.of(2, 2, List.of("c_fc")),
                    List.of("c_attn")), "base", 1)) {
                assertThat(floats(model)).containsExactly(plain, within(1e-4f));
                assertThat(adapter.parameters().stream().map(Parameter::name))
                        .contains("base_model.model.transformer.h.0.attn.c_attn.weight");
                adapter.off();
                assertThat(floats(model)).containsExactly(plain);
            }
        }
    }

    @Test
    void rewardModelsStartWithAnAdapterAndADenseHead() {
        Path folder = Golden.path("models", "llama");
        try (RewardModel model = new ScorerLoader(folder, DType.FLOAT32, TestDevice.HERE, Quantisation.NF4)
                .start(HeadOptions.reward(1), Optional.empty());
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2), "base", 1)) {
            train(model);
            assertThat(adapter.parameters()).anyMatch(parameter -> parameter.name().endsWith("score.weight"))
                    .allMatch(parameter -> parameter.gradient().isPresent());
        }
    }

    @Test
    void bfloat16IsNearFloat32() {
        float[] wide;
        try (Model model = open("llama", Quantisation.NF4);
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(3, 5).withDora(true), "base", 3)) {
            shake(adapter);
            wide = floats(model);
            adapter.save(temporary, DType.FLOAT32);
        }
        try (Decoder model = Decoder.load(Golden.path("models", "llama"), DType.BFLOAT16, TestDevice.HERE,
                Quantisation.NF4);
                Adapter adapter = Adapter.load(model, temporary)) {
            assertThat(floats(model)).containsExactly(wide, within(0.3f));
            train(model);
            assertThat(adapter.parameters()).allMatch(parameter -> parameter.gradient().isPresent());
        }
    }

    @Test
    void codesTakeNoAdapterUp() {
        try (Model model = open("llama", Quantisation.NF4);
                Adapter adapter = Adapter.fresh(model, LoraSpec.of(2, 2, List.of("q_proj")), "base", 1)) {
            assertThat(adapter.isOn()).isTrue();
            assertThatThrownBy(() -> ModelFolder.save(model, temporary, ModelFolder.Format.of(DType.FLOAT32)))
                    .isInstanceOf(ModelException.class)
                    .hasMessageContainingAll("quantised", "adapter", "saveDequantised");
            assertThat(temporary.resolve("config.json")).doesNotExist();
        }
    }

    /** PEFT computes PiSSA's start from the base again, which must be the base that was trained on. */
    @Test
    void aStartThatIsNotStoredNeedsTheDenseBase() throws IOException {
        try (Model model = open("llama", Quantisation.NONE);
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2), "base", 1)) {
            adapter.save(temporary, DType.FLOAT32);
        }
        Path config = temporary.resolve("adapter_config.json");
        String text = Files.readString(config);
        Files.writeString(config,
                text.replaceFirst("\"init_lora_weights\" : true", "\"init_lora_weights\" : \"pissa\""));
        assertThat(Files.readString(config)).isNotEqualTo(text);
        try (Model model = open("llama", Quantisation.NF4)) {
            assertThatThrownBy(() -> Adapter.load(model, temporary)).isInstanceOf(ModelException.class)
                    .hasMessageContainingAll("pissa", "quantised", "without quantisation");
            assertThat(model.adapter()).isEmpty();
        }
    }

    private static void near(Tensor actual, Tensor expected, String what) {
        DecoderGoldenTest.near(actual, expected, what);
    }

    /** Gradients of the sum of squares, one layer kept and the rest computed twice. */
    private static void train(Model model) {
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.training(RandomKey.of(9));
            ForwardOptions options = new ForwardOptions((t, x, r) -> x, 1);
            TokenBatch rows = rows(model);
            Tensor result = switch (model) {
                case Decoder decoder -> decoder.head().logProbs(tape, decoder.hidden(tape, rows, options), rows);
                case RewardModel reward -> reward.scores(tape, rows, options, rows.sequences());
                default -> throw new IllegalArgumentException("no model of these tests");
            };
            tape.backward(result, result.mul(2));
        }
    }

    private static float[] floats(Model model) {
        try (Scope scope = Scope.open()) {
            return result(model).to(DType.FLOAT32).toFloats();
        }
    }

    private static Tensor result(Model model) {
        Supplier<Tensor> result = switch (model) {
            case Decoder decoder -> () -> decoder.head().logits(decoder.hidden(Tape.inference(), rows(model)));
            case RewardModel reward -> () -> reward.scores(Tape.inference(), rows(model));
            default -> throw new IllegalArgumentException("no model of these tests");
        };
        return Scope.tidy(result);
    }

    private static TokenBatch rows(Model model) {
        Random random = new Random(2);
        int vocabulary = model.backbone().vocabulary();
        return TokenBatch.of(DecoderGoldenTest.pack(Stream.of(5, 2, 7)
                .map(length -> random.ints(length, 3, vocabulary).toArray()).toList()), vocabulary, TestDevice.HERE);
    }

    /** Moves every number of an adapter, so that none is at its start. */
    private static void shake(Adapter adapter) {
        try (Scope scope = Scope.open()) {
            int[] index = {0};
            adapter.parameters().forEach(parameter -> parameter.value().addInPlace(RandomKey.of(77, index[0]++)
                    .normal(0.1, parameter.value().dtype(), TestDevice.HERE, parameter.value().shape())));
        }
    }

    static RewardModel scorer(Path folder, Quantisation how) {
        return new ScorerLoader(folder, DType.FLOAT32, TestDevice.HERE, how)
                .start(HeadOptions.reward(0).withLabels(ScoreConfig.labels(HubConfig.read(folder))), Optional.empty());
    }

    private static Model open(String name, Quantisation how) { return open(Golden.path("models", name), how); }

    private static Model open(Path folder, Quantisation how) {
        return Golden.json(folder.resolve("config.json")).get("architectures").get(0).asString()
                .endsWith("ForSequenceClassification")
                        ? scorer(folder, how)
                        : Decoder.load(folder, DType.FLOAT32, TestDevice.HERE, how);
    }
}
