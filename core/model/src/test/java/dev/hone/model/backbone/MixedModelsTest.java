package dev.hone.model.backbone;

import static dev.hone.model.backbone.DecoderGoldenTest.near;
import static dev.hone.model.backbone.DecoderGoldenTest.pack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.NewModel;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.WithReferenceKernels;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The families with mixed stacks, wrappers or stacked experts agree with transformers, and keep the laws of all. */
@Tag("golden")
@Tag("slow")
class MixedModelsTest {
    @TempDir
    Path out;

    static List<Path> models() { return Golden.folders("mixed_models"); }

    @ParameterizedTest
    @MethodSource("models")
    void logProbsAgree(Path folder) {
        try (Decoder model = load(folder); Fixture golden = fixture(folder); Scope scope = Scope.open()) {
            near(logits(model, pack(List.of(golden.ints("single.input_ids")))), golden.get("single.logits").squeeze(0),
                    "logits");
            if (golden.has("long.input_ids")) {
                TokenBatch rows = rows(model, pack(List.of(golden.ints("long.input_ids"))));
                near(model.head().logProbs(Tape.inference(), model.hidden(Tape.inference(), rows), rows),
                        golden.get("long.logprobs").squeeze(0), "log-probs of several chunks");
            }
            if (Files.exists(folder.resolve("config_legacy.json"))) {
                HubConfig older = HubConfig.readFile(folder.resolve("config_legacy.json"));
                assertThat(Families.of(older).spec().apply(older)).isEqualTo(model.spec());
            }
            assertThat(ParameterCount.of(model.config()).parameters()).isEqualTo(model.parameterCount());
        }
    }

    /** The gradients are saved like weights, so that they get the names and layouts of the files. */
    @ParameterizedTest
    @MethodSource("models")
    void gradientsAgreeAlsoWhenLayersAreRecomputed(Path folder) {
        JsonNode expected = Golden.json(folder.resolve("golden.json")).get("grad");
        for (int recomputed : new int[]{0, 1000}) {
            try (Decoder model = load(folder); Fixture golden = fixture(folder); Scope scope = Scope.open()) {
                backward(model, pack(DecoderGoldenTest.Padded.of(golden, "right").rows()), recomputed);
                ModelFolder.save(model, out, ModelFolder.Format.of(DType.FLOAT32), MixedModelsTest::gradient);
                double total = Math.sqrt(expected.valueStream().mapToDouble(each -> Math.pow(norm(each), 2)).sum());
                assertThat(gradients(model).square().sum().sqrt().item()).isCloseTo(total, offset(1e-4 * total));
            }
            try (StoredTensors saved = StoredTensors.ofModel(out); Scope scope = Scope.open()) {
                // transformers renames the tensors of some families in memory; the total covers these
                for (String name : expected.propertyNames().stream().filter(saved::contains).toList()) {
                    double norm = norm(expected.get(name));
                    assertThat(saved.read(name).square().sum().sqrt().item()).as(name).isCloseTo(norm,
                            offset(1e-3 * norm + 1e-6));
                }
            }
        }
    }

    private static double norm(JsonNode gradient) { return gradient.get("l2").asDouble(); }

