package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.memory.ForecastSpeed;
import dev.hone.train.memory.Hardware;
import dev.hone.train.memory.Inference;
import dev.hone.train.memory.MemoryNeed;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunEstimateTest {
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
    void rehearsalCostsLessWithFrozenWeights() {
        ToDoubleFunction<String> rehearsal = mode -> estimate("sft", 12, "--train_mode", mode, "--rehearsal_rows", "40")
                .time().training() - estimate("sft", 12, "--train_mode", mode).time().training();
        assertThat(rehearsal.applyAsDouble("lora") / rehearsal.applyAsDouble("full")).isBetween(0.6, 0.8);
    }

    @Test
    void aPolicyReadsItsCompletionsOnlyForSeveralIterations() {
        ToDoubleFunction<String> read = iterations -> {
            RunPlan plan = estimate("grpo", 0, "--reward", "length(target=5)", "--num_iterations", iterations).plan();
            return plan.readShare(plan.model(Use.POLICY).orElseThrow(), 8);
        };
        assertThat(read.applyAsDouble("1")).isZero();
        assertThat(read.applyAsDouble("2")).isOne();
    }

    @Test
    void pairsInAGroupComputeTheirPromptOnce(@TempDir Path folder) throws IOException {
        Path pairs = Files.write(folder.resolve("pairs.jsonl"), IntStream.range(0, 32)
                .mapToObj(i -> "{\"prompt\": \"%d%s\", \"chosen\": \" red\", \"rejected\": \" %d\"}".formatted(i / 4,
                        " the".repeat(40), i))
                .toList());
        IntToDoubleFunction seconds = group -> RunEstimate.of(RunPlan.of(Methods.settings("reward",
                Map.of("model", RecipeRuns.POLICY, "data", pairs.toString(), "out", folder.resolve("run"),
                        "chat_template", "none", "rows_per_prompt", group))),
                SLOW).time().training();
        assertThat(seconds.applyAsDouble(4) / seconds.applyAsDouble(1)).isBetween(0.25, 0.5);
    }

    @Test
    void answersFillAGpuButNeedLess() {
        Hardware small = new Hardware("the GPU", false, 4e7, 4e7, DType.BFLOAT16, 1, 1e9, SLOW.speed());
        MemoryNeed need = MemoryNeed.of(Inference.generating(policy(8).plan().settings().model(), 64, 1, 4000), small);
        assertThat((need.expected() - need.least()) / small.memory()).isBetween(0.4, 0.6);
    }

    @Test
    void shortAnswersTakeTheTimeOfALowLimit() {
        RunEstimate taught = policy(128).withAnswersOf(estimate("sft", 12).answerTokens());
        assertThat(taught.notices().getLast().text()).contains("if completions have 12 tokens on average");
        assertThat(RunEstimate.text(taught.time().total())).isEqualTo(RunEstimate.text(policy(12).time().total()));
        assertThat(taught.time().total()).isLessThan(policy(128).time().total() / 2);
    }
}
