package dev.hone.model.backbone;

import static dev.hone.model.backbone.DecoderGoldenTest.near;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.offset;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec.Architecture.EncoderDecoder;
import dev.hone.model.TokenBatch;
import dev.hone.model.family.Families;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** T5 of both forms against what transformers computes of it. */
class EncoderDecoderTest {
    @TempDir
    Path temporary;

    private static Path folder(String name) { return Golden.path("encoder_decoder", name); }

    private static Decoder load(Path folder) { return Decoder.load(folder, DType.FLOAT32, Device.CPU); }

    /** The pairs of a padded batch: what is read, the token that begins, what is written; loss on the latter. */
    private static List<Encoded> pairs(Fixture golden) {
        int[] ids = golden.ints("batch.input_ids");
        int[] mask = golden.ints("batch.attention_mask");
        int[] labels = golden.ints("batch.labels");
        int count = 3;
        List<Encoded> pairs = new ArrayList<>();
        for (int n = 0; n < count; n++) {
            int from = n * ids.length / count;
            int[] read = IntStream.range(from, from + ids.length / count).filter(i -> mask[i] != 0).map(i -> ids[i])
                    .toArray();
            int[] written = Arrays.stream(labels, n * labels.length / count, (n + 1) * labels.length / count)
                    .filter(label -> label >= 0).toArray();
            int[] all = Stream.of(read, new int[]{0}, written).flatMapToInt(Arrays::stream).toArray();
            float[] weight = new float[all.length];
            Arrays.fill(weight, read.length + 1, all.length, 1);
            pairs.add(new Encoded(all, weight));
        }
        return pairs;
    }