    @ParameterizedTest
    @MethodSource("models")
    void aSavedModelHasTheTensorsAndTheConfigurationOfItsFolder(Path folder) {
        try (Decoder model = load(folder)) {
            ModelFolder.save(model, out, ModelFolder.Format.of(DType.FLOAT32));
        }
        assertThat(Golden.json(out.resolve("config.json"))).isEqualTo(Golden.json(folder.resolve("config.json")));
        try (SafetensorsFile given = SafetensorsFile.ofModel(folder);
                SafetensorsFile saved = SafetensorsFile.ofModel(out)) {
            assertThat(saved.names()).containsExactlyInAnyOrderElementsOf(given.names());
            for (String name : given.names()) {
                assertThat(saved.info(name).shape()).as(name).isEqualTo(given.info(name).shape());
                assertThat(saved.data(name).mismatch(given.data(name))).as(name).isEqualTo(-1);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void packedEqualsSeparate(Path folder) {
        try (Decoder model = load(folder); Scope scope = Scope.open()) {
            List<int[]> rows = List.of(tokens(model, 5, 1), tokens(model, 70, 2), tokens(model, 1, 3),
                    tokens(model, 2, 4));
            near(logits(model, pack(rows)),
                    Tensors.cat(rows.stream().map(row -> logits(model, pack(List.of(row)))).toList(), 0), "logits");
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void aSharedPromptEqualsARepeatedOne(Path folder) {
        try (Decoder model = load(folder); Scope scope = Scope.open()) {
            Packed rows = pack(List.of(tokens(model, 72, 1), tokens(model, 5, 2), tokens(model, 2, 3),
                    tokens(model, 4, 4)));
            Arrays.fill(rows.weight(), 0, 67, 0);
            Packed shared = new Packed(rows.ids(), rows.starts(), rows.weight(), new int[]{-1, 0, 0, 0},
                    new int[]{0, 67, 67, 2});
            // runs do not share if positions depend on the length; these rows end before they change
            assertThat(model.sharesPrefixes(false)).isEqualTo(!model.spec().attention().rotatesByLength());
            Tensor logProbs = backward(model, shared, 0);
            Tensor gradients = gradients(model);
            model.parameters().forEach(Parameter::clearGradient);
            near(logProbs, backward(model, shared.separate(), 0), "log-probs");
            near(gradients, gradients(model), "gradients");
        }
    }

    @ParameterizedTest
    @MethodSource("models")
    void cachedEqualsFull(Path folder) {
        try (Decoder model = load(folder); DecodeCache cache = model.cache(3, 80); Scope scope = Scope.open()) {
            int[] first = tokens(model, 74, 1);
            int[] second = tokens(model, 9, 2);
            Tensor ofFirst = model.hidden(Tape.inference(), rows(model, pack(List.of(first))));
            Tensor ofSecond = model.hidden(Tape.inference(), rows(model, pack(List.of(second))));
            near(model.prefill(List.of(Arrays.copyOf(second, 2), Arrays.copyOf(first, 63)), cache),
                    Tensors.stack(List.of(ofSecond.select(0, 1), ofFirst.select(0, 62)), 0), "prompts");
            for (int step = 0; step < 3; step++) {
                near(model.decode(new int[]{second[2 + step], first[63 + step]}, cache),
                        Tensors.stack(List.of(ofSecond.select(0, 2 + step), ofFirst.select(0, 63 + step)), 0), "steps");
            }
            cache.resize(4, 80);
            cache.repeat(0, 2, 1); // another sample of the second prompt
            cache.remove(0);
            near(model.extend(1, Arrays.copyOfRange(first, 66, 73), cache), ofFirst.narrow(0, 66, 7), "extended");
            try (DecodeCache.Parked parked = cache.park(1)) {
                cache.remove(1);
                cache.resume(parked, 73);
            }
            near(model.decode(new int[]{second[2], first[73]}, cache),
                    Tensors.stack(List.of(ofSecond.select(0, 2), ofFirst.select(0, 73)), 0), "moved and resumed");
        }
    }

    @Test
    void aResizedModelKeepsItsHashes() {
        Path folder = Golden.path("mixed_models", "qwen4_moe");
        NewModel.resize(folder, 120, Map.of(), out, ModelFolder.Format.of(DType.FLOAT32));
        try (Decoder before = load(folder); Decoder after = load(out); Scope scope = Scope.open()) {
            Packed row = pack(List.of(tokens(before, 9, 1)));
            near(logits(after, row).narrow(1, 0, before.vocabulary()), logits(before, row), "logits");
        }
        String name = "model.language_model.layers.0.ple.ple_embedding.layer_multipliers";
        try (SafetensorsFile given = SafetensorsFile.ofModel(folder);
                SafetensorsFile saved = SafetensorsFile.ofModel(out)) {
            assertThat(saved.data(name).mismatch(given.data(name))).isEqualTo(-1);
        }
    }

    /** The plain ops are those that run on a GPU. */
    @ParameterizedTest
    @ValueSource(strings = {"qwen3_5", "nemotron_h", "lfm2"})
    @ExtendWith(WithReferenceKernels.class)
    void plainOpsComputeTheSame(String name) {
        gradientsAgreeAlsoWhenLayersAreRecomputed(Golden.path("mixed_models", name));
        cachedEqualsFull(Golden.path("mixed_models", name));
    }

    @ParameterizedTest
    @MethodSource("models")
    void bfloat16TrainsAndDecodes(Path folder) {
        try (Decoder model = Decoder.load(folder, DType.BFLOAT16, TestDevice.HERE);
                DecodeCache cache = model.cache(1, 20);
                Fixture golden = fixture(folder);
                Scope scope = Scope.open()) {
            int[] ids = golden.ints("single.input_ids");
            Tensor logProbs = backward(model, pack(List.of(ids)), 0).to(Device.CPU);
            assertThat(logProbs.sub(golden.get("single.logprobs").squeeze(0)).abs().mean().item()).isLessThan(0.3);
            assertThat(gradients(model).abs().max().item()).isFinite();
            model.prefill(List.of(ids), cache);
            assertThat(model.decode(new int[]{3}, cache).abs().max().item()).isFinite();
        }
    }

    /** Adds the gradients of the mean loss, and returns the log-probs. */
    private static Tensor backward(Decoder model, Packed packed, int recomputed) {
        TokenBatch rows = rows(model, packed);
        Tape tape = Tape.gradients();
        Tensor logProbs = model.head().logProbs(tape,
                model.hidden(tape, rows, new ForwardOptions((on, x, all) -> x, recomputed)), rows);
        Tensor kept = logProbs.copy();
        tape.backward(logProbs, Tensors.zerosLike(kept).sub(1.0 / kept.count()));
        return kept;
    }

    private static Tensor gradient(Parameter parameter) {
        return parameter.gradient().orElseGet(() -> Tensors.zerosLike(parameter.value()));
    }

    private static Tensor gradients(Decoder model) {
        return Tensors.cat(model.parameters().stream().map(each -> gradient(each).reshape(-1).to(DType.FLOAT32))
                .toList(), 0);
    }

    private static int[] tokens(Decoder model, int length, long seed) {
        return new SplittableRandom(seed).ints(length, 0, model.vocabulary()).toArray();
    }

    private static Tensor logits(Decoder model, Packed packed) {
        return model.head().logits(model.hidden(Tape.inference(), rows(model, packed)));
    }

    private static TokenBatch rows(Decoder model, Packed packed) {
        return TokenBatch.of(packed, model.vocabulary(), model.device());
    }

    private static Decoder load(Path folder) { return Decoder.load(folder, DType.FLOAT32, TestDevice.HERE); }

    private static Fixture fixture(Path folder) { return Fixture.open(folder.resolve("golden.safetensors")); }
}
