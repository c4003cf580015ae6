package dev.hone.reward.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.Models;
import dev.hone.reward.BatchReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;

class ImplicitRewardTest {
    private static final Path BEFORE = Golden.path("runs", "init");
    private static final Path AFTER = Golden.path("distill", "runs").resolve("teacher");

    @Test
    void eachTokenIsWorthWhatTheModelLearnedOfIt() throws Exception {
        int[] answer = Tokenizer.load(BEFORE).encode("It is four.");
        RewardInput input = new RewardInput(List.of(), "Two and two?", "It is four.", answer, new float[answer.length],
                StopReason.END_TOKEN, Map.of(), 0);
        ImplicitReward.Settings settings = (ImplicitReward.Settings) RewardRules.parse(List.of(
                "implicit(path='" + BEFORE + "', reference='" + AFTER + "', beta=0.5, dtype=fp32)")).getFirst()
                .settings();
        try (ImplicitReward reward = settings.open()) {
            Score score = ((BatchReward) reward).scoreAll(List.of(input)).getFirst();
            float[] dense = ((Score.Dense) score).values();
            double[] expected = logProbs(BEFORE, answer);
            double[] before = logProbs(AFTER, answer);
            assertThat(dense).hasSize(answer.length);
            for (int t = 0; t < dense.length; t++) {
                assertThat((double) dense[t]).isCloseTo(0.5 * (expected[t] - before[t]), within(1e-5));
            }
            assertThat(Math.abs(score.total())).isGreaterThan(0.01);
        }
    }

    private static double[] logProbs(Path folder, int[] answer) {
        int[] prompt = Tokenizer.load(BEFORE).encode("Two and two?");
        int[] all = IntStream.concat(Arrays.stream(prompt), Arrays.stream(answer)).toArray();
        float[] weight = new float[all.length];
        Arrays.fill(weight, prompt.length, all.length, 1);
        try (Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            TokenBatch rows = TokenBatch.of(Packer.batch(List.of(new Encoded(all, weight))), model.vocabulary(),
                    Device.CPU);
            Tape tape = Tape.inference();
            return model.head().logProbs(tape, model.hidden(tape, rows, ForwardOptions.PLAIN), rows).toDoubles();
        }
    }
}
