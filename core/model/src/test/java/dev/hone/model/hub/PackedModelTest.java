package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.GgufFolder;
import dev.hone.model.GgufGeneration;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.adapter.NewTokens;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.quantised.PackedWeight;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Models on a CPU use their quantised and frozen weights in place. */
@Tag("slow")
class PackedModelTest {
    private static final String CONFIG = """
            {"model_type": "llama", "hidden_size": 256, "num_hidden_layers": 1, "num_attention_heads": 4,
             "intermediate_size": 256, "vocab_size": 256, "tie_word_embeddings": true, "attention_bias": true}""";
    private static final int[] IDS = {1, 5, 9, 2, 7};

    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource("dev.hone.model.hub.QuantisedFolderTest#folders")
    void aQuantisedFolderDecodesInPlace(Path stored) { requireDecodingInPlace(stored, Quantisation.NONE); }

    @Test
    void nf4AndInt8DecodeInPlace() {
        save(DType.BFLOAT16);
        requireDecodingInPlace(folder, Quantisation.NF4);
        requireDecodingInPlace(folder, Quantisation.INT8);
    }

    /** PackedMatrixTest has all types of GGUF. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGgufFileDecodesInPlaceWithItsEmbedding(boolean nf4) {
        Quantisation quantisation = nf4 ? Quantisation.NF4 : Quantisation.STORED;
        Path file = folder.resolve("model.gguf");
        GgufExport.write(Golden.path("runs", "init"), file, GgufExport.Kind.Q8_0,
                GgufGeneration.read(Golden.path("runs", "init")).tokenIds("eos_token_id"), true, (_, _) -> {});
        Path opened = GgufFolder.of(file);
        requireDecodingInPlace(opened, quantisation);
        try (Decoder model = Decoder.load(opened, DType.BFLOAT16, Device.CPU, quantisation)) {
            Tensor table = model.head().weight().value();
            assertThat((double) table.residentBytes()).isLessThan(1.2 * table.count());
        }
    }

    /** No byte is free for copies. */
    private static void requireDecodingInPlace(Path stored, Quantisation quantisation) {
        try (Decoder model = Decoder.load(stored, DType.FLOAT32, Device.CPU, quantisation);
                DecodeCache cache = model.cache(1, 16);
                Scope scope = Scope.open()) {
            long bytes = bytes(model);
            model.prefill(List.of(IDS), cache);
            Tensor exact = model.decodeLogits(new int[]{3}, cache);
            cache.truncate(0, IDS.length);
            try (PrepackedWeights _ = PrepackedWeights.of(model, 1, 0)) {
                assertThat(model.modules().linears()).filteredOn(linear -> linear.dense().isEmpty()).isNotEmpty()
                        .allMatch(linear -> linear.isLaidOut() && linear.layoutBytes() == 0);
                Tensor found = ScopedValue.where(Kernels.TRIED, withoutDequantising())
                        .call(() -> model.decodeLogits(new int[]{3}, cache));
                // each of up to 16 products in a row adds noise of at most 0.75 / 4095
                assertThat(error(found, exact)).isLessThan(16 * 0.75 / 4095);
            }
            assertThat(bytes(model)).isEqualTo(bytes);
        }
    }