    private static TokenBatch rows(List<Encoded> pairs, boolean rounded) {
        Packed packed = Packer.batch(pairs);
        return rounded ? TokenBatch.rounded(packed, 107, Device.CPU) : TokenBatch.of(packed, 107, Device.CPU);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t5", "t5_v1_1"})
    void logitsAndHiddenStates(String name) {
        try (Decoder model = load(folder(name));
                Fixture golden = Fixture.open(folder(name).resolve("golden.safetensors"));
                Scope scope = Scope.open()) {
            int[] read = golden.ints("single.input_ids");
            int[] written = golden.ints("single.decoder_input_ids");
            int[] all = IntStream.concat(Arrays.stream(read), Arrays.stream(written)).toArray();
            TokenBatch rows = rows(List.of(new Encoded(all, new float[all.length])), false);
            Tape tape = Tape.inference();
            Tensor x = model.embed(tape, rows.ids(), rows.positions());
            LayerStack.Pass pass = model.layerStack().packed(tape, rows, Optional.empty());
            for (int layer = 0; layer < model.stack().size(); layer++) {
                boolean encoder = layer < 2;
                near(encoder ? x.narrow(0, 0, read.length) : x.narrow(0, read.length, written.length),
                        golden.get(encoder ? "single.encoder_hidden." + layer : "single.decoder_hidden." + (layer - 2))
                                .squeeze(0),
                        "before layer " + layer);
                x = pass.layer(tape, x, layer, ForwardOptions.PLAIN);
            }
            near(x.narrow(0, 0, read.length), golden.get("single.encoder_hidden.2").squeeze(0), "what was read");
            near(model.head().logits(model.hidden(tape, rows).narrow(0, read.length, written.length)),
                    golden.get("single.logits").squeeze(0), "logits");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"t5", "t5_v1_1"})
    void lossAndGradients(String name) {
        JsonNode expected = Golden.json(folder(name).resolve("golden.json"));
        for (int checkpointed : new int[]{0, 3, 1000}) {
            try (Decoder model = load(folder(name));
                    Fixture golden = Fixture.open(folder(name).resolve("golden.safetensors"));
                    Scope scope = Scope.open()) {
                List<Encoded> pairs = pairs(golden);
                TokenBatch rows = rows(pairs, true);
                double count = pairs.stream().mapToInt(Encoded::trainedTokens).sum();
                Tape tape = Tape.gradients();
                Tensor hidden = model.hidden(tape, rows, new ForwardOptions((t, x, r) -> x, checkpointed));
                double[] loss = {0};
                model.head().sweep(tape, hidden, rows, (scores, first) -> {
                    Tensor weights = rows.weights().narrow(0, first, scores.scores().size(0));
                    loss[0] -= scores.readings().logProbs().mul(weights).sum().item() / count;
                    return scores.gradient(weights.mul(-1 / count), Tensors.zerosLike(weights));
                });
                tape.run();
                assertThat(loss[0]).isCloseTo(expected.get("loss").asDouble(), offset(1e-5));
                DecoderGoldenTest.gradients(model, expected.get("grad"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"t5", "t5_v1_1"})
    void writesWhatTransformersWritesAlsoWhereRowsComeAndGo(String name) {
        try (Decoder model = load(folder(name));
                Fixture golden = Fixture.open(folder(name).resolve("golden.safetensors"));
                DecodeCache cache = model.cache(5, 60);
                Scope scope = Scope.open()) {
            List<int[]> prompts = pairs(golden).stream()
                    .map(pair -> Arrays.copyOf(pair.ids(), pair.length() - pair.trainedTokens())).toList();
            int[] expected = golden.ints("greedy.batch.new_tokens");
            Tensor first = model.head().logits(model.prefill(prompts, cache));
            List<Integer> which = new ArrayList<>(List.of(0, 1, 2));
            int[] tokens = best(first);
            for (int step = 0; step < 32; step++) {
                if (step == 5) { // a second sample of the first prompt begins again, the second row ends
                    cache.repeat(0, prompts.getFirst().length, 1);
                    cache.remove(1);
                    which.set(1, 3);
                    tokens = new int[]{tokens[0], expected[0], tokens[2]};
                }
                for (int row = 0; row < 3; row++) {
                    int at = which.get(row) == 3 ? step - 5 : which.get(row) * 32 + step;
                    assertThat(tokens[row]).as("token %s of row %s", step, row).isEqualTo(expected[at]);
                }
                tokens = best(model.decodeLogits(tokens, cache));
            }
        }
    }

    private static int[] best(Tensor logits) {
        int width = (int) logits.size(1);
        float[] all = logits.toFloats();
        return IntStream.range(0, (int) logits.size(0)).map(row -> IntStream.range(0, width).boxed()
                .max(Comparator.comparingDouble(i -> all[row * width + i])).orElseThrow()).toArray();
    }

    @Test
    void distancesShareBuckets() {
        JsonNode config = Golden.json(folder("t5").resolve("config.json"));
        EncoderDecoder sides = new EncoderDecoder(2, config.get("relative_attention_num_buckets").asInt(),
                config.get("relative_attention_max_distance").asInt(), 0);
        try (Fixture golden = Fixture.open(folder("t5").resolve("golden.safetensors"))) {
            int[] distances = golden.ints("buckets.distance");
            for (boolean encoder : new boolean[]{true, false}) {
                assertThat(Arrays.stream(distances).map(way -> EncoderDecoderStack.bucket(-way, encoder, sides)))
                        .containsExactlyElementsOf(
                                Arrays.stream(golden.ints(encoder ? "buckets.encoder" : "buckets.decoder"))
                                        .boxed().toList());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"t5", "t5_v1_1"})
    void savedAndOlderConfigurationsGiveTheSameModel(String name) throws IOException {
        HubConfig config = HubConfig.read(folder(name));
        Files.copy(folder(name).resolve("config_legacy.json"), temporary.resolve("config.json"));
        HubConfig older = HubConfig.read(temporary);
        assertThat(Families.of(older).spec().apply(older)).isEqualTo(Families.of(config).spec().apply(config));
        try (Decoder model = load(folder(name));
                Scope scope = Scope.open();
                Fixture golden = Fixture.open(folder(name).resolve("golden.safetensors"))) {
            ModelFolder.save(model, temporary, ModelFolder.Format.of(DType.FLOAT32));
            try (Decoder again = load(temporary)) {
                TokenBatch rows = rows(pairs(golden), false);
                assertThat(again.hidden(Tape.inference(), rows).toFloats())
                        .containsExactly(model.hidden(Tape.inference(), rows).toFloats());
            }
        }
    }

    @Test
    void whatAnEncoderDecoderCannotReadIsSaid() {
        try (Decoder model = load(folder("t5")); Scope scope = Scope.open()) {
            assertThatThrownBy(() -> model.hidden(Tape.inference(),
                    rows(List.of(new Encoded(new int[]{5, 6, 1}, new float[3])), false)))
                    .isInstanceOf(ModelException.class)
                    .hasMessageContaining("a row without an answer (3 tokens)")
                    .hasMessageContaining("a prompt and a completion");
            assertThatThrownBy(() -> model.hidden(Tape.inference(),
                    rows(List.of(new Encoded(new int[]{5, 6, 0, 3}, new float[]{0, 1, 1, 1})), false)))
                    .isInstanceOf(ModelException.class).hasMessageContaining("completion_only_loss");
        }
    }

    /** The token with which writing begins pads, too, and a user may write it: transformers reads it as any other. */
    @Test
    void aPromptMayHoldTheTokenWithWhichWritingBegins() {
        try (Decoder model = load(folder("t5")); Scope scope = Scope.open()) {
            int[] read = {0, 5, 0, 6, 1};
            double[] alone = hidden(model, read, new int[]{0, 7, 1}, 1);
            double[] unweighted = hidden(model, read, new int[]{0, 7, 1}, 0);
            double[] other = hidden(model, new int[]{0, 5, 8, 6, 1}, new int[]{0, 7, 1}, 1);
            assertThat(alone).isEqualTo(unweighted).isNotEqualTo(other);
        }
    }

    /** The hidden states of what is written. */
    private static double[] hidden(Decoder model, int[] read, int[] written, float loss) {
        int[] ids = IntStream.concat(IntStream.of(read), IntStream.of(written)).toArray();
        float[] weight = new float[ids.length];
        Arrays.fill(weight, read.length + 1, ids.length, loss);
        return model.hidden(Tape.inference(), rows(List.of(new Encoded(ids, weight)), false))
                .narrow(0, read.length, written.length).toDoubles();
    }
}
