package dev.hone.model.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.DecoderGoldenTest;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.family.Families;
import dev.hone.model.head.RewardModel;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Laws of adapters on every family: gradients, merging, saving, switching. */
@Tag("slow")
class AdapterTest {
    private static final String DECODER = """
            {"model_type": "qwen2", "vocab_size": 40, "hidden_size": 16, "intermediate_size": 24, "num_hidden_layers": 2,
             "num_attention_heads": 2, "max_position_embeddings": 64, "tie_word_embeddings": %s,
             "initializer_range": 0.3}""";

    /** Norms take their statistics in float32, so a smaller step would measure their rounding. */
    private static final double STEP = 5e-3;
    private static final int TOGETHER = 16;

    @TempDir
    Path temporary;

    /** Puts into the model's own weights what is written of them while the adapter is on. */
    static void merge(Model model, Adapter adapter) {
        Function<Parameter, Tensor> merged = adapter.merged(Parameter::value);
        try (Scope scope = Scope.open()) {
            Map<Parameter, Tensor> values = new LinkedHashMap<>();
            model.modules().own().forEach(weight -> values.put(weight, merged.apply(weight)));
            values.forEach((weight, value) -> weight.value().copyFrom(value));
        }
    }

    /** Every model of the golden folder: a causal one as it is, one that scores with its head. */
    static Stream<Path> models() {
        return Golden.folders("models").stream().filter(folder -> {
            String family = Golden.json(folder.resolve("config.json")).get("model_type").asString();
            return Families.decoders().contains(family) || Families.encoders().contains(family);
        });
    }

    static Stream<LoraSpec> specs() {
        LoraSpec all = LoraSpec.allLinear(3, 5);
        return Stream.of(all, all.withDora(true), all.with(new LoraSpec.Pissa(OptionalInt.empty())),
                all.with(new LoraSpec.Pissa(OptionalInt.of(3)))
                        .with(new LoraSpec.Ranks(2, 3, true, Map.of(), Map.of())),
                all.withDropout(0.3), all.withDropout(0.3).withDora(true),
                all.withDropout(0.3).with(new LoraSpec.Pissa(OptionalInt.empty())),
                LoraSpec.of(3, 5, List.of("q_proj", "lm_head", "embed_tokens")).with(new LoraSpec.Gaussian()),
                LoraSpec.of(3, 5, List.of("up_proj", "lm_head")).withDropout(0.3),
                saving(LoraSpec.of(3, 5, List.of("v_proj")), List.of("lm_head", "embed_tokens", "norm")),
                LoraSpec.of(3, 5, List.of("v_proj")).with(new LoraSpec.Tokens(false, Map.of("", List.of(5, 8, 20)))),
                LoraSpec.of(3, 5, List.of("v_proj")).with(new LoraSpec.Tokens(false,
                        Map.of("embed_tokens", List.of(5, 8), "lm_head", List.of(4, 5)))),
                saving(LoraSpec.of(3, 5, List.of("v_proj")), List.of("embed_tokens"))
                        .with(new LoraSpec.Tokens(true, Map.of())));
    }

    static LoraSpec saving(LoraSpec of, List<String> modules) {
        return new LoraSpec(of.targets(), of.ranks(), of.dropout(), of.dora(), of.start(), modules,
                LoraSpec.Tokens.NONE);
    }

