package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.PrefixSpec;
import dev.hone.model.hub.ParameterCount;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** What a model can do follows from its layers. */
@Tag("slow")
class DecoderStackTest {
    private static final int[] LONG = new SplittableRandom(1).ints(40, 3, 40).toArray();

    static boolean writes(Path folder) { return !folder.toString().endsWith("seqcls"); }

    static TokenBatch rows(Decoder model) {
        return TokenBatch.of(DecoderGoldenTest.pack(List.of(LONG, new int[]{4, 9, 7})), model.vocabulary(), Device.CPU);
    }

    static Tensor gradients(Decoder model) {
        return Tensors.cat(model.trainableParameters().stream().map(each -> each.gradient()
                .orElseGet(() -> Tensors.zerosLike(each.value())).reshape(-1)).toList(), 0);
    }

    private static Decoder load(String name) { return Decoder.load(Golden.path(name), DType.FLOAT32, Device.CPU); }

    @ParameterizedTest
    @CsvSource({"models/llama, true", "models/phi, true", "models/gpt_neox, true", "models/deepseek_v3, true",
            "models/rwkv7, false",
            "mixed_models/gemma4, true", "mixed_models/nemotron_h, true", "mixed_models/qwen4_moe, true"})
    void theLastLayerComputesOnlyTheRowsThatAreRead(String name, boolean skips) {
        try (Decoder model = load(name); Scope scope = Scope.open()) {
            List<Tensor> results = new ArrayList<>();
            for (ForwardOptions options : List.of(ForwardOptions.PLAIN, ForwardOptions.PLAIN.reading(41, 5, 39, 5),
                    new ForwardOptions((on, x, all) -> x, 100).reading(5, 39, 41))) {
                Tape tape = Tape.gradients();
                Tensor hidden = model.hidden(tape, rows(model), options);
                boolean unreadRowsAreEqual = hidden.select(0, 1).sub(hidden.select(0, 2)).abs().max().item() == 0;
                assertThat(unreadRowsAreEqual).isEqualTo(skips && options.read().length > 0);
                Tensor read = Ops.rows(tape, hidden, Tensors.indices(new int[]{5, 39, 41}));
                Tensor values = read.copy();
                tape.backward(read, values.div((double) values.count()));
                results.add(Tensors.cat(List.of(values.reshape(-1), gradients(model)), 0));
                model.parameters().forEach(Parameter::clearGradient);
            }
            results.stream().skip(1)
                    .forEach(found -> DecoderGoldenTest.near(found, results.getFirst(), "rows and gradients"));
        }
    }

    @ParameterizedTest
    @CsvSource({"models/llama, true", "mixed_models/ministral3, true", "mixed_models/gemma4, true",
            "mixed_models/lfm2, false", "models/rwkv, false"})
    void aStepIsReplayedIfNoLayerHasAState(String name, boolean replays) {
        try (Decoder model = load(name); DecodeCache cache = model.cache(1, 8)) {
            assertThat(model.layerStack().replaying(cache).isPresent()).isEqualTo(replays);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ministral3", "gpt_oss", "gemma4", "gemma4_moe"})
    void layersWithOnlyAttentionLearnAPrefix(String name) {
        try (Decoder model = Decoder.load(Golden.path("mixed_models", name), DType.FLOAT64, Device.CPU);
                Scope scope = Scope.open()) {
            Adapter.fresh(model, new PrefixSpec(3, OptionalInt.empty(), List.of()), "base", 3);
            Tape tape = Tape.gradients();
            Tensor hidden = model.hidden(tape, rows(model));
            try (DecodeCache cache = model.cache(1, 8)) {
                model.prefill(List.of(Arrays.copyOf(LONG, 2)), cache);
                DecoderGoldenTest.near(model.decode(new int[]{LONG[2]}, cache), hidden.narrow(0, 2, 1), "cached");
            }
            double before = hidden.sum().item();
            tape.backward(hidden, Tensors.zerosLike(hidden).add(1));
            double slope = gradients(model).square().sum().sqrt().item();
            double step = 1e-6;
            for (Parameter each : model.trainableParameters()) {
                each.gradient().ifPresent(gradient -> each.value().addInPlace(gradient, step / slope));
            }
            double after = model.hidden(Tape.inference(), rows(model)).sum().item();
            assertThat((after - before) / step / slope).isBetween(0.999, 1.001);
        }
    }

    @Test
    void theCostOfATokenCountsItsExperts() {
        ObjectNode json = HubConfig.read(Golden.path("models", "mixtral")).json();
        TokenCost one = ParameterCount.of(HubConfig.of(json.put("num_experts_per_tok", 1), "one")).load();
        TokenCost two = ParameterCount.of(HubConfig.of(json.put("num_experts_per_tok", 2), "two")).load();
        assertThat(two.activations() - one.activations())
                .isEqualTo(3L * json.get("intermediate_size").asInt() + 2L * one.hidden());
    }
}
