package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.model.family.StoredNames;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.model.vision.PortableProcessor;
import dev.hone.model.vision.ProcessorConfig;
import dev.hone.model.vision.VisionFixture;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.text.image.ImageProcessor;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.TileIndex;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Models that see, against transformers. */
@Tag("golden")
@Tag("slow")
class VisionGoldenTest {
    private static final String ALL = "dev.hone.model.vision.VisionFixture#all";

    @TempDir
    Path temp;

    /** A row in which the tokens from {@code first} on are trained, except for those of images. */
    private static Encoded trained(int[] ids, int first) {
        float[] weight = new float[ids.length];
        Arrays.fill(weight, first, ids.length, 1);
        ImageTokens.clearWeights(ids, weight);
        return new Encoded(ids, weight);
    }

    private static float[] logProbs(Decoder model, Packed rows) {
        try (Scope scope = Scope.open()) {
            TokenBatch batch = TokenBatch.of(rows, model.vocabulary(), model.device());
            return model.head().logits(model.hidden(Tape.inference(), batch).indexSelect(0, batch.predictors()))
                    .logSoftmax(-1).gather(1, batch.targets().unsqueeze(1)).reshape(-1).toFloats();
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void tokenIds(VisionFixture fixture) {
        fixture.pairs().forEach((name, pair) -> {
            assertThat(TileIndex.resolve(pair.sequence(0).ids()).withPlaceholders()).as(name)
                    .containsExactly(fixture.ints(name + ".chosen.input_ids"));
            assertThat(pair.promptLength()).as(name)
                    .isEqualTo(fixture.golden().path("dialogues").path(name).path("prompt_length").asInt());
            assertThat(pair.sequence(1).ids()).as(name).endsWith(fixture.ints(name + ".rejected.input_ids"));
        });
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void features(VisionFixture fixture) {
        try (Decoder model = fixture.model(); Scope scope = Scope.open()) {
            for (String name : fixture.golden().path("images").propertyNames()) {
                Tensor all = Tensors.cat(model.vision().features(Tape.inference(), TileIndex.resolve(fixture.tokenizer()
                        .encode(fixture.image(name).tag())).tiles()), 0);
                for (int k = 0; k < all.size(1) / model.width(); k++) {
                    float[] expected = fixture.floats(name + (k == 0 ? ".features" : ".deepstack." + (k - 1)));
                    if (k > 0 && expected.length == 0) { continue; }
                    assertThat(all.narrow(1, (long) k * model.width(), model.width()).reshape(-1).toFloats()).as(name)
                            .containsExactly(expected, within(1e-4f));
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void logProbsOfAllTextTokens(VisionFixture fixture) { requireLogProbs(fixture, fixture.folder()); }

    private static void requireLogProbs(VisionFixture fixture, Path weights) {
        try (Decoder model = Decoder.load(weights, DType.FLOAT32, Device.CPU)) {
            fixture.pairs().forEach((name, pair) -> {
                int[] ids = pair.sequence(0).ids();
                float[] all = fixture.floats(name + ".chosen.logprobs");
                int[] text = IntStream.range(1, ids.length).filter(i -> !ImageTokens.isImage(ids[i])).toArray();
                float[] expected = new float[text.length];
                for (int i = 0; i < text.length; i++) { expected[i] = all[text[i] - 1]; }
                assertThat(logProbs(model, Packer.batch(List.of(trained(ids, 1))))).as(name)
                        .containsExactly(expected, within(1e-4f));
            });
        }
    }

    @Test
    void olderConfigurationsGiveTheSameModel() throws IOException {
        List<VisionFixture> older = VisionFixture.all()
                .filter(each -> Files.exists(each.folder().resolve("config_legacy.json"))).toList();
        assertThat(older).isNotEmpty();
        for (VisionFixture fixture : older) {
            Path copy = copy(fixture, fixture.toString());
            Files.write(copy.resolve("config.json"),
                    Files.readAllBytes(fixture.folder().resolve("config_legacy.json")));
            requireLogProbs(fixture, copy);
        }
    }

    private Path copy(VisionFixture fixture, String name) {
        Path copy = temp.resolve(name);
        HubFolder.copyCompanions(fixture.folder(), copy);
        Stream.of("config.json", "model.safetensors").forEach(file -> HubFolder.copy(fixture.folder(), copy, file));
        return copy;
    }

    /** Rows with no, one and several images are in one batch, and both answers share their prompt. */
    @ParameterizedTest
    @MethodSource(ALL)
    void packedPairsEqualSeparateRows(VisionFixture fixture) {
        List<Packed> rows = new ArrayList<>();
        List<float[]> expected = new ArrayList<>();
        fixture.pairs().forEach((name, pair) -> {
            int prompt = pair.promptLength();
            rows.add(Packer.branched(List.of(trained(pair.sequence(0).ids(), prompt),
                    trained(pair.sequence(1).ids(), prompt)), prompt));
            float[] chosen = fixture.floats(name + ".chosen.logprobs");
            expected.add(Arrays.copyOfRange(chosen, prompt - 1, chosen.length));
            expected.add(fixture.floats(name + ".rejected.logprobs"));
        });
        try (Decoder model = fixture.model()) {
            assertThat(logProbs(model, Packer.join(rows))).containsExactly(Example.concat(expected), within(1e-4f));
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void lossAndGradientNorms(VisionFixture fixture) {
        for (int recomputed : new int[]{0, Integer.MAX_VALUE}) {
            try (Decoder model = fixture.model(); Scope scope = Scope.open()) {
                Stream.of(Vision.Part.values()).forEach(part -> model.vision().include(model, part, true));
                Packed rows = Packer.batch(fixture.pairs().values().stream()
                        .map(pair -> trained(pair.sequence(0).ids(), pair.promptLength())).toList());
                assertThat(rows.trained()).isEqualTo(fixture.golden().path("loss_tokens").asInt());
                assertThat(backward(model, rows, recomputed)).isCloseTo(fixture.golden().path("loss").asDouble(),
                        within(2e-5));
                requireNorms(model, fixture.golden().path("grad_l2"));
            }
        }
    }

    private static double backward(Decoder model, Packed rows, int recomputed) {
        TokenBatch batch = TokenBatch.of(rows, model.vocabulary(), model.device());
        Tape tape = Tape.gradients();
        Tensor hidden = model.hidden(tape, batch, new ForwardOptions(ForwardOptions.PLAIN.embedded(), recomputed));
        Tensor loss = Ops.composed(tape, true, List.of(Ops.rows(tape, hidden, batch.predictors())),
                List.of(model.head().weight()), given -> given.getFirst().matmul(given.getLast().t()).logSoftmax(-1)
                        .gather(1, batch.targets().unsqueeze(1)).mean().neg().reshape(1));
        double value = loss.item();
        tape.backward(loss, Tensors.full(1, DType.FLOAT32, 1));
        return value;
    }

    private static void requireNorms(Decoder model, JsonNode expected) {
        StoredNames names = Families.of(model.config()).names().stored();
        Map<String, Double> found = new HashMap<>();
        for (Parameter parameter : model.parameters()) {
            if (parameter.name().endsWith("layer_scalar")) { continue; } // a buffer in transformers
            for (Parameter.Slice slice : parameter.slices()) {
                found.put(names.find(slice.name(), expected::has).orElseThrow(),
                        Math.sqrt(parameter.part(parameter.gradient().orElseThrow(), slice).square().sum().item()));
            }
        }
        // a tower has only the layers that its outputs need
        expected.forEachEntry((name, norm) -> assertThat(found.getOrDefault(name, 0.0)).as(name)
                .isCloseTo(norm.asDouble(), within(1e-5 + 1e-3 * norm.asDouble())));
    }

    /** All prompts are decoded together. Then the slots move, and each sequence goes on with its own positions. */
    @ParameterizedTest
    @MethodSource(ALL)
    void greedyTokensFromTheCache(VisionFixture fixture) {
        Map<String, Example> pairs = fixture.pairs();
        List<String> slots = new ArrayList<>(pairs.keySet());
        try (Decoder model = fixture.model();
                DecodeCache cache = model.cache(slots.size(), model.longest());
                Scope scope = Scope.open()) {
            Tensor logits = model.head()
                    .logits(model.prefill(pairs.values().stream().map(VisionFixture::prompt).toList(), cache));
            assertThat(logits.reshape(-1).toFloats()).containsExactly(
                    Example.concat(slots.stream().map(name -> fixture.floats(name + ".next_logits")).toList()),
                    within(1e-4f));
            Map<String, int[]> greedy = slots.stream()
                    .collect(Collectors.toMap(name -> name, name -> fixture.ints(name + ".greedy")));
            for (int step = 0; step < greedy.get(slots.getFirst()).length; step++) {
                int at = step;
                assertThat(logits.argmax(1).toLongs())
                        .containsExactly(slots.stream().mapToLong(name -> greedy.get(name)[at]).toArray());
                if (step == 3) {
                    cache.remove(0);
                    slots.set(0, slots.removeLast());
                }
                logits = model.decodeLogits(slots.stream().mapToInt(name -> greedy.get(name)[at]).toArray(), cache);
            }
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void aSentProcessorIsEqualAndGivesTheSameIds(VisionFixture fixture) {
        ImageProcessor processor = fixture.processor();
        assertThat(PortableProcessor.of(processor.bytes())).isEqualTo(processor).hasToString(processor.toString());
    }

    /** The prompt is parked before each tile, and then extended. */
    @ParameterizedTest
    @MethodSource(ALL)
    void promptsInPiecesEqualWholePrompts(VisionFixture fixture) {
        try (Decoder model = fixture.model(); Scope scope = Scope.open()) {
            fixture.pairs().forEach((name, pair) -> {
                int[] prompt = VisionFixture.prompt(pair);
                int[] cuts = IntStream
                        .concat(TileIndex.resolve(prompt).images().stream().mapToInt(ImageTokens.Run::start),
                                IntStream.of(prompt.length - 1, prompt.length))
                        .filter(cut -> cut > 0).toArray();
                try (DecodeCache cache = model.cache(1, model.longest())) {
                    Tensor hidden = model.prefill(List.of(Arrays.copyOf(prompt, cuts[0])), cache);
                    for (int i = 1; i < cuts.length; i++) {
                        try (DecodeCache.Parked parked = cache.park(0)) {
                            cache.remove(0);
                            cache.resume(parked, cuts[i - 1]);
                        }
                        hidden = model.extend(0, Arrays.copyOfRange(prompt, cuts[i - 1], cuts[i]), cache);
                    }
                    assertThat(model.head().logits(hidden).reshape(-1).toFloats()).as(name)
                            .containsExactly(fixture.floats(name + ".next_logits"), within(1e-4f));
                }
            });
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void aFrozenTowerRunsOnceForEachTileInAllModels(VisionFixture fixture) {
        Path folder = copy(fixture, "unseen");
        Packed rows = Packer.join(fixture.pairs().values().stream().map(pair -> pair.packed().separate()).toList());
        long tiles = TileIndex.resolve(rows.ids()).tiles().size();
        try (Decoder policy = Decoder.load(folder, DType.FLOAT32, Device.CPU);
                Decoder reference = Decoder.load(folder, DType.FLOAT32, Device.CPU)) {
            logProbs(policy, fixture.pairs().get("none").packed());
            assertThat(policy.vision().isUsed()).as("text needs no tower").isFalse();
            float[] first = logProbs(policy, rows);
            assertThat(logProbs(policy, rows)).containsExactly(first);
            assertThat(logProbs(reference, rows)).containsExactly(first);
            assertThat(policy.vision().encodedTiles()).isEqualTo(tiles);
            assertThat(reference.vision().parameters(Vision.Part.TOWER)).isEmpty();

            reference.vision().include(reference, Vision.Part.PROJECTOR, true);
            logProbs(reference, rows);
            assertThat(logProbs(reference, rows)).containsExactly(first);
            assertThat(reference.vision().encodedTiles()).as("with a trained projector").isEqualTo(tiles);
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void aTrainedTowerIsSavedWithItsNames(VisionFixture fixture) {
        Packed rows = fixture.pairs().get("two").packed();
        try (Decoder model = fixture.model(); Scope scope = Scope.open()) {
            float[] before = logProbs(model, rows);
            for (Vision.Part part : Vision.Part.values()) {
                model.vision().include(model, part, true);
                model.vision().parameters(part).forEach(parameter -> parameter.value().mulInPlace(0.5));
            }
            ModelFolder.save(model, temp, ModelFolder.Format.of(DType.FLOAT32));
            try (Decoder saved = Decoder.load(temp, DType.FLOAT32, Device.CPU)) {
                assertThat(logProbs(saved, rows)).containsExactly(logProbs(model, rows)).isNotEqualTo(before);
            }
            assertThat(names(temp)).isEqualTo(names(fixture.folder()));
        }
    }

    /** TRL's adapters also change the tower and the projector. */
    @ParameterizedTest
    @MethodSource(ALL)
    void adaptersOfPeftChangeTheTower(VisionFixture fixture) {
        Path adapter = fixture.folder().resolve("lora");
        assumeTrue(Files.exists(adapter), "the fixture has no adapter");
        JsonNode golden = Golden.json(adapter.resolve("golden.json"));
        Example pair = fixture.pairs().get(golden.path("dialogue").asString());
        Packed row = Packer.batch(List.of(trained(pair.sequence(0).ids(), pair.promptLength())));
        float[] expected = JsonMapper.shared().convertValue(golden.path("logprobs"), float[].class);
        Models.merge(adapter, fixture.folder(), temp, ModelFolder.Format.of(DType.FLOAT32));
        for (Path folder : List.of(adapter, temp)) {
            try (Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU)) {
                assertThat(logProbs(model, row)).containsExactly(expected, within(1e-4f));
            }
        }
    }

    /** Needs the published SmolVLM-256M-Instruct: {@code -Dhone.smolvlm=FOLDER}. */
    @Test
    void thePublishedModelGivesTheGoldenAnswers() {
        assumeTrue(System.getProperty("hone.smolvlm") != null, "hone.smolvlm names no folder");
        Path folder = Path.of(System.getProperty("hone.smolvlm"));
        VisionFixture fixture = VisionFixture.named("smolvlm-256m");
        Tokenizer words = Tokenizer.load(folder);
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU)) {
            fixture.golden().path("dialogues").forEachEntry((name, dialogue) -> {
                Map<String, String> changes = new HashMap<>();
                dialogue.path("processor_options").forEachEntry((key, value) -> changes.put(key, value.toString()));
                ImageProcessor processor = ProcessorConfig.open(folder, folder, words.vocabulary(), changes)
                        .orElseThrow();
                ImageTokenizer tokenizer = new ImageTokenizer(words, processor);
                List<Message> turns = List.of(
                        Message.user(List.of(fixture.image(dialogue.at("/images/0").asString())),
                                dialogue.at("/prompt/0/content/1/text").asString()),
                        Message.assistant(dialogue.at("/chosen/0/content/0/text").asString()));
                int[] ids = tokenizer.encode(ConversationRenderer
                        .ofTexts(ChatTemplate.ofModelFolder(folder).orElseThrow().withImageMarker(processor.marker()))
                        .render(turns, false).text());
                int prompt = dialogue.path("prompt_length").asInt();
                assertThat(TileIndex.resolve(ids).withPlaceholders())
                        .containsExactly(fixture.ints(name + ".input_ids"));
                assertThat(logProbs(model, Packer.batch(List.of(trained(ids, prompt)))))
                        .containsExactly(fixture.floats(name + ".answer_logprobs"), within(2e-3f));
                try (DecodeCache cache = model.cache(1, 2 * ids.length); Scope scope = Scope.open()) {
                    Tensor logits = model.head().logits(model.prefill(List.of(Arrays.copyOf(ids, prompt)), cache));
                    for (int token : fixture.ints(name + ".greedy")) {
                        assertThat(logits.argmax(1).toLongs()).as(name).containsExactly(token);
                        logits = model.decodeLogits(new int[]{token}, cache);
                    }
                }
            });
        }
    }

    private static Set<String> names(Path folder) {
        try (SafetensorsFile file = SafetensorsFile.ofModel(folder)) {
            return new TreeSet<>(file.names());
        }
    }

    @Test
    void imagesAreRefusedWhereTheyCannotBeRead() {
        VisionFixture fixture = VisionFixture.named("llava");
        int[] ids = fixture.tokenizer().encode("a" + fixture.image("grey.png") + "b");
        try (Decoder text = Decoder.load(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
                Decoder model = fixture.model()) {
            assertThatThrownBy(() -> logProbs(text, Packer.batch(List.of(trained(ids, 1)))))
                    .hasMessageContaining("reads only text");
            assertThatThrownBy(() -> logProbs(model, Packer.batch(List.of(trained(Arrays.copyOf(ids, 6), 1)))))
                    .hasMessageContaining("incomplete");
        }
    }
}
