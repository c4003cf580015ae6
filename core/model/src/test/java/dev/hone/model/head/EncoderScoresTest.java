package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Linear;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.text.encode.Encoded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An encoder that is wide enough for the native kernels. */
class EncoderScoresTest {
    private static final List<Encoded> ROWS = IntStream.of(1, 3, 8, 9, 16, 17, 40, 130)
            .mapToObj(length -> new Encoded(new Random(length).ints(length, 1, 50).toArray(), new float[length]))
            .toList();

    private static RewardModel model() {
        return RewardModel.random(HubConfig.parse("""
                {"model_type": "bert", "hidden_size": 64, "num_hidden_layers": 2, "num_attention_heads": 4,
                 "intermediate_size": 96, "vocab_size": 50, "max_position_embeddings": 200, "type_vocab_size": 2,
                 "hidden_act": "gelu", "initializer_range": 0.15}"""), HeadOptions.reward(1).withLabels(3),
                DType.FLOAT32,
                Device.CPU);
    }

    private static double[] flat(List<double[]> scores) {
        return scores.stream().flatMapToDouble(Arrays::stream).toArray();
    }

    @Test
    void scoresDoNotDependOnOtherTextsOrOnTheKernels() {
        try (RewardModel model = model()) {
            RewardScorer scorer = new RewardScorer(model, 4096);
            double[] together = flat(scorer.score(ROWS));
            assertThat(DoubleStream.of(together).map(Math::abs).max().orElseThrow()).isGreaterThan(0.3);
            assertThat(flat(ROWS.stream().map(row -> scorer.score(List.of(row)).getFirst()).toList()))
                    .containsExactly(together, within(1e-5));
            assertThat(ScopedValue.where(Kernels.TRIED, Kernels.with(Device.CPU, Set.of()))
                    .call(() -> flat(scorer.score(ROWS))))
                    .containsExactly(together, within(1e-5));
        }
    }

    @Test
    void int8ChangesTheScoresSlightly(@TempDir Path folder) {
        try (RewardModel model = model()) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
            try (RewardModel rounded = Models.reward(folder, DType.FLOAT32, Device.CPU, WeightFormat.INT8)) {
                double[] exact = flat(new RewardScorer(model, 4096).score(ROWS));
                assertThat(flat(new RewardScorer(rounded, 4096).score(ROWS))).isNotEqualTo(exact).containsExactly(exact,
                        within(0.05));
                RewardScorer scorer = new RewardScorer(rounded, 4096);
                assertThat(flat(ROWS.stream().map(row -> scorer.score(List.of(row)).getFirst()).toList()))
                        .containsExactly(flat(scorer.score(ROWS)), within(1e-4));
                assertThat(rounded.backbone().body().linears()).allMatch(Linear::widens);
            }
        }
    }
}
