package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Ranks that have a part of every layer each give what the whole model gives. */
@Tag("slow")
class DecoderPartTest {
    private static final List<int[]> PROMPTS = List.of(new int[]{5, 9, 2, 7, 7}, new int[]{3, 8}, new int[]{1, 6, 4});
    private static final int[] NEXT = {11, 4, 9};

    static Stream<Path> models() {
        return Stream.concat(Golden.folders("models").stream(), Golden.folders("mixed_models").stream());
    }

    @ParameterizedTest
    @MethodSource("models")
    void twoHalvesAreTheWhole(Path folder) throws Exception {
        assumeTrue(DecoderStackTest.writes(folder), "has no language-model head");
        try (Decoder model = Decoder.load(folder, DType.FLOAT64, Device.CPU)) {
            assumeTrue(model.splits(2), "cannot be split");
        }
        requireSame(2, () -> Decoder.load(folder, DType.FLOAT64, Device.CPU), model -> {});
    }

    @ParameterizedTest
    @ValueSource(strings = {"llama", "gpt2", "phi3", "qwen2_moe"})
    void adaptersAndCodesAreMerged(String name) throws Exception {
        Path folder = Golden.path("models", name);
        LoraSpec all = LoraSpec.allLinear(3, 5);
        for (LoraSpec spec : List.of(all.withDora(true), all.with(new LoraSpec.Pissa(OptionalInt.empty())))) {
            for (Quantisation codes : List.of(Quantisation.NONE, Quantisation.NF4)) {
                requireSame(2, () -> Decoder.load(folder, DType.FLOAT64, Device.CPU, codes), model -> {
                    Adapter adapter = Adapter.fresh(model, spec, "base", 3);
                    try (Scope scope = Scope.open()) {
                        adapter.parameters().forEach(parameter -> parameter.value().addInPlace(RandomKey
                                .of(5, parameter.name().hashCode())
                                .normal(0.1, DType.FLOAT64, Device.CPU, parameter.value().shape())));
                    }
                });
            }
        }
    }

    /** The number of key heads is odd, so the ranks' shares differ. */
    @ParameterizedTest
    @ValueSource(strings = {"ministral3", "gpt_oss", "gemma4", "gemma4_moe", "olmo3", "glm4_moe", "glm4_moe_lite"})
    void layersWithOnlyAttentionAreSplitByHeadsAndByTokens(String name) throws Exception {
        ObjectNode json = HubConfig.read(Golden.path("mixed_models", name)).json().put("hidden_size", 48)
                .put("num_attention_heads", 6).put("num_key_value_heads", 3);
        json.path("per_layer_config").forEach(layer -> ((ObjectNode) layer).put("num_key_value_heads", 2));
        Supplier<Decoder> open = () -> {
            Decoder model = Decoder.random(HubConfig.of(json, name), 1, DType.FLOAT64, Device.CPU);
            try (Scope scope = Scope.open()) {
                model.parameters().forEach(each -> each.value().addInPlace(
                        RandomKey.of(2, each.name().hashCode()).normal(0.2, DType.FLOAT64, Device.CPU,
                                each.value().shape())));
            }
            return model;
        };
        requireSame(2, open, model -> assertThat(model.contextRanks()).isGreaterThan(1));
        double[] expected = gradients(Collective.ALONE, open);
        for (double[] found : RankThreads.run(2, all -> gradients(all, open))) {
            // the loss of the routers is computed in float32
            assertThat(IntStream.range(0, found.length).mapToDouble(i -> Math.abs(found[i] - expected[i])).max()
                    .orElseThrow()).isLessThan(1e-6);
        }
    }

    /** The gradients and the routers' loss, summed over the ranks that share the tokens. */
    private static double[] gradients(Collective ranks, Supplier<Decoder> open) {
        try (Decoder model = open.get(); Scope scope = Scope.open()) {
            TokenBatch rows = DecoderStackTest.rows(model);
            RouterLoss balance = new RouterLoss(1);
            balance.begin(rows.tokens());
            Tape tape = Tape.gradients().across(ranks);
            Tensor hidden = model.hidden(tape, rows, new ForwardOptions((on, x, all) -> x, 1).with(balance));
            tape.backward(hidden, hidden.tanh().div((double) rows.tokens() * ranks.size()));
            return ranks.sum(DoubleStream.concat(DoubleStream.of(DecoderStackTest.gradients(model).toDoubles()),
                    DoubleStream.of(balance.value())).toArray());
        }
    }

    private static void requireSame(int ranks, Supplier<Decoder> open, Consumer<Decoder> change) throws Exception {
        double[] expected = scores(Collective.ALONE, open, change);
        for (double[] found : RankThreads.run(ranks, all -> scores(all, open, change))) {
            assertThat(found).containsExactly(expected, org.assertj.core.data.Offset.offset(1e-9));
        }
    }

    /** Those that follow prompts, and those of a step after them. */
    private static double[] scores(Collective ranks, Supplier<Decoder> open, Consumer<Decoder> change) {
        try (Decoder model = open.get()) {
            change.accept(model);
            Decoder part = ranks.size() == 1 ? model : model.part(ranks);
            assertThat(part.cacheBytes(64))
                    .isLessThanOrEqualTo(ranks.size() == 1 ? model.cacheBytes(64) : model.cacheBytes(64) * 2 / 3);
            try (Scope scope = Scope.open();
                    DecodeCache cache = part.cache(PROMPTS.size(), 8);
                    PrepackedWeights ready = PrepackedWeights.of(part, PROMPTS.size(), Long.MAX_VALUE)) {
                return Tensors.cat(List.of(part.head().logits(part.prefill(PROMPTS, cache)),
                        part.decodeLogits(NEXT, cache)), 0).toDoubles();
            } finally {
                if (part != model) { part.close(); }
            }
        }
    }

    @Test
    void whatCannotBeSplitIsRefused() {
        for (String name : List.of("rwkv7", "llama_rope_yarn", "falcon")) {
            try (Decoder model = Decoder.load(Golden.path("models", name), DType.FLOAT32, Device.CPU)) {
                assertThat(model.splits(2)).as(name).isFalse();
                assertThat(model.splits(1)).isTrue();
            }
        }
        try (Decoder model = Decoder.load(Golden.path("models", "llama"), DType.FLOAT32, Device.CPU)) {
            assertThatThrownBy(() -> RankThreads.run(3, model::part)).rootCause().isInstanceOf(ModelException.class)
                    .hasMessageContaining("cannot be split among 3 ranks").hasMessageContaining("layer 0 has 2");
        }
    }
}
