package dev.hone.model.backbone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.ParallelFor;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.natives.NativeKernels;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pass with several rows may use the helper threads only if libtorch's threads stay idle. */
class BriefPassTest {
    private static HubConfig config(String family, String activation) {
        String experts = family.endsWith("moe")
                ? ", \"num_experts\": 4, \"num_experts_per_tok\": 2, \"moe_intermediate_size\": 32"
                : "";
        return HubConfig.parse("""
                {"model_type": "%s", "hidden_act": "%s", "hidden_size": 64, "num_hidden_layers": 2,
                 "num_attention_heads": 4, "intermediate_size": 96, "vocab_size": 50,
                 "max_position_embeddings": 200%s}""".formatted(family, activation, experts));
    }

    private static boolean isBrief(Decoder model, int rows) {
        try (DecodeCache cache = model.cache(rows, 8)) {
            return new CacheReader(model).isBrief(rows, cache);
        }
    }

    @BeforeEach
    void requireKernels() { assumeTrue(NativeKernels.isLoaded(), "the native kernels are not built"); }

    @ParameterizedTest
    @CsvSource({"llama, silu, FLOAT32, true", "llama, silu, BFLOAT16, false", "llama, gelu_new, FLOAT32, false",
            "qwen3_moe, silu, FLOAT32, false"})
    void aDecoderNeedsPackedMatricesAndPlainLayers(String family, String activation, DType dtype, boolean brief) {
        try (Decoder model = Decoder.random(config(family, activation), 1, dtype, Device.CPU)) {
            assertThat(isBrief(model, 4)).as("dense matrices").isFalse();
            try (PrepackedWeights _ = PrepackedWeights.rounded(model, 4)) {
                assertThat(isBrief(model, 4)).isEqualTo(brief);
                assertThat(isBrief(model, ParallelFor.FEW_ROWS + 1)).isFalse();
            }
        }
    }

    @Test
    void anAdapterCountsOnlyWhileItIsOn() {
        try (Decoder model = Decoder.random(config("llama", "silu"), 1, DType.FLOAT32, Device.CPU);
                PrepackedWeights _ = PrepackedWeights.rounded(model, 4);
                Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 4), "base", 1)) {
            assertThat(isBrief(model, 4)).isFalse();
            adapter.off();
            assertThat(isBrief(model, 4)).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"gelu, true", "relu, false"})
    void anEncoderNeedsPackedMatricesAndPlainLayers(String activation, boolean brief) {
        try (RewardModel model = RewardModel.random(config("bert", activation), HeadOptions.reward(1), DType.FLOAT32,
                Device.CPU)) {
            Encoder encoder = (Encoder) model.backbone();
            assertThat(encoder.isBrief(20)).as("dense matrices").isFalse();
            encoder.body().linears().forEach(linear -> linear.layOut(20));
            assertThat(encoder.isBrief(20)).isEqualTo(brief);
            assertThat(encoder.isBrief(40)).as("too many rows for dense copies").isFalse();
            encoder.body().linears().forEach(linear -> linear.forgetLayout());
        }
    }
}
