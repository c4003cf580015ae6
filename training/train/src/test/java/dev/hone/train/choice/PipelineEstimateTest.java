package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.memory.ForecastSpeed;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;

class PipelineEstimateTest {
    private static final Hardware SLOW = new Hardware("the device", false, 16e9, 16e9, DType.BFLOAT16, 1, 1e9,
            () -> new ForecastSpeed(1e7, 0.5, 1e7, "given"));

    /** 200 rows of 20 tokens, besides their answers. */
    private static RunEstimate estimate(String method, int answer, String... more) {
        List<String> words = new ArrayList<>(List.of("--model", RecipeRuns.POLICY.toString(), "--data", "rows.jsonl",
                "--out", "run", "--max_steps", "50"));
        words.addAll(List.of(more));
        return new RunEstimate(RunPlan.of(Methods.settings(method, words)), SLOW,
                new RowLengths(200, 0, 20 + answer, 0, answer, 20 + answer, answer, false, List.of()));
    }

    private static RunEstimate policy(int limit) {
        return estimate("grpo", 0, "--reward", "length(target=5)", "--max_completion_length", "" + limit);
    }

    @Test
    void layersBelowAnAdapterNeedNoBackwardPassAndKeepNoActivations() {
        RunEstimate all = estimate("reward", 12, "--train_mode", "lora");
        RunEstimate upper = estimate("reward", 12, "--train_mode", "lora", "--lora_layers_to_transform", "1");
        assertThat(upper.time().training() / all.time().training()).isBetween(0.5, 0.8);
        assertThat(upper.memory().total()).isLessThan(all.memory().total());
    }

    @Test
    void thePolicyAnswersAtTheLengthThatSftTeaches() {
        RunEstimate sft = estimate("sft", 12);
        PipelineEstimate pipeline = new PipelineEstimate();
        pipeline.add("sft", new RlhfStage.Sft(200), Optional.of(sft));
        assertThat(pipeline.add("grpo", new RlhfStage.Policy(80), Optional.of(policy(128))).getLast().text())
                .contains("if completions have 12 tokens on average");
        double first = sft.time().total();
        double last = policy(12).time().total();
        assertThat(last).isLessThan(policy(128).time().total() / 2);
        assertThat(pipeline.total().orElseThrow().text())
                .isEqualTo("plan: the whole pipeline takes about %s (sft %s, grpo %s)"
                        .formatted(RunEstimate.text(first + last), RunEstimate.text(first), RunEstimate.text(last)));
        pipeline.add("reward", new RlhfStage.RewardModel(), Optional.empty());
        assertThat(pipeline.total()).isEmpty();
    }
}