    /** What a loss becomes when a tensor of the adapter moves, against the gradient. */
    @ParameterizedTest
    @MethodSource("models")
    void gradientsInEveryFamily(Path folder) {
        try (Model model = open(folder, DType.FLOAT64)) {
            for (LoraSpec spec : List.of(LoraSpec.allLinear(3, 5),
                    LoraSpec.allLinear(3, 5).withDropout(0.3).withDora(true))) {
                try (Adapter adapter = Adapter.fresh(model, spec, "base", 3)) {
                    shake(adapter);
                    compare(adapter, tape -> loss(model, tape));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("specs")
    void gradientsOfEveryKind(LoraSpec spec) {
        for (boolean tied : new boolean[]{true, false}) {
            try (Decoder model = decoder(tied, DType.FLOAT64);
                    Adapter adapter = Adapter.fresh(model, spec, "base", 3)) {
                shake(adapter);
                compare(adapter, tape -> loss(model, tape));
                compare(adapter, tape -> sweptLoss(model, tape));
            }
        }
    }

    /** Parameters move together; where that differs, each moves alone, which names the one whose gradient is wrong. */
    static void compare(Adapter adapter, ToDoubleFunction<Tape> loss) {
        adapter.parameters().forEach(Parameter::clearGradient);
        loss.applyAsDouble(Tape.training(RandomKey.of(9)));
        // DoRA takes the length of a row as a constant, so only its magnitudes have this derivative
        boolean magnitudes = adapter.spec() instanceof LoraSpec lora && lora.dora();
        List<Parameter> all = adapter.parameters().stream()
                .filter(each -> !magnitudes || each.name().endsWith("magnitude_vector")).toList();
        for (int from = 0; from < all.size(); from += TOGETHER) {
            List<Parameter> some = all.subList(from, Math.min(from + TOGETHER, all.size()));
            Slopes together = slopes(some, loss);
            if (Math.abs(together.found() - together.expected()) < 0.1 * together.tolerance()) { continue; }
            for (Parameter parameter : some) {
                Slopes alone = slopes(List.of(parameter), loss);
                assertThat(alone.found()).as(parameter.name()).isCloseTo(alone.expected(), within(alone.tolerance()));
            }
        }
    }

    /** What the gradients say of a small move of parameters, and what the loss does. */
    private record Slopes(double found, double expected) {
        double tolerance() { return 0.01 * Math.abs(expected) + 0.02; }
    }

    private static Slopes slopes(List<Parameter> parameters, ToDoubleFunction<Tape> loss) {
        try (Scope scope = Scope.open()) {
            double found = 0;
            List<Tensor> before = new ArrayList<>();
            List<Tensor> directions = new ArrayList<>();
            for (Parameter parameter : parameters) {
                Tensor value = parameter.value().copy();
                Tensor random = RandomKey.of(4, before.size()).normal(1, value.dtype(), Device.CPU, value.shape());
                Tensor direction = random.div(random.square().sum().sqrt()).mul(1 / Math.sqrt(parameters.size()));
                before.add(value);
                directions.add(direction);
                found += parameter.gradient().map(gradient -> gradient.mul(direction).sum().item()).orElse(0.0); // an idle expert
            }
            double[] moved = new double[2];
            for (int side = 0; side < 2; side++) {
                for (int i = 0; i < before.size(); i++) {
                    parameters.get(i).value()
                            .copyFrom(before.get(i).add(directions.get(i).mul(side == 0 ? -STEP : STEP)));
                }
                moved[side] = loss.applyAsDouble(Tape.rehearsal(RandomKey.of(9)));
            }
            for (int i = 0; i < before.size(); i++) { parameters.get(i).value().copyFrom(before.get(i)); }
            return new Slopes(found, (moved[1] - moved[0]) / (2 * STEP));
        }
    }

    /** Sum of squares of what the model gives, of which the tape takes the gradient where it records. */
    static double loss(Model model, Tape tape) {
        try (Scope scope = Scope.open()) {
            TokenBatch rows = rows(model);
            Tensor result = switch (model) {
                case Decoder decoder -> decoder.head().logProbs(tape, decoder.hidden(tape, rows), rows);
                case RewardModel reward -> reward.scores(tape, rows);
                default -> throw new IllegalArgumentException(model + " has no result of its own");
            };
            double value = result.to(DType.FLOAT64).square().sum().item();
            if (tape.isRecording()) { tape.backward(result, result.mul(2)); }
            return value;
        }
    }

    /** The same through the head that makes its gradient at once. */
    static double sweptLoss(Decoder model, Tape tape) {
        try (Scope scope = Scope.open()) {
            TokenBatch rows = rows(model);
            double[] value = {0};
            model.head().sweep(tape, model.hidden(tape, rows), rows, (scores, first) -> {
                Tensor logProbs = scores.readings().logProbs();
                value[0] += logProbs.to(DType.FLOAT64).square().sum().item();
                return tape.isRecording()
                        ? scores.gradient(logProbs.mul(2), Tensors.zerosLike(logProbs))
                        : scores.scores();
            });
            if (tape.isRecording()) { tape.run(); }
            return value[0];
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void mergedIsUnmergedAndSavedIsLoadedInEveryFamily(Path folder) {
        for (LoraSpec spec : List.of(LoraSpec.allLinear(3, 5),
                LoraSpec.allLinear(3, 5).withDora(true),
                LoraSpec.allLinear(3, 5).with(new LoraSpec.Pissa(OptionalInt.empty())))) {
            try (Model model = open(folder, DType.FLOAT32)) {
                float[] plain = result(model);
                float[] adapted;
                try (Adapter adapter = Adapter.fresh(model, spec, "base", 3)) {
                    assertThat(result(model)).containsExactly(plain, within(3e-4f));
                    shake(adapter);
                    adapted = result(model);
                    assertThat(adapted).isNotEqualTo(plain);
                    adapter.off();
                    assertThat(result(model)).containsExactly(plain);
                    adapter.on();
                    adapter.save(temporary, DType.FLOAT32);
                }
                assertThat(result(model)).containsExactly(plain);
                try (Adapter again = Adapter.load(model, temporary)) {
                    if (spec.start() instanceof LoraSpec.Pissa) {
                        assertThat(result(model)).containsExactly(adapted, within(3e-4f));
                    } else {
                        assertThat(result(model)).containsExactly(adapted);
                    }
                    merge(model, again);
                }
                assertThat(result(model)).containsExactly(adapted, within(1e-3f));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("specs")
    void everyKindIsSavedLoadedAndWrittenMerged(LoraSpec spec) {
        for (boolean tied : new boolean[]{true, false}) {
            Path whole = temporary.resolve("whole");
            Path alone = temporary.resolve("alone");
            try (Decoder model = decoder(tied, DType.FLOAT32)) {
                float[] adapted;
                try (Adapter adapter = Adapter.fresh(model, spec, "base", 3)) {
                    shake(adapter);
                    adapted = result(model);
                    ModelFolder.save(model, whole, ModelFolder.Format.of(DType.FLOAT32));
                    adapter.save(alone, DType.FLOAT32);
                }
                try (Adapter again = Adapter.load(model, alone)) {
                    assertThat(result(model)).containsExactly(adapted, within(1e-5f));
                    assertThat(again.spec().modulesToSave()).isEqualTo(spec.modulesToSave());
                }
            }
            try (Decoder merged = Decoder.load(whole, DType.FLOAT32, Device.CPU)) {
                float[] adapted = result(merged);
                try (Decoder model = decoder(tied, DType.FLOAT32); Adapter again = Adapter.load(model, alone)) {
                    assertThat(result(model)).containsExactly(adapted, within(1e-4f));
                }
            }
        }
    }

    @Test
    void severalAdaptersShareOneBase() {
        try (Decoder model = decoder(false, DType.FLOAT32);
                Adapter first = Adapter.fresh(model, LoraSpec.allLinear(2, 2), "base", 1);
                Adapter second = Adapter.fresh(model, LoraSpec.of(3, 2, List.of("q_proj")), "base", 2)) {
            assertThat(model.adapter()).containsSame(second);
            shake(first);
            shake(second);
            float[] ofSecond = result(model);
            first.on();
            assertThat(model.adapter()).containsSame(first);
            assertThat(second.isOn()).isFalse();
            assertThat(result(model)).isNotEqualTo(ofSecond);
            assertThat(model.trainableParameters()).isEqualTo(first.parameters());
            second.on();
            assertThat(result(model)).containsExactly(ofSecond);
        }
    }

    @Test
    void aClosedAdapterLeavesTheModelAsItWas() {
        try (Decoder model = decoder(false, DType.FLOAT32)) {
            List<Parameter> before = model.parameters();
            model.parameters().getFirst().trainable(false);
            try (Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2), "base", 1)) {
                assertThat(model.parameters()).hasSize(before.size() + adapter.parameters().size());
            }
            assertThat(model.parameters()).isEqualTo(before);
            assertThat(model.trainableParameters()).isEqualTo(before.subList(1, before.size()));
        }
    }

    @Test
    void aNewAdapterDependsOnItsSeedAndNamesOnly() {
        try (Decoder model = decoder(false, DType.FLOAT32);
                Adapter all = Adapter.fresh(model, LoraSpec.allLinear(2, 2), "base", 1);
                Adapter some = Adapter.fresh(model, LoraSpec.of(2, 2, List.of("v_proj")), "base", 1);
                Adapter other = Adapter.fresh(model, LoraSpec.of(2, 2, List.of("v_proj")), "base", 2);
                Scope scope = Scope.open()) {
            String name = "base_model.model.model.layers.1.self_attn.v_proj.lora_A.weight";
            assertThat(slice(some, name).toFloats()).containsExactly(slice(all, name).toFloats())
                    .isNotEqualTo(slice(other, name).toFloats());
            assertThat(slice(some, name).abs().max().item()).isLessThanOrEqualTo(1 / Math.sqrt(16)).isGreaterThan(0.1);
            assertThat(slice(some, name.replace("lora_A", "lora_B")).abs().max().item()).isZero();
        }
    }

    private static Tensor slice(Adapter adapter, String name) {
        return adapter.parameters().stream().flatMap(parameter -> parameter.slices().stream()
                .filter(slice -> slice.name().equals(name)).map(parameter::view)).findFirst().orElseThrow();
    }

    /** Generation reads the prompt into a cache and goes on token by token. */
    @Test
    void decodingWithACacheHonoursTheAdapter() {
        for (LoraSpec spec : specs().toList()) {
            try (Decoder model = decoder(false, DType.FLOAT32);
                    Adapter adapter = Adapter.fresh(model, spec, "base", 3);
                    DecodeCache cache = model.cache(1, 20);
                    Scope scope = Scope.open()) {
                shake(adapter);
                int[] ids = {3, 14, 15, 9, 2, 6};
                model.prefill(List.of(new int[]{3, 14, 15, 9, 2}), cache);
                Tensor next = model.decodeLogits(new int[]{6}, cache);
                Tensor whole = model.head()
                        .logits(model.hidden(Tape.inference(),
                                TokenBatch.of(DecoderGoldenTest.pack(List.of(ids)), 40, Device.CPU)));
                assertThat(next.toFloats()).containsExactly(whole.narrow(0, 5, 1).toFloats(), within(1e-4f));
            }
        }
    }

    @Test
    void disabledDropoutCoversTheAdapter() {
        try (Decoder model = decoder(false, DType.FLOAT32);
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2).withDropout(0.5), "base", 1);
                Scope scope = Scope.open()) {
            shake(adapter);
            TokenBatch rows = TokenBatch.of(DecoderGoldenTest.pack(List.of(new int[]{3, 14, 15, 9, 2, 6})), 40,
                    Device.CPU);
            float[] plain = model.hidden(Tape.inference(), rows).toFloats();
            assertThat(model.hidden(Tape.training(RandomKey.of(1)), rows, ForwardOptions.PLAIN.disableDropout())
                    .toFloats()).isEqualTo(plain);
            assertThat(model.hidden(Tape.training(RandomKey.of(1)), rows).toFloats()).isNotEqualTo(plain);
        }
    }

    @Test
    void sharedPrefixesAreNotForDropout() {
        try (Decoder model = decoder(false, DType.FLOAT32)) {
            assertThat(model.sharesPrefixes(true)).isTrue();
            try (Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 2).withDropout(0.1), "base", 1)) {
                assertThat(model.sharesPrefixes(true)).isFalse();
                assertThat(model.sharesPrefixes(false)).isTrue();
                adapter.off();
                assertThat(model.sharesPrefixes(true)).isTrue();
            }
        }
    }

    @ParameterizedTest
    @MethodSource("specs")
    void bfloat16IsNearFloat32(LoraSpec spec) {
        float[] wide;
        try (Decoder model = decoder(false, DType.FLOAT32)) {
            try (Adapter adapter = Adapter.fresh(model, spec, "base", 3)) {
                shake(adapter);
                adapter.save(temporary, DType.FLOAT32);
            }
            try (Adapter adapter = Adapter.load(model, temporary)) {
                wide = result(model);
            }
        }
        try (Decoder model = decoder(false, DType.BFLOAT16); Adapter adapter = Adapter.load(model, temporary)) {
            // PiSSA subtracts two large products, each rounded
            float near = spec.start() instanceof LoraSpec.Pissa ? 0.5f : 0.25f;
            assertThat(result(model)).containsExactly(wide, within(near));
            loss(model, Tape.training(RandomKey.of(9)));
            adapter.parameters()
                    .forEach(parameter -> assertThat(parameter.gradient()).as(parameter.name()).isPresent());
        }
    }

    static float[] result(Model model) {
        try (Scope scope = Scope.open()) {
            TokenBatch rows = rows(model);
            return switch (model) {
                case Decoder decoder -> decoder.head().logits(decoder.hidden(Tape.inference(), rows))
                        .to(DType.FLOAT32).toFloats();
                case RewardModel reward -> reward.scores(Tape.inference(), rows).to(DType.FLOAT32).toFloats();
                default -> throw new IllegalArgumentException(model + " has no result of its own");
            };
        }
    }

    private static TokenBatch rows(Model model) {
        Random random = new Random(2);
        int vocabulary = model.backbone().vocabulary();
        List<int[]> rows = Stream.of(5, 1, 7)
                .map(length -> random.ints(length, 3, vocabulary).toArray()).toList();
        Packed packed = DecoderGoldenTest.pack(rows);
        return TokenBatch.of(packed, vocabulary, Device.CPU);
    }

    /** Moves every number of an adapter, so that none is at its start. */
    static void shake(Adapter adapter) {
        try (Scope scope = Scope.open()) {
            int[] index = {0};
            adapter.parameters().forEach(parameter -> parameter.value().addInPlace(RandomKey.of(77, index[0]++)
                    .normal(0.1, parameter.value().dtype(), Device.CPU, parameter.value().shape())));
        }
    }

    private static Decoder decoder(boolean tied, DType dtype) {
        return Decoder.random(HubConfig.parse(DECODER.formatted(tied)), 11, dtype, Device.CPU);
    }

    static Model open(Path folder, DType dtype) {
        return Golden.json(folder.resolve("config.json")).get("architectures").get(0).asString()
                .endsWith("ForSequenceClassification")
                        ? RewardModel.load(folder, dtype, Device.CPU)
                        : Decoder.load(folder, dtype, Device.CPU);
    }
}