    /** A rank of 5 needs padding. The second round shows that a closed copy leaves no old factors. */
    @ParameterizedTest
    @CsvSource({"5, 1", "16, 3", "40, 21"})
    void aPackedAdapterDecodesLikeItsFactors(int rank, int rows) {
        assumeTrue(CheckpointSource.packsDense(DType.FLOAT32, Device.CPU), "no C kernels");
        save(DType.BFLOAT16);
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU);
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(rank, 3 * rank), "base", 1);
                Scope scope = Scope.open()) {
            adapter.off();
            Tensor base = nextLogits(model, rows);
            adapter.on();
            try (PrepackedWeights _ = PrepackedWeights.of(model, rows, 0).withAdapter()) {
                assertThat(model.modules().linears()).as("a new adapter").allMatch(each -> each.multipliesPacked(999));
                assertThat(error(nextLogits(model, rows), base)).isLessThan(1e-5);
            }
            for (int round = 0; round < 2; round++) {
                adapter.on();
                for (Parameter factor : adapter.parameters()) {
                    factor.value().copyFrom(RandomKey.of(round, factor.name().hashCode()).normal(0.03, DType.FLOAT32,
                            Device.CPU, factor.value().shape()));
                }
                Tensor exact = nextLogits(model, rows);
                assertThat(error(base, exact)).isGreaterThan(0.01);
                try (PrepackedWeights _ = PrepackedWeights.of(model, rows, 0).withAdapter()) {
                    assertThat(model.modules().linears()).allMatch(linear -> linear.multipliesPacked(rows));
                    assertThat(error(nextLogits(model, rows), exact)).isLessThan(1e-5);
                    adapter.off();
                    assertThat(error(nextLogits(model, rows), base)).isLessThan(1e-5);
                }
            }
        }
    }

    /** Both ways round each result to bfloat16, at slightly different places. */
    @ParameterizedTest
    @CsvSource({"5, 1", "40, 21"})
    void aPackedCopyInBfloat16DecodesLikeItsMatricesAndFactors(int rank, int rows) {
        assumeTrue(PackedWeight.isFastInBfloat16(), "no C kernels for bfloat16");
        save(DType.BFLOAT16);
        try (Decoder model = CheckpointSource.dequantising(() -> Decoder.load(folder, DType.BFLOAT16, Device.CPU));
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(rank, 3 * rank), "base", 1);
                Scope scope = Scope.open()) {
            Tensor base = nextLogits(model, rows);
            for (Parameter factor : adapter.parameters()) {
                factor.value().copyFrom(RandomKey.of(0, factor.name().hashCode()).normal(0.05, DType.FLOAT32,
                        Device.CPU, factor.value().shape()));
            }
            Tensor plain = nextLogits(model, rows);
            assertThat(error(base, plain)).isGreaterThan(0.2);
            try (PrepackedWeights _ = PrepackedWeights.of(model, rows, Long.MAX_VALUE).withAdapter()) {
                assertThat(model.modules().linears()).allMatch(linear -> linear.multipliesPacked(rows));
                assertThat(error(nextLogits(model, rows), plain)).isLessThan(5.0 / 256);
            }
        }
    }

    /** Many prompts are divided among threads. A window hides the common beginning from the last tokens. */
    @ParameterizedTest
    @CsvSource({"llama, 3, FLOAT32, 1e-4", "llama, 60, FLOAT32, 1e-4", "mistral, 9, FLOAT32, 1e-4",
            "gemma2, 9, FLOAT32, 1e-4", "llama, 60, BFLOAT16, 0.04"})
    void promptsThatBeginAlikeAreReadLikeSingleOnes(String family, int count, DType type, double tolerance) {
        assumeTrue(CheckpointSource.packsDense(type, Device.CPU), "libtorch multiplies this type");
        try (Decoder random = Decoder.random(HubConfig.parse("""
                {"model_type": "%s", "hidden_size": 256, "num_hidden_layers": 2, "num_attention_heads": 4,
                 "num_key_value_heads": 2, "head_dim": 64, "intermediate_size": 256, "vocab_size": 256,
                 "sliding_window": 12, "initializer_range": 0.1}""".formatted(family)), 1, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(random, folder, ModelFolder.Format.of(DType.BFLOAT16));
        }
        List<int[]> prompts = IntStream.range(0, count).mapToObj(i -> IntStream.range(0, 20 + i % 7 * 5)
                .map(position -> position < 10 + i % 3 * 5 ? position : (i + position) % 256).toArray()).toList();
        try (Decoder model = Decoder.load(folder, type, Device.CPU); Scope scope = Scope.open()) {
            assertThat(model.needsNoPadding()).isTrue();
            Tensor single = Tensors.cat(prompts.stream().map(prompt -> twoStates(model, List.of(prompt))).toList(), 0);
            assertThat(error(twoStates(model, prompts), single)).isLessThan(tolerance);
        }
    }

    /** For each prompt, the hidden states of its last token and of one more. */
    private static Tensor twoStates(Decoder model, List<int[]> prompts) {
        try (DecodeCache cache = model.cache(prompts.size(), 64)) {
            return Tensors.cat(List.of(model.prefill(prompts, cache), model.decode(new int[prompts.size()], cache)), 1);
        }
    }

    private static Tensor nextLogits(Decoder model, int rows) {
        try (DecodeCache cache = model.cache(rows, 16)) {
            model.prefill(Collections.nCopies(rows, IDS), cache);
            return model.decodeLogits(IntStream.range(0, rows).toArray(), cache);
        }
    }

    /** Kernels without the ops that may make a dense copy of a matrix. */
    private static Kernels withoutDequantising() {
        Kernels usual = Kernels.of(Device.CPU);
        return (Kernels) java.lang.reflect.Proxy.newProxyInstance(Kernels.class.getClassLoader(),
                new Class<?>[]{Kernels.class}, (_, method, arguments) -> {
                    assertThat(method.getName()).isNotIn("dequantise", "quantisedProduct");
                    return method.invoke(usual, arguments);
                });
    }

    @ParameterizedTest
    @CsvSource({"BFLOAT16, true", "FLOAT16, true", "BFLOAT16, false"})
    void frozenWeightsKeepTheirStoredTypeAndGiveTheSameGradients(DType stored, boolean adapts) {
        assumeTrue(CheckpointSource.packsDense(DType.FLOAT32, Device.CPU), "no C kernels");
        save(stored);
        try (Decoder packed = Decoder.load(folder, DType.FLOAT32, Device.CPU);
                Decoder wide = CheckpointSource.dequantising(() -> Decoder.load(folder, DType.FLOAT32, Device.CPU));
                Scope scope = Scope.open()) {
            assertThat(error(gradients(packed, adapts, 5), gradients(wide, adapts, 5))).isLessThan(1e-5);
            if (adapts) {
                ModelFolder.save(packed, folder.resolve("merged"), ModelFolder.Format.of(stored));
                assertThat((double) bytes(packed) / bytes(wide)).isBetween(0.5, 0.51);
            }
        }
    }

    /** Another kernel takes more than 64 rows. */
    @ParameterizedTest
    @CsvSource({"BFLOAT16, true, 5", "BFLOAT16, true, 100", "FLOAT32, true, 100", "FLOAT16, false, 100"})
    void inBfloat16GenerationCopiesNoFrozenWeightAndGradientsStayTheSame(DType stored, boolean adapts, int tokens) {
        assumeTrue(CheckpointSource.packsDense(DType.BFLOAT16, Device.CPU), "libtorch multiplies this type");
        save(stored);
        try (Decoder packed = Decoder.load(folder, DType.BFLOAT16, Device.CPU);
                Decoder plain = CheckpointSource.dequantising(() -> Decoder.load(folder, DType.BFLOAT16, Device.CPU));
                Scope scope = Scope.open()) {
            assertThat(bytes(packed)).isEqualTo(bytes(plain));
            assertThat(error(packed.head().weight().value().here(), plain.head().weight().value())).isZero();
            assertThat(error(gradients(packed, adapts, tokens), gradients(plain, adapts, tokens)))
                    .isLessThan(5.0 / 256);
            if (adapts) { assertThat(packed.modules().linears()).allMatch(linear -> linear.layoutBytes() == 0); }
        }
    }

    private static Tensor gradients(Decoder model, boolean adapts, int tokens) {
        if (adapts) {
            Adapter.fresh(model, NewTokens.with(LoraSpec.allLinear(2, 4), model, IntStream.of(IDS)), "base", 1);
        }
        Tape tape = Tape.gradients();
        int[] ids = IntStream.range(0, tokens).map(i -> IDS[i % IDS.length]).toArray();
        float[] weights = new float[tokens];
        Arrays.fill(weights, 1, tokens, 1);
        TokenBatch rows = TokenBatch.of(new Packed(ids, new int[]{0, tokens}, weights), model.vocabulary(), Device.CPU);
        Tensor logProbs = model.head().logProbs(tape, model.hidden(tape, rows), rows);
        tape.backward(logProbs, logProbs.copy());
        return Tensors.cat(
                model.trainableParameters().stream().map(each -> each.gradient().orElseThrow().reshape(-1)).toList(),
                0);
    }

    @Test
    void aPackedWeightThatIsNotFiniteIsRefused() throws IOException {
        save(DType.FLOAT16);
        rewrite(folder,
                Map.of("model.layers.0.mlp.up_proj.weight", () -> Tensors.full(Double.NaN, DType.FLOAT16, 256, 256)));
        assertThatThrownBy(() -> Decoder.load(folder.resolve("changed"), DType.FLOAT32, Device.CPU))
                .isInstanceOf(ModelException.class).hasMessageContainingAll("NaN", "up_proj");
    }

    /** The file has a hole in the place of its values. */
    @Test
    void aModelLargerThanTheMemoryIsRefused() throws IOException {
        long rows = 2 * (Machine.memoryLeft() / 1024);
        assumeTrue(rows < 1 << 30, "the free memory is unknown or huge");
        byte[] header = """
                {"table": {"dtype": "F32", "shape": [%d, 256], "data_offsets": [0, %d]}}""".formatted(rows, rows * 1024)
                .getBytes(StandardCharsets.UTF_8);
        Path path = folder.resolve("model.safetensors");
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.writeLong(Long.reverseBytes(header.length));
            file.write(header);
            file.setLength(Long.BYTES + header.length + rows * 1024);
        }
        try (CheckpointSource source = CheckpointSource.ofFile(path, List.of(), DType.FLOAT32, Device.CPU)) {
            assertThatThrownBy(() -> source.make("table", ParameterSource.Start.constant(0), rows, 256))
                    .isInstanceOf(ModelException.class).hasMessageContainingAll("does not fit into memory", "qlora");
        }
    }

    @ParameterizedTest
    @CsvSource({"gptq, self_attn.o_proj.bias, 0, true", "gptq, self_attn.o_proj.bias, 0.5, false",
            "fp8, self_attn.kv_scale, 0.5, true"})
    void onlyTensorsWithoutAnEffectAreIgnored(String format, String name, double value, boolean opens)
            throws IOException {
        Path changed = rewrite(Golden.path("quantised", format),
                Map.of("model.layers.0." + name, () -> Tensors.full(value, DType.FLOAT16, 64)));
        if (opens) {
            requireDecodingInPlace(changed, Quantisation.NONE);
        } else {
            assertThatThrownBy(() -> Decoder.load(changed, DType.FLOAT32, Device.CPU))
                    .hasMessageContainingAll("not part of", name);
        }
    }

    @Test
    void gptqModulesCanHaveOtherBitsThanTheFolder() throws IOException {
        Path original = Golden.path("quantised", "gptq_8bit");
        Path changed = rewrite(original, Map.of());
        ObjectNode config = HubConfig.read(original).json();
        config.withObjectProperty("quantization_config").put("bits", 4).putObject("dynamic").putObject("+:.*_proj")
                .put("bits", 8);
        HubFolder.write(changed.resolve("config.json"), config);
        try (Decoder expected = Decoder.load(original, DType.FLOAT32, Device.CPU);
                Decoder found = Decoder.load(changed, DType.FLOAT32, Device.CPU);
                Scope scope = Scope.open()) {
            assertThat(error(found.quantised().getLast().part(0, DType.FLOAT32),
                    expected.quantised().getLast().part(0, DType.FLOAT32))).isZero();
        }
    }

    @Test
    void modeloptIsRefusedByNameWithoutItsWeights() throws IOException {
        Files.writeString(folder.resolve("config.json"), CONFIG);
        Files.writeString(folder.resolve("hf_quant_config.json"), "{\"quantization\": {\"quant_algo\": \"FP8\"}}");
        assertThatThrownBy(() -> Decoder.load(folder, DType.FLOAT32, Device.CPU)).hasMessageContainingAll("modelopt",
                "another release");
    }

    /** Copies a model with some new or changed tensors. */
    private Path rewrite(Path original, Map<String, Supplier<Tensor>> changes) throws IOException {
        Path changed = Files.createDirectory(folder.resolve("changed"));
        Files.copy(original.resolve("config.json"), changed.resolve("config.json"));
        try (SafetensorsFile file = SafetensorsFile.ofModel(original); Scope scope = Scope.open()) {
            Map<String, SafetensorsEntry> entries = new TreeMap<>();
            for (String name : file.names()) {
                entries.put(name,
                        SafetensorsEntry.of(name, file.info(name).dtype(), file.info(name).shape(), file.data(name)));
            }
            changes.forEach((name, values) -> entries.put(name,
                    HubFolder.entry(name, DType.FLOAT16, values.get().shape(), values)));
            SafetensorsWriter.write(changed.resolve("model.safetensors"), List.copyOf(entries.values()));
        }
        return changed;
    }

    private void save(DType type) {
        try (Decoder model = Decoder.random(HubConfig.parse(CONFIG), 1, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(type));
        }
    }

    private static long bytes(Decoder model) {
        return model.modules().own().stream().mapToLong(parameter -> parameter.value().residentBytes()).sum();
    }

    private static double error(Tensor found, Tensor expected) {
        return found.sub(expected).abs().max().item() / expected.abs().max().item();
    }
}
